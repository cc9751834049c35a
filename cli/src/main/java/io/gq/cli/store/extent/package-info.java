/** Writes, reads and checks the lists of a backup's objects, in memory that does not depend on their length. */
@NullMarked
package io.gq.cli.store.extent;

import org.jspecify.annotations.NullMarked;
