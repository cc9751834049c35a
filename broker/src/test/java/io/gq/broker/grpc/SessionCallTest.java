package io.gq.broker.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.service.Origin;
import io.gq.testing.FakeLogins;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionCallTest {

    private static final String UNWRITABLE = "unwritable";
    private static final MethodDescriptor<String, String> METHOD = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("test/Stream")
            .build();

    private final FakeLogins logins = new FakeLogins();
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final CompletableFuture<ServerCall<String, String>> served = new CompletableFuture<>();
    private final CompletableFuture<Status> closed = new CompletableFuture<>();
    private Server server;
    private ManagedChannel channel;
    private ClientCall<String, String> client;

    @BeforeEach
    void openStream() throws IOException, InterruptedException {
        SharedSession shared =
                SharedSession.open("", logins.connect(new Origin("grpc", "127.0.0.1", false), Optional.empty()));
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerServiceDefinition.builder("test")
                        .addMethod(METHOD, (call, headers) -> serve(new SessionCall<>(call, shared)))
                        .build())
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .usePlaintext()
                .build();
        client = channel.newCall(METHOD, CallOptions.DEFAULT);
        client.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        closed.complete(status);
                    }
                },
                new Metadata());
        client.sendMessage("first");
        assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("first");
    }

    @AfterEach
    void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        server.shutdownNow().awaitTermination();
    }

    @Test
    void shouldPassOnNoMessageBetweenTheEndOfItsSessionAndItsAnnouncement() throws Exception {
        logins.sessions.get(0).endUnannounced();

        client.sendMessage("second");

        assertThat(closed.get(10, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(received).isEmpty();
    }

    @Test
    void shouldLetTheHandlerCloseACallThatGrpcClosedAfterAnError() throws Exception {
        ServerCall<String, String> call = served.join();
        call.sendHeaders(new Metadata());
        assertThatThrownBy(() -> call.sendMessage(UNWRITABLE)).isInstanceOf(LinkageError.class);

        call.close(Status.INTERNAL, new Metadata());

        assertThat(closed.get(10, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.CANCELLED);
    }

    private ServerCall.Listener<String> serve(SessionCall<String, String> call) {
        served.complete(call);
        call.request(2);
        return call.watch(new ServerCall.Listener<>() {
            @Override
            public void onMessage(String message) {
                received.add(message);
            }
        });
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            if (value.equals(UNWRITABLE)) {
                throw new LinkageError("a missing class");
            }
            return new ByteArrayInputStream(value.getBytes(UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
