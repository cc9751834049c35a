package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.raft.disk.Directories;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of groups on their hosts: made, closed, recovered, deleted. */
@Tag("slow")
final class RaftHostTest {

    @TempDir
    Path directory;

    @Test
    void shouldKeepWhatWasAcknowledgedWhenLeaderStops() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host leader = cluster.awaitLeader(group);

            leader.stop();
            cluster.write(group, "b");
            leader.start(); // on another port
            leader.open(group, cluster.peers());
            cluster.write(group, "c");

            cluster.awaitWords(group, List.of("a", "b", "c"));
            await().until(() -> leader.group(group).leadership().leader().isPresent());
            assertThat(leader.fetches).isEmpty();
        }
    }

    @Test
    void shouldRecoverEveryGroupWhenAllHostsRestart() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId first = cluster.create();
            GroupId second = cluster.create();
            cluster.write(first, "+a");
            cluster.write(second, "b");

            cluster.hosts.values().forEach(TestCluster.Host::stop);
            for (TestCluster.Host host : cluster.hosts.values()) {
                host.start();
                assertThat(host.raft.known()).containsExactlyInAnyOrder(first, second);
                host.open(first, List.of());
                host.open(second, List.of());
            }
            cluster.write(first, "c");

            cluster.awaitWords(first, List.of("+a", "c"));
            cluster.awaitWords(second, List.of("b"));
        }
    }

    @Test
    void shouldWritePayloadOnceWhenProposed() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.awaitLeader(group);
            int count = 40;
            int bytes = 20_000;

            for (int i = 0; i < count; i++) {
                leader.propose(group, "+" + i, new byte[bytes]);
            }
            cluster.awaitWords(group, TestCluster.words("+", count));

            for (TestCluster.Host host : cluster.hosts.values()) {
                assertThat(TestCluster.sizeOfFiles(host.machineDirectory(group)))
                        .isEqualTo((long) count * bytes);
                assertThat(TestCluster.sizeOfFiles(host.groupDirectory(group))).isLessThan(128 << 10);
            }
        }
    }

    @Test
    void shouldKnowFoundersWhenRestartedBeforeAnyEntry() throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            replica.host.stop();
            replica.host.start();

            RatisGroup reopened = replica.host.open(replica.group, List.of());

            assertThat(reopened.members().voters()).containsExactlyInAnyOrderElementsOf(replica.founders());
            assertThat(Files.exists(replica.host
                            .groupDirectory(replica.group)
                            .resolve("current")
                            .resolve("raft-meta.conf")))
                    .as("Ratis has kept nothing")
                    .isFalse();
        }
    }

    @Test
    void shouldRefuseFoundersWhenFilesAreGone() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            host.raft.close(group);
            Directories.delete(DISK, host.groupDirectory(group));

            assertThatThrownBy(() -> host.open(group, cluster.peers())).hasMessageContaining("its files are gone");
            RatisGroup joining = host.open(group, List.of());

            assertThat(joining.members().voters()).isEmpty();
            assertThat(joining.leadership().role()).isEqualTo(Leadership.Role.LEARNER);
            assertThat(joining.startElection()).isFalse();
        }
    }

    @Test
    void shouldRefuseFoundersWithoutItself() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            assertThatThrownBy(() -> cluster.host(1).open(TestCluster.newGroup(), List.of(LoneReplica.SECOND)))
                    .isInstanceOf(BrokerException.class)
                    .hasMessageContaining("founders");
        }
    }

    @Test
    void shouldStartOverWhenCreationWasCutShort() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = TestCluster.newGroup();
            new GroupRegistry(DISK, host.home.resolve("raft/registry"))
                    .put(group, new GroupRegistry.Entry(GroupRegistry.State.CREATING, cluster.peers()));
            Files.createDirectories(current(host, group));

            host.open(group, cluster.peers());
            cluster.write(group, "a");

            assertThat(host.machine(group).words()).containsExactly("a");
        }
    }

    @Test
    void shouldBeDamagedWhenRegistryDoesNotKnowTheFiles() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            host.raft.close(group);
            Files.delete(host.home.resolve("raft/registry").resolve(group.toString()));

            assertThatThrownBy(() -> host.open(group, cluster.peers()))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.REPLICA_DAMAGED);
        }
    }

    @Test
    void shouldRemoveAllFilesWhenDeleted() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            GroupId other = cluster.create();
            cluster.write(group, "+a");
            RatisGroup kept = host.group(group);

            host.raft.delete(group, host);
            host.raft.delete(group, host);

            assertThat(host.groupDirectory(group)).doesNotExist();
            assertThat(host.machineDirectory(group)).doesNotExist();
            assertThat(host.raft.groups()).containsExactly(other);
            assertThat(host.raft.known()).containsExactly(other);
            assertThat(kept.leadership().role()).isEqualTo(Leadership.Role.CLOSED);
            assertThat(kept.status().lastIndex()).isEqualTo(-1);
            assertThat(kept.startElection()).isFalse();
            assertThatThrownBy(() -> cluster.get(kept.propose(ToyMachine.bytes("x"), null)))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.NOT_READY);
        }
    }

    @Test
    void shouldFinishDeletionWhenItWasCutShort() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            host.raft.close(group);
            new GroupRegistry(DISK, host.home.resolve("raft/registry"))
                    .put(group, new GroupRegistry.Entry(GroupRegistry.State.DELETING, List.of()));

            assertThatThrownBy(() -> host.open(group, cluster.peers())).hasMessageContaining("is being deleted");
            host.raft.delete(group, host);

            assertThat(host.groupDirectory(group)).doesNotExist();
            assertThat(host.raft.known()).isEmpty();
        }
    }

    @Test
    void shouldRefuseToStartWhenPortIsTaken() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            int port = cluster.host(1).raft.port();
            RaftNode twin = new RaftNode(
                    RaftHostKind.PARTITIONS,
                    new PeerId(new NodeId(9), TestCluster.incarnation(9)),
                    directory.resolve("twin"),
                    directory.resolve("twin-machines"),
                    Feature.LEVEL_FIRST,
                    "127.0.0.1",
                    port,
                    Optional.empty());

            assertThatThrownBy(() -> RaftHost.start(
                            twin, TestCluster.quickConfig(), cluster.host(1).environment(), cluster.io))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.ADDRESS_IN_USE);
        }
    }

    @Test
    void shouldAnswerWhatIsOpenWhenAGroupIsClosed() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.awaitLeader(group);
            cluster.write(group, "a");
            cluster.hosts.values().stream().filter(h -> h != leader).forEach(h -> h.raft.close(group));
            var open = leader.group(group).propose(ToyMachine.bytes("b"), ByteBuffer.allocate(0));

            leader.raft.close(group);

            assertThatThrownBy(() -> cluster.get(open)).isInstanceOf(BrokerException.class);
        }
    }

    @Test
    void shouldTellWhenReplicaIsNoLongerAMember() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.awaitLeader(group);
            TestCluster.Host leaver = cluster.hosts.values().stream()
                    .filter(host -> host != leader)
                    .findFirst()
                    .orElseThrow();

            assertThatThrownBy(() -> cluster.get(leader.group(group).dismiss(leader.self.node(), TestCluster.LONG)))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.INVALID_REQUEST);
            cluster.get(leader.group(group).dismiss(leaver.self.node(), TestCluster.LONG));
            cluster.get(leader.group(group).dismiss(leaver.self.node(), Duration.ofSeconds(5)));

            await().atMost(TestCluster.LONG).until(() -> leaver.failures.containsKey(group));
            assertThat(leaver.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.DISMISSED);
            assertThat(leader.group(group).members().voters()).hasSize(2);
        }
    }

    private static Path current(TestCluster.Host host, GroupId group) {
        return host.groupDirectory(group).resolve("current");
    }
}
