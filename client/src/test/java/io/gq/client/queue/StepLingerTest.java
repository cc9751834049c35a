package io.gq.client.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.testing.ManualClock;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StepLingerTest {

    private static final Duration MILLISECOND = Duration.ofMillis(1);

    private final ManualScheduler loop = new ManualScheduler();
    private int timeouts;
    private final StepLinger<String> linger = new StepLinger<>(
            loop,
            () -> Duration.between(ManualClock.START, loop.clock().instant()).toNanos(),
            () -> timeouts++);

    @Test
    void shouldEndWhenTheLastJobHasReturned() {
        linger.add("a");
        linger.add("b");

        linger.remove("a");
        linger.remove("another");
        assertThat(linger.isActive()).isTrue();
        linger.remove("b");

        assertThat(linger.isActive()).isFalse();
        linger.responded();
        assertThat(loop.pending()).isZero();
    }

    @Test
    void shouldWaitOneRoundTripForAJobWhoseNextStepIsSlow() {
        linger.add("a");
        loop.advance(Duration.ofMillis(5));

        linger.responded();

        assertEndsAfter(Duration.ofMillis(5));
        assertThat(linger.awaits("a")).isFalse();
    }

    @Test
    void shouldEndIfABrokerDoesNotRespond() {
        linger.add("a");

        assertEndsAfter(StepLinger.MAX);
    }

    @Test
    void shouldNotExceedTheMaximumAfterASlowResponse() {
        linger.add("a");
        loop.advance(StepLinger.MAX.minusMillis(10));

        linger.responded();

        assertEndsAfter(Duration.ofMillis(10));
    }

    private void assertEndsAfter(Duration time) {
        loop.advance(time.minus(MILLISECOND));
        assertThat(linger.isActive()).isTrue();
        loop.advance(MILLISECOND);
        assertThat(linger.isActive()).isFalse();
        assertThat(timeouts).isOne();
    }
}
