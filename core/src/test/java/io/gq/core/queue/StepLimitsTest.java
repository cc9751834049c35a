package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepLimitsTest {

    @Test
    void shouldAcceptOnlyPrintableNames() {
        assertThat(StepLimits.checkName("\uD83D\uDE00 " + "n".repeat(252))).hasSize(StepLimits.NAME_MAX);

        for (String name : List.of("", "n".repeat(256), "a\nb", "\uD83D")) {
            assertThatThrownBy(() -> StepLimits.checkName(name))
                    .hasMessageEndingWith("(expected: 1 to 255 printable characters)")
                    .message()
                    .hasSizeLessThan(100);
        }
    }

    @Test
    void shouldAcceptWaitsOfUpToAYear() {
        assertThat(StepLimits.checkWait(Duration.ofDays(366))).hasDays(366);

        assertThatThrownBy(() -> StepLimits.checkWait(Duration.ofDays(367))).hasMessageEndingWith("a year)");
        assertThatThrownBy(() -> StepLimits.checkWait(Duration.ofMillis(-1))).hasMessageStartingWith("timeout_ms: -1");
    }

    @Test
    void shouldMeasureValuesInBytes() {
        String largest = "\u00e9".repeat(StepLimits.VALUE_BYTES_MAX / 2);
        StepLimits.checkValue(JobStep.Kind.STEP, "s", new StepValue(largest, true));

        assertThatThrownBy(() -> StepLimits.checkValue(JobStep.Kind.SIGNAL, "s", new StepValue(largest + "e", true)))
                .hasMessage("value of signal 's': 65537 bytes (expected: <= 65536)");
    }

    @Test
    void shouldNameTheStepThatExceedsTheLimitsOfItsJob() {
        BrokerException failure = StepLimits.exceeded(JobStep.Kind.CHECKPOINT, "c");

        assertThat(failure.code()).isEqualTo(ErrorCode.STEP_LIMIT_EXCEEDED);
        assertThat(failure).hasMessageContaining("checkpoint 'c': a job has at most 1000 steps");
    }
}
