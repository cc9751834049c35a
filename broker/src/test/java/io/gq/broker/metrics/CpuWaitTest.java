package io.gq.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.ManualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class CpuWaitTest {
    private final ManualScheduler scheduler = new ManualScheduler();
    private long waitedNanos;
    private final CpuWait wait =
            new CpuWait(() -> waitedNanos, () -> scheduler.clock().millis() * 1_000_000, scheduler);

    private void pass(int intervals, int waitedPercent) {
        for (int i = 0; i < intervals; i++) {
            waitedNanos += CpuWait.INTERVAL.toNanos() * waitedPercent / 100;
            scheduler.advance(CpuWait.INTERVAL);
        }
    }

    @Test
    void shouldReportTheShareOfTheLastFullMinute() {
        pass(6, 90);
        assertThat(wait.percent()).as("while the broker starts").isZero();
        pass(1, 90);
        assertThat(wait.percent()).isEqualTo(90);
        pass(3, 10);
        assertThat(wait.percent()).isEqualTo(50);
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(wait.percent()).isZero();
    }
}
