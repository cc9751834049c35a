package io.gq.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.io.NioStorageFiles;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.testing.FaultyFiles;
import io.gq.testing.FileDamage;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
final class SyncedEndsTest {
    private static final Path ROOT = Path.of("/");
    private static final Path FILE = ROOT.resolve(SyncedEnds.NAME);

    private final FaultyFiles disk = new FaultyFiles(1);
    private int storedLevel = Feature.LEVEL_FIRST;
    private int level = Feature.SYNC_WITNESSES.level();

    private SyncedEnds read(StorageFiles files, Path directory) throws IOException {
        return SyncedEnds.read(files, directory, storedLevel, () -> level);
    }

    private static GroupId group(int number) {
        return new GroupId(new UUID(1, number));
    }

    private static boolean accepts(SyncedEnds ends, int group, long endIndex) {
        try {
            ends.checkIntact();
            ends.checkLog(group(group), endIndex);
            return true;
        } catch (DamagedReplicaException e) {
            return false;
        }
    }

    @Test
    void shouldStoreTheFormatOfFeatureLevel5() throws IOException {
        SyncedEnds ends = read(disk, ROOT);
        ends.raiseLog(group(2), 3);
        ends.setWalFile(new UUID(4, 5), 6);

        assertThat(disk.bytes(FILE)).hasSize(4096);
        assertThat(HexFormat.of().formatHex(disk.bytes(FILE), 0, 256))
                .isEqualTo(("00000001" + "67712d656e647300" + "0000000000000001" + "0000000000000040" + "c8d8ff3f")
                                .repeat(2)
                        + ("00000002" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0a85a599")
                                .repeat(2)
                        + ("00000003" + "0000000000000004" + "0000000000000005" + "0000000000000006" + "f3bb6fd0")
                                .repeat(2)
                        + ("0".repeat(56) + "f7c9c769").repeat(2));
    }

    @Test
    void shouldSurviveTheProcessWithoutASyncAndGrowWithTheGroups(@TempDir Path directory) throws IOException {
        StorageFiles files = new NioStorageFiles();
        try (SyncedEnds ends = read(files, directory)) {
            for (int group = 1; group <= 20_000; group++) {
                ends.raiseLog(group(group), group);
            }

            SyncedEnds next = read(files, directory);
            for (int group = 1; group <= 20_000; group++) {
                assertThat(accepts(next, group, group)).isTrue();
                assertThat(accepts(next, group, group - 1)).isFalse();
            }
        }
    }

    @Test
    void shouldReuseTheSlotsOfDeletedGroups() throws IOException {
        SyncedEnds ends = read(disk, ROOT);
        for (int group = 0; group < 1_000; group++) {
            ends.raiseLog(group(group), 5);
            ends.removeLog(group(group));
        }

        assertThat(disk.bytes(FILE)).hasSize(4096);
    }

    @Test
    void shouldFailOnlyTheLogThatNeedsANewSlotOnAFullDisk() throws IOException {
        SyncedEnds ends = read(disk, ROOT);
        for (int group = 1; group < 64; group++) {
            ends.raiseLog(group(group), 1);
        }
        disk.limitBytes(disk.usedBytes());

        assertThatThrownBy(() -> ends.raiseLog(group(64), 1)).hasMessageContaining("No space");
        ends.raiseLog(group(1), 2);
        ends.sync();

        assertThat(accepts(read(disk, ROOT), 1, 1)).isFalse();
    }

    @Test
    void shouldStoreTheEndsOfIdleGroupsOnlyOnceTheUpgradeIsFinalized() throws IOException {
        level = Feature.SYNC_WITNESSES.level() - 1;
        SyncedEnds ends = read(disk, ROOT);
        ends.raiseLog(group(1), 7);
        ends.sync();
        assertThat(disk.exists(FILE)).isFalse();

        level++;
        ends.raiseLog(group(2), 1);

        level = Feature.LEVEL_FIRST; // until a starting broker has read its metadata
        assertThat(read(disk, ROOT).isEnabled()).isTrue();
        assertThat(accepts(read(disk, ROOT), 1, 6)).isFalse();
    }

    @Test
    void shouldKnowWhatWasAcknowledgedSinceItOpenedALogInItsFirstRun() throws Exception {
        SyncedEnds ends = read(disk, ROOT);
        ends.openLog(group(1), 0, -1);
        assertThat(ends.acknowledgedEnd(group(1))).isZero();

        ends.raiseLog(group(1), 7);

        assertThat(ends.acknowledgedEnd(group(1))).isEqualTo(7);
    }

    @Test
    void shouldKnowWhatWasAcknowledgedOnlyIfTheEndsWereStored() throws IOException {
        level = Feature.SYNC_WITNESSES.level() - 1;
        SyncedEnds ends = read(disk, ROOT);
        ends.raiseLog(group(1), 7);
        assertThat(ends.acknowledgedEnd(group(1))).isEqualTo(SyncedEnds.UNKNOWN_END);

        level++;
        ends.sync();

        assertThat(read(disk, ROOT).acknowledgedEnd(group(1))).isEqualTo(7);
        assertThat(read(disk, ROOT).acknowledgedEnd(group(2))).isEqualTo(SyncedEnds.UNKNOWN_END);
    }

    @Test
    void shouldKeepTheEndOfAnOpenedLogAfterAPowerFailure() throws IOException, DamagedReplicaException {
        for (long endIndex = 2; endIndex < 40; endIndex += 2) {
            read(disk, ROOT).raiseLog(group(1), endIndex - 1); // by a process that died before its sync
            SyncedEnds ends = read(disk, ROOT);
            ends.openLog(group(1), endIndex - 1, -1);
            ends.openLog(group(2), endIndex, -1);

            disk.crash();

            assertThat(read(disk, ROOT).acknowledgedEnd(group(1))).isEqualTo(endIndex - 1);
            assertThat(read(disk, ROOT).acknowledgedEnd(group(2))).isEqualTo(endIndex);
        }
    }

    @Test
    void shouldVouchForALogThatWasOnlyAppendedTo() throws Exception {
        SyncedEnds ends = read(disk, ROOT);
        ends.openLog(group(1), 3, -1);
        ends.raiseLog(group(1), 7);

        assertThat(read(disk, ROOT).beginOpening(group(1))).isEqualTo(7);
        assertThat(read(disk, ROOT).beginOpening(group(1)))
                .as("after an opening that did not finish")
                .isNegative();
    }

    @Test
    void shouldNotVouchForALogThatWasCutOrReplaced() throws Exception {
        SyncedEnds ends = read(disk, ROOT);
        for (int group = 1; group <= 3; group++) {
            ends.openLog(group(group), 7, -1);
        }

        ends.lowerLog(group(1), 5);
        ends.lowerLog(group(2), 9); // entries beyond the recorded end
        ends.resetLog(group(3));

        for (int group = 1; group <= 3; group++) {
            assertThat(read(disk, ROOT).beginOpening(group(group))).isNegative();
        }
    }

    @Test
    void shouldNotOverwriteTheFileOfItsSuccessor() throws IOException {
        SyncedEnds closed = read(disk, ROOT);
        closed.raiseLog(group(1), 1);
        closed.close();
        read(disk, ROOT).raiseLog(group(1), 2);

        assertThatThrownBy(closed::sync).hasMessageContaining("closed");
        assertThat(accepts(read(disk, ROOT), 1, 1)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"FLIP", "ZERO_END", "CUT"})
    void shouldNeverLoseAnEndUnnoticed(FileDamage damage) throws IOException {
        read(disk, ROOT).raiseLog(group(1), 7);
        storedLevel = level;
        ByteBuffer intact = ByteBuffer.wrap(disk.bytes(FILE));
        for (int position = 0; position < 4 * EndSlot.BYTES; position++) {
            damage.apply(disk, FILE, position);

            SyncedEnds ends = read(disk, ROOT);
            assertThat(accepts(ends, 1, 6)).as("position %d", position).isFalse();
            assertThat(accepts(ends, 1, 7)).as("position %d", position).isEqualTo(damage == FileDamage.FLIP);
            WholeFiles.replace(disk, FILE, intact);
        }
    }

    @Test
    void shouldKeepACorruptFileUntilItsRepairIsAllowed() throws IOException {
        read(disk, ROOT).raiseLog(group(1), 7);
        storedLevel = level;
        FileDamage.CUT.apply(disk, FILE, 0);
        SyncedEnds ends = read(disk, ROOT);
        ends.raiseLog(group(1), 8);
        ends.sync();
        assertThat(disk.bytes(FILE)).isEmpty();

        ends.allowRepair();
        ends.sync();

        assertThat(accepts(read(disk, ROOT), 1, 8)).isTrue();
        assertThat(accepts(read(disk, ROOT), 1, 7)).isFalse();
    }

    @Test
    void shouldStayBetweenTheSyncedAndTheRealEndsThroughFailuresAndPowerLoss() {
        Seeds.check(200, seeds -> {
            FaultyFiles files = new FaultyFiles(seeds.seed());
            long[] real = new long[100];
            long[] synced = new long[real.length];
            for (int run = 0; run < 3; run++) {
                SyncedEnds ends = read(files, ROOT);
                files.powerOffAt(seeds.between(1, 200));
                for (int step = 0; step < 150; step++) {
                    change(seeds, files, ends, real, synced);
                }
                files.crash();

                SyncedEnds recovered = read(files, ROOT);
                for (int group = 0; group < real.length; group++) {
                    assertThat(accepts(recovered, group, real[group])).isTrue();
                    assertThat(synced[group] > 0 && accepts(recovered, group, synced[group] - 1))
                            .isFalse();
                }
            }
            assertThat(files.forcesAfterFailure()).isZero();
        });
    }

    private static void change(Seeds seeds, FaultyFiles files, SyncedEnds ends, long[] real, long[] synced) {
        int group = seeds.random().nextInt(real.length);
        if (seeds.oneIn(20)) {
            files.failForce(1);
        } else if (seeds.oneIn(20)) {
            files.failWrite(1);
        }
        try {
            if (seeds.oneIn(4)) {
                long kept = seeds.oneIn(2) ? 0 : real[group] / 2;
                synced[group] = Math.min(synced[group], kept);
                ends.lowerLog(group(group), kept);
                real[group] = kept;
            } else {
                real[group] += seeds.between(1, 9);
                ends.raiseLog(group(group), real[group]);
                if (seeds.oneIn(3)) {
                    ends.sync();
                    synced[group] = real[group];
                }
            }
        } catch (IOException | UncheckedIOException e) {
            // as planned
        }
    }
}
