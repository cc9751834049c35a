package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.FileWrite;
import io.gq.raft.disk.SyncedEnds;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogWriterTest implements LogWriter.Listener {

    private static final Path GROUP = Path.of("/group");

    private final FaultyFiles disk = new FaultyFiles(1);
    private final Queue<Runnable> round = new ArrayDeque<>();
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Long> payloadFlushes = new ArrayList<>();
    private int featureLevel = Feature.JOURNALED_PAYLOADS.level();
    private boolean payloadsNeedDisk;
    private int payloadBytes = 100;
    private Queue<Runnable> callersRound = round;
    private GroupLogFiles files;
    private LogWriter writer;

    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void shouldTakeOneWriteAndOneSyncForABacklog(int level) throws IOException {
        featureLevel = level;
        open();
        long before = disk.operations();

        append(2, 1_002);
        runAll();

        assertThat(writer.flushIndex()).isEqualTo(1_001);
        assertThat(disk.operations() - before).isEqualTo(2);
        assertThat(payloadFlushes).isEqualTo(level == 3 ? List.of(0L, 1L, 1_001L) : List.of());
    }

    @Test
    void shouldNotWaitForARollOrAPurge() throws IOException {
        open();
        long before = disk.operations();

        CompletableFuture<Long> rolled = writer.submitBehind(1, () -> files.rollBehind(1), files::sync);
        CompletableFuture<Long> purged =
                writer.submitBehind(1, () -> files.purgeBehind(GROUP.resolve("log_0-1")), files::finishPurge);
        append(2, 3);
        run(round);

        assertThat(writer.flushIndex()).isEqualTo(2);
        assertThat(disk.operations() - before).isEqualTo(2);
        assertThat(rolled).isNotDone();
        assertThat(purged).isNotDone();

        runAll();
        assertThat(rolled).isCompleted();
        assertThat(purged).isCompleted();
        assertThat(disk.list(GROUP)).containsExactly(Path.of("log_inprogress_2"));
    }

    @Test
    void shouldPurgeASealedSegmentWithoutASync() throws IOException {
        open();
        var unused = writer.submitBehind(1, () -> files.rollBehind(1), files::sync);
        runAll();
        append(2, 3);
        runAll();
        long before = disk.operations();

        unused = writer.submitBehind(1, () -> files.purgeBehind(GROUP.resolve("log_0-1")), files::finishPurge);
        runAll();

        assertThat(disk.list(GROUP)).containsExactly(Path.of("log_inprogress_2"));
        assertThat(disk.operations() - before).isOne();
    }

    @Test
    void shouldLeaveTheRoundForPayloadsThatNeedTheDisk() throws IOException {
        open();
        payloadsNeedDisk = true;

        append(2, 3);
        run(round);
        assertThat(payloadFlushes).isEmpty();
        assertThat(writer.flushIndex()).isEqualTo(1);

        runAll();
        assertThat(payloadFlushes).containsExactly(2L);
        assertThat(writer.flushIndex()).isEqualTo(2);
    }

    @Test
    void shouldSyncThePayloadsOfAStreamOfLargeBatchesInsteadOfJournalingThem() throws IOException {
        open();
        payloadBytes = 40 << 10;
        long firstSynced = 2 + JournalLimit.STREAM_BATCHES_MIN;

        for (long index = 2; index < firstSynced + 2; index++) {
            append(index, index + 1);
            runAll();
        }

        assertThat(payloadFlushes).containsExactly(firstSynced, firstSynced + 1);
        assertThat(writer.flushIndex()).isEqualTo(firstSynced + 1);
    }

    @Test
    void shouldContinueOnTheLoopThatWroteTheBatch() throws IOException {
        open();
        callersRound = new ArrayDeque<>();

        append(2, 3);
        runAll();
        assertThat(writer.flushIndex()).isEqualTo(1);

        run(callersRound);
        assertThat(writer.flushIndex()).isEqualTo(2);
    }

    @Test
    void shouldLeaveTheRoundToSyncItsOwnFilesIfTheWriteAheadLogFails() throws IOException {
        open();
        disk.failForce(1);

        append(2, 3);
        run(round);
        assertThat(writer.flushIndex()).isEqualTo(1);

        runAll();
        assertThat(writer.flushIndex()).isEqualTo(2);
    }

    /** Leaves a log with two entries, and an open file of the write-ahead log. */
    private void open() throws IOException {
        WriteAheadLog wal = WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                Path.of("/wal"),
                group -> GROUP,
                group -> GROUP,
                new RegistryFiles(disk),
                SyncedEnds.read(disk, Path.of("/"), Feature.LEVEL_FIRST, () -> featureLevel),
                () -> featureLevel,
                1 << 20,
                () -> 0,
                scheduler,
                round::add,
                round::add,
                pool::add,
                pool::add));
        disk.createDirectories(GROUP);
        files = new GroupLogFiles(
                new GroupId(new UUID(1, 2)),
                disk,
                GROUP,
                wal,
                RaftStorageMetadata.getDefault(),
                () -> {},
                this::failed);
        files.startSegment(0);
        writer = new LogWriter(
                files, true, this, new LogWriter.Threads(round::add, () -> callersRound::add, pool::add, scheduler));
        for (long index = 0; index < 2; index++) {
            append(index, index + 1);
            runAll();
        }
    }

    private void append(long fromIndex, long toIndex) {
        for (long index = fromIndex; index < toIndex; index++) {
            var unused = writer.append(
                    LogEntryProto.newBuilder().setTerm(1).setIndex(index).build(), null);
        }
    }

    private void runAll() {
        while (!round.isEmpty() || !pool.isEmpty()) {
            run(round);
            run(pool);
        }
    }

    private static void run(Queue<Runnable> tasks) {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    @Override
    public CompletableFuture<?> flushPayloads(long index) {
        payloadFlushes.add(index);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public @Nullable List<FileWrite> journalPayloads(int bytesMax) {
        return payloadsNeedDisk || payloadBytes > bytesMax
                ? null
                : List.of(new FileWrite("0.log", 0, ByteBuffer.allocate(payloadBytes)));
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
