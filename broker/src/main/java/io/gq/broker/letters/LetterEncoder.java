package io.gq.broker.letters;

import com.google.protobuf.UnsafeByteOperations;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.partition.leader.queue.DeadLetter;
import io.gq.partition.machine.PartitionView;
import io.gq.proto.v1.LetterBatch;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Builds the letters of dead records in offset order, decoding each source batch once. Not thread-safe. */
final class LetterEncoder {

    private final LetterSource source;
    private final BatchReader batches;
    /** Null if the batch at {@link #baseOffset} cannot be decoded. */
    private @Nullable DecodedBatch records;

    private long baseOffset = -1;
    private long nextOffset;

    LetterEncoder(LetterSource source, PartitionView log) {
        this.source = source;
        this.batches = BatchReader.committed(log);
    }

    /**
     * Returns null if the offset holds no record, or an aborted one, which a letter or its redrive would publish.
     *
     * @param copy the queue's copy of the record, if it has one
     */
    @Nullable
    LetterBatch encode(DeadLetter dead, @Nullable ByteBuffer copy) {
        ByteBuffer batch = copy != null ? copy : batches.at(dead.offset());
        if (batch == null) {
            return null;
        }
        Record record = find(RecordBatch.at(batch, 0), dead.offset());
        if (record == null && records != null) {
            return null;
        }
        UUID identity = source.identity(dead.offset());
        return LetterBatch.newBuilder()
                .setIdentityHigh(identity.getMostSignificantBits())
                .setIdentityLow(identity.getLeastSignificantBits())
                .setBatch(UnsafeByteOperations.unsafeWrap(LetterFormat.encode(source, dead, record, batch)))
                .build();
    }

    /** Returns null if the log no longer has the record, or it cannot be decoded. */
    @Nullable
    Record record(long offset) {
        ByteBuffer batch = batches.at(offset);
        return batch == null ? null : find(RecordBatch.at(batch, 0), offset);
    }

    private @Nullable Record find(RecordBatch batch, long offset) {
        // The copy of a batch's first record has the same base offset as the batch.
        if (batch.baseOffset() != baseOffset || batch.nextOffset() != nextOffset) {
            records = null; // frees the previous batch first
            records = decode(batch);
            baseOffset = batch.baseOffset();
            nextOffset = batch.nextOffset();
        }
        return records == null ? null : records.at(offset);
    }

    private static @Nullable DecodedBatch decode(RecordBatch batch) {
        try {
            return DecodedBatch.of(batch);
        } catch (CorruptBatchException e) {
            return null;
        }
    }
}
