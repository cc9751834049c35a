/** Runs a cluster of real brokers in one process, from a seed. Started by {@code tools/simulate.sh}. */
@NullMarked
package io.gq.simulation;

import org.jspecify.annotations.NullMarked;
