package io.gq.broker.metrics;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.partition.log.CleanerMetrics;
import io.gq.partition.machine.PartitionView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The metrics of log compaction. */
public final class CompactionMeters implements CleanerMetrics {

    private final LongConsumer readBytes;
    private final LongConsumer writtenBytes;
    private final LongConsumer removedRecords;
    private final LongConsumer passes;
    private final LongConsumer failures;

    public CompactionMeters(BrokerMetrics metrics, HostedPartitions hosted) {
        readBytes = metrics.counter("gq_compaction_read_bytes", "Bytes read by log compaction", Map.of());
        writtenBytes = metrics.counter("gq_compaction_written_bytes", "Bytes written by log compaction", Map.of());
        removedRecords = metrics.counter(
                "gq_compaction_removed_records",
                "Superseded records and expired tombstones removed by completed compaction passes",
                Map.of());
        passes = metrics.counter("gq_compaction_passes", "Completed compaction passes", Map.of());
        failures = metrics.counter(
                "gq_compaction_failures", "Compaction passes that failed, for example on a full disk", Map.of());
        metrics.gauges(
                "gq_compaction_pending_offsets",
                "Offsets that leaders have released for compaction and this broker's replicas have not compacted yet",
                () -> byTopic(hosted, view -> Math.max(0, view.cleanTo() - compactedTo(view))));
        metrics.gauges(
                "gq_compaction_uncompacted_offsets",
                "Offsets above the compacted part of this broker's replicas of a compacted topic",
                () -> byTopic(hosted, view -> view.highWatermark() - compactedTo(view)));
    }

    private static long compactedTo(PartitionView view) {
        return Math.max(view.cleaning().cleanedTo(), view.logStartOffset());
    }

    private static List<Labelled> byTopic(HostedPartitions hosted, ToLongFunction<PartitionView> value) {
        Map<String, Long> sums = new TreeMap<>();
        for (HostedPartition partition : hosted.all()) {
            if (partition.view().config().compaction() != null) {
                sums.merge(partition.name().topic(), value.applyAsLong(partition.view()), Long::sum);
            }
        }
        return sums.entrySet().stream()
                .map(topic -> new Labelled(Map.of("topic", topic.getKey()), topic.getValue()))
                .toList();
    }

    @Override
    public void read(long bytes) {
        readBytes.accept(bytes);
    }

    @Override
    public void written(long bytes) {
        writtenBytes.accept(bytes);
    }

    @Override
    public void passCompleted(long removed) {
        passes.accept(1);
        removedRecords.accept(removed);
    }

    @Override
    public void passFailed() {
        failures.accept(1);
    }
}
