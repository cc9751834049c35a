package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.partition.leader.log.CompactionProposer;
import io.gq.partition.machine.config.CompactionPolicy;
import io.gq.partition.machine.config.ConfigBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** When the leader proposes a compaction, and how far. Segments take about nine records and close after a minute. */
class CompactionPolicyTest {

    private final CompactedPartition log = new CompactedPartition();

    @Test
    void shouldSpareTheActiveSegmentUntilItIsOld() throws IOException {
        log.fill(20);
        long active = log.machine().segments().get(2).baseOffset();

        assertThat(lookAfter(0)).isEqualTo(active);
        log.policy(policy(0, Long.MAX_VALUE, 0));
        assertThat(lookAfter(59)).isEqualTo(active);
        assertThat(lookAfter(2)).isEqualTo(19);
    }

    @Test
    void shouldWaitForTheDirtyRatio() throws IOException {
        log.fill(40);
        log.compact();
        log.fill(30);
        lookAfter(0);
        assertThat(lookAfter(61)).isEqualTo(40);

        log.fill(12);
        lookAfter(0);
        assertThat(lookAfter(61)).isEqualTo(81);
    }

    @Test
    void shouldIgnoreTheDirtyRatioAndTheActiveSegmentAfterTheMaximumLag() throws IOException {
        log.policy(policy(0, 10_000, 0.9));
        log.fill(40);
        log.compact();
        log.fill(1);

        assertThat(lookAfter(0)).isEqualTo(40);
        assertThat(lookAfter(11)).isEqualTo(41);
    }

    @Test
    void shouldNotCompactRecordsWithinTheMinimumLag() throws IOException {
        log.policy(policy(600_000, 600_000, 0));
        log.fill(20);
        assertThat(lookAfter(0)).isZero();
        assertThat(lookAfter(300)).isZero();
        log.fill(20);

        assertThat(lookAfter(299)).isZero();
        assertThat(lookAfter(2)).isEqualTo(20);
    }

    @Test
    void shouldApplyTheMaximumLagButNotPassTheMinimumWithoutAnAgreedTime() {
        CompactionProposer proposer = log.proposer();
        log.policy(policy(1, 10_000, 0.5));
        log.fill(2);
        proposer.run(OptionalLong.empty(), offset -> {});
        log.clock.advance(Duration.ofSeconds(11));
        proposer.run(OptionalLong.empty(), offset -> {});
        assertThat(log.machine().cleanTo()).isZero();

        log.policy(policy(0, 10_000, 0.5));
        proposer.run(OptionalLong.empty(), offset -> {});
        assertThat(log.machine().cleanTo()).isEqualTo(2);
    }

    @Test
    void shouldProposeNothingUntilThePreviousCompactionIsFinishedHere() {
        log.fill(20);
        log.proposer().compactTo(5).join();

        assertThat(log.proposer().run(OptionalLong.of(log.clock.millis()), offset -> {}))
                .isEmpty();
    }

    @Test
    void shouldProposeNothingOnAFollowerOrWithoutThePolicy() throws IOException {
        log.fill(20);
        log.group.follow();
        assertThat(lookAfter(0)).isZero();

        log.group.lead();
        log.machine()
                .reconfigure(
                        new ConfigBuilder(log.group.config).compaction(null).build());
        assertThat(lookAfter(0)).isZero();
    }

    private static CompactionPolicy policy(long lagMsMin, long lagMsMax, double dirtyRatioMin) {
        return new CompactionPolicy(OptionalLong.empty(), lagMsMin, lagMsMax, dirtyRatioMin);
    }

    /** Does what the broker does at each cleanup interval, and returns the logged offset. */
    private long lookAfter(int seconds) throws IOException {
        log.clock.advance(Duration.ofSeconds(seconds));
        log.machine().appendTimes().note(log.machine().highWatermark(), log.clock.millis(), 0);
        log.proposer().run(OptionalLong.of(log.clock.millis()), offset -> {});
        log.purge();
        log.clean();
        return log.machine().cleanTo();
    }
}
