/** The workload for the steps, waits, children and debouncing of jobs. */
@NullMarked
package io.gq.simulation.workload.workflows;

import org.jspecify.annotations.NullMarked;
