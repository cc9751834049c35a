package io.gq.broker.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.gq.proto.v1.HelloResponse;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class AnswersTest {

    @Test
    void shouldFailACallWhoseResponseCannotBeBuilt() throws Exception {
        assertCallFails(
                out -> Answers.answer(out, () -> completedFuture("result"), result -> {
                    throw new IllegalStateException("a defect");
                }),
                "INTERNAL: unexpected error");
    }

    @Test
    void shouldFailACallWhoseResponseDoesNotFitInMemory() throws Exception {
        assertCallFails(
                out -> Answers.answer(out, () -> completedFuture("result"), result -> {
                    throw new OutOfMemoryError("Direct buffer memory");
                }),
                "INTERNAL: unexpected error");
    }

    @Test
    void shouldFailACallThatTheBrokerCancels() throws Exception {
        CompletableFuture<HelloResponse> result = new CompletableFuture<>();
        result.cancel(false);

        assertCallFails(out -> Answers.answer(out, () -> result, Function.identity()), "SHUTTING_DOWN");
    }

    private static void assertCallFails(Consumer<StreamObserver<HelloResponse>> handler, String message)
            throws IOException {
        var service = new BrokerGrpc.BrokerImplBase() {
            @Override
            public void hello(HelloRequest request, StreamObserver<HelloResponse> out) {
                handler.accept(out);
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build()
                .start();
        ManagedChannel channel = Grpc.newChannelBuilderForAddress(
                        "127.0.0.1", server.getPort(), InsecureChannelCredentials.create())
                .build();
        try {
            var stub = BrokerGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);

            assertThatThrownBy(() -> stub.hello(HelloRequest.getDefaultInstance()))
                    .hasMessageContaining(message);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
