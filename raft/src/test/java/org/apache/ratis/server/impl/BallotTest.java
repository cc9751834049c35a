package org.apache.ratis.server.impl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.impl.Ballot.Result;
import org.apache.ratis.server.impl.Ballot.Verdict;
import org.apache.ratis.server.impl.LeaderElection.Phase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class BallotTest {
    private static final long TERM = 7;
    private static final Result WON = new Result(Verdict.WON, TERM);
    private static final Result LOST = new Result(Verdict.LOST, TERM);

    @Test
    void shouldWinOnceWithAMajority() {
        Ballot ballot = ballot(members(1, 2, 3, 4, 5));

        assertThat(ballot.open()).isNull();
        assertThat(ballot.count(id(2), vote(true))).isNull();
        assertThat(ballot.count(id(3), vote(true))).isEqualTo(WON);
        assertThat(ballot.count(id(4), vote(true))).isNull();
        assertThat(ballot.failed()).isNull();
    }

    @Test
    void shouldLoseWhenAMajorityDeniesOrNobodyIsLeft() {
        Ballot denied = ballot(members(1, 2, 3, 4));
        assertThat(denied.count(id(2), vote(false))).isNull();
        assertThat(denied.count(id(3), vote(false))).isEqualTo(LOST);

        Ballot unreachable = ballot(members(1, 2, 3));
        assertThat(unreachable.failed()).isNull();
        assertThat(unreachable.count(id(2), vote(false))).isEqualTo(LOST);
    }

    @Test
    void shouldWaitForTheLastVoterAfterAnotherHasFailed() {
        Ballot ballot = ballot(members(1, 2, 3));
        assertThat(ballot.failed()).isNull();

        assertThat(ballot.count(id(2), vote(true))).isEqualTo(new Result(Verdict.WON, TERM));
    }

    @Test
    void shouldLoseToALaterTerm() {
        RequestVoteReplyProto later = vote(true).toBuilder().setTerm(TERM + 2).build();

        assertThat(ballot(members(1, 2, 3)).count(id(2), later)).isEqualTo(new Result(Verdict.LOST, TERM + 2));
    }

    @Test
    void shouldNeedBothMajoritiesOfAJointConfiguration() {
        Ballot ballot = ballot(members(1, 4, 5).setOldConf(members(1, 2, 3).build()));

        assertThat(ballot.count(id(4), vote(true))).isNull();
        assertThat(ballot.count(id(5), vote(true))).isNull();
        assertThat(ballot.count(id(2), vote(true))).isEqualTo(WON);
    }

    @Test
    void shouldCountAVoterWithAnEmptyLogOnlyIfAllowed() {
        RequestVoteReplyProto empty = vote(true).toBuilder()
                .setLastEntry(TermIndexProto.newBuilder().setIndex(-1))
                .build();

        assertThat(ballot(members(1, 2, 3)).count(id(2), empty)).isNull();
        assertThat(new Ballot(id(1), members(1, 2, 3).build(), Phase.ELECTION, TERM, true).count(id(2), empty))
                .isEqualTo(WON);
    }

    @Test
    void shouldWinAloneOnlyAsTheSingleVoter() {
        assertThat(ballot(members(1)).open()).isEqualTo(WON);
        assertThat(ballot(members(1, 2).setOldConf(members(1).build())).failed())
                .isEqualTo(WON);
        assertThat(ballot(members(1, 2)).failed()).isEqualTo(LOST);
    }

    @ParameterizedTest
    @EnumSource(Phase.class)
    void shouldLoseAsTheSingleVoterIfTheJoiningOneDeniesIt(Phase phase) {
        RaftConfigurationImpl joint =
                members(1, 2).setOldConf(members(1).build()).build();

        assertThat(new Ballot(id(1), joint, phase, TERM, false).count(id(2), vote(false)))
                .isEqualTo(LOST);
    }

    @Test
    void shouldOnlyAskWhetherItIsDismissedWhileItLeaves() {
        RaftConfigurationImpl.Builder joint =
                members(2, 3, 4).setOldConf(members(1, 2, 3, 4).build());
        Ballot leaderless = ballot(joint);
        Ballot led = ballot(joint);

        assertThat(leaderless.open()).isNull();
        assertThat(leaderless.count(id(2), vote(true))).isNull();
        assertThat(leaderless.count(id(3), vote(true))).isNull();
        assertThat(leaderless.count(id(4), vote(true))).isEqualTo(LOST);
        assertThat(led.count(id(2), vote(false))).isNull();
        assertThat(led.count(id(3), vote(false))).isNull();
        assertThat(led.count(
                        id(4), vote(false).toBuilder().setShouldShutdown(true).build()))
                .isEqualTo(new Result(Verdict.DISMISSED, TERM));
    }

    @Test
    void shouldWaitForTheLeadersDismissalInAPreVoteThatIsLost() {
        Ballot led = new Ballot(id(1), members(1, 2, 3, 4).build(), Phase.PRE_VOTE, TERM, false);
        Ballot leaderless = new Ballot(id(1), members(1, 2, 3, 4).build(), Phase.PRE_VOTE, TERM, false);
        for (Ballot ballot : List.of(led, leaderless)) {
            assertThat(ballot.count(id(2), vote(false))).isNull();
            assertThat(ballot.count(id(3), vote(false))).isNull();
        }

        assertThat(led.count(
                        id(4), vote(false).toBuilder().setShouldShutdown(true).build()))
                .isEqualTo(new Result(Verdict.DISMISSED, TERM));
        assertThat(leaderless.failed()).isEqualTo(LOST);
    }

    @Test
    void shouldBeDismissedIfItIsNoMember() {
        Result dismissed = new Result(Verdict.DISMISSED, TERM);
        RequestVoteReplyProto leave =
                vote(false).toBuilder().setShouldShutdown(true).build();

        assertThat(ballot(members(2, 3)).open()).isEqualTo(dismissed);
        assertThat(ballot(members(1, 2, 3)).count(id(2), leave)).isEqualTo(dismissed);
    }

    private static Ballot ballot(RaftConfigurationImpl.Builder members) {
        return new Ballot(id(1), members.build(), Phase.ELECTION, TERM, false);
    }

    private static RaftConfigurationImpl.Builder members(int... nodes) {
        List<RaftPeer> peers = IntStream.of(nodes)
                .mapToObj(node -> RaftPeer.newBuilder().setId(id(node)).build())
                .toList();
        return RaftConfigurationImpl.newBuilder().setConf(peers);
    }

    private static RaftPeerId id(int node) {
        return RaftPeerId.valueOf("n" + node);
    }

    private static RequestVoteReplyProto vote(boolean granted) {
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                .setTerm(TERM)
                .setLastEntry(TermIndexProto.newBuilder().setTerm(1).setIndex(3))
                .build();
    }
}
