package io.gq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.OperationsService;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RateHistoryTest {

    private long seconds;
    private long clockShiftS;
    private final RateHistory history = new RateHistory(
            () -> Instant.ofEpochSecond(seconds + clockShiftS),
            () -> TimeUnit.SECONDS.toNanos(seconds),
            () -> new RateHistory.Totals(100.0 * seconds, 0, 0, 0, 0, 7 * seconds));

    private void run(int durationS) {
        for (int i = 0; i < durationS; i++) {
            seconds++;
            history.tick();
        }
    }

    @Test
    void shouldKeepFifteenMinutesOfAlignedRates() {
        run(30);
        assertThat(history.growthBytesPerS()).isZero();

        run(3600);
        assertThat(history.rates())
                .hasSize(180)
                .allMatch(rates -> rates.produceBytes() == 100 && rates.timeMs() % 5000 == 0);
        assertThat(history.growthBytesPerS()).isEqualTo(7);
    }

    @Test
    void shouldStayOrderedAndCorrectWhenTheClockIsSetBack() {
        run(600);
        clockShiftS = -300;
        run(60);

        assertThat(history.rates())
                .allMatch(rates -> rates.produceBytes() == 100)
                .map(OperationsService.Rates::timeMs)
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(360_000L);
    }
}
