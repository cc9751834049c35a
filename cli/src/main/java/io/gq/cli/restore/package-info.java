/** Everything that reads a backup: listing, verifying, pruning and restoring. */
@NullMarked
package io.gq.cli.restore;

import org.jspecify.annotations.NullMarked;
