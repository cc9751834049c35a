package io.gq.chaos.check;

import io.gq.core.TopicPartition;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.util.List;

/** Checks that a Raft group commits if and only if a majority of its own voters runs, whatever happens to the other groups. */
public final class QuorumCheck {

    /**
     * @param group a partition, or {@link TopicPartition#CONTROLLER}
     * @param acknowledged whether it acknowledged a write that started while the brokers were stopped
     */
    public record Observation(
            TopicPartition group, List<Integer> voters, List<Integer> stopped, boolean acknowledged) {}

    private QuorumCheck() {}

    public static boolean hasQuorum(List<Integer> voters, List<Integer> stopped) {
        return 2 * voters.stream().filter(stopped::contains).count() < voters.size();
    }

    public static CheckResult run(List<Observation> observations) {
        CheckResult.Builder result = new CheckResult.Builder();
        for (Observation one : observations) {
            boolean quorum = hasQuorum(one.voters(), one.stopped());
            if (one.acknowledged() != quorum) {
                FindingKind kind = quorum ? FindingKind.STALLED_WITH_QUORUM : FindingKind.COMMIT_WITHOUT_QUORUM;
                result.add(kind, one.group(), -1, one.toString());
            }
        }
        return result.build();
    }
}
