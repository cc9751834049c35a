package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.BrokerHealth;
import io.gq.core.replication.Leadership;
import io.gq.raft.transport.PeerLink;
import io.gq.raft.transport.PeerTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group without traffic sends no heartbeats, and still notices every failure although the mesh sees all brokers alive. */
@Tag("slow")
final class IdleGroupsTest {
    /** Longer than the longest election timeout. */
    private static final Duration SILENCE = Duration.ofSeconds(2);

    private TestCluster cluster;
    private GroupId group;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new TestCluster(directory, 3);
        cluster.hosts.values().forEach(host -> host.raft.judgeBrokersBy(node -> BrokerHealth.ALIVE));
        group = cluster.create();
        cluster.lead(group, 1);
        cluster.write(group, "a");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void awaitNoAppends() {
        AtomicReference<List<OptionalLong>> last = new AtomicReference<>();
        await().atMost(TestCluster.LONG).during(SILENCE).until(() -> {
            List<OptionalLong> now = List.of(
                    cluster.host(2).raft.lastAppendNanos(new NodeId(1)),
                    cluster.host(3).raft.lastAppendNanos(new NodeId(1)));
            return now.equals(last.getAndSet(now));
        });
    }

    /** A pause of the whole process that exceeds the election timeout replaces the leader, so the setup is repeated. */
    private void awaitIdleUnderFirstHost() {
        await().atMost(TestCluster.LONG).pollDelay(Duration.ZERO).until(() -> {
            cluster.lead(group, 1);
            awaitNoAppends();
            return cluster.host(1).leadsReady(group);
        });
    }

    @Test
    void shouldKeepItsLeaderAndServeReadsAndWrites() {
        Leadership before = cluster.host(1).group(group).leadership();
        awaitNoAppends();

        cluster.get(cluster.host(2).group(group).readBarrier(TestCluster.LONG));
        assertThat(cluster.host(1).propose(group, "b").accepted()).isTrue();

        cluster.awaitWords(group, List.of("a", "b"));
        assertThat(cluster.host(1).group(group).leadership()).isEqualTo(before);
        awaitNoAppends();
    }

    @Test
    void shouldElectALeaderWhenTheOldOneClosesTheGroup() {
        awaitIdleUnderFirstHost();
        cluster.host(1).raft.close(group);

        assertThat(cluster.awaitLeader(group).id).isNotEqualTo(1);
    }

    @Test
    void shouldElectALeaderWhenTheOldOneStops() {
        awaitIdleUnderFirstHost();
        cluster.host(1).stop();

        assertThat(cluster.awaitLeader(group).id).isNotEqualTo(1);
    }

    @Test
    void shouldStepDownWhenTheFollowersCloseTheGroup() {
        awaitIdleUnderFirstHost();
        cluster.host(2).raft.close(group);
        cluster.host(3).raft.close(group);

        // Well before support would run out.
        await().atMost(Duration.ofSeconds(12)).until(() -> !cluster.host(1).leadsReady(group));
    }

    @Test
    void shouldIdleWhileAMemberIsDownAndReportItsReturn() throws IOException {
        cluster.host(3).stop();
        cluster.write(group, "b");
        AtomicReference<OptionalLong> last = new AtomicReference<>();
        await().atMost(TestCluster.LONG).during(SILENCE).until(() -> {
            OptionalLong now = cluster.host(2).raft.lastAppendNanos(new NodeId(1));
            return now.equals(last.getAndSet(now));
        });

        cluster.host(3).start();
        cluster.host(3).open(group, List.of());

        RaftServer.Division follower =
                cluster.host(2).raft.hosted(group).orElseThrow().division();
        await().atMost(TestCluster.LONG)
                .until(() -> follower.getCommitInfos().stream()
                        .allMatch(member ->
                                member.getCommitIndex() == follower.getRaftLog().getLastCommittedIndex()));
    }

