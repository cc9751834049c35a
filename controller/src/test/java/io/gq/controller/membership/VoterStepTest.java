package io.gq.controller.membership;

import static io.gq.controller.TestCluster.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VoterStepTest {

    @Test
    void shouldAddTheReplacementBeforeTheLeaderGivesUpItsVote() {
        assertThat(steps(nodes(1, 2, 3), nodes(2, 3, 4), nodes(1, 2, 3, 4)))
                .containsExactly("REMOVE 4", "ADD_VOTER 4", "TRANSFER_LEADERSHIP 2", "REMOVE 1", "ADD_LEARNER 1");
    }

    @Test
    void shouldRemoveADeadVoterFirst() {
        assertThat(steps(nodes(1, 2, 3), nodes(1, 2, 4), nodes(1, 2, 4)))
                .containsExactly("REMOVE 3", "REMOVE 4", "ADD_VOTER 4");
    }

    @Test
    void shouldNotGrowFromOneWhileTheThirdIsDown() {
        assertThat(steps(nodes(1), nodes(1, 2, 3), nodes(1, 2))).isEmpty();
    }

    @Test
    void shouldKeepALiveMajorityAndTerminateFromEveryStateOfFiveBrokers() {
        for (int voters = 1; voters < 32; voters += 2) {
            for (int reachable = 1; reachable < 32; reachable += 2) {
                for (int wanted = 1; wanted < 32; wanted++) {
                    if (Integer.bitCount(voters & reachable) > Integer.bitCount(voters) / 2) {
                        steps(subset(voters), subset(wanted), subset(reachable));
                    }
                }
            }
        }
    }

    private static List<NodeId> subset(int bits) {
        return nodes(IntStream.rangeClosed(1, 5)
                .filter(n -> ((bits >> (n - 1)) & 1) == 1)
                .toArray());
    }

    /** Takes steps from leader 1 on, and checks each configuration on the way. */
    private static List<String> steps(List<NodeId> initial, List<NodeId> wanted, List<NodeId> reachable) {
        Set<NodeId> voters = new HashSet<>(initial);
        Set<NodeId> learners = new HashSet<>(subset(31));
        learners.removeAll(voters);
        NodeId leader = new NodeId(1);
        List<String> taken = new ArrayList<>();
        String state = initial + " to " + wanted + " with " + reachable;
        while (true) {
            VoterStep step = VoterStep.next(leader, wanted, voters, learners, Set.copyOf(reachable))
                    .orElse(null);
            if (step == null) {
                assertThat(!reachable.containsAll(wanted) || voters.equals(Set.copyOf(wanted)))
                        .as(state)
                        .isTrue();
                return taken;
            }
            switch (step.kind()) {
                case ADD_VOTER -> voters.add(step.node());
                case ADD_LEARNER -> learners.add(step.node());
                case REMOVE -> (voters.contains(step.node()) ? voters : learners).remove(step.node());
                case TRANSFER_LEADERSHIP -> leader = step.node();
            }
            taken.add(step.kind() + " " + step.node());
            boolean majority = voters.stream().filter(reachable::contains).count() > voters.size() / 2;
            assertThat(majority
                            && voters.contains(leader)
                            && Collections.disjoint(voters, learners)
                            && taken.size() < 20)
                    .as("%s: %s", state, taken)
                    .isTrue();
        }
    }
}
