package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.replication.LogPosition;
import io.gq.partition.log.HeldLog;
import io.gq.partition.state.transaction.OpenTransaction;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.table.FrozenRows;
import io.gq.partition.table.RowPrefix;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A partition's rows and records as they were after one entry, for a backup. It holds files and a view of the state store until it is
 * closed. Thread-safe; every method but {@link #state} may wait for the disk.
 */
public final class PartitionExport implements AutoCloseable {

    /**
     * @param timestampMs of the last applied entry
     * @param stableOffset the last stable offset
     * @param endOffset the high watermark
     * @param cleanTo batches below it may have been compacted
     * @param tombstonesRemovedTo a copy that ends below it may hold values whose tombstones this log lacks
     */
    public record State(
            LogPosition position,
            long timestampMs,
            long startOffset,
            long stableOffset,
            long endOffset,
            long cleanTo,
            long tombstonesRemovedTo,
            long storedBytes) {}

    private final State state;
    private final FrozenRows rows;
    private final HeldLog log;
    private final long localStart;
    private final TieredLog tiers;
    private @Nullable TransactionTable transactions;
    private boolean closed;

    /** @param localStart of the held log; earlier records are read from the object store */
    PartitionExport(State state, FrozenRows rows, HeldLog log, long localStart, TieredLog tiers) {
        this.localStart = localStart;
        this.tiers = tiers;
        this.state = state;
        this.rows = rows;
        this.log = log;
    }

    public State state() {
        return state;
    }

    /** Reads the rows from the key on; an empty key is the start. The catalogue of extents is left out. */
    public synchronized FrozenRows.Page rows(byte[] fromKey, int bytesMax) {
        checkOpen();
        return rows.page(fromKey, bytesMax, row -> RowPrefix.of(row) != RowPrefix.EXTENTS);
    }

    /**
     * Reads at least one whole batch, starting with the one that contains {@code from}. Batches of aborted and open transactions are
     * returned without their records.
     *
     * @param to exclusive
     * @throws BrokerException OFFSET_OUT_OF_RANGE for a range that is empty or not exported; NOT_READY if retention has deleted its object since;
     *     STORAGE_ERROR; a {@link NotLocalException}
     */
    public synchronized ByteBuffer records(long from, long to, int bytesMax) {
        checkOpen();
        if (from < state.startOffset() || to <= from || to > state.endOffset()) {
            throw new BrokerException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "offsets: " + from + " to " + to + " (expected: within " + state.startOffset() + " to "
                            + state.endOffset() + ")");
        }
        try {
            ByteBuffer batches = from < localStart
                    ? tiers.remote().read(from, Math.min(to, localStart), bytesMax)
                    : log.read(from, to, bytesMax);
            return committed(batches, from);
        } catch (IOException e) {
            throw new BrokerException(
                    ErrorCode.STORAGE_ERROR, "The record at offset " + from + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Rewrites the batches in place, which is possible because none grows. */
    private ByteBuffer committed(ByteBuffer batches, long from) {
        int written = 0;
        for (int at = 0; at < batches.limit(); ) {
            RecordBatch batch = RecordBatch.at(batches, at);
            int size = batch.sizeInBytes();
            ByteBuffer replacement = null;
            if (size == RecordBatch.HEADER_BYTES && batch.baseOffset() < from) {
                // Compaction merges empty batches, also across the offset at which an earlier backup ended.
                replacement = BatchThinning.placeholder(from, (int) (batch.nextOffset() - from), batch.leaderEpoch());
            } else if (batch.transactional() && !isCommitted(batch)) {
                replacement = RecordBatches.emptied(batches.slice(at, size));
            }
            if (replacement != null) {
                batches.put(written, replacement, 0, RecordBatch.HEADER_BYTES);
            } else if (written < at) {
                batches.put(written, batches, at, size);
            }
            written += replacement == null ? size : RecordBatch.HEADER_BYTES;
            at += size;
        }
        return batches.limit(written);
    }

    private boolean isCommitted(RecordBatch batch) {
        if (transactions == null) {
            TransactionTable frozen = new TransactionTable(rows.readOnly());
            frozen.reload();
            transactions = frozen;
        }
        OpenTransaction open = transactions.open(batch.producerId());
        return (open == null || batch.baseOffset() < open.firstOffset()) && !transactions.isAborted(batch);
    }

    private void checkOpen() {
        if (closed) {
            throw new BrokerException(ErrorCode.NOT_READY, "The backup has already released this partition.");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        rows.close();
        log.close();
    }
}
