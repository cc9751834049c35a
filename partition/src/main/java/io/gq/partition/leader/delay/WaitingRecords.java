package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeaders;
import io.gq.core.service.ScheduleService;
import io.gq.core.service.ScheduleService.Listed;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayTable;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.level2.BatchDelays;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Looks up waiting records at either feature level, whether or not they are indexed yet. Reads the disk. */
public record WaitingRecords(PartitionView log, DelayTable table) {

    private static final int BATCHES_PAGE = 1_000;
    private static final int VALUE_BYTES_LISTED = 1_000;
    private static final int RANGE_BYTES_MAX = 4 << 20;

    /** With one more schedule and in Base64, a page stays below gRPC's default limit of 4 MB. */
    private static final int STORED_BYTES_MAX = 1 << 20;

    /** Returns the delayed record, but not a schedule, that was acknowledged at this offset. */
    public Optional<Delayed> find(long offset) {
        Predicate<Delayed> once = delayed -> delayed.repeat().isEmpty();
        if (table.version() == 0 && !table.waiting(offset)) {
            Optional<Delayed> found = table.migrating() ? findLevel2(offset) : Optional.empty();
            if (table.version() == 0) { // nothing was indexed meanwhile
                return found.filter(once);
            }
        }
        return range(offset, offset + 1, 1, once).stream().findFirst();
    }

    /** Level 2 has no index by offset, so this reads the batch's due times from the log. */
    private Optional<Delayed> findLevel2(long offset) {
        if (offset < log.localStartOffset() || offset >= log.highWatermark()) {
            return Optional.empty();
        }
        RecordBatch batch = RecordBatch.at(log.read(offset, 1).batches(), 0);
        return batch.delayed()
                ? DecodeGate.call(() -> new BatchDelays(table, new PayloadReader(log))
                        .find(offset)
                        .map(WaitingRecords::detached))
                : Optional.empty();
    }

    /** Returns the record at an offset of a wrapped batch, even if it no longer waits; empty if there is none that can be decoded. */
    public Optional<Record> stored(long offset) {
        return DecodeGate.call(() -> new PayloadReader(log).stored(offset).map(PayloadReader::detached));
    }

    /** Returns delayed records, but no schedules, in offset order. Large records shorten the list; it is empty only if there are none. */
    public List<Delayed> between(long from, long to, int max) {
        return from < to ? range(from, to, max, delayed -> delayed.repeat().isEmpty()) : List.of();
    }

    /** As {@link ScheduleService#named}. The rows are not in the order of the names, so this reads all names, but only the page's records. */
    public List<Listed> named(String fromName, int max) {
        return firstNames(fromName, max).stream()
                .flatMap(name -> named(name).stream())
                .toList();
    }

    /** As {@link ScheduleService#stored}. */
    public List<ScheduleService.Stored> storedSchedules(String fromName) {
        List<ScheduleService.Stored> page = new ArrayList<>();
        long bytes = 0;
        for (String name : firstNames(fromName, BATCHES_PAGE)) {
            DelayEntry entry = table.read(index -> index.named(name));
            DelayEntry.Named named = entry == null ? null : entry.named();
            if (entry != null && named != null && bytes < STORED_BYTES_MAX) {
                reading(reader -> page.add(stored(entry, named, reader.read(entry))));
                bytes += page.get(page.size() - 1).batch().remaining();
            }
        }
        return page;
    }

    private static ScheduleService.Stored stored(DelayEntry entry, DelayEntry.Named named, Delayed schedule) {
        Record record = schedule.record();
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
        batch.append(0, record.key(), record.value(), record.headers());
        ScheduleService.Status status = named.status();
        return new ScheduleService.Stored(
                named.name(),
                named.partition(),
                batch.build(),
                status.skipIfOpen(),
                status.paused(),
                ScheduleDefinition.startMs(entry, named, schedule.repeat().orElseThrow()));
    }

    private NavigableSet<String> firstNames(String fromName, int max) {
        NavigableSet<String> first = new TreeSet<>();
        for (List<String> names = namesAfter(""); !names.isEmpty(); names = namesAfter(names.get(names.size() - 1))) {
            names.stream().filter(name -> name.compareTo(fromName) >= 0).forEach(first::add);
            while (first.size() > max) {
                first.pollLast();
            }
        }
        return first;
    }

    private List<String> namesAfter(String name) {
        return table.read(index -> index.names(name, BATCHES_PAGE));
    }

    public Optional<Listed> named(String name) {
        List<Listed> found = new ArrayList<>(1);
        DelayEntry entry = table.read(index -> index.named(name));
        if (entry != null) {
            var position = new ScheduleService.Position(entry.dueMs(), ScheduleService.NAMES_PARTITION, entry.id());
            reading(reader -> found.add(listed(position, reader.read(entry), entry.named(), VALUE_BYTES_LISTED)));
        }
        return found.stream().findFirst();
    }

    /** Returns the first matching records and schedules whose offsets are in the range. */
    List<Delayed> range(long from, long to, int max, Predicate<Delayed> filter) {
        // Records move only from batches to the index, so reading in that order misses none.
        Lowest found = new Lowest(to, max);
        Predicate<Delayed> collect = delayed -> {
            long offset = delayed.record().offset();
            if (offset >= from && offset < found.end && filter.test(delayed)) {
                found.add(delayed);
            }
            return offset + 1 < found.end;
        };
        if (from >= 0 && max > 0) {
            int page = (int) Math.min(BATCHES_PAGE, to - from);
            reading(reader -> {
                visitBatches(reader, from, page, offset -> offset < found.end, collect);
                visitIndex(reader, from, to, page, collect);
            });
        }
        return List.copyOf(found.records.values());
    }

