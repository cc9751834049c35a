/** Delayed records and schedules. */
@NullMarked
package io.gq.simulation.workload.delays;

import org.jspecify.annotations.NullMarked;
