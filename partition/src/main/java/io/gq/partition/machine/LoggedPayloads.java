package io.gq.partition.machine;

import io.gq.core.record.RecordBatch;
import io.gq.partition.state.delay.DelayRowValidator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Looks up the wrapped batches of a log, and remembers the latest. Not thread-safe. */
final class LoggedPayloads implements DelayRowValidator.Payloads {

    private final PartitionView log;
    private @Nullable RecordBatch batch;

    LoggedPayloads(PartitionView log) {
        this.log = log;
    }

    @Override
    public boolean hold(long from, long to, long bytes) {
        if (from < log.localStartOffset()) { // checking evicted payloads would download them all
            return true;
        }
        if (batch == null || from < batch.baseOffset() || from >= batch.nextOffset()) {
            ByteBuffer read = log.read(from, 1).batches();
            batch = read.hasRemaining() ? RecordBatch.at(read, read.position()) : null;
        }
        return batch != null && batch.delayed() && to <= batch.nextOffset() && bytes <= batch.sizeInBytes();
    }
}
