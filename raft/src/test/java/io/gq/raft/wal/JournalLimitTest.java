package io.gq.raft.wal;

import static io.gq.raft.wal.JournalLimit.BYTES_MAX;
import static io.gq.raft.wal.JournalLimit.LARGE_BATCH_BYTES;
import static io.gq.raft.wal.JournalLimit.STREAM_BATCHES_MIN;
import static io.gq.raft.wal.JournalLimit.WINDOW_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class JournalLimitTest {

    private static final int LARGE = LARGE_BATCH_BYTES + 1;

    /** The clock overflows during each test. */
    private long nanos = Long.MAX_VALUE - WINDOW_NANOS / 2;

    private boolean slowDisk;
    private final JournalLimit limit = new JournalLimit(() -> nanos, () -> slowDisk);

    @Test
    void shouldLowerTheLimitForAsLongAsAStreamLasts() {
        store(STREAM_BATCHES_MIN, LARGE, STREAM_BATCHES_MIN);
        for (int batch = 0; batch < 10 * STREAM_BATCHES_MIN; batch++) {
            assertThat(limit.bytesMax()).isEqualTo(LARGE_BATCH_BYTES);
            store(1, LARGE, STREAM_BATCHES_MIN);
        }

        nanos += 2 * WINDOW_NANOS;
        assertThat(limit.bytesMax()).isEqualTo(BYTES_MAX);
    }

    @Test
    void shouldKeepTheLimitForOccasionalLargeBatches() {
        store(100, 1 << 20, STREAM_BATCHES_MIN / 2);

        assertThat(limit.bytesMax()).isEqualTo(BYTES_MAX);
    }

    @Test
    void shouldKeepTheLimitForAStreamOfSmallBatches() {
        store(10_000, LARGE_BATCH_BYTES, 1_000);

        assertThat(limit.bytesMax()).isEqualTo(BYTES_MAX);
    }

    @Test
    void shouldKeepTheLimitWhileTheDiskIsSlow() {
        slowDisk = true;
        store(1_000, LARGE, 100);
        assertThat(limit.bytesMax()).isEqualTo(BYTES_MAX);

        slowDisk = false;
        assertThat(limit.bytesMax()).isEqualTo(LARGE_BATCH_BYTES);
    }

    private void store(int batches, int bytes, int perWindow) {
        for (int batch = 0; batch < batches; batch++) {
            nanos += WINDOW_NANOS / perWindow;
            limit.record(bytes);
        }
    }
}
