package io.gq.simulation;

import io.gq.raft.transport.IoThreads;
import io.gq.simulation.cluster.Cluster;
import io.gq.simulation.machine.Machines;
import io.gq.simulation.network.Caller;
import io.gq.simulation.sockets.FramedSocket;
import io.gq.simulation.workload.Client;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Blocking calls over the simulated network.
 *
 * @param channels by node id
 * @param token empty if the client's certificate identifies it
 */
record SimulatedClient(Caller caller, IoThreads io, Map<Integer, ManagedChannel> channels, String token)
        implements Client {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    SimulatedClient(Caller caller, IoThreads io) {
        this(caller, io, new HashMap<>(), "");
    }

    @Override
    public <Q, R> R call(int node, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        Call<Q, R> call = start(node, method, CallOptions.DEFAULT.withDeadline(caller.deadline(timeout.toMillis())));
        call.send(request);
        call.halfClose();
        End end = caller.process().join(call.ended);
        if (!end.status().isOk()) {
            throw end.exception();
        }
        return call.responses.remove();
    }

    @Override
    public FramedSocket connectToKafka(int node, Duration timeout) throws IOException {
        return FramedSocket.connect(
                caller.process(),
                io,
                new InetSocketAddress(Cluster.address(node), Machines.KAFKA_PORT),
                FramedSocket.Framing.KAFKA,
                timeout);
    }

    @Override
    public FramedSocket connectToAmqp(int node, Duration timeout) throws IOException {
        return FramedSocket.connect(
                caller.process(),
                io,
                new InetSocketAddress(Cluster.address(node), Machines.AMQP_PORT),
                FramedSocket.Framing.AMQP,
                timeout);
    }

    @Override
    public boolean secured() {
        return caller.certificate().isPresent();
    }

    @Override
    public <Q, R> Stream<Q, R> open(int node, MethodDescriptor<Q, R> method) {
        return start(node, method, CallOptions.DEFAULT);
    }

    @Override
    public Client withToken(String bearer) {
        return new SimulatedClient(caller, io, channels, bearer);
    }

    private <Q, R> Call<Q, R> start(int node, MethodDescriptor<Q, R> method, CallOptions options) {
        ClientCall<Q, R> started = channels.computeIfAbsent(node, unused -> Cluster.connect(caller, node))
                .newCall(method, options);
        Call<Q, R> call = new Call<>(caller.process(), started);
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        started.start(call, headers);
        started.request(Integer.MAX_VALUE);
        return call;
    }

    private record End(Status status, Metadata trailers) {
        StatusRuntimeException exception() {
            return status.asRuntimeException(trailers);
        }
    }

    private static final class Call<Q, R> extends ClientCall.Listener<R> implements Stream<Q, R> {

        private final SimulatedProcess process;
        private final ClientCall<Q, R> call;
        private final Deque<R> responses = new ArrayDeque<>();
        private final CompletableFuture<End> ended = new CompletableFuture<>();
        private CompletableFuture<Void> news = new CompletableFuture<>();

        Call(SimulatedProcess process, ClientCall<Q, R> call) {
            this.process = process;
            this.call = call;
        }

        @Override
        public void onMessage(R response) {
            responses.add(response);
            news.complete(null);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended.complete(new End(status, trailers));
            news.complete(null);
        }

        @Override
        public void send(Q request) {
            call.sendMessage(request);
        }

        @Override
        public void halfClose() {
            call.halfClose();
        }

        @Override
        public Optional<R> next(Duration timeout) {
            if (responses.isEmpty() && !ended.isDone()) {
                news = new CompletableFuture<>();
                process.await(news, timeout);
            }
            if (responses.isEmpty() && ended.isDone()) {
                throw ended.join().exception();
            }
            return Optional.ofNullable(responses.poll());
        }

        @Override
        public void close() {
            call.cancel("closed by the client", null);
        }
    }
}
