package io.gq.bench.compare;

import io.gq.bench.load.Percentiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures end-to-end latency on a running cluster. Each consumer has a topic of its own, so the leader's readers do not pay for the commit
 * notices that a follower's readers cause.
 */
final class FollowerReadRun {
    static final List<String> RACKS = List.of("a", "b", "c");

    private static final int LEADER = 1;
    private static final int FOLLOWER = 3;
    private static final int RECORD_BYTES = 100;
    private static final int WARMUP_RATE = 200;
    private static final Duration WARMUP = Duration.ofSeconds(5);
    private static final Duration SETTLING = Duration.ofSeconds(2);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    record Latencies(Percentiles leader, Percentiles follower) {}

    private record Lane(String topic, int node, LatencyReader reader) {}

    private final GqCluster cluster;
    private final PrintStream progress;
    private final List<Lane> lanes = new ArrayList<>();
    private long sentPerLane;

    FollowerReadRun(GqCluster cluster, PrintStream progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /** Returns the latencies by client. */
    Map<String, Latencies> run(int rate, Duration time) {
        Map<String, Object> config = Map.of("bootstrap.servers", cluster.kafkaBootstrap(), "linger.ms", 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
                var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            Lane kafkaLeader = lane(admin, "kafka", LEADER);
            Lane kafkaFollower = lane(admin, "kafka", FOLLOWER);
            Lane sdkLeader = lane(admin, "sdk", LEADER);
            Lane sdkFollower = lane(admin, "sdk", FOLLOWER);

            progress.println("warming up");
            send(producer, WARMUP_RATE, WARMUP);
            send(producer, rate, SETTLING);
            lanes.forEach(lane -> lane.reader().take());
            List<Double> strayBefore = lanes.stream().map(this::strayBytes).toList();

            progress.println("measuring for " + time.toSeconds() + " s");
            send(producer, rate, time);
            if (!lanes.stream().map(this::strayBytes).toList().equals(strayBefore)) {
                throw new CompareFailure(
                        "A consumer read from another broker than intended; repeat the run on an idle machine.");
            }
            Map<String, Latencies> results = new LinkedHashMap<>();
            results.put(
                    "kafka",
                    new Latencies(
                            kafkaLeader.reader().take(), kafkaFollower.reader().take()));
            results.put(
                    "sdk",
                    new Latencies(
                            sdkLeader.reader().take(), sdkFollower.reader().take()));
            checkLeaders(admin);
            return results;
        } finally {
            lanes.forEach(lane -> lane.reader().close());
        }
    }

    private Lane lane(Admin admin, String client, int node) {
        String topic = client + "-from-" + node;
        get(admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(LEADER, 2, FOLLOWER)))))
                .all());
        String rack = RACKS.get(node - 1);
        Lane lane = new Lane(
                topic,
                node,
                client.equals("sdk")
                        ? LatencyReader.ofSdk(cluster.bootstrap(), topic, rack)
                        : LatencyReader.ofKafka(cluster.kafkaBootstrap(), topic, rack));
        lanes.add(lane);
        return lane;
    }

    /** Sends to the topics in turn, evenly spaced, and returns once every record was read. */
    private void send(Producer<byte[], byte[]> producer, int rate, Duration time) {
        long intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate / lanes.size();
        long dueNanos = System.nanoTime();
        for (long i = 0; i < rate * time.toSeconds(); i++) {
            for (Lane lane : lanes) {
                dueNanos += intervalNanos;
                while (dueNanos - System.nanoTime() > 0) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
                byte[] value = ByteBuffer.allocate(RECORD_BYTES)
                        .putLong(System.nanoTime())
                        .array();
                Future<?> unused = producer.send(new ProducerRecord<>(lane.topic(), 0, null, value));
            }
            sentPerLane++;
        }
        long deadlineNanos = System.nanoTime() + READ_TIMEOUT.toNanos();
        for (Lane lane : lanes) {
            while (lane.reader().received() != sentPerLane) {
                if (System.nanoTime() - deadlineNanos > 0) {
                    throw new CompareFailure("records read from " + lane.topic() + ": "
                            + lane.reader().received() + " (expected: " + sentPerLane + ")");
                }
                Commands.pause();
            }
        }
    }

    /** The bytes of a topic that other brokers than the intended one have sent. */
    private double strayBytes(Lane lane) {
        double bytes = 0;
        for (int node = 1; node <= RACKS.size(); node++) {
            if (node != lane.node()) {
                bytes += metrics(node)
                        .lines()
                        .filter(line -> line.startsWith("gq_topic_fetch_bytes_total")
                                && line.contains('"' + lane.topic() + '"'))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                        .sum();
            }
        }
        return bytes;
    }

    private String metrics(int node) {
        try (InputStream body =
                cluster.metrics(node).toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new CompareFailure("Cannot read the metrics of broker " + node + ": " + e.getMessage(), e);
        }
    }

    private void checkLeaders(Admin admin) {
        get(admin.describeTopics(lanes.stream().map(Lane::topic).toList()).allTopicNames())
                .forEach((topic, described) -> {
                    var leader = described.partitions().get(0).leader();
                    if (leader == null || leader.id() != LEADER) {
                        throw new CompareFailure(
                                "The leader of " + topic + " changed; repeat the run on an idle machine.");
                    }
                });
    }

    private static <T> T get(Future<T> result) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw new CompareFailure("A request to the cluster failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompareFailure("interrupted", e);
        }
    }
}
