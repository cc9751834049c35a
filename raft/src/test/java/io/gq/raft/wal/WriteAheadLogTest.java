package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteAheadLogTest {
    private static final Path DIRECTORY = Path.of("/wal");
    private static final GroupId GROUP = new GroupId(new UUID(1, 2));
    private static final WriteAheadLog.Member SYNCS = () -> {};

    private final FaultyFiles disk = new FaultyFiles(1);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private int featureLevel = Feature.LEVEL_KNOWN;
    private long nanos;
    private long clockStepNanos;
    private int slowWrites;
    private int backlogWrites;

    private WriteAheadLog open(long fileBytes) throws IOException {
        return WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                DIRECTORY,
                group -> Path.of("/groups"),
                group -> Path.of("/payloads"),
                new RegistryFiles(disk),
                SyncedEnds.read(disk, Path.of("/"), Feature.LEVEL_FIRST, () -> featureLevel),
                () -> featureLevel,
                fileBytes,
                () -> nanos += clockStepNanos,
                scheduler,
                tasks::add,
                task -> {
                    backlogWrites++;
                    tasks.add(task);
                },
                task -> {
                    slowWrites++;
                    tasks.add(task);
                },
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

    @ParameterizedTest
    @CsvSource({"4, 00", "5, a5"})
    void shouldStoreTheReleasedFormat(int level, String unusedSpace) throws IOException {
        featureLevel = level;
        WriteAheadLog wal = open(1 << 20);
        CompletableFuture<?> unused = wal.append(List.of(record(GROUP)), SYNCS);
        unused = wal.append(List.of(WalRecord.vote(GROUP, ByteBuffer.wrap(new byte[] {7}))), SYNCS);
        wal.appendNow(WalRecord.release(GROUP), SYNCS);

        String group = "0000000000000001" + "0000000000000002";
        assertThat(onlyFile()).hasToString("/wal/000000000000000001-0000000000000000.wal");
        assertThat(HexFormat.of().formatHex(disk.bytes(onlyFile()), 0, 127))
                .isEqualTo("47515731" + "00000072" + "cda5bb25"
                        + "00" + group + "0000000000000003" + "0000000000000004" + "00000002" + "0506"
                        + "01" + group + "0".repeat(32) + "00000001" + "07"
                        + "02" + group + "0".repeat(32) + "00000000" + unusedSpace);
    }

    @Test
    void shouldStoreTheFormatOfFeatureLevel4() throws IOException {
        WalRecord payload = WalRecord.payload(GROUP, new FileWrite("a.log", 4, ByteBuffer.wrap(new byte[] {5, 6})));
        WalRecord roll = WalRecord.roll(GROUP, 3, 4, 9);
        WalRecord create = WalRecord.create(GROUP, ByteBuffer.wrap(new byte[] {8}));
        ByteBuffer bytes = ByteBuffer.allocate(payload.sizeBytes() + roll.sizeBytes() + create.sizeBytes());
        payload.encode(bytes);
        roll.encode(bytes);
        create.encode(bytes);

        String group = "0000000000000001" + "0000000000000002";
        assertThat(HexFormat.of().formatHex(bytes.array()))
                .isEqualTo("03" + group + "0".repeat(16) + "0000000000000004" + "00000002" + "0506" + "05612e6c6f67"
                        + "04" + group + "0000000000000003" + "0000000000000004" + "00000008" + "0000000000000009"
                        + "05" + group + "0".repeat(32) + "00000001" + "08");
        assertThat(List.of(WalRecord.decode(bytes.flip()), WalRecord.decode(bytes), WalRecord.decode(bytes)))
                .containsExactly(payload, roll, create);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "../a.log", "/a.log"})
    void shouldRejectAPayloadOutsideTheGroupsDirectory(String file) {
        WalRecord payload = WalRecord.payload(GROUP, new FileWrite(file, 0, ByteBuffer.allocate(1)));
        ByteBuffer bytes = ByteBuffer.allocate(payload.sizeBytes());
        payload.encode(bytes);

        assertThatThrownBy(() -> WalRecord.decode(bytes.flip())).hasMessageContaining("name of a payload file");
    }

    @Test
    void shouldSyncOnAnotherThreadOnlyWhileNearlyAllSyncsAreSlow() throws IOException {
        WriteAheadLog wal = open(1 << 20);

        assertThat(slowWrites(wal, 100, 200_000, 50_000_000, 50_000_000)).isZero();
        assertThat(slowWrites(wal, 100, 2_000_000)).isGreaterThan(60);
        assertThat(slowWrites(wal, 100, 200_000)).isBetween(1, 5);
    }

    private int slowWrites(WriteAheadLog wal, int writes, long... syncNanos) {
        slowWrites = 0;
        for (int i = 0; i < writes; i++) {
            clockStepNanos = syncNanos[i % syncNanos.length];
            CompletableFuture<?> unused = wal.append(List.of(record(GROUP)), SYNCS);
            runTasks();
        }
        return slowWrites;
    }

    @Test
    void shouldPassOnlyRecordsThatArrivedDuringASyncToTheBacklogWriter() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        CompletableFuture<Boolean> alone = wal.append(List.of(record(GROUP)), SYNCS);
        runTasks();
        assertThat(alone).isCompletedWithValue(true);
        assertThat(backlogWrites).isZero();

        CompletableFuture<Boolean> during = wal.append(List.of(record(GROUP)), SYNCS)
                .thenCompose(first -> wal.append(List.of(record(GROUP)), SYNCS));
        runTasks();

        assertThat(during).isCompletedWithValue(true);
        assertThat(backlogWrites).isOne();
    }

    @Test
    void shouldTakeOneWriteAndOneSyncForAllWaitingGroups() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        wal.appendNow(record(GROUP), SYNCS);
        long before = disk.operations();
        List<CompletableFuture<Boolean>> logged = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            logged.add(wal.append(List.of(record(new GroupId(new UUID(0, i)))), SYNCS));
        }
        assertThat(logged).noneMatch(CompletableFuture::isDone);

        runTasks();

        assertThat(logged).allMatch(future -> future.getNow(false));
        assertThat(disk.operations() - before)
                .as("and one change of mapped memory")
                .isEqualTo(3);
    }

    @Test
    void shouldLetGroupsSyncTheirOwnFilesAfterAFailureAndRecoverLater() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        disk.failForce(path -> path.startsWith(DIRECTORY), 1);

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

        scheduler.advance(WalExpiry.FILE_AGE_MAX);
        runTasks();

        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldKeepTakingRecordsWhileAnOldFileCannotBeDeleted() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        AtomicBoolean stuck = new AtomicBoolean(true);
        WriteAheadLog.Member slow = () -> {
            if (stuck.get()) {
                throw new IOException("not yet");
            }
        };

        for (int period = 0; period < 10; period++) {
            assertThat(wal.appendNow(record(GROUP), slow))
                    .as("period %d", period)
                    .isTrue();
            passPeriod();
        }
        stuck.set(false);
        passPeriod();
        passPeriod();

        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldKeepAFileWithManyGroupsLonger() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        for (int group = 0; group < WalExpiry.GROUPS_PER_AGE; group++) {
            CompletableFuture<?> unused = wal.append(List.of(record(new GroupId(new UUID(1, group)))), SYNCS);
        }
        runTasks();

        passPeriod();
        assertThat(disk.list(DIRECTORY)).hasSize(1);
        passPeriod();
        assertThat(disk.list(DIRECTORY)).isEmpty();
    }

    @Test
    void shouldSyncAGroupOnceForAllFullFiles() throws IOException {
        WriteAheadLog wal = open(1);
        AtomicInteger syncs = new AtomicInteger();
        WriteAheadLog.Member member = syncs::incrementAndGet;
        wal.appendNow(record(GROUP), member);
        wal.appendNow(record(GROUP), member);

        runTasks();

        assertThat(disk.list(DIRECTORY)).isEmpty();
        assertThat(syncs).hasValue(1);
    }

    private void passPeriod() {
        scheduler.advance(WalExpiry.FILE_AGE_MAX);
        runTasks();
    }

    @Test
    void shouldEraseTheRecordsOfADeletedGroup() throws IOException {
        WriteAheadLog wal = open(1 << 20);
        wal.appendNow(record(GROUP), SYNCS);

        wal.discard(GROUP);
        scheduler.advance(WalExpiry.ERASE_DELAY);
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
