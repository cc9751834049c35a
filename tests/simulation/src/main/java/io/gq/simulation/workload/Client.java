package io.gq.simulation.workload;

import io.gq.core.service.Services;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Makes gRPC calls to the brokers over the simulated network. It neither retries nor looks for leaders. */
public interface Client {

    /**
     * Makes a unary call and blocks until it ends.
     *
     * @throws io.grpc.StatusRuntimeException as a blocking stub does; DEADLINE_EXCEEDED and UNAVAILABLE leave the outcome unknown
     */
    <Q, R> R call(int node, MethodDescriptor<Q, R> method, Q request, Duration timeout);

    /** As {@link #call}, for the services behind the Kafka listener. The function runs in the broker, and must not block. */
    <T> T callService(int node, Function<Services, CompletableFuture<T>> call, Duration timeout);

    /** Opens a streaming call without blocking. */
    <Q, R> Stream<Q, R> open(int node, MethodDescriptor<Q, R> method);

    /** A client on the same connections that presents this bearer token. */
    Client withToken(String token);

    /** A streaming call, for one actor at a time. */
    interface Stream<Q, R> extends AutoCloseable {

        void send(Q request);

        /** Ends the requests; responses still arrive. */
        void halfClose();

        /**
         * Blocks for the next response, and returns empty after the timeout.
         *
         * @throws io.grpc.StatusRuntimeException once the call has ended and all responses were taken; the status is OK after a normal end
         */
        Optional<R> next(Duration timeout);

        /** Cancels the call. */
        @Override
        void close();
    }
}
