package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.security.Authorizer;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.ResourceType;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.AlterTopicRequest;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.DeleteTopicRequest;
import io.gq.proto.v1.DescribeClusterRequest;
import io.gq.proto.v1.DescribeTopicRequest;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.ListOffsetsPartition;
import io.gq.proto.v1.ListOffsetsRequest;
import io.gq.proto.v1.ListTopicsRequest;
import io.gq.proto.v1.ListedOffset;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.MetadataResponse;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TopicRef;
import io.gq.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A whole node, alone, as it is put together in production. */
@Timeout(60)
class BrokerTest {

    private static final Authorizer NO_SECRETS =
            (principal, operation, resource) -> !resource.equals(Resource.topic("secret"));

    /** Everybody may make topics, but do nothing else to those of others. */
    private static final Authorizer OWN_TOPICS =
            (principal, operation, resource) -> resource.type() == ResourceType.CLUSTER
                    || operation == Operation.CREATE
                    || resource.name().startsWith("mine");

    @Test
    void shouldStoreNothingWhenAPortIsTaken(@TempDir Path dir) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Broker broker = new Broker(config(dir, taken.getLocalPort(), Ports.free()), NO_SECRETS)) {
            assertThatThrownBy(broker::start)
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.ADDRESS_IN_USE))
                    .hasMessageContaining("port " + taken.getLocalPort() + " is already in use");
        }
        assertThat(dir).isEmptyDirectory();
    }

    @Test
    void shouldKeepItsTimeWhenTheClockIsSetBeforeAnythingIsDue(@TempDir Path dir) throws Exception {
        BrokerConfig config = config(dir, Ports.free(), Ports.free());
        BrokerRuntime real = BrokerRuntime.create(config);
        AtomicReference<Duration> error = new AtomicReference<>(Duration.ZERO);
        BrokerRuntime runtime =
                real.withTime(() -> real.clock().instant().plus(error.get()), real.nanoClock(), real.scheduler());
        try (Broker broker = new Broker(config, UnaryOperator.identity(), runtime)) {
            broker.start();

            error.set(Duration.ofDays(1));

            assertThat(broker.state().member().steadyMs().orElseThrow())
                    .isCloseTo(real.clock().millis(), within(Duration.ofHours(1).toMillis()));
        }
    }

    @Test
    void shouldAskForEachTopicAndTellEachListenersOwnAddress(@TempDir Path dir) throws Exception {
        int inside = Ports.free();
        int outside = Ports.free();
        try (Broker broker = new Broker(config(dir, inside, outside), NO_SECRETS)) {
            broker.start();
            ManagedChannel channel = channel(inside);
            ManagedChannel outsideChannel = channel(outside);
            try {
                assertThat(registeredAt(channel).getPort()).isEqualTo(inside);
                assertThat(registeredAt(outsideChannel).getPort()).isEqualTo(outside);

                assertThat(produce(channel, "secret")).isEqualTo(ErrorCode.UNAUTHORIZED.name());
                assertThat(produce(channel, "open")).isEqualTo(ErrorCode.UNKNOWN_TOPIC.name());
                assertThat(fetch(channel, "secret")).isEqualTo(ErrorCode.UNAUTHORIZED.name());
                assertThat(fetch(channel, "open")).isEqualTo(ErrorCode.UNKNOWN_TOPIC.name());
                assertThat(listOffsets(channel, "secret")).isEqualTo(ErrorCode.UNAUTHORIZED.name());
                assertThat(listOffsets(channel, "open")).isEqualTo(ErrorCode.UNKNOWN_TOPIC.name());
            } finally {
                channel.shutdownNow();
                outsideChannel.shutdownNow();
            }
        }
    }

    @Test
    void shouldLetACallerDeleteAndSeeOnlyTheTopicsItMay(@TempDir Path dir) throws Exception {
        int port = Ports.free();
        try (Broker broker = new Broker(config(dir, port, Ports.free()), OWN_TOPICS)) {
            broker.start();
            ManagedChannel channel = channel(port);
            try {
                registeredAt(channel);
                AdminGrpc.AdminBlockingStub admin =
                        AdminGrpc.newBlockingStub(channel).withDeadlineAfter(40, TimeUnit.SECONDS);
                for (String name : List.of("mine-1", "mine-2", "other")) {
                    admin.createTopic(
                            CreateTopicRequest.newBuilder().setName(name).build());
                }

                assertUnauthorized(() -> admin.deleteTopic(
                        DeleteTopicRequest.newBuilder().setName("other").build()));
                assertUnauthorized(() -> admin.alterTopic(
                        AlterTopicRequest.newBuilder().setName("other").build()));
                assertUnauthorized(() -> admin.describeTopic(
                        DescribeTopicRequest.newBuilder().setName("other").build()));
                admin.deleteTopic(
                        DeleteTopicRequest.newBuilder().setName("mine-1").build());

                assertThat(admin.listTopics(ListTopicsRequest.getDefaultInstance())
                                .getTopicsList())
                        .extracting(TopicInfo::getName)
                        .containsExactly("mine-2");
                assertThat(stub(channel)
                                .metadata(MetadataRequest.getDefaultInstance())
                                .getTopicsList())
                        .extracting(TopicInfo::getName)
                        .containsExactly("mine-2");
                assertThat(stub(channel)
                                .metadata(MetadataRequest.newBuilder()
                                        .addTopics("other")
                                        .addTopics("mine-2")
                                        .build())
                                .getTopicsList())
                        .extracting(topic -> topic.getError().getName())
                        .containsExactly(ErrorCode.UNAUTHORIZED.name(), "");
                assertThat(admin.describeCluster(DescribeClusterRequest.getDefaultInstance())
                                .getTopics())
                        .as("topics there are")
                        .isEqualTo(2);
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void assertUnauthorized(ThrowingCallable call) {
        assertThatThrownBy(call)
                .satisfies(e ->
                        assertThat(ErrorMapping.toBrokerException(e).code()).isEqualTo(ErrorCode.UNAUTHORIZED));
    }

    @Test
    void shouldNotTellTheEndBeforeItKnowsIt(@TempDir Path dir) throws Exception {
        int port = Ports.free();
        BrokerConfig config = config(dir, port, Ports.free());
        ManagedChannel channel = channel(port);
        try {
            try (Broker broker = new Broker(config)) {
                broker.start();
                registeredAt(channel);
                AdminGrpc.newBlockingStub(channel)
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setName("kept")
                                .setPartitions(1)
                                .setWaitMs(10_000)
                                .build());
                for (int i = 0; i < 3; i++) {
                    assertThat(produce(channel, "kept", batch("record " + i))).isEmpty();
                }
            }
            try (Broker again = new Broker(config)) {
                again.start();
                channel.resetConnectBackoff();

                assertThat(watermarkWhenKnown(channel)).isEqualTo(3);
                ListedOffset latest = whenKnown(channel, q -> q.setLatest(true));
                assertThat(latest.getOffset()).as("end after a restart").isEqualTo(3);
                ListedOffset later = whenKnown(channel, q -> q.setTimestampMs(Long.MAX_VALUE));
                assertThat(later.getOffset()).as("after all records").isEqualTo(3);
                assertThat(stub(channel)
                                .fetch(FetchRequest.newBuilder()
                                        .addPartitions(FetchPartition.newBuilder()
                                                .setTopic(ref("kept"))
                                                .setOffset(99))
                                        .build())
                                .getPartitions(0)
                                .getError()
                                .getMessage())
                        .contains("offset: 99", "expected: 0 to 3");
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** The first answer that is no refusal; asked for again without a pause, to meet the moment in which the replica opens. */
    private static ListedOffset whenKnown(ManagedChannel channel, UnaryOperator<ListOffsetsPartition.Builder> at) {
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(at.apply(ListOffsetsPartition.newBuilder().setTopic(ref("kept"))))
                .build();
        return await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .ignoreException(StatusRuntimeException.class)
                .until(() -> stub(channel).listOffsets(request).getPartitions(0), listed -> !listed.hasError());
    }

    private static long watermarkWhenKnown(ManagedChannel channel) {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName("kept").build();
        return await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> AdminGrpc.newBlockingStub(channel)
                                .describeTopic(request)
                                .getReplicas(0),
                        replica -> replica.getError().isEmpty() && replica.getHighWatermark() >= 0)
                .getHighWatermark();
    }

    private static ByteString batch(String value) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 100);
        batch.append(0, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
        return ByteString.copyFrom(batch.build());
    }

    private static BrokerConfig config(Path dir, int inside, int outside) {
        return ConfigLoader.load(
                        new BrokerFlags(
                                Optional.empty(),
                                Optional.empty(),
                                Optional.of(dir.toString()),
                                List.of(
                                        "controllers=1@127.0.0.1:" + inside,
                                        "listeners.grpc.bind=127.0.0.1:" + inside,
                                        "listeners.outside.bind=127.0.0.1:" + outside,
                                        "listeners.raft.bind=127.0.0.1:0",
                                        "listeners.raft_replicated.bind=127.0.0.1:0",
                                        "listeners.controller.bind=127.0.0.1:0",
                                        "listeners.http.bind=127.0.0.1:0",
                                        "shutdown.transfer_timeout=1s")),
                        Map.of())
                .config();
    }

    private static String produce(ManagedChannel channel, String topic) throws Exception {
        return produce(channel, topic, ByteString.copyFrom(new byte[100]));
    }

    private static String produce(ManagedChannel channel, String topic, ByteString batch) throws Exception {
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
        requests.onNext(
                ProduceRequest.newBuilder().setTopic(ref(topic)).setBatch(batch).build());
        String error = answer.get(20, TimeUnit.SECONDS).getError().getName();
        requests.onCompleted();
        return error;
    }

    private static String fetch(ManagedChannel channel, String topic) {
        return stub(channel)
                .fetch(FetchRequest.newBuilder()
                        .addPartitions(FetchPartition.newBuilder().setTopic(ref(topic)))
                        .build())
                .getPartitions(0)
                .getError()
                .getName();
    }

    private static String listOffsets(ManagedChannel channel, String topic) {
        return stub(channel)
                .listOffsets(ListOffsetsRequest.newBuilder()
                        .addPartitions(ListOffsetsPartition.newBuilder()
                                .setTopic(ref(topic))
                                .setLatest(true))
                        .build())
                .getPartitions(0)
                .getError()
                .getName();
    }

    /** Where the one broker is, once it is registered. */
    private static Endpoint registeredAt(ManagedChannel channel) {
        return await().atMost(Duration.ofSeconds(30))
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> stub(channel).metadata(MetadataRequest.getDefaultInstance()),
                        (MetadataResponse metadata) -> metadata.getBrokersCount() == 1)
                .getBrokers(0)
                .getEndpoint();
    }

    private static BrokerGrpc.BrokerBlockingStub stub(ManagedChannel channel) {
        return BrokerGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    private static TopicRef ref(String topic) {
        return TopicRef.newBuilder().setName(topic).build();
    }

    private static ManagedChannel channel(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
    }
}
