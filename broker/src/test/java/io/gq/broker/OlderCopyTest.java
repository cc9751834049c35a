package io.gq.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.gq.broker.config.BrokerConfig;
import io.gq.broker.config.BrokerFlags;
import io.gq.broker.config.ConfigLoader;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.FetchPartition;
import io.gq.proto.v1.FetchRequest;
import io.gq.proto.v1.FetchedPartition;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.ProduceRequest;
import io.gq.proto.v1.ProduceResponse;
import io.gq.proto.v1.TopicRef;
import io.gq.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three whole nodes in one process: an older copy of the data directory of one is put back. */
@Timeout(120)
@Tag("slow")
class OlderCopyTest {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String TOPIC = "put-back";
    private static final String READY = "status 200";

    @TempDir
    Path dir;

    private final List<Integer> ports =
            IntStream.range(0, 3).mapToObj(i -> Ports.free()).toList();
    private final List<Node> nodes = new ArrayList<>();

    @AfterEach
    void stopAll() {
        nodes.forEach(Node::stop);
    }

    /** One broker alone has the last record; with what the other two hold they would be a majority. */
    @Test
    void shouldNotLeadWithoutARecordThatItAcknowledgedAfterTheCopy() throws Exception {
        for (int id = 1; id <= 3; id++) {
            nodes.add(new Node(id));
        }
        nodes.forEach(Node::start);
        nodes.forEach(Node::awaitReady);
        nodes.get(0).createTopic();
        int leader = nodes.get(0).leader();
        Node whole = nodes.get(leader - 1);
        Node restored = nodes.get(leader % 3);
        Node behind = nodes.get((leader + 1) % 3);
        whole.produce("in the copy");
        restored.stop();
        copy(restored.data, dir.resolve("copy"));
        restored.start();
        restored.awaitReady();
        behind.stop();
        whole.produce("not in the copy");
        restored.stop();
        whole.stop();
        delete(restored.data);
        copy(dir.resolve("copy"), restored.data);

        restored.start();
        restored.awaitSaying("The controller has no leader."); // its groups are open: nobody was there to ask
        behind.start();

        restored.awaitSaying("older copy");
        whole.start();
        nodes.forEach(Node::awaitReady);
        assertThat(restored.records()).containsExactly("in the copy", "not in the copy");
        assertThat(behind.records()).containsExactly("in the copy", "not in the copy");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private final class Node {

        private final int port;
        private final int http = Ports.free();
        private final Path data;
        private final BrokerConfig config;
        private BrokerRuns runs = new BrokerRuns(() -> {
            throw new IllegalStateException("not started");
        });

        Node(int id) {
            this.port = ports.get(id - 1);
            this.data = dir.resolve("node-" + id);
            this.config = ConfigLoader.load(
                            new BrokerFlags(
                                    Optional.empty(),
                                    Optional.of(Integer.toString(id)),
                                    Optional.of(data.toString()),
                                    List.of(
                                            "controllers="
                                                    + IntStream.rangeClosed(1, 3)
                                                            .mapToObj(n -> n + "@127.0.0.1:" + ports.get(n - 1))
                                                            .collect(Collectors.joining(",")),
                                            "listeners.grpc.bind=127.0.0.1:" + port,
                                            "listeners.raft.bind=127.0.0.1:" + Ports.free(),
                                            "listeners.raft_replicated.bind=127.0.0.1:" + Ports.free(),
                                            "listeners.controller.bind=127.0.0.1:" + Ports.free(),
                                            "listeners.http.bind=127.0.0.1:" + http,
                                            "shutdown.transfer_timeout=1s")),
                            Map.of())
                    .config();
        }

        void start() {
            BrokerRuns next = new BrokerRuns(() -> new Broker(config));
            runs = next;
            CompletableFuture<Void> unused = CompletableFuture.runAsync(
                    () -> {
                        try {
                            next.run();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    },
                    task -> new Thread(task, "node-" + port).start());
        }

        void stop() {
            runs.stop();
        }

        void awaitReady() {
            awaitSaying(READY);
        }

        /** Until this is among what it says to those who ask whether it is ready. */
        void awaitSaying(String words) {
            await("node at " + port + ": " + words)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> readiness().contains(words));
        }

        String readiness() throws InterruptedException {
            try {
                HttpResponse<String> answer = HTTP.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + http + "/health/ready"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
                return answer.statusCode() == 200 ? READY : answer.body();
            } catch (IOException e) {
                return "";
            }
        }

        void createTopic() {
            ManagedChannel channel = channel();
            AdminGrpc.newBlockingStub(channel)
                    .createTopic(CreateTopicRequest.newBuilder()
                            .setName(TOPIC)
                            .setPartitions(1)
                            .setReplicas(3)
                            .setWaitMs(20_000)
                            .build());
            channel.shutdownNow();
        }

        int leader() {
            ManagedChannel channel = channel();
            int leader = BrokerGrpc.newBlockingStub(channel)
                    .metadata(MetadataRequest.newBuilder().addTopics(TOPIC).build())
                    .getTopics(0)
                    .getPartitions(0)
                    .getLeader();
            channel.shutdownNow();
            return leader;
        }

        void produce(String value) throws Exception {
            RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, 1024);
            batch.append(1, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
            CompletableFuture<ProduceResponse> answer = new CompletableFuture<>();
            ManagedChannel channel = channel();
            BrokerGrpc.newStub(channel)
                    .produce(new StreamObserver<>() {
                        @Override
                        public void onNext(ProduceResponse response) {
                            answer.complete(response);
                        }

                        @Override
                        public void onError(Throwable t) {
                            answer.completeExceptionally(t);
                        }

                        @Override
                        public void onCompleted() {}
                    })
                    .onNext(ProduceRequest.newBuilder()
                            .setTopic(TopicRef.newBuilder().setName(TOPIC))
                            .setBatch(ByteString.copyFrom(batch.build()))
                            .setTimeoutMs(10_000)
                            .build());
            assertThat(answer.get(20, TimeUnit.SECONDS).getError().getName()).isEmpty();
            channel.shutdownNow();
        }

        List<String> records() {
            ManagedChannel channel = channel();
            FetchedPartition fetched = BrokerGrpc.newBlockingStub(channel)
                    .fetch(FetchRequest.newBuilder()
                            .addPartitions(FetchPartition.newBuilder()
                                    .setTopic(TopicRef.newBuilder().setName(TOPIC))
                                    .setMaxBytes(1 << 20))
                            .setMaxBytes(1 << 20)
                            .build())
                    .getPartitions(0);
            channel.shutdownNow();
            List<String> values = new ArrayList<>();
            for (RecordBatch batch : RecordBatches.in(fetched.getBatches().asReadOnlyByteBuffer())) {
                batch.records()
                        .forEach(record -> values.add(StandardCharsets.UTF_8
                                .decode(record.value().duplicate())
                                .toString()));
            }
            return values;
        }

        private ManagedChannel channel() {
            return NettyChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .build();
        }
    }
}
