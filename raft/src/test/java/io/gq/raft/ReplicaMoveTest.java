package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.raft.leader.CopyThrottle;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The membership changes of moves, with restarts between their steps. See docs/internals/design/moves.md. */
@Tag("slow")
final class ReplicaMoveTest {

    private static final Duration LONG = TestCluster.LONG;

    @TempDir
    Path directory;

    private final GroupId group = TestCluster.newGroup();
    private final AtomicLong bytesPerSecond = new AtomicLong(1);
    /** Its clock stands still, so it lets one message pass and then nothing until the limit is removed. */
    private final CopyThrottle throttle = new CopyThrottle(bytesPerSecond::get, () -> 0);

    @Test
    void shouldNotLetASoleFounderElectItselfWhileItMovesBack() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2)) {
            TestCluster.Host one = cluster.host(1);
            TestCluster.Host two = cluster.host(2);
            List<String> words = found(cluster, 200 << 10, 4);
            cluster.get(join(cluster, one, two, null));
            cluster.get(one.group(group).transferLeadership(two.self.node(), LONG));
            cluster.awaitLeader(group, two::equals);
            cluster.get(two.group(group).retire(one.self.node(), List.of(two.self.node()), () -> {}, LONG));
            await().atMost(LONG).ignoreExceptions().untilAsserted(() -> one.raft.delete(group, one));

            CompletableFuture<Void> back = join(cluster, two, one, throttle);
            await().atMost(LONG).until(() -> one.group(group).status().appliedIndex() >= 0);
            two.group(group).interruptMove();
            assertThatThrownBy(() -> cluster.get(back)).isInstanceOf(BrokerException.class);
            one.raft.close(group);
            RatisGroup restarted = one.open(group, List.of());
            long term = restarted.leadership().term();

            assertThat(restarted.members().voters())
                    .as("the obsolete configuration")
                    .containsExactly(one.self);
            assertThat(restarted.isBehindDismissal()).isTrue();
            await().atMost(LONG).until(() -> restarted.leadership().role() == Leadership.Role.CANDIDATE);
            cluster.get(two.group(group).admit(one.self, LONG));
            one.awaitWords(group, words);
            assertThat(restarted.leadership().term()).isEqualTo(term);
            assertThat(two.group(group).isCommittedVoter(one.self)).isTrue();
        }
    }

    @Test
    void shouldThrottleASnapshotAndGiveWayToARepair() throws Exception {
        try (TestCluster cluster =
                new TestCluster(directory, TestCluster.quickConfig().withLog(1024, 10, 0), 3)) {
            TestCluster.Host leader = cluster.host(1);
            TestCluster.Host moved = cluster.host(2);
            List<String> words = found(cluster, 10, 80);
            cluster.get(leader.group(group).checkpoint(LONG));

            CompletableFuture<Void> move = join(cluster, leader, moved, throttle);
            await().atMost(LONG).until(() -> leader.group(group).moveSentBytes() > 0);
            assertThat(moved.fetches).isNotEmpty();
            cluster.get(join(cluster, leader, cluster.host(3), null));
            assertThat(move).isCompletedExceptionally();
            assertThat(leader.group(group).isCommittedVoter(moved.self)).isFalse();

            bytesPerSecond.set(0);
            cluster.get(join(cluster, leader, moved, throttle));
            cluster.awaitWords(group, words);

            List<NodeId> withAbsentNode = List.of(leader.self.node(), new NodeId(9));
            assertThatThrownBy(() ->
                            cluster.get(leader.group(group).retire(moved.self.node(), withAbsentNode, () -> {}, LONG)))
                    .hasMessageContaining("only 1 of the remaining replicas");
            List<NodeId> others =
                    List.of(leader.self.node(), cluster.host(3).self.node());
            await().atMost(LONG)
                    .ignoreExceptions()
                    .untilAsserted(
                            () -> cluster.get(leader.group(group).retire(moved.self.node(), others, () -> {}, LONG)));
            assertThat(leader.group(group).members().contains(moved.self.node()))
                    .isFalse();
        }
    }

    @Test
    void shouldVoteAfterARestartInTheMiddleOfItsRemoval() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            LogEntryProto.Builder joint = FakeLeader.configuration(0, List.of(LoneReplica.SECOND)).toBuilder();
            joint.getConfigurationEntryBuilder()
                    .addAllOldPeers(FakeLeader.configuration(0, List.of(replica.host.self, LoneReplica.SECOND))
                            .getConfigurationEntry()
                            .getPeersList());
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, List.of(joint.build()), -1));
            replica.host.raft.close(replica.group);
            replica.host.open(replica.group, List.of());

            assertThat(votes(replica)).isTrue();
        }
    }

    /** A replica that missed its removal does not ask a leader that joined later. */
    @ParameterizedTest
    @CsvSource({"1, 0, true", "1, -1, false", "2, 0, false"})
    void shouldDismissAsAFollowerOnlyWhatItsLeaderCannotHaveAdmitted(long lastTerm, long commitIndex, boolean dismissed)
            throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            LogEntryProto removal =
                    FakeLeader.configuration(0, List.of(replica.host.self, LoneReplica.SECOND)).toBuilder()
                            .setTerm(2)
                            .build();
            replica.append(replica.leader(LoneReplica.SECOND, 2).append(null, List.of(removal), commitIndex));
            await().atMost(LONG)
                    .until(() -> replica.host.group(replica.group).status().appliedIndex() == commitIndex);

            var request = replica.leader(LoneReplica.THIRD, 2).requestVote(TermIndex.valueOf(lastTerm, 0), true);

            assertThat(replica.gated().requestVote(request).getShouldShutdown()).isEqualTo(dismissed);
        }
    }

    @Test
    void shouldNotFailItsCallersWhileItsLogCloses() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.host.raft.delete(replica.group, replica.host);
            RatisGroup joined = replica.host.raft.openEmpty(replica.group, new LogPosition(1, 0), replica.host);
            copy(replica, null, FakeLeader.configuration(0, replica.founders()));

            replica.log().close();

            assertThat(joined.standing()).isEmpty();
            assertThatThrownBy(joined::isBehindDismissal).isInstanceOf(BrokerException.class);
        }
    }

    @Test
    void shouldVoteOnceItHasCopiedItsDismissalEvenIfItMissedItsPromotion() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.host.raft.delete(replica.group, replica.host);
            replica.host.raft.openEmpty(replica.group, new LogPosition(1, 1), replica.host);

            copy(replica, null, FakeLeader.configuration(0, replica.founders()));
            assertThatThrownBy(() -> votes(replica)).hasMessageContaining("until it has caught up");

            copy(replica, TermIndex.valueOf(1, 0), FakeLeader.configuration(1, List.of(LoneReplica.SECOND)));
            assertThat(votes(replica)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveWhenItsAdmissionWasLostWithItsLeader(boolean reopened) throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 2)) {
            TestCluster.Host leader = cluster.host(1);
            TestCluster.Host joining = cluster.host(2);
            found(cluster, 10, 1);
            long lostTerm = leader.group(group).leadership().term();
            leader.raft.close(group);
            leader.open(group, List.of());
            cluster.awaitLeader(group);
            long lostIndex = leader.group(group).status().lastIndex() + 1;
            List<LogEntryProto> lost = new ArrayList<>(List.of(FakeLeader.configuration(0, List.of(leader.self))));
            LongStream.range(1, lostIndex).forEach(index -> lost.add(FakeLeader.entry(lostTerm, index, "lost")));
            LogEntryProto.Builder joint =
                    FakeLeader.configuration(lostIndex, List.of(leader.self, joining.self)).toBuilder();
            joint.setTerm(lostTerm)
                    .getConfigurationEntryBuilder()
                    .addAllOldPeers(lost.get(0).getConfigurationEntry().getPeersList());
            lost.add(joint.build());

            if (reopened) {
                leader.raft.close(group); // or it might dismiss the replica too early
            }
            joining.raft.openEmpty(group, new LogPosition(1, 0), joining);
            cluster.get(
                    GatedServer.of(joining.raft.server(), joining.raft::hosted, new LeaderContacts(System::nanoTime))
                            .appendEntriesAsync(
                                    new FakeLeader(group, leader.self, joining.self, lostTerm).append(null, lost, -1)));
            if (reopened) {
                joining.raft.close(group);
                joining.open(group, List.of());
                leader.open(group, List.of());
            }

            await().atMost(LONG).until(() -> joining.failures.containsKey(group));
            assertThat(joining.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.DISMISSED);
            cluster.get(join(cluster, leader, joining, null));
            assertThat(leader.group(group).isCommittedVoter(joining.self)).isTrue();
        }
    }

    private static void copy(LoneReplica replica, TermIndex previous, LogEntryProto entry) throws IOException {
        replica.append(replica.leader(LoneReplica.SECOND, 1).append(previous, List.of(entry), -1).toBuilder()
                .setInitializing(true)
                .build());
    }

    private static boolean votes(LoneReplica replica) throws IOException {
        return replica.gated()
                .requestVote(replica.leader(LoneReplica.SECOND, 2).requestVote(TermIndex.valueOf(1, 5), false))
                .getServerReply()
                .getSuccess();
    }

    /** Creates the group on host 1 alone. */
    private List<String> found(TestCluster cluster, int payloadBytes, int entries) {
        cluster.host(1).open(group, List.of(cluster.host(1).self));
        TestCluster.Host leader = cluster.awaitLeader(group);
        List<String> words = TestCluster.words("+w", entries);
        words.forEach(word -> leader.propose(group, word, new byte[payloadBytes]));
        return words;
    }

    private CompletableFuture<Void> join(
            TestCluster cluster, TestCluster.Host leader, TestCluster.Host joining, @Nullable CopyThrottle limit) {
        joining.raft.openEmpty(group, cluster.get(leader.group(group).dismiss(joining.self.node(), LONG)), joining);
        return leader.group(group).admit(joining.self, limit, () -> {}, LONG);
    }
}
