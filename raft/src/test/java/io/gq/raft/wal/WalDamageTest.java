package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.raft.disk.SyncedEnds;
import io.gq.raft.disk.WholeFiles;
import io.gq.testing.FaultyFiles;
import io.gq.testing.FileDamage;
import io.gq.testing.ManualScheduler;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to synced blocks is reported, and a torn write is not. */
@Tag("slow")
final class WalDamageTest {
    private static final Path ROOT = Path.of("/");
    private static final Path DIRECTORY = ROOT.resolve("wal");
    private static final Path ENDS = ROOT.resolve(SyncedEnds.NAME);
    private static final GroupId GROUP = new GroupId(new UUID(1, 2));
    private static final int LARGE = 70_000;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler();
    private FaultyFiles disk = new FaultyFiles(1);
    private int level = Feature.SYNC_WITNESSES.level();

    private WriteAheadLog open(long fileBytes) throws IOException {
        return WriteAheadLog.open(new WriteAheadLog.Setup(
                disk,
                DIRECTORY,
                group -> Path.of("/groups"),
                group -> Path.of("/payloads"),
                new RegistryFiles(disk),
                ends(),
                () -> level,
                fileBytes,
                () -> 0,
                scheduler,
                tasks::add,
                tasks::add,
                tasks::add,
                tasks::add));
    }

    private WriteAheadLog open() throws IOException {
        return open(1 << 30);
    }

    private SyncedEnds ends() throws IOException {
        return SyncedEnds.read(disk, ROOT, Feature.LEVEL_FIRST, () -> level);
    }

    /** Returns the size of the block. */
    private static int append(WriteAheadLog wal, int bytes) {
        byte[] content = new byte[bytes];
        Arrays.fill(content, (byte) 'x');
        return append(wal, content);
    }

    private static int append(WriteAheadLog wal, byte[] content) {
        WalRecord record = WalRecord.entries(GROUP, 3, 4, ByteBuffer.wrap(content));
        wal.appendNow(record, () -> {});
        return 12 + record.sizeBytes();
    }

    private Path file(int number) throws IOException {
        return DIRECTORY.resolve(disk.list(DIRECTORY).get(number));
    }

