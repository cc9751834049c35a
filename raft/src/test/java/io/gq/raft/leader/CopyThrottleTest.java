package io.gq.raft.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.raft.LoneReplica;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CopyThrottleTest {

    private final AtomicLong nanos = new AtomicLong();
    private final CopyThrottle throttle = new CopyThrottle(() -> 1_000_000, nanos::get);

    @Test
    void shouldKeepTheRateAfterALongIdleTime() {
        nanos.addAndGet(Duration.ofHours(1).toNanos());
        for (int ms = 0; ms < 10_000; ms++) {
            nanos.addAndGet(1_000_000);
            while (!throttle.isExhausted()) {
                throttle.sent(100_000, true);
            }
        }

        assertThat(throttle.sentBytes()).isBetween(10_000_000L, 10_200_000L);
    }

    @Test
    void shouldNotThrottleEntriesAppendedAfterTheAdmissionBegan() {
        Admission admission = new Admission(LoneReplica.SECOND, throttle, 10);

        admission.sent(8, 1);

        assertThat(admission.mustWait(9)).isTrue();
        assertThat(admission.mustWait(10)).isFalse();
    }
}
