package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.GroupId;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class WriteAheadLogTest {
    private static final Path DIRECTORY = Path.of("/wal");
    private static final GroupId GROUP = new GroupId(new UUID(1, 2));
    private static final WriteAheadLog.Member SYNCS = () -> {};

    private final FaultyFiles disk = new FaultyFiles(1);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private long nanos;

    private WriteAheadLog open(long fileBytes) throws IOException {
        return WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                DIRECTORY,
                group -> Path.of("/groups"),
                () -> true,
                fileBytes,
                () -> nanos,
                scheduler,
                tasks::add,
                tasks::add));
    }

    private static WalRecord record(GroupId group) {
        return WalRecord.entries(group, 3, 4, ByteBuffer.wrap(new byte[] {5, 6}));
    }

    private void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private Path onlyFile() throws IOException {
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        return DIRECTORY.resolve(disk.list(DIRECTORY).get(0));
    }

    @Test
    void shouldStoreTheReleasedFormat() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        CompletableFuture<?> unused = wal.append(record(GROUP), SYNCS);
        unused = wal.append(WalRecord.vote(GROUP, ByteBuffer.wrap(new byte[] {7})), SYNCS);
        wal.appendNow(WalRecord.release(GROUP), SYNCS);

        String group = "0000000000000001" + "0000000000000002";
        assertThat(onlyFile()).hasToString("/wal/000000000000000001-0000000000000000.wal");
        assertThat(HexFormat.of().formatHex(disk.bytes(onlyFile()), 0, 127))
                .isEqualTo("47515731" + "00000072" + "cda5bb25"
                        + "00" + group + "0000000000000003" + "0000000000000004" + "00000002" + "0506"
                        + "01" + group + "0".repeat(32) + "00000001" + "07"
                        + "02" + group + "0".repeat(32) + "00000000" + "00");
    }

    @Test
    void shouldTakeOneWriteAndOneSyncForAllWaitingGroups() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        wal.appendNow(record(GROUP), SYNCS);
        long before = disk.operations();
        List<CompletableFuture<Boolean>> logged = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            logged.add(wal.append(record(new GroupId(new UUID(0, i))), SYNCS));
        }
        assertThat(logged).noneMatch(CompletableFuture::isDone);

        runTasks();

        assertThat(logged).allMatch(future -> future.getNow(false));
        assertThat(disk.operations() - before).isEqualTo(2);
    }

    @Test
    void shouldReportCorruptionOfAnyBlockButTheLast() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        for (int i = 0; i < 3; i++) {
            wal.appendNow(record(GROUP), SYNCS);
        }
        int blockBytes = 12 + record(GROUP).sizeBytes();
        for (int position = 0; position < 3 * blockBytes; position++) {
            disk.flipBit(onlyFile(), position, position % 8);
            assertThat(open(1 << 20).isCorrupt()).as("position %d", position).isEqualTo(position < 2 * blockBytes);
            disk.flipBit(onlyFile(), position, position % 8);
        }
    }

    @Test
    void shouldLetGroupsSyncTheirOwnFilesAfterAFailureAndRecoverLater() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        disk.failForce(1);

        assertThat(wal.appendNow(record(GROUP), SYNCS)).isFalse();
        assertThat(wal.appendNow(record(GROUP), SYNCS)).isFalse();
        runTasks();
        assertThat(disk.list(DIRECTORY)).isEmpty();

        nanos += 2_000_000_000L;
        assertThat(wal.appendNow(record(GROUP), SYNCS)).isTrue();
        assertThat(disk.forcesAfterFailure()).isZero();
    }

    @Test
    void shouldStopGrowingWhileAGroupCannotSyncAndContinueOnceItIsDiscarded() throws IOException {
        WriteAheadLog wal = open(1);
        GroupId broken = new GroupId(new UUID(9, 9));
        wal.appendNow(record(broken), SYNCS);
        wal.abandon(broken);
        for (int i = 0; i < 10; i++) {
            nanos += 2_000_000_000L;
            assertThat(wal.appendNow(record(GROUP), SYNCS)).isEqualTo(i < 2);
            runTasks();
        }
        assertThat(disk.list(DIRECTORY)).hasSize(3);

        wal.discard(broken);
        runTasks();

        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldDeleteAFileThatNeverFills() throws IOException {
        open(1 << 20).appendNow(record(GROUP), SYNCS);

        scheduler.advance(WriteAheadLog.FILE_AGE_MAX);
        runTasks();

        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldEraseTheRecordsOfADeletedGroup() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        wal.appendNow(record(GROUP), SYNCS);

        wal.discard(GROUP);
        scheduler.advance(WriteAheadLog.ERASE_DELAY);
        runTasks();

        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldFailAReleaseThatCannotBeRecorded() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        wal.appendNow(record(GROUP), SYNCS);
        disk.failWrite(1);

        assertThatThrownBy(() -> wal.release(GROUP)).isInstanceOf(IOException.class);
    }
}
