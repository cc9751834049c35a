package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.RouteStatus;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Feeds routes, waits for them and compares their copies with the originals. */
final class RouteClient {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private final ClusterFixture cluster;
    private final GqClient client;

    RouteClient(ClusterFixture cluster, GqClient client) {
        this.cluster = cluster;
        this.client = client;
    }

    Traffic startTraffic(String topic) {
        return new Traffic(topic);
    }

    /** Produces numbered records until it is stopped. */
    final class Traffic {
        private final AtomicBoolean stopped = new AtomicBoolean();
        private final AtomicInteger sent = new AtomicInteger();
        private final CompletableFuture<Void> running;

        private Traffic(String topic) {
            running = CompletableFuture.runAsync(() -> produceUntilStopped(topic));
        }

        private void produceUntilStopped(String topic) {
            try (Producer producer = client.producer().build()) {
                while (!stopped.get()) {
                    IntStream.range(sent.get(), sent.get() + 50)
                            .mapToObj(
                                    n -> producer.send(ProducerRecord.ofText(topic, "k" + n % 17, "{\"n\": " + n + "}")
                                            .header("parity", Integer.toString(n % 2))))
                            .toList()
                            .forEach(CompletableFuture::join);
                    sent.addAndGet(50);
                }
            }
        }

        int sent() {
            return sent.get();
        }

        void stop() {
            stopped.set(true);
            running.join();
        }
    }

    static void assertCopies(List<ConsumedRecord> copies, List<ConsumedRecord> originals) {
        Map<String, Long> last = new HashMap<>();
        List<String> found = new ArrayList<>();
        for (ConsumedRecord copy : copies) {
            String origin = copy.header("gq-route-origin").orElseThrow();
            String[] parts = origin.split("/", -1);
            Long before = last.put(parts[1] + " to " + copy.partition(), Long.parseLong(parts[2]));
            assertThat(before == null || before < Long.parseLong(parts[2]))
                    .as("%s follows offset %s", origin, before)
                    .isTrue();
            found.add(origin + copy.keyText() + copy.valueText());
        }
        assertThat(found.stream().sorted().toList())
                .isEqualTo(originals.stream()
                        .map(record -> record.topic() + "/" + record.partition() + "/" + record.offset()
                                + record.keyText() + record.valueText())
                        .sorted()
                        .toList());
    }

    void awaitProgress(String route) {
        Map<Integer, Long> first = new HashMap<>();
        await().atMost(PATIENCE).until(() -> {
            RouteStatus status = client.admin().routes().describe(route);
            return status.partitions().stream()
                            .filter(p ->
                                    p.offset() > first.computeIfAbsent(p.partition(), number -> p.endOffset()) + 100)
                            .count()
                    == status.sourcePartitions();
        });
    }

    void awaitRouted(String route) {
        await().atMost(PATIENCE)
                .until(() -> client.admin().routes().describe(route).lag().orElse(-1) == 0);
    }

    void createTopics(int partitions, String... names) {
        Stream.of(names).forEach(name -> client.admin().createTopic(NewTopic.of(name, partitions, 3)));
    }

    List<ConsumedRecord> read(String topic) {
        List<ConsumedRecord> records = new ArrayList<>();
        try (GqClient reader = GqClient.connect(cluster.bootstrap());
                Consumer consumer = reader.consumer().build()) {
            List<TopicPartition> partitions = consumer.partitionsOf(topic);
            consumer.assign(partitions);
            consumer.seekToStart(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            await().pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        records.addAll(consumer.poll(Duration.ofMillis(100)));
                        return partitions.stream()
                                .allMatch(partition -> consumer.position(partition) >= ends.get(partition));
                    });
        }
        return records;
    }
}
