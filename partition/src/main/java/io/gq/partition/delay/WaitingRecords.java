package io.gq.partition.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.PartitionView;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the records that wait: which they are stands in the table, what they are in the log. */
public record WaitingRecords(PartitionView log, DelayTable table) {

    static final Comparator<Delayed> ORDER = Comparator.comparingLong(Delayed::dueMs)
            .thenComparingLong(delayed -> delayed.record().offset());

    /** What is looked through for a list. */
    private static final long BYTES_MAX = 8 << 20;

    /** The next ones first; fewer if they are large. */
    List<Delayed> first(int max) {
        List<Delayed> waiting = new ArrayList<>();
        long bytes = 0;
        for (DelayedBatch batch : table.due(Long.MAX_VALUE, max)) {
            if (bytes > BYTES_MAX) {
                break;
            }
            RecordBatch stored = read(batch.offset());
            bytes += stored.sizeInBytes();
            for (Delayed delayed : left(stored, batch)) {
                ByteBuffer value = delayed.record().value();
                bytes += value == null ? 0 : value.remaining();
                waiting.add(delayed);
            }
        }
        waiting.sort(ORDER);
        return List.copyOf(waiting.subList(0, Math.min(max, waiting.size())));
    }

    /** Returns the record that waits under this offset. */
    public Optional<Delayed> find(long offset) {
        return fromOffset(offset, 1).stream()
                .filter(delayed -> delayed.record().offset() == offset)
                .findFirst();
    }

    /** Returns waiting records in offset order; fewer than {@code max} only if there are no more. */
    public List<Delayed> fromOffset(long offset, int max) {
        return table.due(Long.MAX_VALUE, Integer.MAX_VALUE).stream()
                .sorted(Comparator.comparingLong(DelayedBatch::offset))
                .flatMap(batch -> left(read(batch.offset()), batch).stream())
                .filter(delayed -> delayed.record().offset() >= offset)
                .limit(max)
                .toList();
    }

    /** Those of a batch that still wait. */
    List<Delayed> left(RecordBatch stored, DelayedBatch batch) {
        return DelayedRecords.in(stored).stream()
                .filter(delayed -> delayed.dueMs() >= batch.dueMs()
                        && !table.cancelled(delayed.record().offset()))
                .toList();
    }

    /** @throws BrokerException NOT_READY where the log cannot show it now */
    RecordBatch read(long offset) {
        for (RecordBatch batch : RecordBatches.in(log.read(offset, 1).batches())) {
            if (batch.baseOffset() == offset && batch.delayed()) {
                return batch;
            }
            break;
        }
        throw new BrokerException(
                ErrorCode.NOT_READY,
                "offset " + offset + ": cannot be read now (expected: a batch of delayed records)");
    }

    /**
     * What it changes if a record is not to come.
     *
     * @throws BrokerException UNKNOWN_SCHEDULE where no record with this offset waits
     */
    Delays without(long offset) {
        if (offset >= log.logStartOffset() && offset < log.highWatermark()) {
            for (RecordBatch stored : RecordBatches.in(log.read(offset, 1).batches())) {
                Optional<Delays> delays = stored.delayed() ? without(offset, stored) : Optional.empty();
                if (delays.isPresent()) {
                    return delays.get();
                }
                break;
            }
        }
        throw new BrokerException(
                ErrorCode.UNKNOWN_SCHEDULE, "offset " + offset + ": no record waits there (expected: one that waits)");
    }

    private Optional<Delays> without(long offset, RecordBatch stored) {
        Optional<DelayedBatch> batch = DelayedRecords.in(stored).stream()
                .flatMap(delayed -> table.find(delayed.dueMs(), stored.baseOffset()).stream())
                .findFirst();
        if (batch.isEmpty()) {
            return Optional.empty();
        }
        List<Delayed> left = left(stored, batch.get());
        List<Delayed> others = left.stream()
                .filter(delayed -> delayed.record().offset() != offset)
                .toList();
        if (others.size() == left.size()) {
            return Optional.empty();
        }
        List<DelayedBatch> begun = others.stream()
                .min(ORDER)
                .map(next -> new DelayedBatch(next.dueMs(), stored.baseOffset(), others.size()))
                .stream()
                .toList();
        return Optional.of(new Delays(List.of(batch.get()), begun));
    }
}
