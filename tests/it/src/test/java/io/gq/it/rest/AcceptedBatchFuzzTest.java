package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.RouteRules;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ProduceResponse;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends {@link OddBatches} to a broker with half of the smallest default heap. Whatever it accepts, it must keep running and pass on the
 * ordinary record that follows. {@code -Dgq.fuzz.batches} sets the number of seeds.
 */
@Tag("cluster")
class AcceptedBatchFuzzTest {

    private static final int BATCHES = Integer.getInteger("gq.fuzz.batches", 7);
    private static final String LAST = "last";

    private static ClusterFixture cluster;
    private static FixtureBroker broker;
    private static Topics topics;
    private static Api api;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("odd-batches")
                .profile(Profile.PROCESSES)
                .nodes(1)
                .build();
        broker = cluster.node(1);
        broker.jvmOption("-Xmx256m");
        cluster.startAll();
        topics = new Topics(cluster);
        api = new Api(broker);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldDrainQueuesAndRoutes() {
        topics.create("odd", 1, 1);
        topics.create("copies", 1, 1);
        List<String> queues = List.of("plain", "ordered");
        for (String queue : queues) {
            api.send(
                    201,
                    "PUT",
                    "/queues/" + queue,
                    "{'topic':'odd','by_key':" + queue.equals("ordered") + ",'settings':{'max_attempts':1}}");
        }
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.admin()
                    .routes()
                    .create(new NewRoute("copy", "odd", RouteRules.allMatches().when("key != other", "copies"), true));
        }

        fill("odd", false);

        for (String queue : queues) {
            String path = "/queues/" + queue;
            eventually(() -> {
                // A poll that ends before its lease is drafted returns nothing, and decoding takes time.
                int waitMs = api.get(path).at("/depth/ready").asLong() > 0 ? 10_000 : 0;
                String poll = "{'worker':'w','max':100,'wait_ms':" + waitMs + "}";
                for (JsonNode item : api.post(200, path + "/leases", poll).get("items")) {
                    boolean last = item.at("/record/value/data").asText().equals(LAST);
                    api.post(
                            204,
                            path + "/leases/" + item.get("lease").asText() + (last ? "/complete" : "/fail"),
                            last ? "{}" : "{'retry':false,'cause':'odd'}");
                }
                JsonNode depth = api.get(path).get("depth");
                assertThat(depth.get("ready").asLong() + depth.get("leased").asLong())
                        .as("%s: %s", queue, depth)
                        .isZero();
                assertThat(depth.get("acknowledged").asLong()).isOne();
                assertThat(depth.get("dead").asInt()).isBetween(1, BATCHES * OddBatches.RECORDS_MAX);
                assertThat(api.all(path + "/dead-letters?limit=100", "/id"))
                        .hasSize(depth.get("dead").asInt());
            });
        }
        awaitLast("copies");
        assertBrowsable("odd");
    }

    @Test
    void shouldDeliverDelayedRecords() {
        topics.create("late", 1, 1);

        fill("late", true);

        awaitLast("late");
        assertBrowsable("late");
    }

    @Test
    void shouldDeliverLargeRecordsThatFallDueInManyPartitionsAtOnce() {
        int partitions = 12;
        topics.create("due", partitions, 1);
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 256);
        builder.append(
                0,
                null,
                ByteBuffer.allocate(20 << 20),
                List.of(new RecordHeader(BrokerHeaders.DELIVER_AFTER, StandardCharsets.UTF_8.encode("3000"))));
        ByteBuffer batch = builder.build();
        try (RawClient client = new RawClient(broker.address())) {
            for (int partition = 0; partition < partitions; partition++) {
                assertThat(client.produce("due", partition, batch.duplicate(), Duration.ofSeconds(30))
                                .hasError())
                        .isFalse();
            }
        }

        eventually(() -> assertThat(api.all("/partitions?topic=due", "/end_offset"))
                .hasSize(partitions)
                .containsOnly("2"));
    }

    @Test
    void shouldCompact() {
        topics.create("table", 1, 1);
        fill("table", false);

        topics.alter("table", Map.of("cleanup_policy", "compact", "max_compaction_lag_ms", "1"));

        eventually(() -> {
            // The cleaner only takes what has left the Raft log.
            IntStream.range(0, 50).forEach(i -> api.post(201, "/topics/table/records", "{'key':'hot','value':'v'}"));
            api.send(404, "GET", "/topics/table/partitions/0/records/0", "");
        });
        assertBrowsable("table");
    }

    @Test
    void shouldServeManyReadersOfLargeBatchesAtOnce() {
        topics.create("large", 1, 1);
        assertThat(produce("large", OddBatches.zeros(1, 60 << 20)).hasError()).isFalse();
        assertThat(produce("large", OddBatches.zeros(300_000, 1)).hasError()).isFalse();

        IntStream.range(0, 8)
                .mapToObj(i ->
                        api.start("GET", "/topics/large/records?limit=2&order=" + (i < 6 ? "oldest" : "newest"), ""))
                .toList()
                .forEach(response -> assertThat(response.join().statusCode()).isEqualTo(200));
    }

    /** Offset 0 is a record that the last one supersedes. */
    private static void fill(String topic, boolean delayed) {
        api.post(201, "/topics/" + topic + "/records", "{'key':'k','value':'first'}");
        Seeds.check(BATCHES, seeds -> {
            ProduceResponse response = produce(topic, OddBatches.next(seeds, delayed));
            System.out.println(topic + ": " + seeds + " " + response.getError().getMessage());
            assertThat(response.getError().getName())
                    .isIn(
                            "",
                            ErrorCode.CORRUPT_BATCH.name(),
                            ErrorCode.INVALID_REQUEST.name(),
                            ErrorCode.MESSAGE_TOO_LARGE.name());
        });
        String headers = delayed ? "[{'name':'gq-deliver-after','value':'100'}]" : "[]";
        api.post(201, "/topics/" + topic + "/records", "{'key':'k','value':'" + LAST + "','headers':" + headers + "}");
    }

    private static ProduceResponse produce(String topic, ByteBuffer batch) {
        try (RawClient client = new RawClient(broker.address())) {
            return client.produce(topic, 0, batch, Duration.ofSeconds(30));
        }
    }

    private static void awaitLast(String topic) {
        eventually(() -> assertThat(api.get("/topics/" + topic + "/records?limit=1")
                        .at("/items/0/value/data")
                        .asText())
                .isEqualTo(LAST));
    }

    /** A search pages through every batch, in both orders. */
    private static void assertBrowsable(String topic) {
        String path = "/topics/" + topic + "/records?key=k&order=";
        assertThat(api.all(path + "oldest", "/value/data")).endsWith(LAST);
        assertThat(api.all(path + "newest", "/value/data")).startsWith(LAST);
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Api.PATIENCE)
                .failFast("the broker has exited", () -> !broker.alive())
                .untilAsserted(assertion);
    }
}
