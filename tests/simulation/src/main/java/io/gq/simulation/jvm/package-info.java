/** Rewrites classes as they load, so that their locks, waits, clocks and threads are the simulation's. */
@NullMarked
package io.gq.simulation.jvm;

import org.jspecify.annotations.NullMarked;
