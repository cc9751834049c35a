package io.gq.broker.metrics;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metrics.BrokerMetrics.Labelled;
import io.gq.core.ErrorCode;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.half.HalfEvent;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** What partitions count, over all of a node's replicas: per entry or batch, never per record. */
public final class PartitionMeters implements PartitionMetrics {

    private final LongConsumer batches;
    private final LongConsumer records;
    private final LongConsumer bytes;
    private final LongConsumer duplicates;
    private final LongConsumer entries;
    private final LongConsumer entryBytes;
    private final LongConsumer checkpoints;
    private final LongConsumer checkpointWaits;
    private final LongConsumer deliveries;
    private final LongConsumer lateness;
    private final Map<HalfEvent, LongConsumer> halfEvents = new EnumMap<>(HalfEvent.class);
    private final Map<ErrorCode, LongConsumer> refusals = new EnumMap<>(ErrorCode.class);

    public PartitionMeters(BrokerMetrics metrics) {
        batches = metrics.counter(
                "gq_partition_committed_batches",
                "Record batches committed on this broker's replicas, both leaders and followers",
                Map.of());
        records = metrics.counter(
                "gq_partition_committed_records",
                "Records committed on this broker's replicas, both leaders and followers",
                Map.of());
        bytes = metrics.counter(
                "gq_partition_committed_bytes",
                "Bytes committed on this broker's replicas, both leaders and followers",
                Map.of());
        duplicates = metrics.counter(
                "gq_partition_duplicates", "Batches recognized as duplicates and not appended again", Map.of());
        entries = metrics.counter(
                "gq_partition_proposed_entries",
                "Raft entries proposed by the partition leaders on this broker",
                Map.of());
        entryBytes = metrics.counter(
                "gq_partition_proposed_bytes", "Payload bytes of the Raft entries proposed by this broker", Map.of());
        checkpointWaits = metrics.counter(
                "gq_table_checkpoint_waits", "Entries that waited for a checkpoint to free table memory", Map.of());
        checkpoints = metrics.counter("gq_partition_checkpoints", "Partition checkpoints written durably", Map.of());
        deliveries =
                metrics.counter("gq_delayed_delivered", "Delayed records that became visible to consumers", Map.of());
        lateness = metrics.timer(
                "gq_delayed_late", "Time between the due time of delayed records and their delivery", Map.of());
        for (HalfEvent event : HalfEvent.values()) {
            halfEvents.put(
                    event,
                    metrics.counter(
                            "gq_half_message_events",
                            "Half messages that were prepared, committed, rolled back, checked or dead-lettered",
                            Map.of("event", event.name().toLowerCase(Locale.ROOT))));
        }
        for (ErrorCode code : ErrorCode.values()) {
            refusals.put(
                    code,
                    metrics.counter(
                            "gq_partition_refused",
                            "Batches rejected by a partition leader before replication, by error code",
                            Map.of("code", code.name().toLowerCase(Locale.ROOT))));
        }
    }

    /** How many records wait, by topic. */
    public static List<Labelled> delayed(HostedPartitions hosted) {
        Map<String, Long> byTopic = new TreeMap<>();
        for (HostedPartition partition : hosted.all()) {
            long records = partition.leaderTerm() == PartitionStateMachine.NOT_LEADING ? 0 : partition.delayed();
            if (records > 0) {
                byTopic.merge(partition.name().topic(), records, Long::sum);
            }
        }
        return byTopic.entrySet().stream()
                .map(topic -> new Labelled(Map.of("topic", topic.getKey()), topic.getValue()))
                .toList();
    }

    @Override
    public void committed(int batchCount, long recordCount, long byteCount) {
        batches.accept(batchCount);
        records.accept(recordCount);
        bytes.accept(byteCount);
    }

    @Override
    public void duplicate() {
        duplicates.accept(1);
    }

    @Override
    public void refused(ErrorCode code) {
        refusals.get(code).accept(1);
    }

    @Override
    public void proposed(int batchCount, int byteCount) {
        entries.accept(1);
        entryBytes.accept(byteCount);
    }

    @Override
    public void delivered(int recordCount, long lateMs) {
        deliveries.accept(recordCount);
        lateness.accept(TimeUnit.MILLISECONDS.toNanos(Math.max(0, lateMs)));
    }

    @Override
    public void halfMessages(HalfEvent event, int count) {
        halfEvents.get(event).accept(count);
    }

    @Override
    public void waitedForCheckpoint() {
        checkpointWaits.accept(1);
    }

    @Override
    public void checkpointed() {
        checkpoints.accept(1);
    }
}