    /** Keeps the records with the lowest offsets, up to a count and a size. */
    private static final class Lowest {
        private final NavigableMap<Long, Delayed> records = new TreeMap<>();
        private final int max;
        /** No record at or after this offset is wanted any more. */
        private long end;

        private long bytes;

        Lowest(long end, int max) {
            this.end = end;
            this.max = max;
        }

        void add(Delayed delayed) {
            if (records.put(delayed.record().offset(), detached(delayed)) == null) {
                bytes += DelayDraft.bytesOf(delayed.record());
            }
            while (records.size() > max || (bytes > RANGE_BYTES_MAX && records.size() > 1)) {
                Record evicted = records.pollLastEntry().getValue().record();
                bytes -= DelayDraft.bytesOf(evicted);
                end = evicted.offset();
            }
            if (records.size() == max) {
                end = records.lastKey();
            }
        }
    }

    private static Delayed detached(Delayed delayed) {
        return new Delayed(delayed.dueMs(), PayloadReader.detached(delayed.record()), delayed.repeat());
    }

    private void visitBatches(
            PayloadReader reader, long from, int page, LongPredicate wanted, Predicate<Delayed> visitor) {
        for (long next = from; ; ) {
            List<DelayedBatch> batches = table.batchesByOffset(next, page + 1);
            for (DelayedBatch batch : batches) {
                if (!wanted.test(batch.offset())) {
                    return;
                }
                reader.visit(batch, table, visitor);
                next = batch.offset() + 1;
            }
            if (batches.size() <= page) {
                return;
            }
        }
    }

    private void visitIndex(PayloadReader reader, long from, long to, int page, Predicate<Delayed> visitor) {
        for (List<DelayEntry> entries = byId(from, page);
                !entries.isEmpty();
                entries = byId(entries.get(entries.size() - 1).id() + 1, page)) {
            for (DelayEntry entry : entries) {
                if (entry.id() >= to || !visitor.test(reader.read(entry))) {
                    return;
                }
            }
        }
    }

    private List<DelayEntry> byId(long from, int max) {
        return table.read(index -> index.byId(from, max));
    }

    /** Offers this partition's records and schedules to a page, which keeps those that are due first. */
    public void list(int partition, SchedulePage page) {
        reading(reader -> {
            listBatches(reader, partition, page, false);
            listBatches(reader, partition, page, true);
            for (DelayEntry entry :
                    table.read(index -> index.byDue(page.fromMs(), page.fromOffset(partition), page.max() + 1))) {
                var position = new ScheduleService.Position(entry.dueMs(), partition, entry.id());
                page.offer(position, () -> listed(position, reader.read(entry), entry.named(), Integer.MAX_VALUE));
            }
        });
    }

    private void listBatches(PayloadReader reader, int partition, SchedulePage page, boolean uniform) {
        List<DelayedBatch> batches = byDue(uniform, uniform ? page.fromMs() : 0, 0);
        while (!batches.isEmpty()) {
            for (DelayedBatch batch : batches) {
                if (page.endsBefore(new ScheduleService.Position(batch.dueMs(), partition, batch.offset()))) {
                    return;
                }
                if (uniform
                        && batch.dueMs() == page.fromMs()
                        && batch.offset() + batch.records() <= page.fromOffset(partition)) {
                    continue;
                }
                reader.visit(batch, table, delayed -> {
                    var position = new ScheduleService.Position(
                            delayed.dueMs(), partition, delayed.record().offset());
                    page.offer(position, () -> listed(position, delayed, null, Integer.MAX_VALUE));
                    return true;
                });
            }
            DelayedBatch last = batches.get(batches.size() - 1);
            batches = byDue(uniform, last.dueMs(), last.offset() + 1);
        }
    }

    private List<DelayedBatch> byDue(boolean uniform, long dueMs, long offset) {
        return uniform
                ? table.uniformByDue(dueMs, offset, BATCHES_PAGE)
                : table.batchesByDue(dueMs, offset, BATCHES_PAGE);
    }

    private void reading(Consumer<PayloadReader> read) {
        try {
            DecodeGate.run(() -> read.accept(new PayloadReader(log)));
        } catch (BrokerException e) {
            throw e.code() == ErrorCode.OFFSET_OUT_OF_RANGE
                    ? new BrokerException(
                            ErrorCode.NOT_READY, "A delayed record moved while it was read; try again.", e)
                    : e;
        }
    }

    private static Listed listed(
            ScheduleService.Position position, Delayed delayed, DelayEntry.@Nullable Named named, int keyBytesMax) {
        Record record = delayed.record();
        return new Listed(
                position,
                PayloadReader.copy(record.key(), keyBytesMax),
                PayloadReader.copy(record.value(), VALUE_BYTES_LISTED),
                delayed.repeat(),
                named == null ? "" : named.name(),
                RecordHeaders.lastText(record.headers(), BrokerHeaders.ID),
                RecordHeaders.lastText(record.headers(), BrokerHeaders.JOB_TYPE),
                named == null ? ScheduleService.Status.NONE : named.status(),
                BatchHeaders.awaited(record.headers()));
    }
}
