package io.gq.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumSplitTest {

    private static final List<Integer> VOTERS = List.of(1, 2, 3);
    private static final List<List<Integer>> PARTITIONS = List.of(VOTERS, List.of(2, 3, 4));

    @Test
    void shouldStopTwoVotersThatLeaveAPartitionItsQuorum() {
        assertThat(QuorumSplit.pairs(5, VOTERS, PARTITIONS, false)).containsExactly(List.of(1, 2), List.of(1, 3));
    }

    @Test
    void shouldStopTwoReplicasThatLeaveTheControllerItsQuorum() {
        assertThat(QuorumSplit.pairs(5, VOTERS, PARTITIONS, true)).containsExactly(List.of(2, 4), List.of(3, 4));
    }

    @Test
    void shouldFindNoPairIfEveryPartitionIsOnTheVoters() {
        assertThat(QuorumSplit.pairs(5, VOTERS, List.of(VOTERS), true)).isEmpty();
        assertThat(QuorumSplit.pairs(5, VOTERS, List.of(VOTERS), false)).isEmpty();
    }
}
