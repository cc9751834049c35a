package io.gq.partition.leader.delay;

import io.gq.core.Feature;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordLimits;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayedBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Turns delayed batches of either feature level into index entries, as many as fit into one draft. */
final class BatchIndexer {

    static final int BATCHES_MAX = 1_000;
    /** Records stay in their batch if delivering them decodes at most this many bytes for each of them... */
    private static final long DECODED_BYTES_MAX = 2 << 10;
    /** ...or at most this multiple of their own size. */
    private static final long READ_AMPLIFICATION_MAX = 8;

    /** Bounds the reading for one draft, in the log's bytes. */
    private static final long SCANNED_BYTES_MAX = 2 << 20;

    /** This many characters in the names of batches can take as much of the command as the rest of an entry. */
    private static final int NAME_CHARS_PER_RECORD = 12;

    private final PartitionStateMachine machine;
    private final PayloadReader reader;
    private final DelayDraft draft;
    private int records;
    private long bytes;
    private boolean full;

    BatchIndexer(PartitionStateMachine machine, PayloadReader reader, DelayDraft draft) {
        this.machine = machine;
        this.reader = reader;
        this.draft = draft;
    }

    /** Marks uniform batches as such and indexes the others. Returns whether it stopped at a limit, so that more may remain. */
    boolean classify(List<DelayedBatch> batches) {
        long scannedBytes = 0;
        for (DelayedBatch batch : batches) {
            if (isUniform(batch)) {
                draft.consumed(new DelayChanges.Consumed(batch, batch.offset(), batch.records(), true));
                scannedBytes += reader.wrapper(batch.offset()).sizeInBytes();
            } else {
                index(List.of(batch));
            }
            if (full
                    || draft.isFull()
                    || scannedBytes > SCANNED_BYTES_MAX
                    || reader.decodedBytes() > RecordLimits.DEFAULT.decompressedBytesMax()) {
                return true;
            }
        }
        return batches.size() == BATCHES_MAX;
    }

    private boolean isUniform(DelayedBatch batch) {
        return batch.records() > 1
                && batch.records() == reader.wrapper(batch.offset()).lastOffsetDelta() + 1
                && !machine.delays().isLevel2(batch)
                && reader.visit(
                        batch,
                        machine.delays(),
                        delayed -> delayed.dueMs() == batch.dueMs()
                                && delayed.repeat().isEmpty()
                                && batchesOf(delayed).equals(DelayEntry.Batches.NONE));
    }

    private DelayEntry.Batches batchesOf(Delayed delayed) {
        List<RecordHeader> headers = delayed.record().headers();
        var batches = new DelayEntry.Batches(
                BatchHeaders.member(headers),
                delayed.dueMs() == BrokerHeaders.NEVER_MS ? BatchHeaders.awaited(headers) : "");
        boolean stored = !batches.equals(DelayEntry.Batches.NONE)
                && delayed.repeat().isEmpty()
                && machine.features().checkHas(Feature.JOB_BATCHES);
        return stored ? batches : DelayEntry.Batches.NONE;
    }

    void index(List<DelayedBatch> batches) {
        for (int i = 0; i < batches.size() && !full && !draft.isFull(); i++) {
            long before = bytes;
            List<Delayed> slice = new ArrayList<>();
            reader.visit(batches.get(i), machine.delays(), delayed -> reserve(delayed) && slice.add(delayed));
            if (!slice.isEmpty()) {
                add(batches.get(i), slice, bytes - before);
            }
        }
    }

    private boolean reserve(Delayed delayed) {
        int size = DelayDraft.bytesOf(delayed.record());
        DelayEntry.Batches batches = batchesOf(delayed);
        int nameChars = batches.member().length() + batches.awaited().length();
        int weight = nameChars == 0 ? 1 : 2 + nameChars / NAME_CHARS_PER_RECORD;
        full = records + weight > DelayDraft.RECORDS_MAX
                || (records > 0 && bytes + size > DelayDraft.PAYLOAD_BYTES_MAX);
        if (!full) {
            records += weight;
            bytes += size;
        }
        return !full;
    }

    private void add(DelayedBatch batch, List<Delayed> slice, long sliceBytes) {
        RecordBatch produced = DelayedRecords.unwrap(reader.wrapper(batch.offset()));
        boolean copy = isScattered(slice, sliceBytes, produced);
        boolean mayHoldDuplicates = machine.delays().isLevel2(batch);
        for (Delayed delayed : slice) {
            Record record = delayed.record();
            if (mayHoldDuplicates && machine.contents().repeats(record.offset())) {
                continue;
            }
            DelayEntry entry = new DelayEntry(
                    record.offset(),
                    delayed.dueMs(),
                    DelayDraft.bytesOf(record),
                    produced.compression(),
                    delayed.repeat().isPresent(),
                    null,
                    null,
                    batchesOf(delayed));
            if (copy) {
                draft.putCopy(entry, record);
            } else {
                draft.put(entry);
            }
        }
        draft.consumed(new DelayChanges.Consumed(
                batch, slice.get(slice.size() - 1).record().offset() + 1, batch.records() - slice.size(), false));
    }

    /** Whether decoding the producer's batch again at every due time would cost more than copying the records once. */
    private static boolean isScattered(List<Delayed> slice, long sliceBytes, RecordBatch produced) {
        long reads = 1
                + IntStream.range(1, slice.size())
                        .filter(i -> slice.get(i).dueMs() != slice.get(i - 1).dueMs()
                                || slice.get(i).repeat().isPresent())
                        .count();
        long batchBytes = Math.max(produced.sizeInBytes(), sliceBytes * produced.recordsCount() / slice.size());
        return reads * batchBytes > Math.max(DECODED_BYTES_MAX * slice.size(), READ_AMPLIFICATION_MAX * sliceBytes);
    }
}
