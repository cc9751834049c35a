package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicas that are dismissed and admitted while leaders change. See docs/internals/design/ratis.md. */
@Tag("slow")
final class MembershipChangesTest {

    @TempDir
    Path directory;

    @Test
    void shouldTakeTheReplicaInWhenTheLeaderChangedDuringItsDismissal() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = leaderChangesDuringDismissal(cluster);
            TestCluster.Host lost = cluster.host(2);

            LogPosition dismissal =
                    cluster.get(cluster.awaitLeader(group).group(group).dismiss(lost.self.node(), TestCluster.LONG));
            lost.raft.openEmpty(group, dismissal, lost);
            cluster.get(cluster.awaitLeader(group).group(group).admit(lost.self, TestCluster.LONG));

            assertThat(dismissal.term())
                    .as("nobody had to step down")
                    .isEqualTo(
                            cluster.awaitLeader(group).group(group).leadership().term());
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
            assertThat(cluster.awaitLeader(group).group(group).members().voters())
                    .containsExactlyInAnyOrderElementsOf(cluster.peers());
        }
    }

    /** Heartbeats would keep a removed replica from ever noticing its removal. */
    @Test
    void shouldStopReplicatingToARemovedReplicaWhenTheLeaderChangedDuringItsDismissal() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = leaderChangesDuringDismissal(cluster);

            cluster.write(group, "b");

            assertThat(cluster.host(1)
                            .raft
                            .hosted(group)
                            .orElseThrow()
                            .division()
                            .getInfo()
                            .getFollowerNextIndices())
                    .hasSize(1);
        }
    }

    /** After a lost response, the leader starts again from the first entry that it has not seen acknowledged. */
    @Test
    void shouldKeepALaterConfigurationWhenAnAppendIsRepeated() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
            List<PeerId> remaining = List.of(replica.host.self, LoneReplica.SECOND);
            replica.append(leader.append(null, List.of(FakeLeader.configuration(0, replica.founders())), -1));
            AppendEntriesRequestProto repeated = leader.append(TermIndex.valueOf(1, 0), 1, "a");
            replica.append(repeated);
            replica.append(leader.append(TermIndex.valueOf(1, 1), List.of(FakeLeader.configuration(2, remaining)), -1));

            AppendEntriesReplyProto reply = replica.append(repeated);

            assertThat(reply.getServerReply().getSuccess()).isTrue();
            assertThat(reply.getMatchIndex()).isOne();
            assertThat(replica.host.group(replica.group).members().voters())
                    .containsExactlyInAnyOrderElementsOf(remaining);
        }
    }

    @Test
    void shouldElectANewMemberWithTheVoteOfAReplicaThatMissedItsAdmission() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 4)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.lead(group, 1);
            TestCluster.Host lagging = cluster.host(2);
            TestCluster.Host joining = cluster.host(4);
            LogPosition dismissal = cluster.get(leader.group(group).dismiss(joining.self.node(), TestCluster.LONG));
            joining.raft.delete(group, joining);
            await().until(() -> lagging.group(group).status().commitIndex() >= dismissal.index());
            lagging.stop();
            joining.raft.openEmpty(group, dismissal, joining);
            cluster.get(leader.group(group).admit(joining.self, TestCluster.LONG));
            cluster.get(leader.group(group).dismiss(cluster.host(3).self.node(), TestCluster.LONG));
            cluster.host(3).stop();
            leader.stop();

            lagging.start();
            lagging.open(group, List.of());

            await().atMost(TestCluster.LONG).until(() -> joining.leadsReady(group));
        }
    }

    /** The state after a replica has installed a snapshot, and was reopened before the leader heard of it. */
    @Test
    void shouldAdmitAReplicaToAnIdleGroupIfItLacksNothingAndMissedTheFirstNotice() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.lead(group, 1);
            TestCluster.Host joining = cluster.host(3);
            joining.stop();
            cluster.get(leader.group(group).dismiss(joining.self.node(), TestCluster.LONG));
            cluster.write(group, "a");
            cluster.get(leader.group(group).checkpoint(TestCluster.LONG));
            Directories.delete(DISK, joining.groupDirectory(group));
            Directories.delete(DISK, joining.machineDirectory(group));
            TestCluster.copy(leader.groupDirectory(group), joining.groupDirectory(group));
            TestCluster.copy(leader.machineDirectory(group), joining.machineDirectory(group));
            joining.start();

            CompletableFuture<Void> admission = leader.group(group).admit(joining.self, TestCluster.LONG);
            await().until(() -> joining.raft.lastAppendNanos(leader.self.node()).isPresent());
            joining.open(group, List.of());

            cluster.get(admission);
            assertThat(leader.group(group).members().voters()).contains(joining.self);
        }
    }

    /** What a leader is left with when Ratis fails between noting a change and starting it. */
    @Test
    void shouldTakeTheReplicaInAfterAnAdmissionFailedInTheMiddle() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = leaderChangesDuringDismissal(cluster);
            TestCluster.Host lost = cluster.host(2);
            TestCluster.Host leader = cluster.awaitLeader(group);
            assertThatThrownBy(() -> cluster.get(admitAsVoterAndLearner(leader, group, lost)))
                    .hasMessageContaining("in existing peers");
            assertThatThrownBy(() -> cluster.get(admitAsVoterAndLearner(leader, group, lost)))
                    .as("the failed request is in the way of every later one")
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage(null);
            long before = leader.group(group).leadership().term();

            LogPosition dismissal = cluster.get(leader.group(group).dismiss(lost.self.node(), TestCluster.LONG));
            lost.raft.openEmpty(group, dismissal, lost);
            assertThatThrownBy(() -> cluster.get(leader.group(group).admit(lost.self, TestCluster.LONG)))
                    .isInstanceOf(BrokerException.class)
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.NOT_READY);
            TestCluster.Host next = cluster.awaitLeader(
                    group, host -> host.group(group).leadership().term() > before);
            cluster.get(next.group(group).admit(lost.self, TestCluster.LONG));

            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
        }
    }

    @Test
    void shouldNotDismissByALeaderThatMayBeDeposed() throws Exception {
        RaftConfig patient = TestCluster.quickConfig()
                .withElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6))
                .withFirstElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6));
        try (TestCluster cluster = new TestCluster(directory, patient, 3)) { // it goes on leading, for all it knows
            GroupId group = cluster.create();
            cluster.host(1).group(group).startElection();
            RatisGroup leading = cluster.awaitLeader(group).group(group);
            cluster.get(leading.dismiss(cluster.host(2).self.node(), TestCluster.LONG));
            cluster.get(leading.dismiss(cluster.host(2).self.node(), TestCluster.LONG));
            cluster.host(3).stop();

            assertThatThrownBy(() ->
                            cluster.get(leading.dismiss(cluster.host(2).self.node(), Duration.ofMillis(300))))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.NO_QUORUM);
            assertThat(leading.leadership().role()).isEqualTo(Leadership.Role.LEADER);
        }
    }

    @Test
    void shouldGiveUpOneReplicaAtATimeWhenTwoAreCondemned() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            RatisGroup leading = cluster.lead(group, 1).group(group);
            TestCluster.Host first = cluster.host(2);
            TestCluster.Host second = cluster.host(3);
            first.raft.condemn(group, "rotten");
            second.raft.condemn(group, "rotten as well");
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));

            LogPosition dismissal = cluster.get(leading.dismiss(first.self.node(), TestCluster.LONG));
            first.raft.damaged(group, "rotten"); // of no effect where the news of the dismissal was faster
            await().atMost(TestCluster.LONG).until(() -> first.failures.containsKey(group));
            assertThat(first.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.DAMAGED);
            assertThat(first.failures.get(group).message()).isEqualTo("rotten");
            assertThat(first.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
            assertThatThrownBy(() -> cluster.get(leading.dismiss(second.self.node(), TestCluster.LONG)))
                    .as("its vote is needed until the first is back")
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.NOT_READY);
            cluster.get(leading.propose(ToyMachine.bytes("b"), ByteBuffer.allocate(0)));

            first.raft.openEmpty(group, dismissal, first);
            cluster.get(leading.admit(first.self, TestCluster.LONG));
            cluster.get(leading.dismiss(second.self.node(), TestCluster.LONG));
            second.raft.damaged(group, "rotten as well");
            await().atMost(TestCluster.LONG).until(() -> second.failures.containsKey(group));
            assertThat(second.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
            first.awaitWords(group, List.of("a", "b"));
        }
    }

    @Test
    void shouldBeAbleToStepDownWhereItIsTooDamagedToTakeAMemberIn() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host rotten = cluster.lead(group, 1);
            TestCluster.Host lost = cluster.host(2);
            TestCluster.Host whole = cluster.host(3);
            cluster.write(group, "+a");
            cluster.awaitWords(group, List.of("+a"));
            LogPosition dismissal = cluster.get(rotten.group(group).dismiss(lost.self.node(), TestCluster.LONG));
            lose(lost, group, List.of());
            lost.raft.openEmpty(group, dismissal, lost);
            rotten.machine(group).readDamaged = true;

            CompletableFuture<Void> admission = rotten.group(group).admit(lost.self, TestCluster.LONG);
            await().atMost(TestCluster.LONG).until(() -> rotten.damages.containsKey(group));
            assertThat(rotten.damages).containsEntry(group, "toy: rotten");
            rotten.raft.condemn(group, "rotten");
            assertThat(rotten.group(group).condemned()).isTrue();
            rotten.propose(group, "b");
            assertThat(rotten.failures).as("it goes on").isEmpty();
            assertThatThrownBy(() ->
                            cluster.get(rotten.group(group).transferLeadership(whole.self.node(), TestCluster.LONG)))
                    .isInstanceOf(BrokerException.class);
            cluster.get(rotten.group(group).stepDown(TestCluster.LONG));

            assertThatThrownBy(() -> cluster.get(admission)).isInstanceOf(BrokerException.class);
            cluster.lead(group, 3);
            cluster.get(whole.group(group).admit(lost.self, TestCluster.LONG));
            cluster.awaitWords(group, List.of("+a", "b"));
        }
    }

    @Test
    void shouldTakeNothingFromLeadersOfBeforeItsDismissalWhenOpenedEmpty() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            RaftHost raft = replica.host.raft;
            replica.append(replica.leader(LoneReplica.SECOND, 3).append(null, 0, "a"));
            lose(replica.host, replica.group, replica.founders());

            raft.openEmpty(replica.group, new LogPosition(5, -1), replica.host);

            FakeLeader old = replica.leader(LoneReplica.SECOND, 4);
            assertThat(replica.append(old.append(null, 0, "a", "b")).getResult())
                    .isEqualTo(AppendResult.NOT_LEADER);
            assertThat(replica.gated()
                            .installSnapshot(old.notice(TermIndex.valueOf(4, 2)))
                            .getResult())
                    .isEqualTo(InstallSnapshotResult.NOT_LEADER);
            assertThatThrownBy(() -> replica.gated().requestVote(old.requestVote(TermIndex.valueOf(4, 9), false)))
                    .as("an empty replica does not vote")
                    .isInstanceOf(IOException.class);
            assertThat(replica.host.fetches).isEmpty();

            replica.host.stop();
            replica.host.start();
            replica.host.open(replica.group, List.of());
            assertThat(replica.append(old.append(null, 0, "a", "b")).getResult())
                    .as("it is on the disk")
                    .isEqualTo(AppendResult.NOT_LEADER);
            assertThat(replica.append(replica.leader(LoneReplica.THIRD, 5).append(null, 0, "c"))
                            .getResult())
                    .isEqualTo(AppendResult.SUCCESS);
        }
    }

    /**
     * Host 2 has lost the group's files. Host 1 begins to dismiss it while host 3 does not answer, steps down, and leads again, with the dismissal
     * in its log: its configuration is without host 2 and committed.
     */
    private static GroupId leaderChangesDuringDismissal(TestCluster cluster) throws IOException {
        GroupId group = cluster.create();
        TestCluster.Host one = cluster.lead(group, 1);
        cluster.write(group, "a");
        cluster.awaitWords(group, List.of("a"));
        lose(cluster.host(2), group, cluster.peers());
        // At once: a server takes longer to stop than its leader waits for it.
        cluster.host(3).raft.hosted(group).orElseThrow().gate().close("cut off");
        CompletableFuture<?> unanswered =
                one.group(group).dismiss(cluster.host(2).self.node(), TestCluster.LONG);
        await().atMost(TestCluster.LONG)
                .until(() -> one.group(group).leadership().role() != Leadership.Role.LEADER);
        assertThat(unanswered).failsWithin(TestCluster.LONG);
        assertThat(one.raft
                        .hosted(group)
                        .orElseThrow()
                        .division()
                        .getRaftConf()
                        .getPreviousPeers(RaftPeerRole.FOLLOWER))
                .as("the configuration is joint")
                .hasSize(3);
        cluster.host(3).stop();
        cluster.host(3).start();
        cluster.host(3).open(group, List.of());
        assertThat(cluster.awaitLeader(group))
                .as("the only one with the whole log")
                .isSameAs(one);
        await().atMost(TestCluster.LONG)
                .until(() -> one.group(group).members().voters().size() == 2);
        return group;
    }

    private static void lose(TestCluster.Host host, GroupId group, List<PeerId> founders) throws IOException {
        host.raft.close(group);
        Files.createFile(host.machineDirectory(group).resolve("damaged"));
        assertThatThrownBy(() -> host.open(group, founders)).isInstanceOf(BrokerException.class);
    }

    private static CompletableFuture<?> admitAsVoterAndLearner(
            TestCluster.Host leader, GroupId group, TestCluster.Host joining) throws IOException {
        HostedGroup hosted = leader.raft.hosted(group).orElseThrow();
        List<RaftPeer> voters = new ArrayList<>(hosted.division().getRaftConf().getCurrentPeers());
        RaftPeer peer = RaftHostKind.PARTITIONS.raftPeer(joining.self);
        voters.add(peer);
        return leader.raft
                .server()
                .setConfigurationAsync(new SetConfigurationRequest(
                        ClientId.randomId(), leader.raft.server().getId(), hosted.raftId(), 1, voters, List.of(peer)));
    }
}
