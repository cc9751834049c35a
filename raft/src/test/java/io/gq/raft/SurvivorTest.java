package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.PayloadExtent;
import io.gq.raft.TestCluster.Host;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.LogSalvage;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A group is restarted from its replica on the first host, and the abandoned replicas return. */
@Tag("slow")
final class SurvivorTest {

    @TempDir
    Path directory;

    private final GroupId group = TestCluster.newGroup();
    private TestCluster cluster;
    private Host survivor;
    private List<Host> others;

    @BeforeEach
    void start() throws IOException {
        cluster = new TestCluster(directory, 3);
        survivor = cluster.host(1);
        others = List.of(cluster.host(2), cluster.host(3));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldKeepTheRecoveredHistoryWhenAnAbandonedMajorityReturnsWithMore() throws Exception {
        writeEverywhere();
        survivor.stop();
        cluster.write(group, "lost");
        cluster.lead(group, 3);
        cluster.write(group, "lost too");
        others.forEach(Host::stop);
        reopen(survivor);

        recover(survivor);
        cluster.write(group, "new");
        long term = survivor.group(group).leadership().term();
        for (Host host : others) {
            reopen(host);
        }

        others.forEach(this::awaitAbandoned);
        assertThat(survivor.group(group).leadership().term()).isEqualTo(term);
        others.forEach(this::rebuild);
        cluster.lead(group, 2);
        cluster.write(group, "last");
        cluster.awaitWords(group, List.of("a", "+b", "new", "last"));
        assertThat(survivor.group(group).members().voters()).containsExactlyInAnyOrderElementsOf(cluster.peers());
        assertThat(Directories.list(DISK, cluster.host(2).home.resolve("raft/damaged")))
                .hasSize(1);
    }

    @Test
    void shouldNeitherCopyFromNorFollowALeaderThatTheAbandonedReplicasElected() throws Exception {
        writeEverywhere();
        stopOthers();
        recover(survivor);
        cluster.write(group, "new");
        survivor.stop();
        for (Host host : others) {
            reopen(host);
        }
        cluster.write(group, "lost");
        Host abandoned = cluster.awaitLeader(group);
        LogPosition dismissal = abandoned.group(group).lastEntry();

        survivor.start();
        survivor.raft.distrusted().add(group, Distrust.UNSYNCED);
        assertRejected(ErrorCode.NO_QUORUM, () -> survivor.raft.openEmpty(group, dismissal, survivor));
        survivor.raft.distrusted().trust(group, last(survivor), payloads(survivor));
        survivor.open(group, List.of());

        others.forEach(this::awaitAbandoned);
        cluster.write(group, "last");
        survivor.awaitWords(group, List.of("a", "+b", "new", "last"));
    }

    @Test
    void shouldLeadDifferentTermsAfterTwoRecoveriesThatKnowNothingOfEachOther() throws Exception {
        writeEverywhere();
        stopOthers();
        recover(survivor);
        long first = cluster.awaitLeader(group).group(group).leadership().term();
        survivor.stop();
        Host second = cluster.host(2);
        reopen(second);
        recover(second);
        long term = cluster.awaitLeader(group).group(group).leadership().term();
        assertThat(History.isLater(term, first)).isTrue();

        reopen(survivor);
        survivor.raft.leaderSeen(group, term);
        second.raft.leaderSeen(group, first);
        awaitAbandoned(survivor);

        Host third = cluster.host(3);
        third.start();
        third.raft.leaderSeen(group, term);
        assertRejected(ErrorCode.REPLICA_DAMAGED, () -> third.open(group, List.of()));
        awaitAbandoned(third);
        assertThat(second.leadsReady(group)).isTrue();
    }

    @Test
    void shouldFenceAnAbandonedReplicaThatTheLeaderAddsWithItsFiles() throws Exception {
        writeEverywhere();
        stopOthers();
        recover(survivor);
        cluster.write(group, "new");
        Host returning = cluster.host(2);
        returning.start();
        cluster.addresses.put(RaftHostKind.PARTITIONS, survivor.self.node(), "127.0.0.1", returning.raft.port());
        returning.open(group, List.of()); // its own requests do not reach the survivor

        var unused = survivor.group(group).admitLearner(returning.self, TestCluster.LONG);

        awaitAbandoned(returning);
        assertThat(RaftLogFiles.readVote(DISK, current(returning)).getTerm()).isLessThan(100);
    }

    @Test
    void shouldRestartACorruptLogAfterItsCheckpointAndRepeatAnInterruptedRestart() throws Exception {
        writeEverywhere();
        cluster.get(survivor.group(group).checkpoint(TestCluster.LONG));
        cluster.write(group, "c");
        cluster.write(group, "lost");
        survivor.awaitWords(group, List.of("a", "+b", "c", "lost"));
        cluster.hosts.values().forEach(Host::stop);
        FileDamage.flipLastByte(current(survivor).resolve("log_inprogress_0"));
        survivor.start();
        assertRejected(ErrorCode.REPLICA_DAMAGED, () -> survivor.open(group, List.of()));
        long interrupted = History.startAfter(0, survivor.self.node());
        LogSalvage.of(DISK, current(survivor), 1 << 20)
                .restart(last(survivor), interrupted, RaftHostKind.PARTITIONS.raftPeer(survivor.self));

        recover(survivor);
        cluster.write(group, "d");
        survivor.stop();
        reopen(survivor);
        cluster.write(group, "e");

        survivor.awaitWords(group, List.of("a", "+b", "c", "d", "e"));
        assertThat(History.isLater(survivor.group(group).leadership().term(), interrupted))
                .isTrue();
    }

    @Test
    void shouldRestartFromTheCheckpointWhenTheLogIsUnreadable() throws Exception {
        writeEverywhere();
        cluster.get(survivor.group(group).checkpoint(TestCluster.LONG));
        cluster.hosts.values().forEach(Host::stop);
        Files.write(current(survivor).resolve("log_inprogress_0"), new byte[] {7}, StandardOpenOption.WRITE);
        survivor.start();
        assertRejected(ErrorCode.REPLICA_DAMAGED, () -> survivor.open(group, List.of()));

        recover(survivor);
        cluster.write(group, "c");
        for (Host host : others) {
            host.start();
            rebuild(host);
        }

        cluster.awaitWords(group, List.of("a", "+b", "c"));
    }

    @Test
    void shouldRestartAReplicaThatExistsOnlyInTheWriteAheadLog() throws Exception {
        cluster.get(survivor.raft.found(group, cluster.peers(), survivor).firstVote());

        recover(survivor);
        cluster.write(group, "a");
        survivor.stop();
        reopen(survivor);
        cluster.write(group, "b");

        survivor.awaitWords(group, List.of("a", "b"));
    }

    @Test
    void shouldLeaveTheReplicaOpenIfThePlanIsStaleOrTheFeatureIsMissing() {
        writeEverywhere();
        stopOthers();
        LogPosition last = last(survivor);
        LogPosition stale = new LogPosition(last.term(), last.index() - 1);

        assertRejected(
                ErrorCode.INVALID_REQUEST, () -> survivor.raft.restartAlone(group, stale, 0, payloads(survivor)));
        survivor.featureLevel = Feature.SURVIVOR_RECOVERY.level() - 1;
        assertRejected(
                ErrorCode.UNSUPPORTED_VERSION, () -> survivor.raft.restartAlone(group, last, 0, payloads(survivor)));

        assertThat(survivor.raft.distrusted().why(group)).isEmpty();
        assertThat(survivor.group(group).members().voters()).hasSize(3);
    }

    private void writeEverywhere() {
        cluster.hosts.values().forEach(host -> host.raft.found(group, cluster.peers(), host));
        cluster.write(group, "a");
        cluster.write(group, "+b");
        cluster.awaitWords(group, List.of("a", "+b"));
    }

    private void stopOthers() {
        others.forEach(Host::stop);
    }

    private void reopen(Host host) throws IOException {
        host.start();
        host.open(group, List.of());
    }

    private void recover(Host host) {
        host.raft.restartAlone(group, last(host), 0, payloads(host));
        host.open(group, List.of());
    }

    private void rebuild(Host host) {
        RatisGroup leader = cluster.awaitLeader(group).group(group);
        host.raft.openEmpty(group, cluster.get(leader.dismiss(host.self.node(), TestCluster.LONG)), host);
        cluster.get(leader.admit(host.self, TestCluster.LONG));
    }

    private void awaitAbandoned(Host host) {
        await().atMost(TestCluster.LONG)
                .until(() -> host.raft.distrusted().why(group).isPresent()
                        && host.raft.group(group).isEmpty());
        assertThat(host.raft.distrusted().why(group)).contains(Distrust.ABANDONED);
    }

    private LogPosition last(Host host) {
        return host.raft
                .group(group)
                .map(RatisGroup::lastEntry)
                .orElseGet(() ->
                        host.raft.distrusted().holding(group, payloads(host)).last());
    }

    private static PayloadExamination payloads(Host host) {
        return (id, tail) -> new PayloadExtent(host.machine(id).checkpointed(), tail.endIndex(), 0, 0);
    }

    private Path current(Host host) {
        return host.groupDirectory(group).resolve("current");
    }

    private static void assertRejected(ErrorCode code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
