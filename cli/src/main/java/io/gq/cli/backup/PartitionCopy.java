package io.gq.cli.backup;

import io.gq.cli.backup.format.Manifest;
import io.gq.cli.backup.format.Manifest.Records;
import io.gq.cli.backup.format.ObjectRef;
import io.gq.client.backup.CapturedPartition;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Copies what the store lacks of one partition. */
record PartitionCopy(int number, CapturedPartition partition, ObjectWriter writer, CopiedRecords copied) {

    static Manifest.Source sourceOf(CapturedPartition.State state) {
        return new Manifest.Source(state.group(), state.term(), state.index(), state.stableOffset());
    }

    Manifest.Partition run() throws IOException {
        CapturedPartition.State state = partition.state();
        ObjectWriter.Series rows = writer.series("rows");
        partition.readRows(rows::add);
        List<ObjectRef> rowObjects = rows.finish();

        List<Records> reused = Increment.reusable(
                copied.of(state.group()),
                state,
                writer.objectBytes(),
                offset ->
                        RecordBatch.at(partition.readRecords(offset, offset + 1).slice(), 0));
        copied.replace(state.group(), reused);
        long from = reused.isEmpty()
                ? state.startOffset()
                : reused.get(reused.size() - 1).endOffset();
        copy(from, state.stableOffset(), object -> copied.add(state.group(), object));

        // Open transactions are emptied here, so the next restore point must copy this part again.
        List<Records> records = new ArrayList<>(copied.of(state.group()));
        copy(state.stableOffset(), state.endOffset(), records::add);
        return new Manifest.Partition(
                number,
                state.startOffset(),
                state.endOffset(),
                state.timestampMs(),
                sourceOf(state),
                records,
                rowObjects);
    }

    private void copy(long from, long to, Consumer<Records> onStored) throws IOException {
        ObjectWriter.Series series = writer.series("records");
        long objectFrom = -1;
        for (long next = from; next < to; ) {
            ByteBuffer batches = partition.readRecords(next, to).slice();
            if (objectFrom < 0) {
                objectFrom = RecordBatch.at(batches, 0).baseOffset();
            }
            RecordBatch last = checkedLast(batches, next);
            next = last.nextOffset();
            if (series.fill(batches) || next >= to) {
                long first = objectFrom;
                long end = next;
                int term = last.leaderEpoch();
                int crc = last.crc();
                series.cut(object -> onStored.accept(new Records(object, first, end, term, crc)));
                objectFrom = -1;
            }
        }
        series.finish();
    }

    /** Checks the batches before their object gets a checksum, which would otherwise vouch for damage in transit. */
    private RecordBatch checkedLast(ByteBuffer batches, long from) throws IOException {
        RecordBatch last = null;
        long next = from;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            boolean follows = batch.baseOffset() == next
                    || (next == partition.state().startOffset() && batch.baseOffset() < next);
            if (!follows || batch.nextOffset() <= next || batch.computeCrc() != batch.crc()) {
                throw invalid(next);
            }
            next = batch.nextOffset();
            last = batch;
        }
        if (last == null) {
            throw invalid(from);
        }
        return last;
    }

    private IOException invalid(long offset) {
        return new IOException("The broker sent an invalid batch for offset " + offset + " of partition " + number
                + " (group " + partition.state().group() + ").");
    }
}
