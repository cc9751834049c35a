package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.peer.Leaderless;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.testing.ManualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstElectionsTest {

    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final NodeId THREE = new NodeId(3);
    private static final List<NodeId> MEMBERS = List.of(ONE, TWO, THREE);
    private static final GroupId GROUP = new GroupId(new UUID(1, 1));
    private static final GroupId OTHER = new GroupId(new UUID(2, 2));

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeReplica replica = new FakeReplica();

    @Test
    void shouldLetThePreferredLeaderStandWhenAMajorityHasMadeTheGroup() {
        FirstElections elections = elections(ONE);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.heard(TWO, unvoted(OTHER));
        scheduler.runDue();
        assertThat(replica.stood).as("alone").isZero();

        elections.heard(THREE, unvoted(OTHER, GROUP));
        elections.heard(TWO, unvoted(GROUP));
        scheduler.runDue();
        assertThat(replica.stood).isEqualTo(1);
    }

    @Test
    void shouldStandAtOnceWhenTheOthersWereFirst() {
        FirstElections elections = elections(ONE);
        elections.heard(TWO, unvoted(GROUP));

        elections.created(GROUP, MEMBERS, false, replica);
        scheduler.runDue();

        assertThat(replica.stood).isEqualTo(1);
    }

    @Test
    void shouldStandAtOnceWhenThereIsNoOtherMember() {
        elections(ONE).created(GROUP, List.of(ONE), false, replica);
        scheduler.runDue();
        assertThat(replica.stood).isEqualTo(1);
    }

    @Test
    void shouldTakeTheTurnOfAPreferredLeaderThatIsNotThere() {
        FirstElections elections = elections(TWO);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.heard(THREE, unvoted(GROUP));
        scheduler.advance(FirstElections.TURN.minus(Duration.ofMillis(1)));
        assertThat(replica.stood).isZero();

        scheduler.advance(Duration.ofMillis(1));
        scheduler.runDue();
        assertThat(replica.stood).isEqualTo(1);
    }

    /** Its election may take long on a busy machine, and would be ended by another one. */
    @Test
    void shouldBePatientWithAPreferredLeaderThatIsThere() {
        FirstElections elections = elections(TWO);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.heard(THREE, unvoted(GROUP));
        elections.heard(ONE, unvoted(GROUP));
        elections.heard(ONE, unvoted()); // it leads, or has heard of a leader
        Duration patience = FirstElections.TURN.multipliedBy(FirstElections.TURNS_OF_THE_PRESENT);
        scheduler.advance(patience.minus(Duration.ofMillis(1)));
        assertThat(replica.stood).isZero();

        scheduler.advance(Duration.ofMillis(1));
        scheduler.runDue();
        assertThat(replica.stood).isEqualTo(1);
    }

    @Test
    void shouldWaitForAPreferredLeaderThatIsStillCreatingOtherReplicas() {
        FirstElections elections = waitingForThePreferred();

        reportNewGroups(elections, 10);
        int putOffs = replica.putOffs;
        scheduler.advance(Duration.ofMillis(500));
        assertThat(replica.stood).isZero();
        assertThat(replica.putOffs).isGreaterThan(putOffs);

        for (int turn = 0; turn < 2; turn++) {
            elections.heard(ONE, unvoted(new GroupId(new UUID(3, 9)))); // the same group again is no progress
            scheduler.advance(FirstElections.TURN);
        }
        scheduler.runDue();
        assertThat(replica.stood).isOne();
    }

    @Test
    void shouldNotWaitForeverForAPreferredLeaderThatCreatesOnlyOtherReplicas() {
        reportNewGroups(waitingForThePreferred(), FirstElections.TURNS_OF_THE_PRESENT + FirstElections.EXTRA_TURNS_MAX);
        scheduler.runDue();

        assertThat(replica.stood).isOne();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "3, 1"})
    void shouldWaitForAPreferredLeaderOnlyWhileItBecomesTheLeaderOfOtherGroups(int leader, int campaigns) {
        FirstElections elections = waitingForThePreferred();

        for (int turn = 0; turn < 10; turn++) {
            FakeReplica other = new FakeReplica();
            elections.created(new GroupId(new UUID(3, turn)), MEMBERS, false, other);
            other.led = true;
            other.leader = new NodeId(leader);
            assertThat(elections.leaderless().unvoted()).containsExactly(GROUP);
            scheduler.advance(FirstElections.TURN);
        }

        assertThat(replica.stood).isEqualTo(campaigns);
    }

    private FirstElections waitingForThePreferred() {
        FirstElections elections = elections(TWO);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.heard(THREE, unvoted(GROUP));
        return elections;
    }

    private void reportNewGroups(FirstElections elections, int turns) {
        for (int turn = 0; turn < turns; turn++) {
            elections.heard(ONE, unvoted(new GroupId(new UUID(3, turn))));
            scheduler.advance(FirstElections.TURN);
        }
    }

    @Test
    void shouldPutOffRaftsOwnElectionsForAWhileAndUntilThereIsALeader() {
        FirstElections elections = elections(THREE);
        elections.created(GROUP, MEMBERS, false, replica);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(replica.putOffs).isGreaterThanOrEqualTo(10);

        replica.led = true;
        scheduler.advance(Duration.ofSeconds(1));
        int before = replica.putOffs;
        FakeReplica never = new FakeReplica();
        elections.created(OTHER, MEMBERS, false, never);
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(replica.putOffs).isEqualTo(before);
        assertThat(never.putOffs).isBetween(30, 100);
    }

    @Test
    void shouldNotStandWhenThereIsALeaderOrNoMajority() {
        FirstElections led = elections(TWO);
        led.created(GROUP, MEMBERS, false, replica);
        led.heard(THREE, unvoted(GROUP));
        replica.led = true;
        scheduler.advance(FirstElections.TURN.multipliedBy(2));
        assertThat(replica.stood).as("has a leader").isZero();

        FakeReplica alone = new FakeReplica();
        elections(TWO).created(GROUP, MEMBERS, false, alone);
        scheduler.advance(FirstElections.TURN.multipliedBy(2));
        assertThat(alone.stood).as("nobody would vote").isZero();
    }

    @Test
    void shouldNotCampaignAgainstALeaderThatAppearsWhileTheElectionIsQueued() {
        FirstElections elections = elections(ONE);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.heard(TWO, unvoted(GROUP));

        replica.led = true;
        scheduler.runDue();

        assertThat(replica.stood).isZero();
    }

    @Test
    void shouldTellOfAGroupUntilItHasALeaderOrIsClosed() {
        FirstElections elections = elections(ONE);
        elections.created(GROUP, MEMBERS, false, replica);
        elections.created(OTHER, MEMBERS, false, new FakeReplica());
        assertThat(elections.leaderless().unvoted()).containsExactlyInAnyOrder(GROUP, OTHER);

        replica.led = true;
        assertThat(elections.leaderless().unvoted()).containsExactly(OTHER);
        elections.forget(OTHER);
        assertThat(elections.leaderless().unvoted()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, true, true", "true, false, false", "false, true, false"})
    void shouldSkipTheElectionOnlyIfItAndAMajorityHaveVoted(boolean ownVote, boolean otherVote, boolean skipped) {
        FirstElections elections = elections(ONE);
        elections.created(GROUP, MEMBERS, ownVote, replica);
        assertThat(elections.leaderless().voted().contains(GROUP)).isEqualTo(ownVote);

        elections.heard(TWO, otherVote ? new Leaderless(Set.of(), Set.of(GROUP)) : unvoted(GROUP));
        scheduler.runDue();

        assertThat(replica.stood).isOne();
        assertThat(replica.elected).isEqualTo(skipped);
    }

    private static Leaderless unvoted(GroupId... groups) {
        return new Leaderless(Set.of(groups), Set.of());
    }

    private FirstElections elections(NodeId self) {
        return new FirstElections(self, scheduler, task -> scheduler.after(Duration.ZERO, task));
    }

    private static final class FakeReplica implements FirstElections.Replica {
        private boolean led;
        private NodeId leader = THREE;
        private boolean elected;
        private int stood;
        private int putOffs;

        @Override
        public boolean leaderKnown() {
            return led;
        }

        @Override
        public boolean isLedBy(NodeId node) {
            return led && leader.equals(node);
        }

        @Override
        public void stand(boolean majorityVoted) {
            stood++;
            elected = majorityVoted;
        }

        @Override
        public void putOff() {
            putOffs++;
        }
    }
}
