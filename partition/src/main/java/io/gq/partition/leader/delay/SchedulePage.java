package io.gq.partition.leader.delay;

import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService.Listed;
import io.gq.core.service.ScheduleService.Position;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps the first records after a position, up to a count and a size, of those that partitions offer in any order. */
public final class SchedulePage {

    /** Of the fields that are not truncated. With the values, a page stays below gRPC's default limit of 4 MB. */
    private static final long BYTES_MAX = 2 << 20;

    private final Position after;
    private final int max;
    private final NavigableMap<Position, Listed> records = new TreeMap<>();
    private long bytes;
    /** The first position that did not fit. */
    private @Nullable Position end;

    public SchedulePage(Position after, int max) {
        this.after = after;
        this.max = max;
    }

    public List<Listed> records() {
        return List.copyOf(records.values());
    }

    public boolean hasMore() {
        return end != null;
    }

    int max() {
        return max;
    }

    long fromMs() {
        return after.dueMs();
    }

    /** The first offset in the partition that belongs to the page if it is due at {@link #fromMs}. */
    long fromOffset(int partition) {
        if (partition == after.partition()) {
            return after.offset() + 1;
        }
        return partition < after.partition() ? Long.MAX_VALUE : 0;
    }

    boolean endsBefore(Position position) {
        return end != null && end.compareTo(position) <= 0;
    }

    void offer(Position position, Supplier<Listed> read) {
        if (position.compareTo(after) <= 0 || endsBefore(position) || records.containsKey(position)) {
            return;
        }
        Listed record = read.get();
        records.put(position, record);
        bytes += bytesOf(record);
        while (records.size() > max || (bytes > BYTES_MAX && records.size() > 1)) {
            Listed last = records.pollLastEntry().getValue();
            bytes -= bytesOf(last);
            end = last.position();
        }
    }

    private static long bytesOf(Listed record) {
        String texts = record.name()
                + record.jobId()
                + record.jobType()
                + record.repeat().map(Repeat::cron).orElse("");
        return (record.key() == null ? 0L : record.key().remaining()) + texts.getBytes(StandardCharsets.UTF_8).length;
    }
}
