package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Ratis does alone, and what the gate makes of it. See docs/internals/design/ratis.md. */
final class GateFindingsTest {

    @TempDir
    Path directory;

    @Test
    void shouldNotAcknowledgeResentEntriesWhenTheyAreNotFlushed() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
            CompletableFuture<Void> disk = new CompletableFuture<>();
            replica.machine().writeAnswer.set(disk);
            var first = replica.send(leader.append(null, 0, "+a"));
            assertThat(first).isNotDone();

            // The stream is reset and the leader sends again.
            var alone = replica.raw().appendEntriesAsync(leader.append(null, 0, "+a"));
            await().untilAsserted(() -> assertThat(LoneReplica.success(alone))
                    .as("Ratis alone acknowledges what is not on disk")
                    .isTrue());
            var gated = replica.send(leader.append(null, 0, "+a"));
            assertThat(replica.log().getFlushIndex()).isLessThan(0);
            assertThat(gated).isNotDone();

            disk.complete(null);
            assertThat(replica.cluster.get(first).getMatchIndex()).isZero();
            assertThat(replica.cluster.get(gated).getMatchIndex()).isZero();
            assertThat(replica.log().getFlushIndex()).isZero();
        }
    }

    @Test
    void shouldNotAcknowledgeResentEntriesWhenTheirWriteFailed() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
            CompletableFuture<Void> disk = new CompletableFuture<>();
            replica.machine().writeAnswer.set(disk);
            var first = replica.send(leader.append(null, 0, "+a"));
            var again = replica.send(leader.append(null, 0, "+a"));

            disk.completeExceptionally(new IOException("disk is gone"));

            await().until(() -> first.isDone() && again.isDone());
            assertThat(LoneReplica.success(first)).isFalse();
            assertThat(LoneReplica.success(again)).isFalse();
            await().until(() -> replica.host.failures.containsKey(replica.group));
            assertThat(replica.host.failures.get(replica.group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
        }
    }

    @Test
    void shouldNotAcknowledgeWhenWhatReplacesTruncatedEntriesIsNotFlushed() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "a", "b", "c"));
            assertThat(replica.log().getFlushIndex()).isEqualTo(2);

            FakeLeader next = replica.leader(LoneReplica.THIRD, 2);
            CompletableFuture<Void> disk = new CompletableFuture<>();
            replica.machine().writeAnswer.set(disk);
            var replaced = replica.send(next.append(TermIndex.valueOf(1, 0), 1, "+x", "y"));
            var again = replica.send(next.append(TermIndex.valueOf(1, 0), 1, "+x", "y"));
            await().until(() -> replica.log().getFlushIndex() == 0);
            assertThat(replaced).isNotDone();
            assertThat(again).isNotDone();

            disk.complete(null);
            assertThat(replica.cluster.get(again).getMatchIndex()).isEqualTo(2);
            assertThat(replica.log().getFlushIndex()).isEqualTo(2);
        }
    }

    @Test
    void shouldTruncateFromTheIndexOnWhenALaterLeaderSaysOtherwise() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "+a", "+b", "+c"));
            assertThat(replica.machine().storedTerms).containsOnlyKeys(0L, 1L, 2L);

            replica.append(replica.leader(LoneReplica.THIRD, 2).append(TermIndex.valueOf(1, 0), 1, "x"));

            assertThat(replica.machine().storedTerms)
                    .as("index 1 itself is dropped")
                    .containsOnlyKeys(0L);
            assertThat(replica.log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 1));
        }
    }

    @Test
    void shouldRejectTheNextIndexIfItFollowsAnEntryOfAnotherTerm() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "a", "lost"));
            FakeLeader later = replica.leader(LoneReplica.THIRD, 2);
            replica.append(later.heartbeat(TermIndex.valueOf(1, 0), -1));

            var reply = replica.append(later.append(TermIndex.valueOf(2, 1), 2, "c"));

            assertThat(reply.getServerReply().getSuccess()).isFalse();
            assertThat(replica.log().getNextIndex()).isEqualTo(2);
        }
    }

    @Test
    void shouldGiveAnUnknownCandidateNoSecondVoteInATerm() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            PeerId unknown = new PeerId(new NodeId(4), TestCluster.incarnation(4));
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "a"));

            assertThat(votes(replica, LoneReplica.THIRD, 2)).isTrue();
            assertThat(votes(replica, unknown, 2)).isFalse();
            assertThat(votes(replica, unknown, 3)).isTrue();
        }
    }

    private static boolean votes(LoneReplica replica, PeerId candidate, long term) throws IOException {
        var request = replica.leader(candidate, term).requestVote(TermIndex.valueOf(1, 5), false);
        return replica.gated().requestVote(request).getServerReply().getSuccess();
    }

    @Test
    void shouldNotCommitTheFirstEntryOfALostTermWhenNothingWasSaidOfIt() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "lost"));
            FakeLeader next = replica.leader(LoneReplica.THIRD, 2);

            replica.append(next.heartbeat(null, 0)); // it has committed its own first entry

            assertThat(replica.log().getLastCommittedIndex()).isEqualTo(-1);
            replica.append(next.append(null, 0, "right"));
            replica.append(next.heartbeat(TermIndex.valueOf(2, 0), 0));
            replica.host.awaitWords(replica.group, List.of("right"));
        }
    }

    @Test
    void shouldCommitNoMoreThanItWasSentWhenTheLogBeginsWithIt() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.append(replica.leader(LoneReplica.SECOND, 1).append(null, 0, "a", "lost"));
            FakeLeader next = replica.leader(LoneReplica.THIRD, 2);

            replica.append(next.append(null, List.of(FakeLeader.entry(1, 0, "a")), 1));

            assertThat(replica.log().getLastCommittedIndex()).isZero();
            replica.append(next.append(TermIndex.valueOf(1, 0), 1, "right"));
            replica.append(next.heartbeat(TermIndex.valueOf(2, 1), 1));
            replica.host.awaitWords(replica.group, List.of("a", "right"));
        }
    }

    @Test
    void shouldRefuseOldLeaderWhenAnotherWasHeard() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            AppendEntriesRequestProto late =
                    replica.leader(LoneReplica.SECOND, 1).append(null, 0, "old");
            replica.append(replica.leader(LoneReplica.THIRD, 2).append(null, 0, "new"));

            AppendEntriesReplyProto reply = replica.append(late);

            assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
            assertThat(replica.log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 0));
        }
    }

    @Test
    void shouldLeaveTheElectionTimeoutAsItWasWhenItGrantsAPreVote() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
            replica.append(leader.append(null, 0, "a"));
            await().until(() -> heardMillisAgo(replica) >= 200);

            var preVote = replica.gated().requestVote(leader.requestVote(TermIndex.valueOf(1, 0), true));

            assertThat(preVote.getServerReply().getSuccess()).isTrue();
            assertThat(heardMillisAgo(replica)).isGreaterThanOrEqualTo(200);
        }
    }

    private static long heardMillisAgo(LoneReplica replica) throws IOException {
        return replica.find(replica.group)
                .orElseThrow()
                .division()
                .getInfo()
                .getRoleInfoProto()
                .getFollowerInfo()
                .getLeaderInfo()
                .getLastRpcElapsedTimeMs();
    }

    @Test
    void shouldRefuseClientsAndAdministratorsWhenTheyCallFromOutside() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            var remove = GroupManagementRequest.newRemove(
                    ClientId.randomId(),
                    replica.raw().getId(),
                    1,
                    RaftGroupId.valueOf(replica.group.value()),
                    true,
                    false);

            assertThatThrownBy(() -> replica.gated().groupManagementAsync(remove))
                    .isInstanceOf(UnsupportedOperationException.class);
            assertThat(replica.host.group(replica.group).leadership().role()).isEqualTo(Leadership.Role.FOLLOWER);
        }
    }
}
