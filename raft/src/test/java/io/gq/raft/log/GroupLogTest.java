package io.gq.raft.log;

import static io.gq.raft.TestCluster.DISK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.FileWrite;
import io.gq.core.replication.LogPosition;
import io.gq.raft.FakeLeader;
import io.gq.raft.disk.ConfigurationFile;
import io.gq.raft.disk.Directories;
import io.gq.raft.disk.RaftLogFiles;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.disk.VoteFile;
import io.gq.raft.wal.GroupLogFiles;
import io.gq.raft.wal.LogWriter;
import io.gq.raft.wal.RegistryFiles;
import io.gq.raft.wal.WriteAheadLog;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class GroupLogTest implements GroupLog.Owner, LogWriter.Listener {
    private static final int FILE_BYTES = 256;
    private static final int ENTRY_BYTES_MAX = 4096;

    @TempDir
    Path directory;

    private final StorageFiles disk = new NioStorageFiles();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final StateMachine machine = new BaseStateMachine();
    private final NavigableMap<Long, LogEntryProto> expected = new TreeMap<>();
    private LogCache cache = new LogCache(Long.MAX_VALUE, tasks::add);
    private int featureLevel = Feature.LEVEL_KNOWN;
    private long checkpointIndex = -1;
    private long checkpointTerm = 1;
    private long term = 1;
    private WriteAheadLog wal;
    private GroupLog log;

    @BeforeEach
    void format() throws Exception {
        Files.write(
                directory.resolve(VoteFile.NAME),
                VoteFile.encode(RaftStorageMetadata.getDefault()).array());
        Files.write(
                directory.resolve(ConfigurationFile.NAME),
                LogEntryProto.newBuilder()
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build()
                        .toByteArray());
        open();
    }

    @AfterEach
    void close() {
        runTasks(Integer.MAX_VALUE);
        log.close();
        wal.close();
    }

    static Stream<Seeds> seeds() {
        return Seeds.many(Seeds.scaled(60));
    }

    @Tag("simulation")
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldHoldWhatAListWouldWhileItsWriterLags(Seeds seeds) throws Exception {
        limitCache(seeds.oneIn(2) ? 1 : Long.MAX_VALUE);
        featureLevel = seeds.between(2, Feature.LEVEL_KNOWN);
        for (int step = 0; step < 120; step++) {
            change(seeds);
            runTasks(seeds.between(0, 4));
            if (seeds.oneIn(5)) {
                assertContent();
            }
        }
        reopen();
        assertContent();
    }

    private void change(Seeds seeds) throws Exception {
        long next = log.getNextIndex();
        int uncommitted = (int) (next - log.getLastCommittedIndex() - 1);
        if (seeds.oneIn(6)) {
            log.updateCommitIndex(next - 1 - seeds.between(0, uncommitted), term, false);
        } else if (seeds.oneIn(10) && uncommitted > 0) {
            term++;
            replace(next - seeds.between(1, uncommitted), seeds.between(1, 3));
        } else if (seeds.oneIn(20) && uncommitted > 0) {
            long index = next - seeds.between(1, uncommitted);
            var unused = log.truncate(index);
            expected.tailMap(index).clear();
        } else if (seeds.oneIn(20)) {
            checkpointIndex += seeds.between(0, (int) (next - checkpointIndex - 1));
            if (expected.containsKey(checkpointIndex)) {
                checkpointTerm = expected.get(checkpointIndex).getTerm();
            }
            var unused = log.purge(checkpointIndex);
            assertThat(log.getStartIndex()).isLessThanOrEqualTo(checkpointIndex + 1);
            expected.headMap(log.getStartIndex() < 0 ? next : log.getStartIndex())
                    .clear();
        } else if (seeds.oneIn(40)) {
            checkpointIndex = next + seeds.between(0, 5);
            checkpointTerm = term;
            var unused = log.onSnapshotInstalled(checkpointIndex);
            expected.clear();
        } else if (seeds.oneIn(25)) {
            reopen();
        } else {
            replace(next, seeds.between(1, 6));
        }
    }

    @Test
    void shouldKeepOnlyTheNewestFilesInMemory() throws Exception {
        for (int index = 0; index < 100; index++) {
            replace(index, 1);
            runTasks(Integer.MAX_VALUE);
        }
        assertContent();

        assertThat(LongStream.range(0, 100).filter(index -> log.getIfCached(index) != null))
                .hasSizeLessThanOrEqualTo(5 * FILE_BYTES / RaftLogFiles.storedBytes(expected.get(0L)))
                .contains(99L);
    }

    @Test
    void shouldEvictCommittedEntriesOfTheOpenFileWhenMemoryIsShort() throws Exception {
        replace(0, 2);
        limitCache(1);
        log.updateCommitIndex(0, term, false);
        runTasks(Integer.MAX_VALUE);

        assertThat(log.getIfCached(0)).isNull();
        assertThat(log.getIfCached(1)).isEqualTo(expected.get(1L));
        assertContent();
    }

    @Test
    void shouldKeepEntriesThatOnlyTheWriteAheadLogHolds() throws Exception {
        replace(0, 1);
        limitCache(1);
        replace(1, 1);
        runTasks(Integer.MAX_VALUE);
        assertThat(log.updateCommitIndex(1, term, false)).isTrue();
        replace(2, 1);
        runTasks(Integer.MAX_VALUE);

        assertThat(log.getIfCached(0)).isNull();
        assertThat(log.getIfCached(1)).isEqualTo(expected.get(1L));
        assertContent();
    }

    private void limitCache(long bytes) throws Exception {
        cache = new LogCache(bytes, tasks::add);
        reopen();
    }

    @Test
    void shouldSkipEntriesThatItHolds() {
        replace(0, 3);

        assertThat(log.append(List.copyOf(expected.values()))).isEmpty();
    }

    @Test
    void shouldRejectAGapAndAnEarlierTerm() {
        term = 2;
        replace(0, 1);

        assertThatThrownBy(() -> log.appendEntry(FakeLeader.entry(2, 2, "gap")))
                .hasMessageContaining("does not follow");
        assertThatThrownBy(() -> log.appendEntry(FakeLeader.entry(1, 1, "old")))
                .hasMessageContaining("does not follow");
    }

    @Test
    void shouldCommitOnlyFlushedEntriesAndAsALeaderOnlyThoseOfItsTerm() {
        replace(0, 2);
        assertThat(log.updateCommitIndex(1, 1, true)).isFalse();
        runTasks(Integer.MAX_VALUE);

        assertThat(log.updateCommitIndex(1, 2, true)).isFalse();
        assertThat(log.updateCommitIndex(5, 2, false)).isTrue();
        assertThat(log.getLastCommittedIndex()).isOne();
    }

    @Test
    void shouldNotCommitEntriesThatAreFlushedOnlyInAnEarlierVersion() {
        replace(0, 10);
        runTasks(Integer.MAX_VALUE);
        term = 2;
        replace(5, 3);

        log.updateCommitIndex(7, 2, false);
        assertThat(log.getLastCommittedIndex()).isEqualTo(4);

        runTasks(Integer.MAX_VALUE);
        log.updateCommitIndex(7, 2, false);
        assertThat(log.getLastCommittedIndex()).isEqualTo(7);
    }

    @Test
    void shouldDropItsFilesOnlyIfTheCheckpointIsBeyondThem() throws Exception {
        replace(0, 10);
        checkpointIndex = 9;
        reopen();
        assertContent();

        checkpointIndex = 10;
        expected.clear();
        reopen();

        assertContent();
        assertThat(Directories.list(DISK, directory))
                .noneMatch(file -> RaftLogFiles.segment(file).isPresent());
    }

    @Test
    void shouldReplaceAnOpenFileWithoutEntries() throws Exception {
        Files.write(directory.resolve("log_inprogress_0"), new byte[100]);
        reopen();

        replace(0, 2);
        reopen();

        assertContent();
    }

    private void replace(long fromIndex, int count) {
        expected.tailMap(fromIndex).clear();
        List<LogEntryProto> entries = new ArrayList<>();
        for (long index = fromIndex; index < fromIndex + count; index++) {
            entries.add(FakeLeader.entry(term, index, "entry " + index));
        }
        entries.forEach(entry -> expected.put(entry.getIndex(), entry));
        var unused = log.append(entries);
    }

    private void assertContent() throws IOException {
        assertThat(log.getStartIndex()).isEqualTo(expected.isEmpty() ? -1 : expected.firstKey());
        assertThat(log.getNextIndex()).isEqualTo(1 + (expected.isEmpty() ? checkpointIndex : expected.lastKey()));
        for (long index = 0; index <= log.getNextIndex(); index++) {
            assertThat(log.get(index)).isEqualTo(expected.get(index));
            assertThat(log.getTermIndex(index)).isEqualTo(TermIndex.valueOf(expected.get(index)));
        }
    }

    private void reopen() throws Exception {
        close();
        open();
        assertThat(log.getFlushIndex()).isEqualTo(log.getNextIndex() - 1);
    }

    private void open() throws IOException, DamagedReplicaException {
        wal = WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                directory.resolve("wal"),
                group -> directory,
                group -> directory,
                new RegistryFiles(disk),
                SyncedEnds.read(disk, directory, Feature.LEVEL_FIRST, () -> featureLevel),
                () -> featureLevel,
                1 << 20,
                () -> 0,
                scheduler,
                tasks::add,
                tasks::add,
                tasks::add,
                tasks::add));
        RecoveredLog recovered = RecoveredLog.read(directory, ENTRY_BYTES_MAX, SyncedEnds.UNKNOWN_END, -1, true, disk);
        wal.ends()
                .checkLog(new GroupId(new UUID(1, 2)), Math.max(recovered.tail().endIndex(), checkpointIndex + 1));
        recovered.continueFrom(new LogPosition(checkpointTerm, checkpointIndex));
        GroupLogFiles files = new GroupLogFiles(
                new GroupId(new UUID(1, 2)),
                disk,
                directory,
                wal,
                RaftStorageMetadata.getDefault(),
                () -> {},
                this::failed);
        LogWriter writer = new LogWriter(
                files, true, this, new LogWriter.Threads(tasks::add, () -> tasks::add, tasks::add, scheduler));
        log = new GroupLog(this, recovered, files, writer, FILE_BYTES, cache);
        log.open(checkpointIndex, configuration -> {});
    }

    private void runTasks(int countMax) {
        for (int i = 0; i < countMax && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public long checkpointIndex() {
        return checkpointIndex;
    }

    @Override
    public @Nullable LogEntryProto proposed(long index) {
        return null;
    }

    @Override
    public void truncated(long index) {}

    @Override
    public CompletableFuture<?> flushPayloads(long index) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<FileWrite> journalPayloads(int bytesMax) {
        return List.of();
    }

    @Override
    public void flushed(Runnable complete) {
        complete.run();
    }

    @Override
    public void failed(IOException cause) {
        throw new AssertionError(cause);
    }
}
