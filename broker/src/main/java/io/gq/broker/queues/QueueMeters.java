package io.gq.broker.queues;

import io.gq.broker.metrics.BrokerMetrics;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.core.queue.QueueDepth;
import io.gq.partition.leader.queue.QueueEvents;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Queue depth and delivery metrics. */
public final class QueueMeters implements QueueMetrics {

    private final LongConsumer deliveries;
    private final LongConsumer sentBytes;
    private final LongConsumer retries;
    private final LongConsumer deadLetters;
    private final BrokerMetrics metrics;

    public QueueMeters(BrokerMetrics metrics) {
        this.metrics = metrics;
        deliveries = metrics.counter("gq_queue_deliveries", "Records delivered to workers", Map.of());
        sentBytes = metrics.fetchBytes();
        retries = metrics.counter("gq_queue_retries", "Redeliveries of records that had failed", Map.of());
        deadLetters = metrics.counter("gq_queue_dead_letters", "Records moved to dead-letter topics", Map.of());
    }

    /** @param depths by queue and partition, of those led here */
    public static void register(BrokerMetrics metrics, Supplier<Map<String, Map<Integer, QueueDepth>>> depths) {
        metrics.gauges(
                "gq_queue_records",
                "Queue records by state in the partitions that this broker leads. State dead_letters is the current total of dead records; it includes state dead, which counts those not yet copied to the dead-letter topic",
                () -> {
                    List<Labelled> values = new ArrayList<>();
                    depths.get().forEach((queue, byPartition) -> {
                        Collection<QueueDepth> partitions = byPartition.values();
                        values.add(sum(queue, "ready", partitions, QueueDepth::ready));
                        values.add(sum(queue, "leased", partitions, QueueDepth::leased));
                        values.add(sum(queue, "waiting", partitions, QueueDepth::waiting));
                        values.add(sum(queue, "dead", partitions, QueueDepth::dying));
                        values.add(sum(queue, "delayed", partitions, QueueDepth::delayed));
                        values.add(sum(queue, "dead_letters", partitions, QueueDepth::deadLetters));
                    });
                    return values;
                });
        metrics.gauges(
                "gq_queue_depth_pending",
                "Records that are ready, debounced or in retry backoff in a partition that this broker leads",
                () -> each(depths.get(), QueueDepth::pending));
        metrics.gauges(
                "gq_queue_depth_parked",
                "Jobs that wait for a sleep, a signal or their children in a partition that this broker leads",
                () -> each(depths.get(), QueueDepth::parked));
        metrics.gauges(
                "gq_queue_depth_in_flight",
                "Leased records in a partition that this broker leads",
                () -> each(depths.get(), QueueDepth::leased));
        metrics.gauges(
                "gq_queue_oldest_seconds",
                "Age of the oldest unacknowledged record in the partitions that this broker leads",
                () -> depths.get().entrySet().stream()
                        .map(queue -> new Labelled(
                                Map.of("queue", queue.getKey()),
                                oldestSeconds(queue.getValue().values())))
                        .toList());
    }

    private static List<Labelled> each(Map<String, Map<Integer, QueueDepth>> depths, ToLongFunction<QueueDepth> value) {
        List<Labelled> values = new ArrayList<>();
        depths.forEach((queue, partitions) -> partitions.forEach(
                (partition, depth) -> values.add(new Labelled(labels(queue, partition), value.applyAsLong(depth)))));
        return values;
    }

    private static Map<String, String> labels(String queue, int partition) {
        return Map.of("queue", queue, "partition", Integer.toString(partition));
    }

    private static double oldestSeconds(Collection<QueueDepth> partitions) {
        return partitions.stream()
                        .mapToLong(depth -> depth.oldest().toMillis())
                        .max()
                        .orElse(0)
                / 1000.0;
    }

    private static Labelled sum(
            String queue, String state, Collection<QueueDepth> partitions, ToLongFunction<QueueDepth> value) {
        return new Labelled(
                Map.of("queue", queue, "state", state),
                partitions.stream().mapToLong(value).sum());
    }

    @Override
    public void delivered(long records, long again, long bytes) {
        sentBytes.accept(bytes);
        deliveries.accept(records);
        if (again > 0) {
            retries.accept(again);
        }
    }

    @Override
    public QueueEvents led(String queue, int partition, long standstillNs) {
        Map<String, String> labels = labels(queue, partition);
        metrics.timer(
                        "gq_queue_recovery_duration",
                        "Time that a partition had no leader before this broker took it over",
                        labels)
                .accept(standstillNs);
        return new JobMeters(metrics, labels);
    }

    @Override
    public void deadLettered(long records) {
        deadLetters.accept(records);
    }
}
