package io.gq.raft.wal;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides how many bytes of payloads one batch of a group may copy to the write-ahead log. A larger batch syncs its segment instead, which
 * writes the payloads once, but takes a second sync. That pays for a steady stream of large batches on a fast disk. Not thread-safe.
 */
final class JournalLimit {

    /** Beyond this, writing payloads twice always costs more than a sync of their own. */
    static final int BYTES_MAX = 128 << 10;

    static final int LARGE_BATCH_BYTES = 32 << 10;

    /** How many large batches within one {@link #WINDOW_NANOS} make a stream. */
    static final int STREAM_BATCHES_MIN = 16;

    static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoClock;
    private final BooleanSupplier slowDisk;
    private long windowStartNanos;
    private int largeBatches;
    private long streamSeenNanos;
    private boolean streaming;

    JournalLimit(LongSupplier nanoClock, BooleanSupplier slowDisk) {
        this.nanoClock = nanoClock;
        this.slowDisk = slowDisk;
    }

    int bytesMax() {
        streaming = streaming && nanoClock.getAsLong() - streamSeenNanos < 2 * WINDOW_NANOS;
        return streaming && !slowDisk.getAsBoolean() ? LARGE_BATCH_BYTES : BYTES_MAX;
    }

    /** A batch has been stored. For one that exceeded the limit, any size above the limit will do. */
    void record(long payloadBytes) {
        if (payloadBytes <= LARGE_BATCH_BYTES) {
            return;
        }
        long now = nanoClock.getAsLong();
        if (largeBatches == 0 || now - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = now;
            largeBatches = 0;
        }
        if (++largeBatches >= STREAM_BATCHES_MIN) {
            streaming = true;
            streamSeenNanos = now;
        }
    }
}
