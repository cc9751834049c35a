package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.core.io.GatedFiles;
import io.gq.core.io.SyncGate;
import io.gq.core.replication.LogPosition;
import io.gq.raft.disk.VoteFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Votes wait for the write-ahead log without a thread, and nothing of their term leaves before it has synced them. */
@Tag("slow")
@Timeout(60)
final class VoteRoundTest {
    private static final TermIndex LAST = TermIndex.valueOf(1, 5);

    private final AtomicInteger syncs = new AtomicInteger();
    private final SyncGate gate = new SyncGate(1, () -> 0, nanos -> syncs.incrementAndGet());
    private final SyncedFiles disk = new SyncedFiles();
    private LoneReplica replica;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        replica = new LoneReplica(directory);
        replica.host.stop();
        replica.host.files = new GatedFiles(disk, gate);
        replica.host.start();
        replica.host.open(replica.group, List.of());
        replica.cluster.get(requestVote(replica.group, 2)); // starts the log's first file
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private CompletableFuture<RequestVoteReplyProto> requestVote(GroupId group, long term) throws IOException {
        return replica.gated()
                .requestVoteAsync(
                        new FakeLeader(group, LoneReplica.SECOND, replica.host.self, term).requestVote(LAST, false));
    }

    @Test
    void shouldShareSyncsAmongTheVotesOfManyGroups() throws IOException {
        List<GroupId> groups = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            groups.add(replica.host
                    .open(TestCluster.newGroup(), replica.founders())
                    .id());
        }
        List<CompletableFuture<RequestVoteReplyProto>> votes = new ArrayList<>();
        gate.enter();
        int syncsBefore = syncs.get();
        try {
            for (GroupId group : groups) {
                votes.add(requestVote(group, 3));
            }
            assertThat(votes).noneMatch(CompletableFuture::isDone);
            assertThat(replica.host.raft.waitingWrites())
                    .as("a stalled disk is noticed")
                    .containsOnlyKeys(groups);
        } finally {
            gate.leave();
        }

        assertThat(votes)
                .allMatch(vote -> replica.cluster.get(vote).getServerReply().getSuccess());
        assertThat(syncs.get() - syncsBefore).isLessThanOrEqualTo(4);
    }

    @Test
    void shouldRevealATermToNobodyBeforeItIsDurable() throws IOException {
        FakeLeader deposed = replica.leader(LoneReplica.THIRD, 2);
        FakeLeader elected = replica.leader(LoneReplica.SECOND, 3);
        List<CompletableFuture<?>> responses = new ArrayList<>();
        gate.enter();
        try {
            responses.add(requestVote(replica.group, 3));
            responses.add(requestVote(replica.group, 3));
            responses.add(replica.gated().requestVoteAsync(deposed.requestVote(LAST, true)));
            responses.add(replica.send(deposed.heartbeat(null, -1)));
            responses.add(replica.send(elected.heartbeat(null, -1)));
            responses.add(replica.send(elected.append(null, 0, "a")));
            assertThat(responses).noneMatch(CompletableFuture::isDone);
        } finally {
            gate.leave();
        }

        assertThat(responses).allSatisfy(response -> assertThat(response).succeedsWithin(TestCluster.LONG));
        assertThat(replica.host.group(replica.group).lastEntry()).isEqualTo(new LogPosition(3, 0));
    }

    @Test
    void shouldStoreTheVoteInItsOwnFileIfTheWriteAheadLogFails() throws IOException {
        disk.failNextForce.set(true);

        RequestVoteReplyProto vote = replica.cluster.get(requestVote(replica.group, 3));

        assertThat(vote.getServerReply().getSuccess()).isTrue();
        Path file =
                replica.host.groupDirectory(replica.group).resolve("current").resolve(VoteFile.NAME);
        assertThat(VoteFile.decode(ByteBuffer.wrap(Files.readAllBytes(file))))
                .hasValueSatisfying(stored -> assertThat(stored.getTerm()).isEqualTo(3));
    }
}
