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
import io.gq.core.replication.PayloadExtent;
import io.gq.raft.disk.Directories;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How a replica that is damaged, distrusted, wiped or far behind comes back. */
@Tag("slow")
final class ReplicaReturnTest {

    @TempDir
    Path directory;

    @Test
    void shouldLeaveDamagedGroupsShutAndStartTheOthers() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId good = cluster.create();
            GroupId complete = cluster.create();
            List<GroupId> bad = List.of(cluster.create(), cluster.create(), cluster.create());
            cluster.write(good, "a");
            cluster.write(complete, "c");
            bad.forEach(group -> cluster.write(group, "lost"));
            host.stop();
            Path meta = current(host, bad.get(0)).resolve("raft-meta");
            Files.writeString(meta, "term=many\n");
            Files.write(current(host, complete).resolve("raft-meta.conf"), new byte[] {1, 2, 3});
            flip(logFile(current(host, bad.get(1))), 40);
            Files.createFile(host.machineDirectory(bad.get(2)).resolve("damaged"));

            host.start();
            for (GroupId group : bad) {
                assertThatThrownBy(() -> host.open(group, cluster.peers()))
                        .isInstanceOf(BrokerException.class)
                        .extracting(e -> ((BrokerException) e).code())
                        .isEqualTo(ErrorCode.REPLICA_DAMAGED);
            }
            host.open(good, cluster.peers());
            cluster.write(good, "b");
            host.open(complete, cluster.peers());
            cluster.write(complete, "d");

