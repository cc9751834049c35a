/** A consumer group whose members join, leave, crash and stall. */
@NullMarked
package io.gq.simulation.workload.groups;

import org.jspecify.annotations.NullMarked;
