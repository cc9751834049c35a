package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.SyncedEnds;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a new group when the file with its creation is deleted. */
final class WalRetirementTest {
    private static final Path WAL = Path.of("/wal");
    private static final GroupId GROUP = new GroupId(new UUID(1, 0));
    private static final RaftStorageMetadata VOTE = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("a"));

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private ManualScheduler scheduler = new ManualScheduler();
    private FaultyFiles disk = new FaultyFiles(1);
    private int featureLevel = Feature.LEVEL_KNOWN;
    private long nanos;
    private int backgroundTasks;
    private long fileBytes = 1 << 20;

    private WriteAheadLog open() throws IOException {
        return WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                WAL,
                SimulatedGroupLog::directory,
                SimulatedGroupLog::payloadDirectory,
                new RegistryFiles(disk),
                SyncedEnds.read(disk, Path.of("/"), Feature.LEVEL_FIRST, () -> featureLevel),
                () -> featureLevel,
                fileBytes,
                () -> nanos,
                scheduler,
                tasks::add,
                tasks::add,
                tasks::add,
                task -> {
                    backgroundTasks++;
                    tasks.add(task);
                }));
    }

    private GroupLogFiles create(WriteAheadLog wal, GroupId group, List<FileWrite> payloads) throws IOException {
        Path directory = SimulatedGroupLog.directory(group);
        disk.createDirectories(directory);
        GroupLogFiles files = new GroupLogFiles(
                group, disk, directory, wal, RaftStorageMetadata.getDefault(), () -> {}, failure -> {});
        var unused = files.create(ByteBuffer.allocate(1));
        files.startSegment(0);
        files.persist(VOTE);
        unused = files.append(entry(0), 0, payloads);
        runTasks();
        return files;
    }

    private static ByteBuffer entry(long index) throws IOException {
        return entry(index, members(2));
    }

    private static ByteBuffer entry(long index, LogEntryProto.Builder body) throws IOException {
        return RaftLogFiles.encode(List.of(body.setTerm(7).setIndex(index).build()));
    }

    private static LogEntryProto.Builder members(int count) {
        return LogEntryProto.newBuilder()
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(Collections.nCopies(count, RaftPeerProto.getDefaultInstance())));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void passPeriod() {
        pass(WalExpiry.FILE_AGE_MAX);
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
        scheduler.advance(time);
        runTasks();
    }

    private boolean hasFiles(GroupId group) throws IOException {
        return !disk.list(SimulatedGroupLog.directory(group)).isEmpty();
    }

    private void assertRecovers(long endIndex) throws Exception {
        disk.crash();
        tasks.clear();
        WriteAheadLog wal = open();
        wal.restore(GROUP);
        Path directory = SimulatedGroupLog.directory(GROUP);
        assertThat(wal.isCorrupt()).isFalse();
        assertThat(RaftLogFiles.readVote(disk, directory)).isEqualTo(VOTE);
        assertThat(RaftLogFiles.verify(disk, directory, 1_000, endIndex).endIndex())
                .isEqualTo(endIndex);
    }

    @Test
    void shouldSyncTheGroupsOfAnOldFileOneAtATime() throws Exception {
        List<GroupId> groups = writeToManyGroups(open());

        passPeriod();

        assertThat(hasFiles(groups.get(groups.size() - 1))).isTrue();
        assertThat(backgroundTasks).as("the expiry and the deletion").isEqualTo(2);
    }

    @Test
    void shouldSyncTheGroupsOfAFullFileTogether() throws Exception {
        fileBytes = 64 << 10;
        WriteAheadLog wal = open();
        GroupLogFiles busy = create(wal, new GroupId(new UUID(3, 0)), List.of());
        List<GroupId> groups = writeToManyGroups(wal);

        var unused = busy.append(entry(1, command((int) fileBytes)), 1, List.of());
        runTasks();

        assertThat(hasFiles(groups.get(groups.size() - 1))).isTrue();
        assertThat(backgroundTasks).as("the deletion and seven helpers").isEqualTo(8);
    }

    private List<GroupId> writeToManyGroups(WriteAheadLog wal) throws IOException {
        List<GroupId> groups = new ArrayList<>();
        for (int number = 0; number < 64; number++) {
            groups.add(new GroupId(new UUID(2, number)));
            var unused = create(wal, groups.get(number), List.of()).append(entry(1, command(1)), 1, List.of());
        }
        runTasks();
        pass(WalReclaimer.ELECTION_PAUSE);
        backgroundTasks = 0;
        return groups;
    }

    private static LogEntryProto.Builder command(int bytes) {
        return LogEntryProto.newBuilder()
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes])));
    }

    @Test
    void shouldCarryAnEmptyGroupFromFileToFile() throws Exception {
        GroupLogFiles files = create(open(), GROUP, List.of());

        for (int index = 1; index < 4; index++) {
            List<Path> before = disk.list(WAL);
            var unused = files.append(entry(index), index, List.of());
            runTasks();
            passPeriod();
            assertThat(disk.list(WAL)).hasSize(1).isNotEqualTo(before);
        }

        assertThat(hasFiles(GROUP)).isFalse();
        assertRecovers(4);
    }

    @Test
    void shouldKeepAnEmptyGroupThroughAPowerFailureAtAnyStepOfTheCopy() throws Exception {
        for (int operations = 1; operations < 30; operations++) {
            disk = new FaultyFiles(operations);
            WriteAheadLog wal = open();
            create(wal, GROUP, List.of());
            disk.powerOffAt(operations);

            passPeriod();

            assertRecovers(1);
        }
    }

    @Test
    void shouldRewriteAFileOfCopiesOnlyRarely() throws IOException {
        create(open(), GROUP, List.of());
        passPeriod();
        long before = disk.operations();

        for (int period = 0; period < WalExpiry.IDLE_AGES; period++) {
            passPeriod();
        }
        assertThat(disk.operations()).isEqualTo(before);
        passPeriod();
        assertThat(disk.operations()).isGreaterThan(before);
    }

    @Test
    void shouldWriteTheFilesOfAGroupWithAPayload() throws IOException {
        create(open(), GROUP, List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(1))));

        passPeriod();

        assertThat(hasFiles(GROUP)).isTrue();
        assertThat(disk.list(WAL)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWriteTheFilesOfAGroupWithACommandOrASingleMember(boolean command) throws IOException {
        LogEntryProto.Builder body = command
                ? LogEntryProto.newBuilder().setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
                : members(1);
        var unused = create(open(), GROUP, List.of()).append(entry(1, body), 1, List.of());
        runTasks();

        passPeriod();

        assertThat(hasFiles(GROUP)).isTrue();
    }

    @Test
    void shouldRetireTheFileOfAnEarlierProcessOnceNoGroupIsOpening() throws Exception {
        create(open(), GROUP, List.of());
        disk.crash();
        scheduler = new ManualScheduler();
        WriteAheadLog wal = open();
        wal.start();

        try (LoggedGroup unused = wal.claim(GROUP).orElseThrow()) {
            passPeriod();
            passPeriod();
            assertThatThrownBy(() -> wal.replayIfWaiting(GROUP)).isInstanceOf(BrokerException.class);
            assertThat(hasFiles(GROUP)).isFalse();
        }
        passPeriod();

        assertThat(disk.list(WAL)).isEmpty();
        assertRecovers(1);
    }

    @Test
    void shouldKeepTheSmallFilesOfProcessesThatDiedInQuickSuccession() throws Exception {
        create(open(), GROUP, List.of());
        for (int run = 1; run <= WriteAheadLog.FILES_MAX + 1; run++) {
            disk.crash();
            nanos++;
            WriteAheadLog wal = open();
            wal.start();
            create(wal, new GroupId(new UUID(2, run)), List.of());

            assertThat(disk.list(WAL)).hasSize(run + 1);
        }

        assertThat(hasFiles(GROUP)).isFalse();
        assertRecovers(1);
    }

    @Test
    void shouldRetryDeletingTheFileOfAnEarlierProcess() throws Exception {
        featureLevel = Feature.SYNC_WITNESSES.level() - 1;
        create(open(), GROUP, List.of());
        disk.crash();
        scheduler = new ManualScheduler();
        WriteAheadLog wal = open();
        disk.powerOffAt(1);
        wal.start();
        disk.crash();
        assertThat(disk.list(WAL)).hasSize(1);

        passPeriod();

        assertThat(disk.list(WAL)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void shouldPauseItsSyncsForElectionsButNotForever(int votes) throws IOException {
        GroupLogFiles files = create(open(), GROUP, List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(1))));
        Duration step = WalReclaimer.ELECTION_PAUSE.dividedBy(2);
        pass(WalExpiry.FILE_AGE_MAX.minus(step));

        int steps = 0;
        for (; !hasFiles(GROUP) && steps < 100; steps++) {
            if (steps < votes) {
                files.persist(RaftStorageMetadata.valueOf(10 + steps, RaftPeerId.valueOf("a")));
                runTasks();
            }
            pass(step);
        }

        assertThat(steps).isEqualTo(1 + 2 * Math.min(votes / 2, WalReclaimer.ELECTION_PAUSES_MAX));
    }

    @Test
    void shouldPauseForAFailoverAfterOtherVotesHaveUsedUpThePauses() throws IOException {
        WriteAheadLog wal = open();
        GroupLogFiles files = create(wal, GROUP, List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(1))));
        Duration step = WalReclaimer.ELECTION_PAUSE.dividedBy(2);
        pass(WalExpiry.FILE_AGE_MAX.minus(step));
        for (int i = 0; i < 2 * WalReclaimer.ELECTION_PAUSES_MAX; i++) {
            files.persist(RaftStorageMetadata.valueOf(10 + i, RaftPeerId.valueOf("a")));
            runTasks();
            pass(step);
        }

        wal.expectVotes();
        pass(step);
        assertThat(hasFiles(GROUP)).isFalse();

        pass(WalReclaimer.ELECTION_PAUSE);
        assertThat(hasFiles(GROUP)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLeaveEmptyGroupsInTheLogAtAStopOnlyIfThereAreMany(boolean many) throws Exception {
        WriteAheadLog wal = open();
        GroupLogFiles empty = create(wal, GROUP, List.of());
        GroupId other = new GroupId(new UUID(2, 2));
        GroupLogFiles written = create(wal, other, List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(1))));

        wal.beginStop(WriteAheadLog.NEW_GROUPS_WRITTEN_AT_STOP_MAX + (many ? 1 : 0));
        empty.close();
        written.close();
        wal.close();

        assertThat(hasFiles(GROUP)).isEqualTo(!many);
        assertThat(hasFiles(other)).isTrue();
        SyncedEnds ends = SyncedEnds.read(disk, Path.of("/"), featureLevel, () -> featureLevel);
        assertThat(WriteAheadLog.verify(disk, WAL, ends).created()).isEqualTo(many ? Set.of(GROUP) : Set.of());
        assertRecovers(1);
    }

    @Test
    void shouldWriteNothingMoreOnceAStopIsHurried() throws Exception {
        WriteAheadLog wal = open();
        List<FileWrite> payloads = List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(1)));
        GroupId other = new GroupId(new UUID(2, 2));
        GroupLogFiles early = create(wal, other, payloads);
        GroupLogFiles late = create(wal, GROUP, payloads);
        wal.beginStop(2);
        early.close();

        assertThat(wal.keepAll()).isTrue();
        long before = disk.operations();
        late.close();
        passPeriod();
        wal.close();

        assertThat(disk.operations()).isEqualTo(before);
        assertThat(hasFiles(other)).isTrue();
        assertRecovers(1);
    }

    @Test
    void shouldKeepTheOldFileIfTheCopyAtAStopFails() throws Exception {
        WriteAheadLog wal = open();
        GroupLogFiles files = create(wal, GROUP, List.of());
        wal.beginStop(Integer.MAX_VALUE);
        files.close();
        assertThatThrownBy(() -> wal.restore(GROUP), "which would release its records")
                .isInstanceOf(IOException.class);
        disk.failWrite(path -> path.startsWith(WAL), 1);

        wal.close();

        assertRecovers(1);
    }

    @Test
    void shouldWriteNoFilesForAGroupThatIsDeleted() throws IOException {
        WriteAheadLog wal = open();
        GroupLogFiles files = create(wal, GROUP, List.of());

        files.markDeleting();
        files.close();
        wal.discard(GROUP);
        pass(WalExpiry.ERASE_DELAY);

        assertThat(hasFiles(GROUP)).isFalse();
        assertThat(disk.list(WAL)).isEmpty();
    }

    @Test
    void shouldWriteTheFilesIfTheCopyFails() throws Exception {
        create(open(), GROUP, List.of());
        disk.failForce(path -> path.startsWith(WAL), 1);

        passPeriod();

        assertThat(hasFiles(GROUP)).isTrue();
        assertRecovers(1);
    }

    @Test
    void shouldWriteTheFilesBeforeTheUpgradeIsFinalized() throws IOException {
        featureLevel = Feature.SYNC_WITNESSES.level() - 1;
        create(open(), GROUP, List.of());

        passPeriod();

        assertThat(hasFiles(GROUP)).isTrue();
    }

    @Test
    void shouldWriteTheFilesOfTheGroupsThatWouldFillTheNextFile() throws IOException {
        fileBytes = 20_000;
        WriteAheadLog wal = open();
        for (int i = 0; i < 40; i++) {
            create(wal, new GroupId(new UUID(1, i)), List.of());
        }

        passPeriod();

        assertThat(disk.list(Path.of("/registry"))).hasSizeBetween(10, 30);
    }
}
