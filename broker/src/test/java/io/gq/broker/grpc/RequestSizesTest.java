package io.gq.broker.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.service.ByteBudget;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.HelloRequest;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The fixture's services respond to any batch above 1 MB with an error, so a response shows that the request was received. */
class RequestSizesTest {
    private static final int LARGE = 3 << 20;

    @Test
    void shouldNotReceiveALargeRequestWithTheDefaultLimit() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            ProduceCall call = new ProduceCall(f.channel());
            call.send(1, "logs", 0, 1_500_000);
            call.send(2, "logs", 0, 1_500_000);
            assertThat(call.next().getCorrelationId()).isEqualTo(1);
            assertThat(call.next().getCorrelationId()).isEqualTo(2);

            call.send(3, "logs", 0, LARGE);

            assertThat(call.end.get(30, TimeUnit.SECONDS).isOk()).isFalse();
            assertThat(call.responses).isEmpty();
        }
    }

    @Test
    void shouldLimitWhatACompressedRequestExpandsTo() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture()) {
            var broker = BrokerGrpc.newBlockingStub(f.channel()).withCompression("gzip");
            HelloRequest.Builder hello = HelloRequest.newBuilder();

            assertThat(broker.hello(hello.setClientName("x").build()).getNodeId())
                    .isOne();
            assertThatThrownBy(() ->
                            broker.hello(hello.setClientName("x".repeat(LARGE)).build()))
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    @Test
    @Tag("slow")
    void shouldReleaseTheReservationOfEachLargeRequest() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("max_message_size=4MB", "produce.process_bytes_max=8MB")) {
            ProduceCall call = new ProduceCall(f.channel());

            for (int id = 1; id <= 5; id++) {
                call.send(id, "logs", 0, LARGE);
                assertThat(call.next().getCorrelationId()).isEqualTo(id);
            }
        }
    }

    @Test
    void shouldFailALargeCallButNoSmallOneWhileTheBudgetIsExhausted() throws Exception {
        try (FrontDoorFixture f = new FrontDoorFixture("max_message_size=4MB")) {
            var broker = BrokerGrpc.newBlockingStub(f.channel());
            HelloRequest large =
                    HelloRequest.newBuilder().setClientName("x".repeat(LARGE)).build();
            ByteBudget received = f.endpoint.produceBudget();
            received.charge(2 * received.limit());

            assertThatThrownBy(() -> broker.hello(large)).hasMessageContaining("RESOURCE_EXHAUSTED");
            assertThat(broker.hello(HelloRequest.getDefaultInstance()).getNodeId())
                    .isOne();

            received.release(2 * received.limit());
            assertThat(broker.hello(large).getNodeId()).isOne();
        }
    }

    @Test
    void shouldAdmitArrivingRequestsOnlyUpToTwiceTheBudget() {
        ByteBudget received = new ByteBudget(8 << 20);
        RequestSizes sizes = new RequestSizes(4 << 20, received, FrontDoorMetrics.NONE);
        Supplier<ServerStreamTracer> stream = () -> sizes.newServerStreamTracer(BrokerEndpoint.PRODUCE, new Metadata());
        received.charge(6 << 20);
        ServerStreamTracer first = stream.get();
        first.inboundWireSize(LARGE);
        stream.get().inboundWireSize(LARGE);

        assertThatThrownBy(() -> stream.get().inboundWireSize(LARGE))
                .hasMessageContaining("RESOURCE_EXHAUSTED")
                .hasMessageContaining("produce.process_bytes_max");
        stream.get().inboundWireSize(1 << 20);
        first.inboundWireSize(1 << 20);

        first.streamClosed(Status.CANCELLED);
        stream.get().inboundWireSize(LARGE);
    }
}
