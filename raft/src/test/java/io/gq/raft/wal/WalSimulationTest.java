package io.gq.raft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.raft.disk.SyncedEnds;
import io.gq.testing.FaultyFiles;
import io.gq.testing.ManualScheduler;
import io.gq.testing.PowerLostException;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Groups are created, append with payloads, vote, roll, purge, truncate and reopen while writes fail and the power goes out in the middle of any of them. */
final class WalSimulationTest {
    private static final Path WAL = Path.of("/wal");

    @Test
    @Tag("simulation")
    void shouldKeepEveryAcknowledgedEntryAndVoteAndReviveNothing() {
        int[] replayed = new int[1];
        int runs = Seeds.scaled(400);
        Seeds.check(runs, seeds -> replayed[0] += new Simulation(seeds).run() ? 1 : 0);
        assertThat(replayed[0]).as("runs that depended on the replay").isGreaterThan(runs / 4);
    }

    private static final class Simulation {
        private final Seeds seeds;
        private final FaultyFiles disk;
        private final List<Runnable> tasks = new ArrayList<>();
        private final List<SimulatedGroupLog> groups = new ArrayList<>();
        private final int featureLevel;
        private WriteAheadLog wal;
        private long nanos;

        Simulation(Seeds seeds) throws IOException {
            this.seeds = seeds;
            this.disk = new FaultyFiles(seeds.seed());
            this.featureLevel = seeds.oneIn(2) ? Feature.SYNC_WITNESSES.level() : seeds.between(3, 4);
            this.wal = open();
            for (int i = 0; i < 4; i++) {
                groups.add(new SimulatedGroupLog(new GroupId(new UUID(1, i)), seeds, disk, wal));
            }
        }

        private WriteAheadLog open() throws IOException {
            return WriteAheadLog.open(new WriteAheadLog.Setup(
                    disk,
                    WAL,
                    SimulatedGroupLog::directory,
                    SimulatedGroupLog::payloadDirectory,
                    new RegistryFiles(disk),
                    SyncedEnds.read(disk, Path.of("/"), Feature.LEVEL_FIRST, () -> featureLevel),
                    () -> featureLevel,
                    6_000,
                    () -> nanos,
                    new ManualScheduler(),
                    tasks::add,
                    tasks::add,
                    tasks::add,
                    tasks::add));
        }

        /** Returns whether something acknowledged was missing from a group's own files before the replay. */
        boolean run() throws IOException, DamagedReplicaException {
            disk.powerOffAt(seeds.between(1, 400));
            for (int step = 0; step < 300; step++) {
                nanos += 100_000_000;
                step();
            }
            disk.crash();
            boolean incomplete = false;
            for (SimulatedGroupLog group : groups) {
                group.assertNoEntryWithoutPayload();
                incomplete |= !group.isComplete();
            }
            if (seeds.oneIn(3)) {
                crashDuringRecovery();
            }
            wal = open();
            assertThat(wal.isCorrupt()).isFalse();
            wal.reclaim();
            disk.crash();

            assertThat(disk.list(WAL)).isEmpty();
            SyncedEnds ends = SyncedEnds.read(disk, Path.of("/"), Feature.LEVEL_FIRST, () -> featureLevel);
            for (SimulatedGroupLog group : groups) {
                group.assertRecovered();
                group.assertEndIsRecorded(ends);
            }
            return incomplete;
        }

        private void crashDuringRecovery() throws IOException {
            disk.powerOffAt(seeds.between(1, 20));
            try {
                open().reclaim();
            } catch (PowerLostException | UncheckedIOException e) {
                // as planned
            } finally {
                disk.crash();
            }
        }

        private void step() {
            if (seeds.oneIn(40)) {
                boolean inWal = seeds.oneIn(2);
                if (seeds.oneIn(2)) {
                    disk.failForce(path -> path.startsWith(WAL) == inWal, 1);
                } else {
                    disk.failWrite(path -> path.startsWith(WAL) == inWal, 1);
                }
            }
            if (!tasks.isEmpty() && seeds.oneIn(3)) {
                runUntilPowerLoss(tasks.remove(seeds.random().nextInt(tasks.size())));
            } else {
                seeds.pick(groups).step();
            }
        }

        /** A disk without power also fails the calls that declare no exception. */
        private static void runUntilPowerLoss(Runnable task) {
            try {
                task.run();
            } catch (UncheckedIOException e) {
                assertThat(e).hasCauseInstanceOf(PowerLostException.class);
            }
        }
    }
}
