package io.gq.simulation.workload;

import io.gq.simulation.sockets.FramedSocket;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Makes calls to the brokers over the simulated network. It neither retries nor looks for leaders. */
public interface Client {

    /**
     * Makes a unary call and blocks until it ends.
     *
     * @throws io.grpc.StatusRuntimeException as a blocking stub does; DEADLINE_EXCEEDED and UNAVAILABLE leave the outcome unknown
     */
    <Q, R> R call(int node, MethodDescriptor<Q, R> method, Q request, Duration timeout);

    /** Blocks until it has connected to the broker's Kafka listener. */
    FramedSocket connectToKafka(int node, Duration timeout) throws IOException;

    /** Blocks until it has connected to the broker's AMQP listener. */
    FramedSocket connectToAmqp(int node, Duration timeout) throws IOException;

    /** Whether the cluster enforces security, so that a connection without the client's certificate has to log in. */
    boolean secured();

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
