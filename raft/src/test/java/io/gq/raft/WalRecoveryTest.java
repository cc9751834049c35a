package io.gq.raft;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.PayloadExtent;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.internals.RatisInternals;
import io.gq.testing.SyncCount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real group, whose disk is put into the state that a power loss leaves: the write-ahead log, but nothing unsynced. */
final class WalRecoveryTest {
    @TempDir
    Path directory;

    private LoneReplica replica;
    private Path raft;

    @BeforeEach
    void start() throws IOException {
        replica = new LoneReplica(directory.resolve("cluster"));
        raft = replica.host.home.resolve("raft");
    }

    @AfterEach
    void stop() {
        replica.close();
    }

    private void appendVoteAndLosePower() throws IOException {
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a")); // the first batch of a file is synced in the file
        Path segment = replica.host.groupDirectory(replica.group).resolve("current/log_inprogress_0");
        byte[] synced = Files.readAllBytes(segment);
        replica.append(leader.append(TermIndex.valueOf(1, 0), 1, "b", "c"));
        var request = replica.leader(LoneReplica.THIRD, 5).requestVote(TermIndex.valueOf(1, 2), false);
        assertThat(replica.gated().requestVote(request).getServerReply().getSuccess())
                .isTrue();

        TestCluster.copy(raft, directory.resolve("crashed"));
        replica.host.stop();
        Directories.delete(DISK, raft);
        TestCluster.copy(directory.resolve("crashed"), raft);
        Files.write(segment, synced);
    }

    private int verifyWal() throws IOException, DamagedReplicaException {
        return new StoredGroups(DISK, raft, Feature.LEVEL_KNOWN, RaftConfig.partitions()).walRecords();
    }

    @Test
    void shouldStoreAnEntryOfTheControllerWithOneSync() throws Exception {
        SyncCount files = new SyncCount(DISK, path -> true);
        replica.host.files = files;
        replica.restartAs(RaftHostKind.CONTROLLER);
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a"));
        int before = files.forces();

        for (int index = 1; index <= 20; index++) {
            replica.append(leader.append(TermIndex.valueOf(1, index - 1), index, "b"));
        }

        assertThat(files.forces() - before).isBetween(20, 23);
    }

    /** Earlier versions must be able to open the directory, and their tools do not expect such a log. */
    @Test
    void shouldGiveTheControllerNoLogBeforeTheUpgradeIsFinalized() throws Exception {
        replica.host.stop();
        Directories.delete(DISK, raft);
        replica.host.featureLevel = Feature.SYNC_WITNESSES.level() - 1;
        replica.host.kind = RaftHostKind.CONTROLLER;
        replica.host.start();
        replica.host.open(replica.group, replica.founders());
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a"));
        replica.append(leader.append(TermIndex.valueOf(1, 0), 1, "b"));
        assertThat(raft.resolve("wal")).doesNotExist();

        replica.host.featureLevel = Feature.LEVEL_KNOWN;
        replica.append(leader.append(TermIndex.valueOf(1, 1), 2, "c"));

        assertThat(raft.resolve("wal")).isNotEmptyDirectory();
    }

    @ParameterizedTest
    @EnumSource(names = {"PARTITIONS", "CONTROLLER"})
    void shouldRecoverAcknowledgedEntriesAndTheVote(RaftHostKind kind) throws Exception {
        if (kind != replica.host.kind) {
            replica.restartAs(kind);
        }
        appendVoteAndLosePower();
        assertThat(verifyWal()).isGreaterThanOrEqualTo(3);

        replica.host.start();
        RatisGroup group = replica.host.open(replica.group, List.of());

        assertThat(replica.log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(1, 2));
        assertThat(group.leadership().term()).isEqualTo(5);
        var rival = replica.leader(LoneReplica.SECOND, 5).requestVote(TermIndex.valueOf(1, 2), false);
        assertThat(replica.gated().requestVote(rival).getServerReply().getSuccess())
                .isFalse();
        replica.host.stop();
        assertThat(raft.resolve("wal")).isEmptyDirectory();
    }

