package io.gq.it.tiering;

import static io.gq.it.Benchmarks.pairs;
import static io.gq.it.Benchmarks.report;
import static io.gq.it.Benchmarks.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.Benchmarks;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReplicaStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compares tiered with ordinary topics on three brokers whose store has a latency of 30 ms. */
@Timeout(1_800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TieringBenchmark {

    private static final int RECORDS_PER_MB = 1_024;
    private static final int SLICE_MB = 512;
    private static final int HISTORY_MB = 512;
    private static final int TAIL_MB = 64;
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("warmUp", 100));

    @TempDir
    static Path folder;

    private static SlowBucket bucket;
    private static ClusterFixture cluster;
    private static Topics topics;
    private static GqClient client;

    @BeforeAll
    static void start() throws IOException {
        bucket = new SlowBucket(folder.resolve("bucket"), Duration.ofMillis(30));
        cluster = bucket.serve(ClusterFixture.named("tiering-benchmark").profile(Profile.SHIPPED))
                .set("tiering.cache_bytes", "128MB") // smaller than a replay, so that each one reads the store
                .set("tiering.upload_bytes_per_second", "0")
                .set("tiering.deletion_delay", "0s")
                .set("moves.bytes_per_second", "0")
                .set("balance.enabled", "false")
                .set("raft.snapshot_entries", "20000")
                .set("storage.preallocate_bytes", "4MB")
                .set("storage.cleanup_interval", "5s")
                .build();
        Benchmarks.start(cluster);
        topics = new Topics(cluster);
        client = cluster.connect();
    }

    @AfterAll
    static void stop() {
        client.close();

        cluster.close();
        bucket.close();
    }

    @AfterEach
    void deleteTopics() {
        topics.deleteAll();
    }

    /** One broker leads all topics, so that they share its compiled code, and a replay competes with the probe. */
    private static void create(String topic, Map<String, String> config) {
        topics.create(topic, 1, 3, config);
        admin("transfer-leader", topic, "--partition", "0", "--to", "1");
    }

    private static Map<String, String> tiered(int localMb) {
        return Map.of("tiered", "true", "local_retention_bytes", localMb + "MB");
    }

    /** The time of a tiered slice includes its uploads, so that none of their work falls into the other topic's. */
    @Test
    void produce() {
        create("plain", Map.of("retention_bytes", "256MB"));
        create("tiered", tiered(256));
        List<List<Double>> seconds = pairs(
                WARM_UP,
                () -> seconds(() -> write("plain", SLICE_MB)),
                () -> seconds(() -> {
                    write("tiered", SLICE_MB);
                    await().pollInterval(Duration.ofMillis(50))
                            .pollDelay(Duration.ZERO)
                            .atMost(PATIENCE)
                            .until(() -> onLeader("tiered").getTier().getUploadLagBytes() < 40 << 20);
                }));
        report("produce MB/s, plain and tiered", seconds, time -> SLICE_MB / time);
    }

    @Test
    @Order(Order.DEFAULT + 1) // it lowers the priority of this process for good
    void replay() throws IOException, InterruptedException {
        create("local", Map.of());
        create("remote", tiered(1));
        create("probe", Map.of());
        write("local", HISTORY_MB);
        write("remote", HISTORY_MB);
        awaitEvicted("remote", 8);

        report(
                "replay MB/s, local and remote",
                pairs(WARM_UP, () -> seconds(() -> read("local")), () -> seconds(() -> read("remote"))),
                time -> HISTORY_MB / time);
        try (LatencyProbe probe = new LatencyProbe(cluster.bootstrap(), "probe")) {
            Supplier<Double> alone = () -> probe.p99MsDuring(() -> LockSupport.parkNanos(4_000_000_000L));
            Supplier<Double> replaying =
                    () -> probe.p99MsDuring(() -> List.of("remote", "remote").forEach(TieringBenchmark::read));
            report(
                    "produce p99 ms, alone and during a replay",
                    pairs(WARM_UP.dividedBy(2), alone, replaying),
                    ms -> ms);
            yieldProcessors();
            report(
                    "the same, if the consumer and the store yield the processors",
                    pairs(Duration.ZERO, alone, replaying),
                    ms -> ms);
            report(
                    "replay MB/s, local and remote, if they yield",
                    pairs(Duration.ZERO, () -> seconds(() -> read("local")), () -> seconds(() -> read("remote"))),
                    time -> HISTORY_MB / time);
        }
    }

    @Test
    void rebuild() {
        topics.create("short", 1, 1, tiered(TAIL_MB));
        topics.create("long", 1, 1, tiered(TAIL_MB));
        write("short", 2 * TAIL_MB);
        write("long", 20 * TAIL_MB);
        awaitEvicted("short", TAIL_MB + 12);
        awaitEvicted("long", TAIL_MB + 12);

        report(
                "new replica s, short and ten times the history",
                pairs(Duration.ZERO, () -> copy("short"), () -> copy("long")),
                time -> time);
    }

    private static double copy(String topic) {
        double seconds = 0;
        for (int i = 0; i < 3; i++) { // a move proceeds in steps of a second
            seconds += seconds(() -> admin("set-replicas", topic, "2")) / 3;
            admin("set-replicas", topic, "1");
        }
        return seconds;
    }

    private static void admin(String... arguments) {
        Tool.Run run = new AdminTool(cluster).run(arguments);
        assertThat(run.exit()).as(run.out() + run.err()).isZero();
    }

    private static void write(String topic, int megabytes) {
        byte[] value = new byte[1_000];
        new SplittableRandom(1).nextBytes(value);
        ProducerRecord record = ProducerRecord.of(topic, value);
        try (Producer producer = client.producer().build()) {
            for (int i = 1; i < megabytes * RECORDS_PER_MB; i++) {
                var unused = producer.send(record);
            }
            producer.sendAndWait(record);
        }
    }

    private static void read(String topic) {
        try (Consumer consumer = client.consumer().start(OffsetReset.EARLIEST).build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            for (long read = 0; read < HISTORY_MB * RECORDS_PER_MB; ) {
                read += consumer.poll(Duration.ofSeconds(1)).size();
            }
        }
    }

    /** A consumer and a store would run on other machines, so they may use only the processor time that the brokers leave. */
    private static void yieldProcessors() throws IOException, InterruptedException {
        String threads = "/proc/" + ProcessHandle.current().pid() + "/task";
        new ProcessBuilder("sh", "-c", "renice -n 19 -p $(ls " + threads + ")")
                .start()
                .waitFor();
    }

    private static ReplicaStatus onLeader(String topic) {
        try (RawClient raw = topics.leader(topic, 0).connect()) {
            return raw.replica(topics.groupId(topic, 0), false);
        }
    }

    private static void awaitEvicted(String topic, int megabytesMax) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> onLeader(topic).getBytes() <= (long) megabytesMax << 20);
    }
}
