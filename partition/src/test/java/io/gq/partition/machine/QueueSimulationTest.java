package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.gq.core.QueueLimits;
import io.gq.core.queue.QueuePolicy;
import io.gq.testing.Seeds;
import io.gq.testing.SimulatedGroup;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("simulation")
class QueueSimulationTest {

    private static final int SEEDS = Integer.getInteger("gq.queue.seeds", Seeds.scaled(60));

    /** Whatever happens to replicas: no record is lost, given out after its acknowledgement, or acknowledged twice, and all replicas agree. */
    @ParameterizedTest
    @EnumSource
    void shouldSettleEachRecordOnceThroughCrashesAndLeaderChanges(FeatureLevels levels) {
        check(levels, QueueWorkload.POLICY, 10);
    }

    /** Nor is a record given out before those of its key that came first are done with. */
    @ParameterizedTest
    @EnumSource
    void shouldKeepTheOrderOfKeysThroughCrashesAndLeaderChanges(FeatureLevels levels) {
        check(levels, QueueWorkload.BY_KEY, 4);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheOrderOfKeysThoughRecordsHavePriorities(FeatureLevels levels) {
        check(levels, QueueWorkload.BY_KEY_AND_PRIORITY, 4);
    }

    @Test
    void shouldKeepJobsAndTheirIdsEqualOnAllReplicasAcrossTheUpgrade() {
        check(FeatureLevels.UPGRADE, QueueWorkload.POLICY.withJobs(true).withLimits(QueueLimits.ofKeys(2)), 4);
    }

    /** Nor does a stream receive more than its credit, or leave leases behind when it breaks. */
    @ParameterizedTest
    @MethodSource("streamed")
    void shouldLeaseRecordsInTheirAppendThroughCrashesAndLeaderChanges(FeatureLevels levels, QueuePolicy policy) {
        int[] sums = new int[2];
        Seeds.check(SEEDS, seeds -> {
            QueueWorkload workload = new QueueWorkload(policy, levels).streaming();
            new SimulatedGroup(seeds.seed(), 3, workload).run(4500);
            sums[0] += workload.leasedOnAppend();
            sums[1] += workload.disclaimed();
        });
        if (Seeds.isScaledDown()) {
            return;
        }
        if (levels == FeatureLevels.LEVEL_2) {
            assertThat(sums[0]).as("leased by an append before the upgrade").isZero();
        } else {
            assertThat(sums[0]).as("leased by their append").isGreaterThan(SEEDS / 2);
        }
        assertThat(sums[1]).as("released after a stream broke").isPositive();
    }

    static List<Arguments> streamed() {
        return List.of(
                arguments(FeatureLevels.LEVEL_2, QueueWorkload.POLICY),
                arguments(FeatureLevels.LEVEL_3, QueueWorkload.POLICY),
                arguments(FeatureLevels.LEVEL_3, QueueWorkload.POLICY.withJobs(true)),
                arguments(FeatureLevels.LEVEL_3, QueueWorkload.BY_KEY));
    }

    private static void check(FeatureLevels levels, QueuePolicy policy, int acknowledgedEach) {
        int[] sums = new int[4];
        Seeds.check(SEEDS, seeds -> {
            QueueWorkload workload = new QueueWorkload(policy, levels);
            new SimulatedGroup(seeds.seed(), 3, workload).run(1500);
            sums[0] += workload.acknowledgedByWorkers();
            sums[1] += workload.redelivered();
            sums[2] += workload.buried();
            sums[3] += workload.migrated() ? 1 : 0;
        });
        if (Seeds.isScaledDown()) {
            return;
        }
        if (levels == FeatureLevels.UPGRADE) {
            assertThat(sums[3]).as("upgraded while in use").isGreaterThan(SEEDS / 2);
        }
        assertThat(sums[0]).as("acknowledged").isGreaterThan(acknowledgedEach * SEEDS);
        assertThat(sums[1]).as("given out again").isGreaterThan(SEEDS / 2);
        assertThat(sums[2]).as("dead").isGreaterThan(SEEDS / 2);
    }
}
