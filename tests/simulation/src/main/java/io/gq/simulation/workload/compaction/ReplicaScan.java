package io.gq.simulation.workload.compaction;

import io.gq.core.TopicPartition;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.LogReader;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.testing.history.CompactionHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads one replica of a compacted partition from its first record to its last stable offset. */
final class ReplicaScan {

    private ReplicaScan() {}

    /**
     * Returns empty if the replica does not serve, or was compacted meanwhile. A read of several fetches can miss a tombstone without any
     * fault of the broker, so a scan counts only if a second read confirms it.
     */
    static Optional<CompactionHistory.Scan> of(Router router, TopicPartition partition, int node) {
        try {
            CompactionHistory.Scan first = read(router, partition, node);
            List<CompactionHistory.Row> again = read(router, partition, node).rows().stream()
                    .filter(row -> row.offset() < first.endOffset())
                    .toList();
            router.stage()
                    .note("compaction: broker " + node + " holds "
                            + first.rows().size() + " records of " + partition + " below " + first.endOffset());
            return again.equals(first.rows()) ? Optional.of(first) : Optional.empty();
        } catch (CallFailure e) {
            e.expect();
            router.invalidate(partition);
            return Optional.empty();
        }
    }

    private static CompactionHistory.Scan read(Router router, TopicPartition partition, int node) {
        LogReader reader = new LogReader(router, partition);
        List<CompactionHistory.Row> rows = new ArrayList<>();
        long before;
        do {
            before = reader.position();
            for (StoredRecord record : reader.fetch(node, Duration.ZERO)) {
                rows.add(new CompactionHistory.Row(
                        record.offset(), Objects.requireNonNull(record.key()), record.nullableValue()));
            }
        } while (reader.position() > before && reader.position() < reader.highWatermark());
        return new CompactionHistory.Scan("broker-" + node, partition, reader.position(), rows);
    }
}
