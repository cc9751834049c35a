/** Simulated links between machines, and gRPC over them. */
@NullMarked
package io.gq.simulation.network;

import org.jspecify.annotations.NullMarked;
