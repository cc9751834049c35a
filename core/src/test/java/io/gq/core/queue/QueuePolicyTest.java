package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.Rate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueuePolicyTest {

    private static final QueuePolicy DEFAULT = QueuePolicy.DEFAULT;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void shouldKeepOtherSettingsWhenOneChanges() {
        QueueLimits limits = new QueueLimits(4, Rate.of("30/m"), 0, Rate.NONE);

        QueuePolicy policy = DEFAULT.withPaused(true)
                .withLimits(limits)
                .withHold(HOUR)
                .withOrder(true, false)
                .withBackoff(SECOND, HOUR, List.of(SECOND))
                .withAttempts(Duration.ofMillis(100), 1_000)
                .validated();

        assertThat(policy)
                .isEqualTo(new QueuePolicy(
                        Duration.ofMillis(100),
                        1_000,
                        SECOND,
                        HOUR,
                        "",
                        true,
                        false,
                        List.of(SECOND),
                        HOUR,
                        false,
                        limits,
                        true,
                        QueueRange.NONE));
    }

    @Test
    void shouldNameTheSettingThatIsOutOfRange() {
        assertRejected(DEFAULT.withAttempts(Duration.ofMillis(99), 1), "lease: 99 ms");
        assertRejected(DEFAULT.withAttempts(SECOND, 0), "attempts_max: 0");
        assertRejected(DEFAULT.withAttempts(SECOND, 1_001), "attempts_max: 1001");
        assertRejected(DEFAULT.withBackoff(Duration.ZERO, HOUR, List.of()), "retry_first: 0 ms");
        assertRejected(DEFAULT.withBackoff(HOUR, SECOND, List.of()), "--retry-max");
        assertRejected(DEFAULT.withBackoff(SECOND, HOUR, List.of(Duration.ZERO)), "retry_ms: 0 ms");
        assertRejected(DEFAULT.withBackoff(SECOND, HOUR, Collections.nCopies(101, SECOND)), "101 values");
        assertRejected(DEFAULT.withHold(SECOND.negated()), "hold: -1000 ms");
    }

    @Test
    void shouldRejectKeyLimitsTogetherWithKeyOrder() {
        QueuePolicy ordered = DEFAULT.withOrder(true, false);

        assertRejected(ordered.withLimits(QueueLimits.ofKeys(2)), "by_key");
        assertRejected(ordered.withLimits(new QueueLimits(0, Rate.NONE, 0, Rate.of("1/s"))), "by_key");
    }

    private static void assertRejected(QueuePolicy policy, String message) {
        assertThatThrownBy(policy::validated)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
                .hasMessageContaining(message);
    }
}
