package io.gq.simulation.raft;

import java.io.IOException;

/** The disk under the Raft logs of a machine. Their content is kept as objects, so only its speed and its failures are simulated. */
public interface LogDisk {

    /** @throws IOException if this write of a log or a vote fails */
    void write() throws IOException;

    /** How long a sync takes that starts now. */
    long syncNanos();

    /** A replica found its files corrupt, which only certain faults of the disk may cause. */
    void damaged(String what);
}
