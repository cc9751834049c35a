package io.gq.gateway.cluster;

import io.gq.core.NodeId;
import io.gq.core.service.Principal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The connections to the other brokers. Thread-safe. */
public interface Peers {

    NodeId self();

    /** All registered brokers, including this one. */
    List<NodeId> brokers();

    boolean reachable(NodeId node);

    /** Runs {@link Cluster#serve} on another broker. Fails with OUTCOME_UNKNOWN if the call may have arrived but no response did. */
    CompletableFuture<byte[]> forward(NodeId node, Principal principal, String call, byte[] argument, Duration timeout);
}
