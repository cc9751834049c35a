/** Raft's invariants, checked on the real replicas after every event. */
@NullMarked
package io.gq.simulation.raft;

import org.jspecify.annotations.NullMarked;
