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
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy that is, or is taken for, damaged: nothing of it is given up while the group may need it. */
@Tag("slow")
final class DamagedReplicaTest {

    private static final int BLOCK_BYTES = 4096;
    private static final PayloadExamination ALL_WHOLE =
            (group, tail) -> new PayloadExtent(LogPosition.NONE, tail.endIndex(), 0, 0);

    @TempDir
    Path directory;

    @Test
    void shouldBeLedWithoutAnOperatorWhenOnlyALaterBlockOfTheLastWriteReachedEachDisk() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            cluster.write(group, "+before");
            cluster.awaitWords(group, List.of("+before"));
            cluster.hosts.values().forEach(TestCluster.Host::stop);

            for (TestCluster.Host host : cluster.hosts.values()) {
                loseFirstBlockOfLastWrite(openLog(host, group));
                host.start();
                host.open(group, List.of());
            }

            cluster.write(group, "after");
            cluster.awaitWords(group, List.of("+before", "after"));
        }
    }

    @Test
    void shouldBeLedWithAllRecordsWhenTheLastEntryOfTwoIsCorruptAndAnOperatorTrustsThem() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            List<String> words = TestCluster.words("+w", 5);
            words.forEach(word -> cluster.write(group, word));
            cluster.awaitWords(group, words);
            cluster.hosts.values().forEach(TestCluster.Host::stop);
            List<TestCluster.Host> corrupt = List.of(cluster.host(2), cluster.host(3));
            for (TestCluster.Host host : corrupt) {
                FileDamage.flipLastByte(openLog(host, group));
            }

            for (TestCluster.Host host : cluster.hosts.values()) {
                host.start();
            }
            cluster.host(1).open(group, List.of());
            for (TestCluster.Host host : corrupt) {
                assertDamaged(host, group);
                assertDamaged(host, group);
                host.stop();
                host.start();
                assertDamaged(host, group);
                assertThat(host.home.resolve("raft/damaged")).as("needed").doesNotExist();
            }
            TestCluster.Host voter = corrupt.get(0);
            assertThat(voter.raft.distrusted().why(group))
                    .hasValueSatisfying(why -> assertThat(why.reason()).contains("corrupt"));
            DistrustedHolding holding = voter.raft.distrusted().holding(group, ALL_WHOLE);
            voter.raft.distrusted().trust(group, holding.last(), ALL_WHOLE);
            voter.open(group, List.of());
            cluster.write(group, "after");

            TestCluster.Host rebuilt = corrupt.get(1);
            RatisGroup leading = cluster.awaitLeader(group).group(group);
            LogPosition dismissal = cluster.get(leading.dismiss(rebuilt.self.node(), TestCluster.LONG));
            rebuilt.raft.openEmpty(group, dismissal, rebuilt);
            cluster.get(leading.admit(rebuilt.self, TestCluster.LONG));
            cluster.awaitWords(group, List.of("+w0", "+w1", "+w2", "+w3", "+w4", "after"));
            assertThat(Directories.list(DISK, rebuilt.home.resolve("raft/damaged")))
                    .hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldOpenWhenOnlyALaterBlockOfItsFirstWriteReachedTheDisk(boolean journaled) throws Exception {
        try (LoneReplica replica = new LoneReplica(directory)) {
            TestCluster.Host host = replica.host;
            GroupId group = journaled
                    ? host.raft
                            .found(TestCluster.newGroup(), replica.founders(), host)
                            .id()
                    : replica.group;
            host.stop();
            loseFirstBlockOfLastWrite(
                    Files.writeString(host.groupDirectory(group).resolve("current/log_inprogress_0"), "RaftLog1"));
            host.storedLevel = host.featureLevel;

            host.start();

            assertThat(host.open(group, List.of()).lastEntry().index()).isNegative();
        }
    }

    @Test
    void shouldStayWhereItIsUntilItWasDismissed() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "+a");
            host.raft.damaged(group, "found by somebody");
            await().until(() -> host.failures.containsKey(group));
            assertThat(host.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.DAMAGED);

            assertDamaged(host, group);
            assertThat(host.groupDirectory(group)).exists();
            assertThat(host.machineDirectory(group)).isNotEmptyDirectory();

            host.raft.openEmpty(group, new LogPosition(9, -1), host);
            assertThat(host.machine(group).words()).isEmpty();
            assertThat(host.raft.presence(group)).isEqualTo(Presence.PRESENT);
            assertThat(Directories.list(DISK, host.home.resolve("raft/damaged")))
                    .singleElement()
                    .satisfies(aside -> {
                        assertThat(aside.resolve("raft/current")).isNotEmptyDirectory();
                        assertThat(aside.resolve("machine")).isNotEmptyDirectory();
                    });
        }
    }

    /** The third is being taken in again, so the group is nothing without this copy; and the storage was away for a moment only. */
    @Test
    void shouldGoOnLeadingWhenAPayloadCannotBeReadForAMoment() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            TestCluster.Host leader = cluster.lead(group, 1);
            cluster.write(group, "+a");
            cluster.awaitWords(group, List.of("+a"));
            TestCluster.Host third = cluster.host(3);
            third.raft.damaged(group, "its disk was lost");
            await().until(() -> third.failures.containsKey(group));
            LogPosition dismissal = cluster.get(leader.group(group).dismiss(third.self.node(), TestCluster.LONG));
            third.raft.openEmpty(group, dismissal, third);

            leader.machine(group).readFails = true;
            CompletableFuture<Void> admission = leader.group(group).admit(third.self, TestCluster.LONG);
            await().atMost(TestCluster.LONG)
                    .until(() -> leader.machine(group).readsFailed.get() > 1);
            leader.machine(group).readFails = false;
            cluster.get(admission);

            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("+a", "b"));
            assertThat(leader.failures).isEmpty();
            assertThat(leader.damages).isEmpty();
        }
    }

    @Test
    void shouldNotCallDamageWhatANewLeaderTookOffTheLog() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "+a");
            RatisStateMachine machine = host.raft.hosted(group).orElseThrow().machine();
            LogEntryProto taken = LogEntryProto.newBuilder()
                    .setTerm(machine.applied().term() - 1)
                    .setIndex(machine.applied().index())
                    .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
                    .build();

            CompletableFuture<?> read = machine.data().read(taken, null);
            await().until(read::isDone);
            assertThatThrownBy(read::join)
                    .satisfies(failure -> machine.notifyLogFailed(failure, taken)); // as Ratis does

            cluster.write(group, "b");
            assertThat(host.failures).isEmpty();
            assertThat(host.damages).isEmpty();
        }
    }

    /** The leader dismissed it while it was down; by its own configuration it is a member. */
    @Test
    void shouldBeAVoterAgainWhenItWasDismissedAndHasNotHeardOfIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 3)) {
            GroupId group = cluster.create();
            RatisGroup leading = cluster.lead(group, 1).group(group);
            cluster.write(group, "a");
            cluster.awaitWords(group, List.of("a"));
            TestCluster.Host dismissed = cluster.host(3);
            dismissed.stop();
            cluster.get(leading.dismiss(dismissed.self.node(), TestCluster.LONG));

            dismissed.start();
            dismissed.open(group, List.of());
            await().atMost(TestCluster.LONG).until(() -> dismissed.failures.containsKey(group));
            assertThat(dismissed.failures.get(group).kind()).isEqualTo(GroupFailure.Kind.DISMISSED);

            assertThat(dismissed.raft.presence(group))
                    .as("not to be opened as what it was")
                    .isEqualTo(Presence.DISTRUSTED);
            LogPosition dismissal = cluster.get(leading.dismiss(dismissed.self.node(), TestCluster.LONG));
            dismissed.raft.openEmpty(group, dismissal, dismissed);
            cluster.get(leading.admit(dismissed.self, TestCluster.LONG));
            cluster.write(group, "b");
            cluster.awaitWords(group, List.of("a", "b"));
            assertThat(leading.members().voters()).hasSize(3);
            assertThat(dismissed.group(group).leadership().role()).isEqualTo(Leadership.Role.FOLLOWER);
        }
    }

    @Test
    void shouldNotCloseTheNextInstanceWhenTheEndOfAFormerOneIsReportedLate() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            cluster.write(group, "a");
            cluster.postponedFrom = Duration.ofSeconds(5);
            host.raft.hosted(group).orElseThrow().division().close();
            await().until(() -> !cluster.postponed.isEmpty());

            host.raft.close(group);
            host.open(group, List.of());
            cluster.postponed.forEach(Runnable::run);

            cluster.write(group, "b");
            assertThat(host.failures).isEmpty();
            assertThat(host.machine(group).words()).containsExactly("a", "b");
        }
    }

    @Test
    void shouldKeepNoOtherGroupFromStartingWhenARegistryEntryIsRotten() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId rotten = cluster.create();
            GroupId sound = cluster.create();
            cluster.write(sound, "a");
            host.stop();
            Files.writeString(host.home.resolve("raft/registry").resolve(rotten.toString()), "gq-group 1 0\nstate");

            host.start();

            assertDamaged(host, rotten);
            host.open(sound, List.of());
            cluster.write(sound, "b");
        }
    }

    @Test
    void shouldNotRememberAGroupThatWasDeletedWhenItsDamageIsReportedLate() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, 1)) {
            TestCluster.Host host = cluster.host(1);
            GroupId group = cluster.create();
            host.raft.delete(group, host);

            host.raft.distrusted().add(group, Distrust.damaged("rotten"));

            assertThat(host.raft.presence(group)).isEqualTo(Presence.NONE);
            assertThat(host.raft.distrusted().groups()).isEmpty();
        }
    }

    private static void assertDamaged(TestCluster.Host host, GroupId group) {
        for (List<PeerId> founders : List.of(List.<PeerId>of(), List.of(host.self))) {
            assertThatThrownBy(() -> host.open(group, founders))
                    .isInstanceOf(BrokerException.class)
                    .extracting(e -> ((BrokerException) e).code())
                    .isEqualTo(ErrorCode.REPLICA_DAMAGED);
        }
        assertThat(host.raft.presence(group)).isEqualTo(Presence.DISTRUSTED);
    }

    /** What a power loss may leave of a write over several blocks, which nobody acknowledged: a later one without the first. */
    private static Path openLog(TestCluster.Host host, GroupId group) {
        return Directories.list(DISK, host.groupDirectory(group).resolve("current")).stream()
                .filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
                .findFirst()
                .orElseThrow();
    }

    private static void loseFirstBlockOfLastWrite(Path log) throws IOException {
        byte[] before = Files.readAllBytes(log);
        int used = before.length;
        while (before[used - 1] == 0) {
            used--;
        }
        int second = (used / BLOCK_BYTES + 1) * BLOCK_BYTES;
        byte[] after = Arrays.copyOf(before, Math.max(before.length, second + BLOCK_BYTES));
        Arrays.fill(after, second, second + 100, (byte) 7);
        Files.write(log, after);
    }
}
