package io.gq.core.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimiterTest {
    private long nowNanos;
    private final RateLimiter limiter =
            new RateLimiter(() -> nowNanos, new RateLimiter.Metrics() {}, "of alice", 1000, Duration.ofSeconds(1));

    @Test
    void shouldDelayRequestsInArrivalOrderOnceTheBurstIsUsed() {
        assertThat(limiter.reserve(3000).remainingMs()).isZero();
        Delay second = limiter.reserve(500);
        Delay third = limiter.reserve(1);
        assertThat(second.remainingMs()).isEqualTo(2000);
        assertThat(second.and(third).remainingMs()).isEqualTo(2500);
        advance(2000);
        assertThat(second.remainingMs()).isZero();
        assertThat(third.remainingMs()).isEqualTo(500);
        assertThat(third.unless(() -> true).remainingMs()).isZero();
    }

    @Test
    void shouldNotSaveUpMoreThanTheBurst() {
        limiter.charge(1);
        assertThat(limiter.isIdle()).isFalse();
        advance(3_600_000);
        assertThat(limiter.isIdle()).isTrue();
        limiter.charge(2000);
        assertThat(limiter.reserve(0).remainingMs()).isEqualTo(1000);
        assertThat(limiter.cap(50_000)).isEqualTo(1000);
    }

    @Test
    void shouldKeepADebtThatExceedsTheLongestBackoff() {
        limiter.charge(13_000);
        ThrottledException first = catchThrowableOfType(ThrottledException.class, () -> limiter.check(Duration.ZERO));
        assertThat(first).hasMessage("The quota of alice is exceeded (1000 per second on each broker).");
        assertThat(first.retryAfter()).isEqualTo(RateLimiter.BACKOFF_MAX);
        advance(11_000);
        assertThatThrownBy(() -> limiter.check(Duration.ZERO)).isInstanceOf(ThrottledException.class);
        limiter.check(Duration.ofSeconds(1));
    }

    @Test
    void shouldReleaseAWaitingRequestWhenTheQuotaIsRaisedOrRemoved() {
        limiter.charge(101_000);
        Delay delay = limiter.reserve(1);
        Deque<Runnable> timers = new ArrayDeque<>();
        AtomicBoolean released = new AtomicBoolean();
        delay.then(
                new Scheduler() {
                    @Override
                    public Cancellable after(Duration time, Runnable task) {
                        assertThat(time).isEqualTo(Delay.RECHECK_INTERVAL);
                        timers.add(task);
                        return () -> {};
                    }

                    @Override
                    public Cancellable every(Duration time, Runnable task) {
                        throw new AssertionError();
                    }
                },
                () -> released.set(true));
        limiter.setRate(10_000);
        assertThat(delay.remainingMs()).isEqualTo(10_000);
        timers.remove().run();
        assertThat(released).isFalse();
        limiter.setRate(Double.POSITIVE_INFINITY);
        timers.remove().run();
        assertThat(released).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 30})
    void shouldHoldTheRateAndShareItAmongGreedyClients(int clients) {
        SplittableRandom random = new SplittableRandom(clients);
        Delay[] delays = new Delay[clients];
        int[] sizes = new int[clients];
        long[] sent = new long[clients];
        Arrays.fill(delays, Delay.NONE);
        for (int ms = 0; ms < 1_000_000; ms += 10) {
            for (int i = 0; i < clients; i++) {
                if (delays[i].remainingNanos() == 0) {
                    sent[i] += sizes[i];
                    sizes[i] = random.nextInt(1, 400);
                    delays[i] = limiter.reserve(sizes[i]);
                }
            }
            advance(10);
        }
        assertThat(Arrays.stream(sent).sum()).isBetween(999_000L, 1_002_000L);
        assertThat(Arrays.stream(sent).min().orElseThrow()).isGreaterThan(800_000L / clients);
    }

    private void advance(long ms) {
        nowNanos += ms * 1_000_000;
    }
}
