/** The machines of a run, and the faults that they suffer. */
@NullMarked
package io.gq.simulation.machine;

import org.jspecify.annotations.NullMarked;
