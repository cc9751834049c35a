/** Idempotent producers, and readers at every read level. */
@NullMarked
package io.gq.simulation.workload.produce;

import org.jspecify.annotations.NullMarked;
