/** The replicated state of content routes: cursors and versions in a source partition, and marks in a target partition. */
@NullMarked
package io.gq.partition.state.route;

import org.jspecify.annotations.NullMarked;
