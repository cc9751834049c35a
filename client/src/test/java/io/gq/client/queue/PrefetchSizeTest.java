package io.gq.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PrefetchSizeTest {

    private final PrefetchSize size = new PrefetchSize(PrefetchSize.ADAPTIVE, false, 0);
    private long nowMs;

    /** Takes as many as are ready every so often. */
    private void take(int most, long everyMs, long forMs) {
        for (long end = nowMs + forMs; nowMs < end; nowMs += everyMs) {
            int ready = records();
            for (int i = 0; i < Math.min(most, ready); i++) {
                size.took();
            }
        }
    }

    private int records() {
        return size.records(TimeUnit.MILLISECONDS.toNanos(nowMs), false);
    }

    @Test
    void shouldKeepWhatAWorkerTakesInHalfASecond() {
        take(100, 100, 3_000);
        assertThat(records()).isBetween(450, 550);
    }

    @Test
    void shouldKeepLittleForASlowWorkerWhateverItTookBefore() {
        take(1_000, 10, 1_000);
        assertThat(records()).isEqualTo(5_000);
        take(1, 2_000, 6_000);
        assertThat(records()).isLessThanOrEqualTo(2);
    }

    @Test
    void shouldKeepAConfiguredSizeUntilItProvesTooLarge() {
        PrefetchSize fixed = new PrefetchSize(7, false, 0);
        fixed.took();
        assertThat(fixed.records(0, false)).isEqualTo(7);
        fixed.tooLarge();
        assertThat(fixed.records(0, false)).isOne();
    }
}
