package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.broker.grpc.FrontDoorFixture;
import io.gq.core.quota.QuotaKey;
import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.service.ByteBudget;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.Isolation;
import io.gq.proto.v1.JobsRequest;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueueDepthRequest;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.WorkRequest;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueuesEndpointTest {

    private final FakeQueues queues = new FakeQueues();
    private final ByteBudget responses = new ByteBudget(1);

    @Test
    void shouldMoveAWorkerFromItsStreamToCallsOnceItHasAQuota() throws Exception {
        try (FrontDoorFixture fixture = new FrontDoorFixture(new QueuesEndpoint(queues, responses))) {
            var stub = QueuesGrpc.newBlockingV2Stub(fixture.channel()).withDeadlineAfter(30, TimeUnit.SECONDS);
            var stream = stub.work();
            stream.write(WorkRequest.newBuilder()
                    .setOpen(LeaseRequest.getDefaultInstance())
                    .build());
            assertThat(stream.read()).isNotNull();

            fixture.quotas.update(List.of(new Quota(
                    QuotaEntity.ofUser(QuotaEntity.DEFAULT), Map.of(QuotaKey.CONSUMER_BYTE_RATE.label(), 1_000.0))));
            stream.write(WorkRequest.getDefaultInstance());

            assertThat(stream.read()).isNull();
            assertThatThrownBy(() -> stub.work().read()).hasMessageContaining("use Lease and Settle");
        }
    }

    @ParameterizedTest(name = "{0}, cancelled: {1}")
    @CsvSource({"Lease, false", "Lease, true", "Work, false", "Work, true", "Jobs, false"})
    void shouldChargeALargeResponseUntilItIsWrittenOrTheCallIsGone(String method, boolean cancelled) throws Exception {
        try (FrontDoorFixture fixture = new FrontDoorFixture(new QueuesEndpoint(queues, responses))) {
            queues.content = ByteBuffer.allocate(16 << 20);
            Channel channel = fixture.channel();
            WorkRequest.Builder work = WorkRequest.newBuilder().setOpen(LeaseRequest.getDefaultInstance());
            work.getCreditBuilder().setLimit(1);
            ClientCall<?, ?> unread = switch (method) {
                case "Lease" -> start(channel, QueuesGrpc.getLeaseMethod(), LeaseRequest.getDefaultInstance());
                case "Jobs" -> start(channel, QueuesGrpc.getJobsMethod(), JobsRequest.getDefaultInstance());
                default -> start(channel, QueuesGrpc.getWorkMethod(), work.build());
            };
            await().until(() -> responses.used() >= 16 << 20);

            var other = QueuesGrpc.newBlockingStub(fixture.channel());
            assertThatThrownBy(() -> other.jobs(JobsRequest.getDefaultInstance()))
                    .hasMessageContaining("fetch.process_bytes_max");
            queues.content = ByteBuffer.allocate(1 << 20);
            assertThat(other.jobs(JobsRequest.getDefaultInstance()).getJobsCount())
                    .isOne();

            if (cancelled) {
                unread.cancel("gone", null);
            } else {
                unread.request(2);
            }
            await().until(() -> responses.used() == 0);
        }
    }

    /** Reads no response, so flow control keeps a large one in the broker. */
    private static <Q, R> ClientCall<Q, R> start(Channel channel, MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return call;
    }

    @Test
    void shouldCarryQueuesOverTheWire() throws Exception {
        try (FrontDoorFixture fixture = new FrontDoorFixture(new QueuesEndpoint(queues, responses))) {
            QueuesGrpc.QueuesBlockingStub stub = QueuesGrpc.newBlockingStub(fixture.channel());

            LeasedRecords leased =
                    stub.lease(LeaseRequest.newBuilder().setQueue("q").build()).getRecords(0);
            assertThat(leased.getToken()).isEqualTo(77);
            assertThat(leased.getIsolation()).isEqualTo(Isolation.ISOLATION_SUSPECT);
            assertThat(leased.getLeaseMs()).isEqualTo(9_000);
            assertThat(leased.getBatches().toByteArray()).containsExactly(1, 2);

            Settlement good = Settlement.newBuilder()
                    .setKind(SettlementKind.SETTLEMENT_KIND_RETRY)
                    .setPartition(3)
                    .setFromOffset(10)
                    .setToOffset(11)
                    .setToken(77)
                    .setDelayMs(5)
                    .setCause("x")
                    .build();
            assertThat(stub.settle(SettleRequest.newBuilder()
                                    .addSettlements(good)
                                    .addSettlements(good.toBuilder().setToken(1))
                                    .build())
                            .getErrorsList())
                    .extracting(Error::getName)
                    .containsExactly("", "LEASE_LOST");
            assertThat(queues.settled.get(0))
                    .isEqualTo(new io.gq.core.queue.Settlement(
                            io.gq.core.queue.Settlement.Kind.RETRY, 3, 10, 11, 77, Duration.ofMillis(5), "x"));

            assertThat(stub.depth(QueueDepthRequest.getDefaultInstance())
                            .getPartitions(0)
                            .getOldestMs())
                    .isEqualTo(7_000);
            assertThatThrownBy(() -> stub.delete(DeleteQueueRequest.getDefaultInstance()))
                    .hasMessageContaining("queue: ");
            assertThatThrownBy(() -> stub.settle(SettleRequest.newBuilder()
                            .addSettlements(Settlement.getDefaultInstance())
                            .build()))
                    .hasMessageContaining("settlement: 0 (expected: a kind that this version knows)");
        }
    }
}