    private void assertReported(FileDamage damage, Path file, int position) throws IOException {
        ByteBuffer intact = ByteBuffer.wrap(disk.bytes(file));
        damage.apply(disk, file, position);
        assertThat(open().isCorrupt()).as("%s at %d", damage, position).isTrue();
        assertThatThrownBy(() -> WriteAheadLog.verify(disk, DIRECTORY, ends()))
                .isInstanceOf(DamagedReplicaException.class);
        WholeFiles.replace(disk, file, intact);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportAnyDamageAfterTheProcessHasDied(FileDamage damage) throws IOException {
        WriteAheadLog wal = open();
        int small = append(wal, 2) + append(wal, 2);
        int end = small + append(wal, 300_000);
        Path file = file(0);

        for (int position = 0; position < end; position += position < small + 12 ? 7 : 50_001) {
            assertReported(damage, file, position);
        }
        assertReported(damage, file, end - 1);
        assertThat(open().isCorrupt()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportDamageToSmallBlocksAfterAPowerLoss(FileDamage damage) throws IOException {
        WriteAheadLog wal = open();
        int end = append(wal, 2);
        ByteBuffer syncedEnds = ByteBuffer.wrap(disk.bytes(ENDS));
        for (int i = 0; i < 300; i++) {
            end += append(wal, 1_000);
        }
        WholeFiles.replace(disk, ENDS, syncedEnds);
        Path file = file(0);

        for (int position = end - 1; position > 0; position -= end - position < 3_000 ? 211 : 40_001) {
            assertReported(damage, file, position);
        }
        assertThat(open().isCorrupt()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotTakeOneByteOfDataForRemainingFiller(FileDamage damage) throws IOException {
        WriteAheadLog wal = open();
        int end = append(wal, 2);
        ByteBuffer syncedEnds = ByteBuffer.wrap(disk.bytes(ENDS));
        byte[] content = new byte[4_000];
        for (int i = 0; i < content.length; i++) {
            content[i] = (end + 12 + 37 + i) % 512 == 511 ? UnusedSpace.FILLER : (byte) 'x';
        }
        end += append(wal, content);
        WholeFiles.replace(disk, ENDS, syncedEnds);
        assertThat(disk.bytes(file(0))[511]).isEqualTo(UnusedSpace.FILLER);

        assertReported(damage, file(0), end - 10);
    }

    @Test
    void shouldAcceptAWriteThatLacksOnlyItsLastByte() throws IOException {
        WriteAheadLog wal = open();
        int end = append(wal, 2);
        ByteBuffer syncedEnds = ByteBuffer.wrap(disk.bytes(ENDS));
        end += append(wal, 2_000);
        WholeFiles.replace(disk, ENDS, syncedEnds);

        WholeFiles.replace(disk, file(0), ByteBuffer.wrap(disk.bytes(file(0))).put(end - 1, UnusedSpace.FILLER));

        assertThat(open().isCorrupt()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportDamageToLargeBlocksASecondBeforeAPowerLoss(FileDamage damage) throws IOException {
        WriteAheadLog wal = open();
        int end = append(wal, LARGE) + append(wal, LARGE) + append(wal, LARGE);
        scheduler.advance(WriteAheadLog.LENGTH_SYNC_DELAY);
        tasks.remove().run();
        assertThat(tasks).isEmpty();

        disk.crash();

        assertReported(damage, file(0), end - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldReportOneMissingFileAmongSeveralUntilItHasBeenReclaimed(int missing) throws IOException {
        WriteAheadLog wal = open(1);
        for (int i = 0; i < 3; i++) {
            append(wal, 2);
        }
        disk.crash();
        disk.delete(file(missing));

        assertThat(open().isCorrupt()).isTrue();
        assertThat(open().isCorrupt()).isTrue();
        open().reclaim();
        disk.crash();
        assertThat(open().isCorrupt()).isFalse();
    }

    @Test
    void shouldNotTakeATornWriteForDamage() {
        Seeds.check(300, seeds -> {
            disk = new FaultyFiles(seeds.seed());
            WriteAheadLog wal = open();
            disk.powerOffAt(seeds.between(1, 60));
            try {
                for (int i = 0; i < 20; i++) {
                    append(wal, seeds.oneIn(3) ? seeds.between(30_000, 90_000) : seeds.between(1, 2_000));
                }
            } catch (UncheckedIOException e) {
                // as planned
            }
            disk.crash();

            assertThat(open().isCorrupt()).isFalse();
        });
    }

    @Test
    void shouldReportAnEmptyFileBeforeAnUpgradeIsFinalized() throws IOException {
        level--;
        append(open(), 2);

        assertReported(FileDamage.CUT, file(0), 0);
        assertReported(FileDamage.ZERO_END, file(0), 0);
        assertThat(disk.exists(ENDS)).isFalse();
        assertThat(disk.bytes(file(0))).endsWith(0);
    }

    @Test
    void shouldKeepTheMarkerWhileAReplayedFileIsNeeded() throws IOException {
        level--;
        WriteAheadLog wal = open(1);
        append(wal, 2);
        GroupId broken = new GroupId(new UUID(9, 9));
        wal.appendNow(WalRecord.release(broken), () -> {});
        WriteAheadLog restarted = open();
        restarted.abandon(broken);
        restarted.reclaim();
        assertThat(disk.list(DIRECTORY)).hasSize(1);

        assertReported(FileDamage.DELETE, file(0), 0);
    }

    @Test
    void shouldStartAWitnessedFileWhenTheUpgradeIsFinalized() throws IOException {
        level--;
        WriteAheadLog wal = open();
        append(wal, 2);
        level++;
        int end = append(wal, 2);
        List.copyOf(tasks).forEach(Runnable::run);

        assertThat(disk.exists(ROOT.resolve("wal.in-use"))).isFalse();
        assertReported(FileDamage.FLIP, file(0), end - 1);
    }
}
