/** A compacted topic. */
@NullMarked
package io.gq.simulation.workload.compaction;

import org.jspecify.annotations.NullMarked;
