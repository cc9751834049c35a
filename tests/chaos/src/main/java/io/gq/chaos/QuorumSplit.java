package io.gq.chaos;

import static io.gq.chaos.check.QuorumCheck.hasQuorum;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Finds brokers whose loss takes the quorum from either the controller or a partition, and leaves it to the other. */
final class QuorumSplit {

    private QuorumSplit() {}

    /**
     * Lists the pairs of brokers without which at least one partition is in the opposite state to the controller.
     *
     * @param partitions the replicas of each
     */
    static List<List<Integer>> pairs(
            int brokers, List<Integer> voters, Collection<List<Integer>> partitions, boolean controllerKeepsQuorum) {
        List<List<Integer>> pairs = new ArrayList<>();
        for (int first = 1; first <= brokers; first++) {
            for (int second = first + 1; second <= brokers; second++) {
                List<Integer> pair = List.of(first, second);
                if (hasQuorum(voters, pair) == controllerKeepsQuorum
                        && partitions.stream()
                                .anyMatch(replicas -> hasQuorum(replicas, pair) != controllerKeepsQuorum)) {
                    pairs.add(pair);
                }
            }
        }
        return pairs;
    }
}
