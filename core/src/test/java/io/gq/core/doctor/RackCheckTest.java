package io.gq.core.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RackCheckTest {

    private static final List<String> THREE_RACKS = List.of("a", "b", "c", "a", "b");

    @Test
    void shouldAcceptSpreadReplicasAndClustersWithoutRacks() {
        assertThat(check(THREE_RACKS, List.of(1, 2, 3), List.of(3, 4, 5))).isEmpty();
        assertThat(check(THREE_RACKS, List.of(1, 2, 3, 4, 5), List.of(1, 2, 3, 4, 5)))
                .isEmpty();
        assertThat(check(List.of("", "", ""), List.of(1, 2, 3), List.of(1, 2, 3)))
                .isEmpty();
    }

    @Test
    void shouldLeaveSmallGroupsToTheCheckOfReplicas() {
        assertThat(check(THREE_RACKS, List.of(1), List.of(1, 4))).isEmpty();
    }

    @Test
    void shouldReportAPartitionWithAMajorityOrHalfInOneRack() {
        Finding expected = Finding.warning(
                "Partitions that lose their majority if rack a fails: logs-0.", "Run gq-admin rebalance.");

        assertThat(check(THREE_RACKS, List.of(1, 2, 3), List.of(2, 1, 4))).containsExactly(expected);
        assertThat(check(THREE_RACKS, List.of(1, 2, 3), List.of(1, 2, 3, 4))).containsExactly(expected);
    }

    @Test
    void shouldNameTheVotersThatShareARack() {
        assertThat(check(THREE_RACKS, List.of(1, 2, 5), List.of(1, 2, 3)))
                .extracting(Finding::problem)
                .containsExactly("The controller loses its majority if rack b fails, which has its voters 2, 5.");
    }

    @Test
    void shouldAskForMoreRacksIfNoPlacementHelps() {
        assertThat(check(List.of("a", "a", "b"), List.of(1, 2, 3), List.of(1, 2, 3)))
                .hasSize(2)
                .allMatch(finding -> finding.action().startsWith("Run brokers in at least three racks"));
    }

    @Test
    void shouldReportBrokersWithoutARack() {
        assertThat(check(List.of("a", "", ""), List.of(1, 2, 3), List.of(1, 2, 3)))
                .extracting(Finding::problem)
                .containsExactly("No rack is set on brokers 2, 3, unlike on the others.");
    }

    private static List<Finding> check(List<String> racks, List<Integer> voters, List<Integer> replicas) {
        List<Survey.Broker> brokers = IntStream.rangeClosed(1, racks.size())
                .mapToObj(node -> new Survey.Broker(node, "b" + node + ":9092", racks.get(node - 1), true, "", 4))
                .toList();
        return RackCheck.racks(new Survey(
                "this machine",
                Optional.of(new Survey.Cluster(1, 1, voters, 4, 0, brokers)),
                Optional.of(List.of(new Survey.Partition(new TopicPartition("logs", 0), false, replicas))),
                Map.of(),
                Map.of(),
                Map.of(),
                Set.of()));
    }
}
