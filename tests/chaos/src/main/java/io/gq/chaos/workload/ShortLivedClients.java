package io.gq.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Topics;
import io.gq.it.load.KafkaConfig;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Clients that connect, do a little work under a new identity and leave, through the interfaces that the other workloads omit. They leave
 * state behind for {@link ResourceWatch} to find. Their records are not checked, but each kind of client has to succeed.
 */
public final class ShortLivedClients implements Workload {

    private static final String TOPIC = "visits";
    private static final String QUEUE = "/queues/visit-jobs";
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final List<String> PAGES = List.of(
            "/cluster",
            "/topics",
            "/groups",
            "/queues",
            "/connections",
            "/doctor",
            "/topics/" + TOPIC + "/flow",
            "/topics/" + TOPIC + "/records?limit=20",
            QUEUE + "/jobs?order=newest");

    private interface Visit {
        /** Returns whether the client did its work. */
        boolean run(long number) throws IOException, InterruptedException;
    }

    private final ClusterFixture cluster;
    private final Map<String, Long> successes = new ConcurrentSkipListMap<>();
    private final Map<String, String> lastFailures = new ConcurrentHashMap<>();
    private final Workers workers = new Workers();

    public ShortLivedClients(ClusterFixture cluster, Map<String, String> topicConfig, Pace pace) {
        this.cluster = cluster;
        new Topics(cluster).create(TOPIC, 1, 3, topicConfig);
        try {
            api(0).send("PUT", QUEUE, "{'jobs': true, 'partitions': 2}");
            api(0).send(
                            "PUT",
                            "/topics/" + TOPIC + "/schedules/tick",
                            "{'every_ms': 1000, 'record': {'value': 'tick'}}");
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("The short-lived clients could not start: " + e, e);
        }
        repeat("SDK producers", pace, this::produce);
        repeat("share consumers", pace, number -> share());
        repeat("REST consumers", pace, this::consume);
        repeat("REST job batches", pace, this::runBatch);
        repeat("console views", pace, this::browse);
    }

    private void repeat(String kind, Pace pace, Visit visit) {
        successes.put(kind, 0L);
        workers.repeat(kind, pace, INTERVAL, number -> {
            try {
                successes.merge(kind, visit.run(number) ? 1L : 0L, Long::sum);
            } catch (IOException | KafkaException e) {
                lastFailures.put(kind, e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private boolean produce(long number) {
        try (GqClient client = cluster.connect();
                Producer producer = client.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText(TOPIC, "visit " + number));
            return true;
        }
    }

    private boolean share() {
        Map<String, Object> config = KafkaConfig.of(cluster, Map.of("group.id", "visitors"));
        try (ShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            boolean received = !consumer.poll(Duration.ofSeconds(15)).isEmpty();
            consumer.commitSync(INTERVAL);
            return received;
        }
    }

    private boolean consume(long number) throws IOException, InterruptedException {
        RestSession api = api(number);
        String member = "'member': 'm" + number + "'";
        JsonNode page = api.send(
                "POST",
                "/groups/visits/poll",
                "{" + member + ", 'topics': ['" + TOPIC + "'], 'wait_ms': 15000, 'session_ms': 10000}");
        api.send("POST", "/groups/visits/leave", "{" + member + ", 'cursor': " + page.get("cursor") + "}");
        return !page.path("items").isEmpty();
    }

    /** The completion job is leased by a later worker. */
    private boolean runBatch(long number) throws IOException, InterruptedException {
        RestSession api = api(number);
        String batch = "b" + number;
        api.send(
                "POST",
                QUEUE + "/enqueue",
                "{'items': [{'id': 'B-1', 'batch': 'B'}, {'id': 'B-2', 'batch': 'B'}]}".replace("B", batch));
        api.send("POST", QUEUE + "/batches/" + batch + "/seal", "{}");
        JsonNode leases = api.send(
                        "POST", QUEUE + "/leases", "{'worker': 'w" + number + "', 'max': 20, 'wait_ms': 2000}")
                .path("items");
        for (JsonNode lease : leases) {
            api.send("POST", QUEUE + "/leases/" + lease.path("lease").asText() + "/complete", "{'result': 'done'}");
        }
        return !leases.isEmpty();
    }

    private boolean browse(long number) throws IOException, InterruptedException {
        RestSession api = api(number / PAGES.size());
        api.get(PAGES.get((int) (number % PAGES.size())));
        api.abandon("/events?topic=" + TOPIC);
        return api.broker().get("/metrics").isPresent();
    }

    private RestSession api(long number) {
        List<FixtureBroker> brokers = cluster.brokers();
        return new RestSession(cluster, brokers.get((int) (number % brokers.size())));
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        CheckResult.Builder result = new CheckResult.Builder();
        successes.forEach(result::expectSome);
        return new Report(
                result.build().and(workers.doubts()),
                "short-lived clients: " + successes,
                List.copyOf(lastFailures.entrySet()));
    }

    @Override
    public void close() {
        workers.close();
    }
}
