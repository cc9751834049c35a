package io.gq.broker.letters;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.PartitionView;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Finds the batches that hold ascending offsets, with one read for neighbouring batches. Not thread-safe. */
final class BatchReader {

    private static final int READ_BYTES = 64 << 10;

    private final PartitionView log;
    private final LongFunction<Slice> read;
    private ByteBuffer unread = ByteBuffer.allocate(0);

    BatchReader(PartitionView log) {
        this(log, offset -> log.read(offset, READ_BYTES));
    }

    private BatchReader(PartitionView log, LongFunction<Slice> read) {
        this.log = log;
        this.read = read;
    }

    /** Returns aborted batches without their records. */
    static BatchReader committed(PartitionView log) {
        return new BatchReader(log, offset -> log.readCommitted(offset, READ_BYTES));
    }

    /** Returns null if the offset is outside the committed log. */
    @Nullable
    ByteBuffer at(long offset) {
        if (offset < log.logStartOffset() || offset >= log.highWatermark()) {
            return null;
        }
        while (unread.hasRemaining() && first().nextOffset() <= offset) {
            unread.position(unread.position() + first().sizeInBytes());
        }
        if (!unread.hasRemaining()) {
            try {
                unread = read.apply(offset).batches().duplicate();
            } catch (BrokerException e) {
                if (offset < log.logStartOffset()) {
                    return null;
                }
                throw e;
            }
        }
        if (!unread.hasRemaining()) {
            throw new BrokerException(ErrorCode.NOT_READY, "Offset " + offset + " cannot be read yet.");
        }
        return unread.slice(unread.position(), first().sizeInBytes());
    }

    private RecordBatch first() {
        return RecordBatch.at(unread, unread.position());
    }
}
