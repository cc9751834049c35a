package io.gq.testing.history;

import io.gq.core.TopicPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The writes to a compacted topic, and what its replicas held at various moments. */
public record CompactionHistory(List<Write> writes, List<Scan> scans) {

    /**
     * @param value unique; null for a tombstone
     * @param offset -1 unless the write was acknowledged
     */
    public record Write(
            TopicPartition partition, String key, @Nullable String value, Append.Result result, long offset) {}

    /** All records of one replica, in order, up to a high watermark that it reported. No compaction changed them during the read. */
    public record Scan(String source, TopicPartition partition, long endOffset, List<Row> rows) {
        public Scan {
            rows = List.copyOf(rows);
        }
    }

    /** @param value null for a tombstone */
    public record Row(long offset, String key, @Nullable String value) {}

    public CompactionHistory {
        writes = List.copyOf(writes);
        scans = List.copyOf(scans);
    }
}
