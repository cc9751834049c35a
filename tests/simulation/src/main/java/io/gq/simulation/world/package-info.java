/** Simulated time, and the processes that run in it. */
@NullMarked
package io.gq.simulation.world;

import org.jspecify.annotations.NullMarked;
