/** The brokers' machines, and the faults that they suffer. */
@NullMarked
package io.gq.simulation.cluster;

import org.jspecify.annotations.NullMarked;