    @Test
    void shouldNeitherProbeNorSendHeartbeatsUntilAMemberOfABusyBrokerHasOpenedTheGroup() {
        awaitIdleUnderFirstHost();
        PeerTransport transport = (PeerTransport) cluster.host(1).raft.server().getServerRpc();
        PeerLink link =
                transport.link(RaftPeerId.valueOf(cluster.host(3).self.toString()), RaftGroupId.valueOf(group.value()));
        for (int other = 0; other < 10_000; other++) {
            link.attach(new PeerLink.User() {
                @Override
                public void onRoom() {}
            });
        }
        cluster.host(3).raft.close(group);
        assertThat(cluster.host(1).propose(group, "b").accepted()).isTrue();

        awaitNoAppends();
        cluster.host(3).open(group, List.of());

        // Well before the next probe.
        await().atMost(Duration.ofSeconds(15))
                .until(() -> cluster.host(3).group(group).status().commitIndex()
                        == cluster.host(1).group(group).status().commitIndex());
    }

    @Test
    void shouldKeepALeaderWhoseFollowersAreStuckUntilSupportRunsOut() throws IOException {
        awaitIdleUnderFirstHost();
        RaftServer.Division second =
                cluster.host(2).raft.hosted(group).orElseThrow().division();
        RaftServer.Division third =
                cluster.host(3).raft.hosted(group).orElseThrow().division();
        synchronized (second) {
            synchronized (third) {
                var unused = cluster.host(1).group(group).readBarrier(TestCluster.LONG);

                await().during(Duration.ofSeconds(6))
                        .until(() -> cluster.host(1).leadsReady(group));
                await().atMost(TestCluster.LONG).until(() -> !cluster.host(1).leadsReady(group));
            }
        }
    }

    @Test
    void shouldLeadAFollowerThatReopensTheGroup() {
        awaitIdleUnderFirstHost();
        cluster.host(2).raft.close(group);
        cluster.host(2).open(group, List.of());

        cluster.host(2).awaitWords(group, List.of("a"));
        assertThat(cluster.host(2).group(group).leadership().leader()).contains(new NodeId(1));
    }

    @Test
    void shouldStepDownAndBeReplacedWhenItsConnectionsSilentlyDropEverything() throws IOException {
        try (CuttingProxy second = proxy(2);
                CuttingProxy third = proxy(3)) {
            cluster.write(group, "b");
            awaitIdleUnderFirstHost();
            long term = cluster.host(1).group(group).leadership().term();
            second.dropEverything();
            third.dropEverything();

            await().atMost(TestCluster.LONG).until(() -> !cluster.host(1).leadsReady(group));
            await().atMost(TestCluster.LONG)
                    .until(() ->
                            cluster.host(2).group(group).leadership().leader().isEmpty()
                                    || cluster.host(2).group(group).leadership().term() > term);
        }
    }

    @Test
    void shouldIdleAndHandOverAfterTheResponseToTheLastAppendWasLost() throws IOException {
        try (CuttingProxy second = proxy(2)) {
            cluster.write(group, "b");
            awaitIdleUnderFirstHost();
            RaftLog log =
                    cluster.host(2).raft.hosted(group).orElseThrow().division().getRaftLog();
            long index = log.getNextIndex();
            second.dropResponses(true);
            cluster.write(group, "c");
            await().until(() -> log.getFlushIndex() == index);
            // As if the append had been a retry, which carries the commit of its own entry. A late append has done so.
            long term = log.getLastEntryTermIndex().getTerm();
            await().until(() -> log.updateCommitIndex(index, term, false) || log.getLastCommittedIndex() == index);
            second.cut();
            second.dropResponses(false);

            awaitNoAppends();
            cluster.get(cluster.host(1).group(group).transferLeadership(new NodeId(2), TestCluster.LONG));

            assertThat(cluster.awaitLeader(group).id).isEqualTo(2);
        }
    }

    private CuttingProxy proxy(int id) throws IOException {
        CuttingProxy proxy = new CuttingProxy(cluster.host(id).raft.port());
        cluster.addresses.put(RaftHostKind.PARTITIONS, new NodeId(id), "127.0.0.1", proxy.port());
        return proxy;
    }
}
