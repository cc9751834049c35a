package io.gq.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.impl.PooledDivision;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group whose disk or machine fails is closed, and it alone. */
@Tag("slow")
final class GroupFencingTest {

    @TempDir
    Path directory;

    @Test
    void shouldBeFencedWhereItsConfigurationCannotBeWritten() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "a");
            host.stop();
            List<Path> inTheWay = List.of(
                    current(host, group).resolve("raft-meta.conf.tmp"),
                    current(host, group).resolve("raft-meta.conf.whole.tmp"));
            for (Path path : inTheWay) {
                Files.createDirectory(path);
            }
            Files.delete(current(host, group).resolve("raft-meta.conf")); // it comes again with the log
            Files.delete(current(host, group).resolve("raft-meta.conf.whole"));

            host.start();
            host.open(group, cluster.peers());
            await().until(() -> host.failures.containsKey(group));
            assertThat(host.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);

            for (Path path : inTheWay) {
                Files.delete(path);
            }
            host.open(group, cluster.peers());
            cluster.write(group, "b");
            assertThat(host.machine(group).words()).containsExactly("a", "b");
        }
    }

    @Test
    void shouldBeFencedWhereItsMachineCannotWrite() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "a");
            host.raft.storageFailed(group, new IOException("no room"));
            host.raft.storageFailed(group, new IOException("no room"));
            await().until(() -> host.failures.containsKey(group));
            assertThat(host.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
            host.open(group, cluster.peers());
            cluster.write(group, "b");
            assertThat(host.machine(group).words()).containsExactly("a", "b");
        }
    }

    @Test
    void shouldSayWhetherItsLogsGetOn() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "a");
            await().until(() -> host.raft.waitingWrites().isEmpty());

            CompletableFuture<Void> disk = new CompletableFuture<>();
            host.machine(group).writeAnswer.set(disk);
            CompletableFuture<?> proposed =
                    host.group(group).propose(ToyMachine.bytes("+b"), ByteBuffer.wrap(new byte[10]));
            await().until(() -> host.raft.waitingWrites().containsKey(group));
            long before = host.raft.waitingWrites().get(group);
            assertThat(host.raft.waitingWrites()).containsEntry(group, before);

            disk.complete(null);
            cluster.get(proposed);
            await().until(() -> host.raft.waitingWrites().isEmpty());

            CompletableFuture<Void> again = new CompletableFuture<>();
            host.machine(group).writeAnswer.set(again);
            CompletableFuture<?> stuck =
                    host.group(group).propose(ToyMachine.bytes("+c"), ByteBuffer.wrap(new byte[10]));
            await().until(() -> host.raft.waitingWrites().containsKey(group));
            assertThat(host.raft.waitingWrites().get(group)).isGreaterThan(before);
            host.raft.storageFailed(group, new IOException("gone"));
            assertThat(host.raft.waitingWrites()).as("fenced").isEmpty();
            again.completeExceptionally(new IOException("gone"));
            assertThat(stuck).failsWithin(TestCluster.LONG);
        }
    }

    /** Nobody holds its broker for dead, and by themselves the followers would stand after five minutes. */
    @Test
    void shouldAskForAnElectionWhenALeaderIsFenced() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.patientConfig(), 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.host(1);
            await().until(() -> leader.group(group).startElection());
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));

            leader.raft.storageFailed(group, new IOException("no room"));

            await().until(() -> leader.failures.containsKey(group));
            await().until(() ->
                    cluster.host(2).leadsReady(group) || cluster.host(3).leadsReady(group));
            cluster.write(group, "b");
            cluster.host(2).awaitWords(group, List.of("a", "b"));
            cluster.host(3).awaitWords(group, List.of("a", "b"));
        }
    }

    /** A broker hands its groups over one at a time, so a transfer that waited for its timeout would delay all the others. */
    @Test
    void shouldFailALeadershipTransferWhenItsGroupIsFenced() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, TestCluster.patientConfig(), 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.lead(group, 1);
            cluster.host(2).stop();
            cluster.host(3).raft.hosted(group).orElseThrow().gate().close("cut off");
            CompletableFuture<?> unused = leader.group(group).propose(ToyMachine.bytes("a"), null);
            CompletableFuture<Void> transfer = PooledDivision.inPlace(
                    leader.raft.hosted(group).orElseThrow().division(),
                    () -> leader.group(group)
                            .transferLeadership(cluster.host(2).self.node(), Duration.ofHours(1)));
            assertThat(transfer).isNotDone();

            leader.raft.storageFailed(group, new IOException("no room"));

            assertThatThrownBy(() -> cluster.get(transfer))
                    .isInstanceOfSatisfying(
                            BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE))
                    .hasMessageContaining("was closed");
        }
    }

    @Test
    void shouldCloseOnlyItsGroupWhenAMachineThrows() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId broken = cluster.create();
            GroupId sound = cluster.create();
            cluster.write(sound, "a");
            TestCluster.Host leader = cluster.awaitLeader(broken);

            assertThatThrownBy(() -> leader.propose(broken, "throw"))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);

            await().until(() -> cluster.hosts.values().stream()
                            .filter(h -> h.failures.containsKey(broken))
                            .count()
                    >= 2);
            assertThat(leader.failures.get(broken).kind()).isEqualTo(GroupFailure.Kind.DEFECT);
            assertThat(leader.raft.groups()).containsExactly(sound);
            assertThat(leader.machine(broken).isOpen()).isFalse();
            cluster.write(sound, "b");
            cluster.awaitWords(sound, List.of("a", "b"));
        }
    }

    @Test
    void shouldKeepItsFilesWhenAnEntryIsOfANewerVersion() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            GroupId group = cluster.create();
            GroupId other = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host host = cluster.awaitLeader(group);

            assertThatThrownBy(() -> host.propose(group, "newer")).isInstanceOf(BrokerException.class);

            await().until(() -> host.failures.containsKey(group));
            assertThat(host.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.UNSUPPORTED);
            assertThat(host.raft.groups()).containsExactly(other);
            assertThat(host.raft.presence(group)).isEqualTo(Presence.PRESENT);
            assertThat(host.home.resolve("raft/damaged")).doesNotExist();
            cluster.write(other, "b");
        }
    }

    @Test
    void shouldCloseOnlyItsGroupWhenAWriteFails() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            GroupId other = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host leader = cluster.awaitLeader(group);
            leader.machine(group)
                    .writeAnswer
                    .set(java.util.concurrent.CompletableFuture.failedFuture(new java.io.IOException("disk is gone")));

            assertThatThrownBy(() -> leader.propose(group, "+b", new byte[10]))
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);

            await().until(() -> leader.failures.containsKey(group));
            assertThat(leader.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.STORAGE);
            assertThat(leader.raft.group(group)).isEmpty();
            cluster.write(group, "c");
            assertThat(cluster.awaitLeader(group)).isNotSameAs(leader);
            cluster.write(other, "x");

            leader.open(group, List.of());
            cluster.write(group, "d");
            await().until(() -> leader.machine(group).words().contains("d"));
        }
    }

    private static Path current(TestCluster.Host host, GroupId group) {
        return host.groupDirectory(group).resolve("current");
    }
}
