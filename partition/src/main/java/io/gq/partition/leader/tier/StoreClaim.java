package io.gq.partition.leader.tier;

import java.io.IOException;

/** The cluster's exclusive right to change its objects, which a cluster that runs on a copy of the disks lacks. Thread-safe. */
public interface StoreClaim {

    /** Fails unless both this broker and its store are the cluster's current ones. Waits for the store. */
    void check() throws IOException;

    /** The wall time at which an operator last gave up whatever the catalogues lack; 0 if that never happened. */
    long adoptedMs();
}
