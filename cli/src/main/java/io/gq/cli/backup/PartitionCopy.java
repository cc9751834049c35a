package io.gq.cli.backup;

import io.gq.cli.store.extent.BackupExtentWriter;
import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.Manifest;
import io.gq.client.backup.CapturedPartition;
import io.gq.core.io.IoConsumer;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Copies what the store lacks of one partition. */
record PartitionCopy(int number, CapturedPartition partition, ObjectWriter writer, CopiedRecords copied) {

    static Manifest.Source sourceOf(CapturedPartition.State state) {
        return new Manifest.Source(state.group(), state.term(), state.index(), state.stableOffset());
    }

    /** Copies nothing, but moves the long lists of a version 1 manifest into pages. */
    Manifest.Partition reuse(Manifest.Partition unchanged) throws IOException {
        return unchanged.withExtents(
                writer.extend(unchanged.records()).finish(),
                writer.extend(unchanged.rows()).finish());
    }

    /** @param followsBase whether the cluster is known to have continued from the previous restore point */
    Manifest.Partition run(boolean followsBase) throws IOException {
        CapturedPartition.State state = partition.state();
        BackupExtentWriter rows = writer.extend(List.of());
        writer.write("rows", partition::readRows, object -> rows.add(BackupExtent.ofRows(object, rows.endOffset())));

        List<BackupExtent> reused = reusable(followsBase && !copied.isFromAttempt(state.group()));
        // Open transactions are emptied, so the next restore point must copy again what is above the stable offset.
        copied.replace(state.group(), new CopiedRecords.Copy(reused, state.stableOffset()));
        BackupExtentWriter records = writer.extend(reused);
        IoConsumer<BackupExtent> add = extent -> {
            records.add(extent);
            copied.extend(state.group(), new CopiedRecords.Copy(records.extents(), state.stableOffset()));
        };
        copy(BackupExtent.endOf(reused, state.startOffset()), state.stableOffset(), add);
        copy(state.stableOffset(), state.endOffset(), add);
        List<BackupExtent> extents = records.finish();
        copied.replace(state.group(), new CopiedRecords.Copy(extents, state.stableOffset()));
        return new Manifest.Partition(
                number,
                state.startOffset(),
                state.endOffset(),
                state.timestampMs(),
                sourceOf(state),
                extents,
                rows.finish());
    }

    private List<BackupExtent> reusable(boolean sameHistory) throws IOException {
        CapturedPartition.State state = partition.state();
        List<BackupExtent> live = copied.usable(state.group(), state.startOffset());
        List<BackupExtent> reusable = Increment.reusable(
                live,
                state,
                writer.objectBytes(),
                offset ->
                        RecordBatch.at(partition.readRecords(offset, offset + 1).slice(), 0));
        return reusable.isEmpty() || sameHistory || CopyTail.matches(live, state.startOffset(), partition::readRecords)
                ? reusable
                : List.of();
    }

    private void copy(long from, long to, IoConsumer<BackupExtent> onStored) throws IOException {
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
                series.cut(object -> onStored.accept(BackupExtent.ofRecords(object, first, end, term, crc)));
                objectFrom = -1;
            }
        }
        series.awaitUploads();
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
