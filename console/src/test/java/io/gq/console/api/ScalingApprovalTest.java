package io.gq.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.console.api.ScalingResource.LoadChange;
import io.gq.console.api.ScalingResource.Move;
import io.gq.console.api.ScalingResource.Plan;
import io.gq.core.service.ScalingService.Load;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScalingApprovalTest {

    @Test
    void shouldApproveADrainWithOtherDestinationsButNotOtherPartitions() {
        Plan approved = plan("drain 1", 3, 2, move(0, 2), move(1, 3));

        assertThat(approved.covers(plan("drain 1", 3, 2, move(0, 3), move(1, 2))))
                .isTrue();
        assertThat(approved.covers(plan("drain 1", 3, 2, move(1, 2)))).isTrue();
        assertThat(approved.covers(plan("drain 1", 3, 2, move(2, 2)))).isFalse();
        assertThat(approved.covers(plan("remove 1", 3, 2, move(0, 2), move(1, 3))))
                .isFalse();
    }

    @Test
    void shouldApproveARebalanceOfTheSameBrokersAndReplicaCount() {
        Plan approved = plan("rebalance", 3, 2, move(0, 2));

        assertThat(approved.covers(plan("rebalance", 3, 2, move(1, 3)))).isTrue();
        assertThat(approved.covers(plan("rebalance", 2, 3, move(0, 2)))).isFalse();
        assertThat(approved.covers(plan("rebalance", 3, 4, move(0, 2)))).isFalse();
        assertThat(plan("rebalance", 3, 2).covers(approved)).isFalse();
    }

    private static Move move(int partition, int to) {
        return new Move("t", partition, List.of(1), List.of(to), 0);
    }

    private static Plan plan(String action, int brokers, int replicasEach, Move... moves) {
        Load load = new Load(replicasEach, 0, 0);
        return new Plan(
                action,
                List.of(moves),
                IntStream.rangeClosed(1, brokers)
                        .mapToObj(node -> new LoadChange(node, load, load))
                        .toList());
    }
}
