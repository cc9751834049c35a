package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica that leads, and what is left over from when it followed. */
final class LeaderLogTest {

    @TempDir
    Path directory;

    @Test
    void shouldNotLeadBeforeItsLogIsThroughWithWhatItWasSentAsAFollower() throws Exception {
        RaftConfig nobodyStands = TestCluster.quickConfig()
                .withElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6))
                .withFirstElectionTimeout(Duration.ofMinutes(5), Duration.ofMinutes(6));
        try (TestCluster cluster = new TestCluster(directory, nobodyStands, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host host = cluster.host(1);
            HostedGroup hosted = host.raft.hosted(group).orElseThrow();
            RaftLog log = hosted.division().getRaftLog();
            FakeLeader first = new FakeLeader(group, cluster.host(2).self, host.self, 1);
            FakeLeader second = new FakeLeader(group, cluster.host(3).self, host.self, 2);
            AppendGate.Target target = host.raft.server()::appendEntriesAsync;
            cluster.get(hosted.gate().append(first.append(null, 0, "a", "b", "c", "d"), target));

            // Its log's thread waits for the disk; behind that a new leader takes back what the first one sent.
            CompletableFuture<Void> disk = new CompletableFuture<>();
            host.machine(group).writeAnswer.set(disk);
            var held = hosted.gate().append(first.append(TermIndex.valueOf(1, 3), 4, "+e"), target);
            host.machine(group).writeAnswer.set(null);
            var behind = hosted.gate().append(second.append(TermIndex.valueOf(1, 0), 1, "x"), target);
            assertThat(log.getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 1));
            host.group(group).startElection();
            for (int follower : List.of(2, 3)) {
                RaftLog copy = cluster.host(follower)
                        .raft
                        .hosted(group)
                        .orElseThrow()
                        .division()
                        .getRaftLog();
                await().until(() -> copy.getFlushIndex() >= 2);
            }

            assertThat(log.getLastCommittedIndex())
                    .as("its own copy is not stored")
                    .isLessThan(1);

            assertThat(host.machine(group).events).doesNotContain("lead 3");
            assertThat(host.leadsReady(group)).isFalse();
            assertThat(held).isNotDone();
            assertThat(behind).isNotDone();

            disk.complete(null);
            await().until(() -> host.leadsReady(group));
            assertThat(host.propose(group, "f").accepted()).isTrue();
            cluster.awaitWords(group, List.of("a", "x", "f"));
        }
    }

    @Test
    void shouldKeepItsOwnEntriesWhenAnAppendOfAFormerLeaderComesLate() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host leader = cluster.lead(group, cluster.awaitLeader(group).id % 3 + 1);
            RaftLog log = leader.raft.hosted(group).orElseThrow().division().getRaftLog();
            TermIndex own = log.getLastEntryTermIndex(); // with which its term began

            // Ratis has let the append in before this replica was elected; its thread gets on only now.
            var late = List.of(FakeLeader.entry(own.getTerm() - 1, own.getIndex(), "late"));
            assertThatThrownBy(() -> log.append(late)).hasMessageContaining("leads");

            await().until(() -> leader.failures.containsKey(group));
            assertThat(leader.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
            leader.open(group, cluster.peers());
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
        }
    }

    @Test
    void shouldBeFencedWhenWritingItsLogThrowsAnError() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host host = cluster.host(1);
            host.machine(group)
                    .writeAnswer
                    .set(CompletableFuture.failedFuture(new OutOfMemoryError("expected by a test")));

            var unused = host.group(group).propose(ToyMachine.bytes("+lost"), ByteBuffer.allocate(10));

            await().until(() -> host.failures.containsKey(group));
            assertThat(host.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
            host.open(group, cluster.peers());
            cluster.write(group, "b");
            host.awaitWords(group, List.of("a", "b"));
        }
    }
}
