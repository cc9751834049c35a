package io.gq.partition.machine;

import io.gq.core.record.RecordBatch;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.LogVerdict;
import io.gq.partition.log.ReadSpace;
import io.gq.partition.log.Slice;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.machine.config.PartitionConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.LongConsumer;

/** A replica of a partition as readers see it: what is committed, and nothing else. Safe for use by many threads. */
public interface PartitionView {

    /** The first offset that can be read. */
    long logStartOffset();

    /** The first offset on this disk. Records between the log start and this offset are only in the object store. */
    long localStartOffset();

    /** An offset below which no batch has a later term. It is known without the object store, and may be as low as the log start. */
    long knownEndOfTerm(int term);

    /** Reads no disk. */
    TierStatus tierStatus();

    /** The offset after the last committed record. */
    long highWatermark();

    /** The first offset of the oldest open transaction, or the high watermark if none is open. */
    long lastStableOffset();

    /** The offset after the last record this replica stores, committed or not. */
    long logEndOffset();

    /** Bytes of record batches on this disk. */
    long bytes();

    /** The offset below which the leader has released records for compaction; 0 if it never has. */
    long cleanTo();

    /** How far this replica has compacted its own segments. */
    CleaningProgress cleaning();

    PartitionConfig config();

    /**
     * Whole batches, from the one that contains the offset on.
     *
     * @param bytesMax the batches' bytes together; at least one batch is returned where one is committed, however large
     * @throws io.gq.core.BrokerException OFFSET_OUT_OF_RANGE below the log start or above the log end; REPLICA_DAMAGED,
     *     STORAGE_ERROR. From the high watermark to the log end the answer is empty
     * @throws io.gq.partition.tier.NotLocalException below the local start, until the records are in the cache
     */
    default Slice read(long offset, int bytesMax) {
        return read(offset, bytesMax, ByteBuffer::allocate);
    }

    /** @param space is used for local batches only */
    Slice read(long offset, int bytesMax, ReadSpace space);

    /** Like {@link #read}, but stops at the last stable offset and returns aborted batches without their records. */
    default Slice readCommitted(long offset, int bytesMax) {
        return readCommitted(offset, bytesMax, ByteBuffer::allocate);
    }

    Slice readCommitted(long offset, int bytesMax, ReadSpace space);

    /** Whether the offset is the marker of an aborted transaction. Needs no disk if {@link #readsFromMemory} is true for the offset. */
    boolean isAbortMarker(long offset);

    /** Whether both kinds of read from the offset are expected to be quick, and to need no disk. */
    boolean readsFromMemory(long offset);

    /**
     * Reads a batch that is nested in a committed one, without reading the rest, and checks its CRC. Fails like {@link #read}.
     *
     * @param position from the start of the outer batch, which contains {@code offset}
     */
    RecordBatch readNested(long offset, int position, int length);

    /** The first committed record, at or after the log start, whose timestamp is at least {@code timestampMs}. Fails like {@link #read}. */
    Optional<TimestampOffset> offsetForTimestamp(long timestampMs);

    /** Reads everything that is committed and checks every batch's CRC; slow. The log start must not move meanwhile. */
    PartitionDigest digest();

    /**
     * Reads everything that is committed from the disk and says what is not as it was written; slow.
     *
     * @param fromOffset and {@code toOffset}, exclusive: what the digest is over
     * @throws IOException where the replica closes meanwhile
     */
    LogVerdict verify(long fromOffset, long toOffset) throws IOException;

    TableVerification tableVerification();

    /**
     * Calls back with the new high watermark whenever it moves, from the thread that moved it; calls may overtake each other, the
     * largest counts.
     *
     * @return ends the calls
     */
    Runnable onHighWatermark(LongConsumer listener);
}
