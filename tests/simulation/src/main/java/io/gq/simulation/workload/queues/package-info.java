/** Work queues and jobs. */
@NullMarked
package io.gq.simulation.workload.queues;

import org.jspecify.annotations.NullMarked;
