/** Features that hold back retention. */
@NullMarked
package io.gq.simulation.workload.holds;

import org.jspecify.annotations.NullMarked;