    @Test
    void shouldReopenWithoutSyncingAFileOfTheGroup() throws Exception {
        appendVoteAndLosePower();
        SyncCount files = new SyncCount(DISK, path -> path.startsWith(raft.resolve("groups")));
        replica.host.files = files;
        replica.host.start();

        RatisGroup group = replica.host.open(replica.group, List.of());

        assertThat(group.lastEntry()).isEqualTo(new LogPosition(1, 2));
        assertThat(files.forces()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMoveTheLoggedRecordsToTheFilesAtTheNextStop(boolean opened) throws Exception {
        appendVoteAndLosePower();
        replica.host.start();
        if (opened) {
            replica.host.open(replica.group, List.of());
        }

        replica.host.stop();

        Path current = replica.host.groupDirectory(replica.group).resolve("current");
        assertThat(raft.resolve("wal")).isEmptyDirectory();
        assertThat(RaftLogFiles.readVote(DISK, current).getTerm()).isEqualTo(5);
        assertThat(new StoredGroups(DISK, raft, Feature.LEVEL_KNOWN, RaftConfig.partitions())
                        .log(replica.group)
                        .endIndex())
                .isEqualTo(3);
    }

    /** The process may have died before it synced them, and the replica acknowledges whatever it opens with. */
    @Test
    void shouldSyncTheRecordsBeyondTheRecordedLengthInTheGroupsFiles() throws Exception {
        appendVoteAndLosePower();
        try (SyncedEnds ends = SyncedEnds.read(DISK, raft, Feature.LEVEL_KNOWN, () -> Feature.LEVEL_KNOWN)) {
            for (Map.Entry<UUID, Long> file : ends.walFiles().entrySet()) {
                ends.setWalFile(file.getKey(), file.getValue() - 1);
            }
        }
        SyncCount files = new SyncCount(DISK, path -> path.toString().contains("log_inprogress"));
        replica.host.files = files;

        replica.host.start();

        assertThat(files.forces()).isOne();
        assertThat(replica.host.open(replica.group, List.of()).lastEntry()).isEqualTo(new LogPosition(1, 2));
        assertThat(files.forces()).isOne();
    }

    @Test
    void shouldNotReplayAGroupThatWasDeletedBeforeItOpened() throws Exception {
        GroupId founded = TestCluster.newGroup();
        replica.cluster.get(replica.host
                .raft
                .found(founded, replica.founders(), replica.host)
                .firstVote());
        appendVoteAndLosePower();
        replica.host.start();
        assertThat(replica.host.raft.known()).contains(founded);

        replica.host.raft.delete(founded, replica.host);
        replica.host.stop();
        replica.host.start();

        assertThat(replica.host.raft.presence(founded)).isEqualTo(Presence.NONE);
    }

    @Test
    void shouldNotReplayEntriesThatARecoveryHasCutOff() throws Exception {
        appendVoteAndLosePower();
        SyncedFiles files = new SyncedFiles();
        files.undeletable = path -> path.startsWith(raft.resolve("wal"));
        replica.host.files = files;
        replica.host.start();
        GroupTrust trust = replica.host.raft.distrusted();
        trust.add(replica.group, Distrust.damaged("the payload of entry 1 is corrupt"));

        trust.trust(
                replica.group, new LogPosition(1, 0), (group, tail) -> new PayloadExtent(LogPosition.NONE, 1, 0, 0));
        replica.host.stop();
        replica.host.start();

        assertThat(replica.host.open(replica.group, List.of()).lastEntry()).isEqualTo(new LogPosition(1, 0));
    }

    /** A group is marked before it is closed, and only closing moves its last entries from the write-ahead log to its own files. */
    @Test
    void shouldExamineADistrustedGroupOnlyOnceItHasClosed() throws Exception {
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a"));
        replica.append(leader.append(TermIndex.valueOf(1, 0), 1, "b", "c"));
        HostedGroup hosted = replica.find(replica.group).orElseThrow();
        hosted.end("it is suspected");
        GroupTrust trust = replica.host.raft.distrusted();
        trust.add(replica.group, Distrust.UNSYNCED);

        FutureTask<DistrustedHolding> holding = new FutureTask<>(() -> trust.holding(
                replica.group, (group, tail) -> new PayloadExtent(LogPosition.NONE, tail.endIndex(), 0, 0)));
        Thread operator = new Thread(holding);
        operator.start();
        await().until(() -> holding.isDone() || operator.getState() == Thread.State.TIMED_WAITING);
        ((OpenGroups) RatisInternals.value(replica.host.raft, "groups")).remove(hosted);

        assertThat(holding.get().last()).isEqualTo(new LogPosition(1, 2));
    }

    @Test
    void shouldDistrustTheReplicaWhenTheLogIsCorrupt() throws Exception {
        appendVoteAndLosePower();
        Path wal = Directories.list(DISK, raft.resolve("wal")).get(0);
        byte[] bytes = Files.readAllBytes(wal);
        bytes[20] ^= 1;
        Files.write(wal, bytes);
        assertThatThrownBy(this::verifyWal).isInstanceOf(DamagedReplicaException.class);

        replica.host.start();

        assertThat(replica.host.raft.presence(replica.group)).isEqualTo(Presence.DISTRUSTED);
    }

    @Test
    void shouldDistrustTheReplicaWhenTheLogWasDeleted() throws Exception {
        appendVoteAndLosePower();
        Directories.delete(DISK, raft.resolve("wal"));
        assertThatThrownBy(this::verifyWal).hasMessageContaining("are missing");

        replica.host.start();

        assertThat(replica.host.raft.presence(replica.group)).isEqualTo(Presence.DISTRUSTED);
        assertThat(raft.resolve("wal.in-use")).doesNotExist();
    }

    @Test
    void shouldNotFoundAGroupAgainThatLostItsLoggedCreationAndThenItsDistrust() throws Exception {
        RatisGroup founded = replica.host.raft.found(TestCluster.newGroup(), replica.founders(), replica.host);
        replica.cluster.get(founded.firstVote());
        appendVoteAndLosePower();
        replica.host.delete(founded.id());
        Directories.delete(DISK, raft.resolve("wal"));
        replica.host.start();
        replica.host.stop();
        Files.delete(raft.resolve("registry/" + founded.id()));

        replica.host.start();

        assertThatThrownBy(() -> replica.host.raft.found(founded.id(), replica.founders(), replica.host))
                .hasMessageContaining("is missing");
        assertThat(replica.host.raft.presence(founded.id())).isEqualTo(Presence.DISTRUSTED);
    }

    @Test
    void shouldFailToStartWithAnIoErrorIfItCannotDistrustItsReplicas() throws Exception {
        appendVoteAndLosePower();
        Directories.delete(DISK, raft.resolve("wal"));
        Path obstacle = Files.createDirectory(raft.resolve("registry").resolve(replica.group + ".tmp"));

        assertThatThrownBy(replica.host::start).isInstanceOf(IOException.class);

        Files.delete(obstacle);
        replica.host.start();
        assertThat(replica.host.raft.presence(replica.group)).isEqualTo(Presence.DISTRUSTED);
    }

    @Test
    void shouldWriteNoneBeforeAnUpgradeIsFinalized() throws Exception {
        replica.host.featureLevel = 2;
        FakeLeader leader = replica.leader(LoneReplica.SECOND, 1);
        replica.append(leader.append(null, 0, "a"));
        replica.append(leader.append(TermIndex.valueOf(1, 0), 1, "b"));

        assertThat(raft.resolve("wal")).doesNotExist();
        assertThat(replica.host.groupDirectory(replica.group).resolve("current/raft-meta"))
                .content()
                .contains("term=1");
    }
}
