/** A small Raft over the simulated network and disks, which stands in for Ratis. */
@NullMarked
package io.gq.simulation.raft;

import org.jspecify.annotations.NullMarked;
