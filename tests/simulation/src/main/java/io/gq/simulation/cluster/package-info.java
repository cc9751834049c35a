/** Brokers on simulated machines. */
@NullMarked
package io.gq.simulation.cluster;

import org.jspecify.annotations.NullMarked;
