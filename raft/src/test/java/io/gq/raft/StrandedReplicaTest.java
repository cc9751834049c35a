package io.gq.raft;

import static io.gq.raft.LoneReplica.SECOND;
import static io.gq.raft.LoneReplica.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.PayloadExtent;
import io.gq.raft.internals.RatisInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica whose leader falls silent during a membership change must notice it, because no other leader may ever contact it. */
@Tag("slow")
final class StrandedReplicaTest {

    private static final List<PeerId> OTHERS = List.of(SECOND, THIRD);
    private static final LogEntryProto REMOVAL = FakeLeader.configuration(0, OTHERS);

    @TempDir
    Path directory;

    private LoneReplica replica;

    @BeforeEach
    void start() throws IOException {
        replica = new LoneReplica(directory, TestCluster.quickConfig());
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    @Test
    void shouldVoteIfItIsAFounderThatRestartsWhileItReturnsWithItsLog() throws IOException {
        copy(REMOVAL, admission(true));
        replica.host.raft.close(replica.group);
        replica.host.open(replica.group, List.of());

        assertVotes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveUpALeaderWhoseLastAppendWasItsAdmission(boolean voter) throws IOException {
        replica.host.raft.delete(replica.group, replica.host);
        RatisGroup joining = replica.host.raft.openEmpty(replica.group, new LogPosition(1, 0), replica.host);

        copy(REMOVAL, admission(voter));

        await().atMost(TestCluster.LONG)
                .until(() -> joining.leadership().leader().isEmpty());
    }

    /** Below feature level 3, a dismissal has no index. The replica cannot tell its admission from a configuration that precedes its loss. */
    @Test
    void shouldNotVoteAfterCopyingPastAConfigurationFromBeforeItWasEmptied() throws IOException {
        replica.host.raft.delete(replica.group, replica.host);
        replica.host.raft.openEmpty(replica.group, new LogPosition(1, -1), replica.host);
        LogEntryProto.Builder joint = FakeLeader.configuration(0, replica.founders()).toBuilder();
        joint.getConfigurationEntryBuilder()
                .addAllOldPeers(joint.getConfigurationEntry().getPeersList());

        copy(joint.build());
        copy(joint.build(), FakeLeader.configuration(1, replica.founders()));

        assertThatThrownBy(() -> replica.gated().requestVote(voteRequest())).hasMessageContaining("STARTING");
    }

    @Test
    void shouldVoteWhileItJoinsIfItWasRecoveredBeforeItReachedItsDismissal() throws IOException {
        RaftHost raft = replica.host.raft;
        raft.delete(replica.group, replica.host);
        raft.openEmpty(replica.group, new LogPosition(1, 9), replica.host);
        copy(REMOVAL, admission(true));
        raft.close(replica.group);
        raft.distrusted().add(replica.group, Distrust.UNSYNCED);

        raft.distrusted()
                .trust(
                        replica.group,
                        new LogPosition(1, 1),
                        (group, tail) -> new PayloadExtent(LogPosition.NONE, 2, 0, 0));
        replica.host.open(replica.group, List.of());

        assertVotes();
    }

    @Test
    void shouldReportItsRemovalAfterItWasRenewed() throws Exception {
        copy(REMOVAL);

        RatisStateMachine machine = replica.find(replica.group).orElseThrow().machine();
        ((MachineOwner) RatisInternals.value(machine, "owner")).reopen("a snapshot waits", () -> true);

        await().atMost(TestCluster.LONG).until(() -> replica.host.failures.containsKey(replica.group));
        assertThat(replica.host.failures.get(replica.group).kind()).isEqualTo(GroupFailure.Kind.DISMISSED);
    }

    private void assertVotes() throws IOException {
        assertThat(replica.gated().requestVote(voteRequest()).getServerReply().getSuccess())
                .isTrue();
    }

    private RequestVoteRequestProto voteRequest() {
        return replica.leader(THIRD, 2).requestVote(TermIndex.valueOf(1, 1), false);
    }

    private LogEntryProto admission(boolean voter) {
        RaftPeerProto self = RaftHostKind.PARTITIONS.raftPeer(replica.host.self).getRaftPeerProto();
        LogEntryProto.Builder joint = FakeLeader.configuration(1, OTHERS).toBuilder();
        var members = joint.getConfigurationEntryBuilder()
                .addAllOldPeers(REMOVAL.getConfigurationEntry().getPeersList());
        if (voter) {
            members.addPeers(self);
        } else {
            members.addListeners(self.toBuilder().setStartupRole(RaftPeerRole.LISTENER));
        }
        return joint.build();
    }

    /** Appends as a leader does that still counts the replica as catching up. */
    private void copy(LogEntryProto... entries) throws IOException {
        var reply = replica.append(replica.leader(SECOND, 1).append(null, List.of(entries), -1).toBuilder()
                .setInitializing(true)
                .build());
        assertThat(reply.getServerReply().getSuccess()).isTrue();
    }
}