            assertThat(host.machine(good).words()).containsExactly("a", "b");
            assertThat(host.machine(complete).words())
                    .as("its log holds the configuration too")
                    .containsExactly("c", "d");
            await().until(() -> host.failures.keySet().containsAll(bad));
            assertThat(host.failures.values()).allMatch(failure -> failure.kind() == GroupFailure.Kind.DAMAGED);
            assertThat(host.raft.distrusted().groups()).containsExactlyInAnyOrderElementsOf(bad);
            assertThat(host.machineDirectory(bad.get(2)).resolve("damaged")).exists();
            assertThatThrownBy(() -> host.open(bad.get(0), cluster.peers()))
                    .as("what is left of it must not vote")
                    .hasMessageContaining("its files are damaged: raft-meta");
        }
    }

    @Test
    void shouldComeBackAsANewMemberWhenDistrusted() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host host = cluster.host(3);
            host.awaitWords(group, List.of("a"));
            host.stop();
            host.start();
            assertThat(host.raft.distrusted().groups()).isEmpty();

            assertThat(host.raft.distrusted().addAll()).containsExactly(group);
            host.stop();
            host.start();

            assertThat(host.raft.distrusted().groups()).as("marked for good").containsExactly(group);
            assertThat(host.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
            assertThatThrownBy(() -> host.open(group, cluster.peers()))
                    .hasMessageContaining("went down before all of its acknowledged records were synced");
            cluster.write(group, "b");
            assertThatThrownBy(() -> host.open(group, List.of()))
                    .as("nobody has dismissed it")
                    .isInstanceOf(BrokerException.class);
            LogPosition dismissal =
                    cluster.get(cluster.awaitLeader(group).group(group).dismiss(host.self.node(), TestCluster.LONG));
            host.raft.openEmpty(group, dismissal, host);
            assertThat(host.machine(group).words()).as("opened empty").isEmpty();
            cluster.get(cluster.awaitLeader(group).group(group).admit(host.self, TestCluster.LONG));
            cluster.write(group, "c");

            host.awaitWords(group, List.of("a", "b", "c"));
            assertThat(host.raft.distrusted().groups()).isEmpty();
            assertThat(host.raft.presence(group)).isEqualTo(Presence.PRESENT);
        }
    }

    @Test
    void shouldVoteAgainWithWhatIsWholeWhenAnOperatorTrustsIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            cluster.write(group, "b");
            TestCluster.Host host = cluster.host(1);
            long lastIndex = cluster.awaitLeader(group).group(group).status().lastIndex();
            host.stop();
            host.start();
            PayloadExamination whole = (g, tail) -> new PayloadExtent(LogPosition.NONE, tail.endIndex(), 0, 2);
            assertThatThrownBy(() -> host.raft.distrusted().holding(group, whole))
                    .hasMessageContaining("is already trusted");
            host.raft.distrusted().addAll();

            DistrustedHolding holding = host.raft.distrusted().holding(group, whole);
            assertThat(holding.last().index()).isGreaterThanOrEqualTo(lastIndex);
            assertThat(holding.voters()).containsExactly(host.self);
            LogPosition another =
                    new LogPosition(holding.last().term(), holding.last().index() + 1);
            assertThatThrownBy(() -> host.raft.distrusted().trust(group, another, whole))
                    .hasMessageContaining("not the approved " + another);
            assertThat(host.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);

            host.raft.distrusted().trust(group, holding.last(), whole);
            assertThat(host.raft.presence(group)).isEqualTo(Presence.PRESENT);
            assertThat(host.raft.distrusted().groups()).isEmpty();
            host.open(group, List.of());
            cluster.write(group, "c");
            host.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    @Test
    void shouldJoinByAnySnapshotWhenReplicaIsFarBehind() throws Exception {
        RaftConfig smallLog = TestCluster.quickConfig().withLog(1024, 10, 0);
        try (TestCluster cluster = new TestCluster(directory, smallLog, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "+first");
            TestCluster.Host behind = cluster.hosts.values().stream()
                    .filter(host -> !host.leadsReady(group))
                    .findFirst()
                    .orElseThrow();
            behind.stop();
            List<String> expected = new ArrayList<>(List.of("+first"));
            for (String word : TestCluster.words("w", 60)) {
                cluster.write(group, word);
                expected.add(word);
            }
            TestCluster.Host leader = cluster.awaitLeader(group);
            await().until(() -> leader.machine(group).purgedBelow > 40);
            assertThat(leader.machine(group).purgedBelow)
                    .isEqualTo(leader.raft
                            .hosted(group)
                            .orElseThrow()
                            .division()
                            .getRaftLog()
                            .getStartIndex());

            behind.start();
            behind.open(group, List.of());

            behind.awaitWords(group, expected);
            assertThat(behind.fetches).isNotEmpty();
            cluster.write(group, "last");
            expected.add("last");
            cluster.awaitWords(group, expected);
        }
    }

    @Test
    void shouldComeBackEqualWhenDiskWasWiped() throws Exception {
        RaftConfig smallLog = TestCluster.quickConfig().withLog(1024, 10, 0);
        try (TestCluster cluster = new TestCluster(directory, smallLog, 3)) {
            GroupId group = cluster.create();
            List<String> expected = TestCluster.words("+w", 30);
            expected.forEach(word -> cluster.awaitLeader(group).propose(group, word, new byte[100]));
            TestCluster.Host wiped = cluster.hosts.values().stream()
                    .filter(host -> !host.leadsReady(group))
                    .findFirst()
                    .orElseThrow();
            PeerId old = wiped.self;
            wiped.stop();
            Directories.delete(DISK, wiped.home);
            wiped.self = new PeerId(old.node(), TestCluster.incarnation(77));
            wiped.start();

            RatisGroup leading = cluster.awaitLeader(group).group(group);
            cluster.get(leading.dismiss(old.node(), TestCluster.LONG));
            assertThat(leading.members().contains(old.node())).isFalse();
            wiped.open(group, List.of());
            cluster.get(leading.admit(wiped.self, TestCluster.LONG));
            cluster.get(leading.admit(wiped.self, TestCluster.LONG));

            assertThat(leading.members().voters()).hasSize(3).contains(wiped.self);
            cluster.write(group, "last");
            List<String> all = new ArrayList<>(expected);
            all.add("last");
            cluster.awaitWords(group, all);
            assertThat(wiped.fetches).isNotEmpty();
            await().until(() -> wiped.group(group).leadership().role() == Leadership.Role.FOLLOWER);
        }
    }

    @Test
    void shouldComeBackUnderItsNameWhenOnlyOneGroupWasDamaged() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "a");
            TestCluster.Host damaged = cluster.hosts.values().stream()
                    .filter(host -> !host.leadsReady(group))
                    .findFirst()
                    .orElseThrow();
            damaged.raft.close(group);
            Files.createFile(damaged.machineDirectory(group).resolve("damaged"));
            assertThatThrownBy(() -> damaged.open(group, cluster.peers())).isInstanceOf(BrokerException.class);

            RatisGroup leading = cluster.awaitLeader(group).group(group);
            LogPosition dismissal = cluster.get(leading.dismiss(damaged.self.node(), TestCluster.LONG));
            cluster.write(group, "b");
            damaged.raft.openEmpty(group, dismissal, damaged);
            cluster.get(leading.admit(damaged.self, TestCluster.LONG));

            cluster.write(group, "c");
            cluster.awaitWords(group, List.of("a", "b", "c"));
        }
    }

    private static Path current(TestCluster.Host host, GroupId group) {
        return host.groupDirectory(group).resolve("current");
    }

    private static Path logFile(Path current) {
        return Directories.list(DISK, current).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_"))
                .findFirst()
                .orElseThrow();
    }

    private static void flip(Path file, int position) throws Exception {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 1;
        Files.write(file, bytes);
    }
}
