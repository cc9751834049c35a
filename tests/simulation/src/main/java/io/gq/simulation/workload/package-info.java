/** What clients do during a run, and the checks of what they observed. */
@NullMarked
package io.gq.simulation.workload;

import org.jspecify.annotations.NullMarked;
