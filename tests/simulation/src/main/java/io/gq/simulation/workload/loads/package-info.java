/** Loading topics, as a restore or an import does. */
@NullMarked
package io.gq.simulation.workload.loads;

import org.jspecify.annotations.NullMarked;
