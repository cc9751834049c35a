package io.gq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.broker.admin.RecoveryRule.Choice;
import io.gq.broker.admin.RecoveryRule.Consent;
import io.gq.broker.admin.RecoveryRule.Replica;
import io.gq.broker.admin.RecoveryRule.State;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RecoveryRuleTest {

    @Test
    void shouldTrustAMajorityOfBothHalvesOfAJointConfiguration() {
        Set<NodeId> remaining = Set.of(new NodeId(2));
        Set<NodeId> previous = Set.of(new NodeId(1), new NodeId(2));
        Replica leaving =
                new Replica(new NodeId(1), State.DISTRUSTED, false, 5, new LogPosition(5, 90), remaining, previous);
        Replica staying =
                new Replica(new NodeId(2), State.DISTRUSTED, false, 5, new LogPosition(5, 91), remaining, previous);

        assertThat(RecoveryRule.choose(List.of(leaving, staying), 5, new Consent(false, Optional.empty()))
                        .trust())
                .containsExactly(staying, leaving);
    }

    @Test
    void shouldTrustTheMostAdvancedMajorityWhenAllAreDistrusted() {
        Choice choice = choose(distrusted(1, 3, 90), distrusted(2, 3, 100), distrusted(3, 3, 95));

        assertThat(nodes(choice)).containsExactly(2, 3);
        assertThat(choice.mostComplete().node()).isEqualTo(new NodeId(2));
    }

    @Test
    void shouldPreferALaterTermToALongerLog() {
        Choice choice = choose(distrusted(1, 3, 500), distrusted(2, 4, 100), distrusted(3, 3, 400));

        assertThat(nodes(choice)).containsExactly(2, 1);
    }

    @Test
    void shouldKeepTheOrderOfTheReplicasWhenTheyAreEqual() {
        assertThat(nodes(choose(distrusted(3, 1, 7), distrusted(1, 1, 7), distrusted(2, 1, 7))))
                .containsExactly(3, 1);
    }

    @Test
    void shouldTrustNoMoreThanAMajorityNeedsWhenOthersNeverForgot() {
        Choice choice = choose(
                trusted(1, 2, 50), distrusted(2, 2, 40), distrusted(3, 2, 60), trusted(4, 2, 55), distrusted(5, 2, 59));

        assertThat(nodes(choice)).containsExactly(3);
        assertThat(choice.mostComplete().node()).isEqualTo(new NodeId(3));
        assertThat(choose(trusted(1, 2, 50), distrusted(2, 2, 40), distrusted(3, 2, 45))
                        .mostComplete()
                        .node())
                .as("one that never forgot may be ahead")
                .isEqualTo(new NodeId(1));
    }

    @Test
    void shouldTrustTheOnlyReplicaWhenThereIsOne() {
        assertThat(nodes(choose(distrusted(1, 3, 90)))).containsExactly(1);
    }

    @Test
    void shouldRefuseWhenAMajorityNeverForgot() {
        assertThat(refusal(false, trusted(1, 2, 50), distrusted(2, 2, 60), trusted(3, 2, 40)))
                .isEqualTo(ErrorCode.NOTHING_TO_RECOVER);
        assertThat(refusal(true, trusted(1, 2, 50), missing(2), trusted(3, 2, 40)))
                .isEqualTo(ErrorCode.NOTHING_TO_RECOVER);
    }

    @Test
    void shouldRefuseWhenATrustedReplicaKnowsALeader() {
        Replica following = new Replica(new NodeId(3), State.TRUSTED, true, new LogPosition(2, 9), Set.of());

        assertThat(refusal(true, distrusted(1, 2, 9), distrusted(2, 2, 9), following, missing(4), missing(5)))
                .isEqualTo(ErrorCode.NOTHING_TO_RECOVER);
    }

    @Test
    void shouldWantAllReplicasUnlessTheyAreGivenUp() {
        Replica[] replicas = {distrusted(1, 2, 50), missing(2), distrusted(3, 2, 60)};

        assertThat(refusal(false, replicas)).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(nodes(choose(true, replicas))).containsExactly(3, 1);
    }

    @Test
    void shouldKeepTheMostAdvancedReplicaAloneOnlyIfTheMissingMajorityIsAbandoned() {
        Replica[] replicas = {trusted(1, 2, 50), distrusted(2, 2, 60), missing(3), missing(4), missing(5)};

        assertThat(refusal(false, replicas)).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(survivor(choose(true, replicas))).isEqualTo(2);
        assertThat(survivor(choose(true, missing(1), trusted(2, 2, 50), missing(3))))
                .isEqualTo(2);
    }

    @Test
    void shouldNotChooseAnEmptyReplicaUnlessItIsNamed() {
        Replica[] replicas = {trusted(1, 0, -1), missing(2), missing(3)};

        assertThat(refusal(true, replicas)).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(survivor(choose(named(1), replicas))).isEqualTo(1);
    }

    @Test
    void shouldKeepTheNamedSurvivorAlthoughOthersHoldMore() {
        assertThat(survivor(choose(named(1), distrusted(1, 2, 50), distrusted(2, 3, 60), missing(3))))
                .isEqualTo(1);
    }

    @Test
    void shouldRejectANamedSurvivorThatIsUnusableUnknownOrNotNeeded() {
        assertThat(refusal(named(2), trusted(1, 2, 50), missing(2), missing(3))).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(refusal(named(4), trusted(1, 2, 50), missing(2), missing(3))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(refusal(named(1), trusted(1, 2, 50), trusted(2, 2, 50), missing(3)))
                .isEqualTo(ErrorCode.NOTHING_TO_RECOVER);
    }

    @Test
    void shouldNotCountAbandonedReplicasForAMajority() {
        long recovered = History.startAfter(2, new NodeId(1));
        Replica[] replicas = {distrusted(1, recovered, 51), trusted(2, 9, 90), trusted(3, 9, 90)};

        assertThat(refusal(false, replicas)).isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(survivor(choose(true, replicas))).isEqualTo(1);
    }

    @Test
    void shouldCountOnlyThoseThatVoteByTheMostAdvancedConfiguration() {
        Set<NodeId> two = Set.of(new NodeId(1), new NodeId(2));
        Replica rejoining = new Replica(new NodeId(3), State.DISTRUSTED, false, new LogPosition(5, 95), two);
        Replica best = new Replica(new NodeId(1), State.DISTRUSTED, false, new LogPosition(5, 90), two);

        assertThat(nodes(choose(best, distrusted(2, 4, 50), rejoining)))
                .as("the third was on its way back in")
                .containsExactly(1, 2);
        assertThat(survivor(choose(true, best, missing(2), rejoining))).isEqualTo(3);
        assertThat(survivor(choose(true, rejoining, missing(1), missing(2)))).isEqualTo(3);
    }

    private static Choice choose(Replica... replicas) {
        return choose(false, replicas);
    }

    private static Choice choose(boolean allowMissing, Replica... replicas) {
        return choose(new Consent(allowMissing, Optional.empty()), replicas);
    }

    /** All of them vote, where a replica does not say otherwise. */
    private static Choice choose(Consent consent, Replica... replicas) {
        Set<NodeId> all = Arrays.stream(replicas).map(Replica::node).collect(Collectors.toSet());
        return RecoveryRule.choose(
                Arrays.stream(replicas)
                        .map(r -> new Replica(
                                r.node(),
                                r.state(),
                                r.follows(),
                                r.last(),
                                r.voters().isEmpty() ? all : r.voters()))
                        .toList(),
                Arrays.stream(replicas).mapToLong(Replica::term).max().orElseThrow(),
                consent);
    }

    private static Consent named(int survivor) {
        return new Consent(false, Optional.of(new NodeId(survivor)));
    }

    private static int survivor(Choice choice) {
        assertThat(choice.alone()).isTrue();
        assertThat(choice.trust()).containsExactly(choice.mostComplete());
        return choice.mostComplete().node().value();
    }

    private static ErrorCode refusal(boolean allowMissing, Replica... replicas) {
        return refusal(new Consent(allowMissing, Optional.empty()), replicas);
    }

    private static ErrorCode refusal(Consent consent, Replica... replicas) {
        return catchThrowableOfType(BrokerException.class, () -> choose(consent, replicas))
                .code();
    }

    private static List<Integer> nodes(Choice choice) {
        return choice.trust().stream().map(r -> r.node().value()).toList();
    }

    private static Replica distrusted(int node, long term, long index) {
        return new Replica(new NodeId(node), State.DISTRUSTED, false, new LogPosition(term, index), Set.of());
    }

    private static Replica trusted(int node, long term, long index) {
        return new Replica(new NodeId(node), State.TRUSTED, false, new LogPosition(term, index), Set.of());
    }

    private static Replica missing(int node) {
        return new Replica(new NodeId(node), State.MISSING, false, LogPosition.NONE, Set.of());
    }
}
