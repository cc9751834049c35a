package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReplicaSyncTest {
    private static final Duration LAG_MAX = Duration.ofSeconds(5);
    private static final Duration WARMUP = Duration.ofSeconds(30);

    private final ReplicaSync sync = new ReplicaSync();
    private long nowNanos = -Duration.ofSeconds(7).toNanos();
    private long term = 1;
    private long leaderEnd;
    private long highWatermark;

    /** Takes a sample per second, during which the leader and this replica each advance by some records. */
    private void run(int seconds, int leaderRate, int ownRate) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            leaderEnd += leaderRate;
            highWatermark = Math.min(leaderEnd, highWatermark + ownRate);
            sync.observe(term, leaderEnd, highWatermark, LAG_MAX, nowNanos);
        }
    }

    private void runLeaderless(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += Duration.ofSeconds(1).toNanos();
            sync.observeLeaderless(LAG_MAX, nowNanos);
        }
    }

    private boolean steady() {
        return sync.steadyFor(WARMUP, nowNanos);
    }

    @Test
    void shouldBecomeSteadyAfterTheWarmupOfAnIdlePartition() {
        assertThat(sync.inSync()).isFalse();

        run(30, 0, 0);
        assertThat(sync.inSync()).isTrue();
        assertThat(steady()).isFalse();

        run(1, 0, 0);
        assertThat(steady()).isTrue();
    }

    @Test
    void shouldStaySteadyWhileItTrailsABusyLeaderBySeconds() {
        run(31, 100, 100);
        run(4, 100, 0);

        for (int i = 0; i < 60; i++) {
            run(1, 100, 100);
            assertThat(steady()).isTrue();
        }
    }

    @Test
    void shouldFallOutOfSyncWhenAnAnnouncedOffsetIsMissedForTooLong() {
        run(31, 0, 0);

        run(1, 1, 0);
        run(5, 0, 0);
        assertThat(steady()).isTrue();
        run(1, 0, 0);
        assertThat(sync.inSync()).isFalse();

        run(30, 0, 1);
        assertThat(sync.inSync()).isTrue();
        assertThat(steady()).as("the warm-up starts again").isFalse();
        run(2, 0, 0);
        assertThat(steady()).isTrue();
    }

    @Test
    void shouldNeverBeInSyncWhileItTrailsByMoreThanTheLimit() {
        leaderEnd = 1_000;

        for (int i = 0; i < 100; i++) {
            run(1, 100, 100);
            assertThat(sync.inSync()).isFalse();
        }
    }

    @Test
    void shouldNotRepeatTheWarmupAfterAnElection() {
        run(31, 0, 0);

        runLeaderless(2);
        assertThat(steady()).isFalse();
        term++;
        run(1, 0, 0);

        assertThat(steady()).isTrue();
    }

    @Test
    void shouldRepeatTheWarmupAfterItWasCutOffFromTheSameLeader() {
        run(31, 0, 0);

        runLeaderless(1);
        run(30, 0, 0);
        assertThat(steady()).isFalse();

        run(1, 0, 0);
        assertThat(steady()).isTrue();
    }

    @Test
    void shouldFallOutOfSyncWithoutALeader() {
        run(31, 0, 0);

        runLeaderless(6);

        assertThat(sync.inSync()).isFalse();
    }

    @Test
    void shouldRepeatTheWarmupAfterThePauseOfItsProcess() {
        run(31, 0, 0);

        nowNanos += Duration.ofMinutes(1).toNanos();
        run(2, 0, 0);

        assertThat(sync.inSync()).isTrue();
        assertThat(steady()).isFalse();
    }

    @Test
    void shouldNotWaitForAnOffsetThatARecoveredLeaderLacks() {
        run(1, 100, 0);

        term++;
        leaderEnd = 50;
        run(1, 0, 50);

        assertThat(sync.inSync()).isTrue();
    }
}
