package io.gq.simulation.machine;

import io.gq.broker.config.StorageConfig;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.data.NodeDisk;
import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.core.store.StateStore;
import io.gq.simulation.world.World;
import io.gq.testing.FaultyFiles;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;

/** A machine's disk, which outlives its processes: the files and the state store share its faults. */
public final class SimulatedDisk implements NodeDisk {

    public static final Path DATA = Path.of("/data");

    private static final long SYNC_NANOS = 4_000_000;
    private static final long FREE_BYTES = 1L << 40;

    /** On some machines only: closing a file syncs it, which would hide a sync that is missing. */
    private static final int FEW_OPEN_FILES = 8;

    enum Space {
        AMPLE,
        /** The broker rejects records, but every write still succeeds. */
        BELOW_RESERVE,
        NONE
    }

    private final World world;
    private final FaultyFiles files;
    private final StorageFiles timed;
    private final int openFilesMax;
    private MemoryStateStore store = new MemoryStateStore();
    private Space space = Space.AMPLE;
    private long stalledUntilNanos;
    private long syncDelayNanos;
    private boolean mayBeCorrupt;
    private long boot;

    SimulatedDisk(World world, SyncedMarks marks, Runnable onPowerOff) {
        this.world = world;
        long seed = world.random().nextLong();
        this.files = new FaultyFiles(seed);
        this.openFilesMax = seed % 4 == 0 ? FEW_OPEN_FILES : Integer.MAX_VALUE;
        this.timed = new TimedFiles(world, files, marks, this::syncNanos);
        files.onPowerOff(onPowerOff);
    }

    /** Loses any part of what was not synced. */
    void reboot() {
        files.crash();
        boot++;
    }

    void space(Space left) {
        space = left;
        files.limitBytes(left == Space.NONE ? files.usedBytes() : Long.MAX_VALUE);
        store.failFlushes(left == Space.NONE);
    }

    void stall(Duration duration) {
        stalledUntilNanos = world.nowNanos() + duration.toNanos();
    }

    /** Adds up to this much to each sync. */
    void delaySyncs(long nanos) {
        syncDelayNanos = nanos;
    }

    void failStore() {
        store.fail(new IOException("state store: Input/output error"));
    }

    /** From now on, it is no fault of the broker if a replica on this disk is found corrupt. */
    void excuseCorruption() {
        mayBeCorrupt = true;
    }

    public boolean mayBeCorrupt() {
        return mayBeCorrupt;
    }

    /** Ends all planned and lasting failures of writes. */
    void repair() {
        files.cancelFaults();
        store.fail(null);
    }

    @Override
    public StorageFiles files() {
        return timed;
    }

    @Override
    public int openFilesMax() {
        return openFilesMax;
    }

    FaultyFiles faults() {
        return files;
    }

    @Override
    public void createPrivate(Path directory) throws IOException {
        files.createDirectories(directory);
    }

    /** A machine runs one broker at a time. */
    @Override
    public Lock lock(Path directory) {
        return () -> {};
    }

    /** A partition's directory has no subdirectories. */
    @Override
    public void syncTree(Path directory) throws IOException {
        if (files.exists(directory)) {
            for (Path name : files.list(directory)) {
                try (StorageFile file = files.open(directory.resolve(name))) {
                    file.force();
                }
            }
            files.syncDirectory(directory);
        }
    }

    @Override
    public DiskGuard.Disk space(Path directory) {
        return new DiskGuard.Disk() {
            @Override
            public long freeBytes() {
                return space == Space.AMPLE ? FREE_BYTES : 0;
            }

            @Override
            public void probe() throws IOException {
                if (space == Space.NONE) {
                    throw new IOException("No space left on device");
                }
            }
        };
    }

    @Override
    public Optional<String> bootId() {
        return Optional.of("boot-" + boot);
    }

    @Override
    public StateStore openStore(Path directory, StorageConfig config, LongSupplier nanoClock) {
        store = store.crash(world.random());
        store.failFlushes(space == Space.NONE);
        return store;
    }

    private long syncNanos() {
        return Math.max(0, stalledUntilNanos - world.nowNanos()) + world.latencyNanos(SYNC_NANOS + syncDelayNanos);
    }

    /** A replica found its files corrupt, which only certain faults of the disk may cause. */
    public void damaged(String what) {
        world.trace().reached("disk: a corrupt replica was found");
        if (!mayBeCorrupt) {
            world.fail(
                    new AssertionError("A replica is corrupt although its disk lost nothing that was synced: " + what));
        }
    }
}
