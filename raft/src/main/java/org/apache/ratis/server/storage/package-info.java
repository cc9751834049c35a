/** What gq needs from a package-private constructor of Ratis' storage. See docs/internals/design/ratis.md. */
@NullMarked
package org.apache.ratis.server.storage;

import org.jspecify.annotations.NullMarked;
