package io.gq.partition.state.level2;

import io.gq.core.record.Compression;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.delay.Substitutes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Chooses the records of one delivery in bounded memory. Level 2 stores only a batch's next due time, so the records of a batch that are due
 * at the same time form a group that must share an entry. Used once.
 */
final class DueSelection {

    private static final int BATCHES_MAX = 2_000;
    /** Of the stored batches that are read for one entry, beyond the first. */
    private static final int STORED_BYTES_MAX = 512 << 10;
    /** Each record may have an id in the entry's command. Only a group that is delivered alone exceeds this and the next limit. */
    private static final int RECORDS_MAX = 5_000;
    /** Uncompressed, so that the records fit an entry with any codec. */
    private static final int BYTES_MAX = 1 << 20;

    private final BatchDelays delays;
    private final List<Source> sources = new ArrayList<>();
    /** By due time and the offset of their batch. */
    private final NavigableMap<DelayedBatch, Group> groups = new TreeMap<>();
    /** The first group that has to wait for a later entry. */
    private DelayedBatch limit;

    private long count;
    private long bytes;

    /** A batch that was read, and those of its records that keep waiting. */
    private static final class Source {
        private final DelayedBatch batch;
        private final Compression codec;
        private long nextMs = Long.MAX_VALUE;
        private int left;

        Source(DelayedBatch batch, Compression codec) {
            this.batch = batch;
            this.codec = codec;
        }

        void keep(long dueMs, int records) {
            nextMs = Math.min(nextMs, dueMs);
            left += records;
        }
    }

    private static final class Group {
        private final Source source;
        /** Incomplete if the group alone exceeds the limits. */
        private final List<Delayed> records = new ArrayList<>(1);

        private int size;
        private long count;
        private long bytes;

        Group(Source source) {
            this.source = source;
        }
    }

    DueSelection(BatchDelays delays, long nowMs) {
        this.delays = delays;
        this.limit = position(nowMs + 1, 0);
    }

    Optional<DueRecords> plan(Function<Compression, DuePacking> packings) {
        read();
        if (groups.isEmpty()) {
            return Optional.empty();
        }
        List<DelayedBatch> ended = new ArrayList<>();
        List<DelayedBatch> left = new ArrayList<>();
        Compression codec = Compression.NONE;
        for (Source source : sources) {
            if (source.batch.compareTo(limit) < 0) {
                ended.add(source.batch);
                if (source.left > 0) {
                    left.add(new DelayedBatch(source.nextMs, source.batch.offset(), source.left));
                }
                codec = codec == Compression.NONE ? source.codec : codec;
            }
        }
        DuePacking packing = packings.apply(codec);
        if (isOverLimits()) {
            packing = packAlone(groups.firstEntry(), packing, packings);
        } else {
            for (Group group : groups.values()) {
                group.records.forEach(packing::add);
            }
        }
        return Optional.of(new DueRecords(
                packing.finish(), packing.count(), groups.firstKey().dueMs(), new Delays(ended, left)));
    }

    private void read() {
        long storedBytes = 0;
        for (DelayedBatch batch : delays.table().batchesByDue(0, 0, BATCHES_MAX + 1)) {
            if (batch.compareTo(limit) >= 0) {
                return;
            }
            RecordBatch stored = delays.log().wrapper(batch.offset());
            storedBytes += stored.sizeInBytes();
            if (!sources.isEmpty()
                    && (sources.size() == BATCHES_MAX
                            || storedBytes > STORED_BYTES_MAX
                            || delays.log().decodedBytes() > DecodeGate.LARGE_BYTES)) {
                postponeFrom(batch);
                return;
            }
            Source source = new Source(batch, DelayedRecords.compression(stored));
            sources.add(source);
            delays.forEach(batch, delayed -> offer(source, delayed));
        }
    }

    private void offer(Source source, Delayed delayed) {
        DelayedBatch position = position(delayed.dueMs(), source.batch.offset());
        if (position.compareTo(limit) >= 0) {
            source.keep(delayed.dueMs(), 1);
            return;
        }
        Group group = groups.computeIfAbsent(position, absent -> new Group(source));
        Record record = delayed.record();
        // A recurring record is also appended again, in a wrapped batch of its own.
        int copies = delayed.repeat().isPresent() ? 2 : 1;
        long size = copies * RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers());
        group.size++;
        group.count += copies;
        group.bytes += size;
        count += copies;
        bytes += size;
        if (group.count <= RECORDS_MAX && group.bytes <= BYTES_MAX) {
            group.records.add(delayed);
        }
        while (isOverLimits() && groups.size() > 1) {
            postponeFrom(groups.lastKey());
        }
    }

    private boolean isOverLimits() {
        return count > RECORDS_MAX || bytes > BYTES_MAX;
    }

    private void postponeFrom(DelayedBatch position) {
        limit = position;
        NavigableMap<DelayedBatch, Group> postponed = groups.tailMap(position, true);
        postponed.forEach((at, group) -> {
            group.source.keep(at.dueMs(), group.size);
            count -= group.count;
            bytes -= group.bytes;
        });
        postponed.clear();
    }

    /** Reads a large group again. If the producer compressed it better than the broker can, one substitute carries the batch. */
    private DuePacking packAlone(
            Map.Entry<DelayedBatch, Group> only, DuePacking packing, Function<Compression, DuePacking> packings) {
        long dueMs = only.getKey().dueMs();
        DelayedBatch batch = only.getValue().source.batch;
        delays.log().visit(batch, delays.table(), delayed -> {
            if (delayed.dueMs() == dueMs) {
                packing.add(delayed);
            }
            return !packing.isTooLarge();
        });
        if (packing.fits()) {
            return packing;
        }
        RecordBatch produced = DelayedRecords.unwrap(delays.log().wrapper(batch.offset()));
        Record substitute = new Substitutes(
                        produced,
                        1,
                        "the " + only.getValue().size + " records that are due at " + dueMs
                                + " are too large for one delivery at feature level 2")
                .apply(0);
        DuePacking instead = packings.apply(Compression.NONE);
        instead.add(new Delayed(dueMs, substitute, Optional.empty()));
        return instead;
    }

    private static DelayedBatch position(long dueMs, long offset) {
        return new DelayedBatch(dueMs, offset, 1);
    }
}
