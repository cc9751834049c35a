package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.metadata.PeerTable;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.proto.v1.ApplyConfigRequest;
import io.gq.proto.v1.ConfigChange;
import io.gq.proto.v1.ConfigGrpc;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.ForwardingGrpc;
import io.gq.proto.v1.PeerGrpc;
import io.gq.proto.v1.RoutePeerGrpc;
import io.gq.proto.v1.TransactionPeerGrpc;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The sender holds a change back, so it does not matter whether the other broker knows about dry runs. */
class PeerReadsTest {

    private static final NodeId OTHER = new NodeId(2);

    private final List<String> arrived = new CopyOnWriteArrayList<>();

    @Test
    void shouldSendOnlyReadsInADryRun() throws Exception {
        Server other = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
                            String name, @Nullable String authority) {
                        arrived.add(name);
                        return null;
                    }
                })
                .build()
                .start();
        PeerTable peers = new PeerTable();
        peers.learn(
                OTHER,
                Map.of(
                        "grpc",
                        Endpoint.newBuilder()
                                .setHost("127.0.0.1")
                                .setPort(other.getPort())
                                .build()));
        try (PeerClients real =
                new PeerClients(peers, System::nanoTime, NettyConnector.forCalls(Runnable::run, Optional.empty()))) {
            PeerClients dry = real.readOnly().separate();

            Stream.of(
                            PeerGrpc.getServiceDescriptor(),
                            RoutePeerGrpc.getServiceDescriptor(),
                            TransactionPeerGrpc.getServiceDescriptor(),
                            ForwardingGrpc.getServiceDescriptor(),
                            ConfigGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .forEach(method -> sendEmpty(dry, method));

            assertThat(arrived)
                    .containsExactlyInAnyOrder(
                            "gq.v1.Peer/DescribeReplica",
                            "gq.v1.Peer/Report",
                            "gq.v1.RoutePeer/Progress",
                            "gq.v1.RoutePeer/Sample");
            assertThat(sendEmpty(dry, PeerGrpc.getHandOverMethod())).isEqualTo(ErrorCode.DRY_RUN_PASSED);
            assertThatThrownBy(() -> dry.blocking(OTHER, 1_000)).hasMessageContaining("nothing was changed");

            arrived.clear();
            ApplyConfigRequest check = ApplyConfigRequest.newBuilder()
                    .setChange(ConfigChange.newBuilder().setValidateOnly(true))
                    .build();
            send(dry, ConfigGrpc.getApplyMethod(), check);
            sendEmpty(real, PeerGrpc.getHandOverMethod());
            assertThat(arrived).containsExactly("gq.v1.Config/Apply", "gq.v1.Peer/HandOver");
        } finally {
            other.shutdownNow();
        }
    }

    private static <Q> ErrorCode sendEmpty(PeerClients clients, MethodDescriptor<Q, ?> method) {
        Q empty = ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype();
        return send(clients, method, Objects.requireNonNull(empty));
    }

    private static <Q> ErrorCode send(PeerClients clients, MethodDescriptor<Q, ?> method, Q request) {
        return clients.call(OTHER, method, request, 30_000)
                .handle((response, failure) ->
                        ErrorMapping.toBrokerException(failure).code())
                .join();
    }
}
