package io.gq.broker.peer;

import io.gq.proto.v1.Endpoint;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;

/** Opens gRPC channels to other brokers. Thread-safe. */
public interface Connector {

    /** The caller shuts the channel down. */
    ManagedChannel connect(Endpoint endpoint);

    /** A deadline on the clock that these channels use. */
    Deadline deadline(long timeoutMs);

    /** Releases the connector's own threads, after its channels were shut down. */
    default void close() {}
}
