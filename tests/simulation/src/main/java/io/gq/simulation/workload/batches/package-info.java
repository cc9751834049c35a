/** The workload for batches of jobs. */
@NullMarked
package io.gq.simulation.workload.batches;

import org.jspecify.annotations.NullMarked;
