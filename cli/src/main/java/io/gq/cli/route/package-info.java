/** The commands that manage content routes. */
@NullMarked
package io.gq.cli.route;

import org.jspecify.annotations.NullMarked;
