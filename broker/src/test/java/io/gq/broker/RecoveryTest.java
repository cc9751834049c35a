package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.core.TopicPartition;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.ListOffsetsPartition;
import io.gq.proto.v1.ListOffsetsRequest;
import io.gq.proto.v1.ListedOffset;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.RecoverPartitionRequest;
import io.gq.proto.v1.RecoverPartitionResponse;
import io.gq.proto.v1.TopicRef;
import io.gq.testing.FileDamage;
import io.gq.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole node, alone: no other replica can rebuild a corrupt log, so an operator has to recover it. */
@Timeout(120)
@Tag("slow")
class RecoveryTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final int port = Ports.free();

    @TempDir
    Path dir;

    @Test
    void shouldServeTheIntactRecordsAgainWhenAnOperatorTrustsThem() throws Exception {
        run(channel -> {
            await().atMost(Duration.ofSeconds(30))
                    .ignoreException(StatusRuntimeException.class)
                    .until(() -> BrokerGrpc.newBlockingStub(channel)
                                    .withDeadlineAfter(20, TimeUnit.SECONDS)
                                    .metadata(MetadataRequest.getDefaultInstance())
                                    .getBrokersCount()
                            == 1);
            assertThat(admin(channel)
                            .createTopic(CreateTopicRequest.newBuilder()
                                    .setName(ORDERS.topic())
                                    .setPartitions(1)
                                    .setReplicas(1)
                                    .setWaitMs(10_000)
                                    .build())
                            .hasTopic())
                    .isTrue();
            for (long offset = 0; offset < 3; offset++) {
                assertThat(produce(channel).getBaseOffset()).isEqualTo(offset);
            }
        });
        Files.delete(dir.resolve("controller/raft/synced-ends"));
        FileDamage.flipLastByte(openLog(dir.resolve("raft/groups")));

        run(channel -> {
            recover(channel, TopicPartition.CONTROLLER);
            RecoverPartitionResponse recovered = recover(channel, ORDERS);

            assertThat(recovered.getReplicas(0).getLogEndOffset()).isEqualTo(2);
            assertThat(recovered.getReplicas(0).getDamaged()).isTrue();
            await().atMost(Duration.ofSeconds(30)).until(() -> endOffset(channel) == 2);
            assertThat(produce(channel).getBaseOffset()).isEqualTo(2);
            await("the versions that the recovery may have lost are skipped")
                    .until(() -> BrokerGrpc.newBlockingStub(channel)
                                    .metadata(MetadataRequest.getDefaultInstance())
                                    .getImageVersion()
                            > Integer.MAX_VALUE);
        });
        assertThat(dir.resolve("raft/damaged")).as("the only copy").doesNotExist();
    }

    private interface Use {
        void of(ManagedChannel channel) throws Exception;
    }

    private void run(Use use) throws Exception {
        try (Broker broker = new Broker(ConfigLoader.load(
                        new BrokerFlags(
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(dir.toString()),
                                List.of(
                                        "controllers=1@127.0.0.1:" + port,
                                        "listeners.grpc.bind=127.0.0.1:" + port,
                                        "listeners.raft.bind=127.0.0.1:0",
                                        "listeners.raft_replicated.bind=127.0.0.1:0",
                                        "listeners.controller.bind=127.0.0.1:0",
                                        "listeners.http.bind=127.0.0.1:0",
                                        "shutdown.transfer_timeout=1s")),
                        Map.of())
                .config())) {
            broker.start();
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .build();
            try {
                use.of(channel);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /** Looks, approves what is shown, and waits for the leader; again while the node is still opening what it holds. */
    private static RecoverPartitionResponse recover(ManagedChannel channel, TopicPartition partition) {
        RecoverPartitionRequest request = RecoverPartitionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
        RecoverPartitionResponse plan = await().atMost(Duration.ofSeconds(30))
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> admin(channel)
                                .recoverPartition(request.toBuilder()
                                        .setValidateOnly(true)
                                        .build()),
                        answer -> answer.getTrustedCount() == 1);
        RecoverPartitionResponse done = admin(channel)
                .recoverPartition(request.toBuilder()
                        .addAllApproved(plan.getTrustedList())
                        .setWaitMs(20_000)
                        .build());
        assertThat(done.getLeader()).isEqualTo(1);
        return done;
    }

    private static AdminGrpc.AdminBlockingStub admin(ManagedChannel channel) {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
    }

    private static TopicRef orders() {
        return TopicRef.newBuilder().setName(ORDERS.topic()).build();
    }

    private static long endOffset(ManagedChannel channel) {
        ListedOffset listed = BrokerGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .addPartitions(ListOffsetsPartition.newBuilder()
                                .setTopic(orders())
                                .setLatest(true))
                        .build())
                .getPartitions(0);
        return listed.hasError() ? -1 : listed.getOffset();
    }

    private static ProduceResponse produce(ManagedChannel channel) throws Exception {
        CompletableFuture<ProduceResponse> answer = new CompletableFuture<>();
        StreamObserver<ProduceRequest> requests = BrokerGrpc.newStub(channel).produce(new StreamObserver<>() {
            @Override
            public void onNext(ProduceResponse response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable t) {
                answer.completeExceptionally(t);
            }

            @Override
            public void onCompleted() {
                answer.completeExceptionally(new AssertionError("no answer"));
            }
        });
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 100);
        batch.append(System.currentTimeMillis(), null, ByteBuffer.wrap(new byte[10]), List.of());
        requests.onNext(ProduceRequest.newBuilder()
                .setTopic(orders())
                .setBatch(ByteString.copyFrom(batch.build()))
                .build());
        ProduceResponse response = answer.get(20, TimeUnit.SECONDS);
        requests.onCompleted();
        assertThat(response.hasError()).as(response.toString()).isFalse();
        return response;
    }

    private static Path openLog(Path groups) throws IOException {
        try (Stream<Path> files = Files.walk(groups)) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
