package io.gq.simulation.cluster;

import io.gq.broker.config.StorageConfig;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.data.NodeDisk;
import io.gq.core.io.StorageFile;
import io.gq.core.store.StateStore;
import io.gq.simulation.raft.LogDisk;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.World;
import io.gq.testing.FaultyFiles;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;

/** A machine's disk, which outlives its processes: files, the state store and the Raft logs share its faults. */
final class SimulatedDisk implements NodeDisk, LogDisk {

    private static final long SYNC_NANOS = 4_000_000;
    private static final long FREE_BYTES = 1L << 40;
    private static final Path PARTITIONS = Path.of(ClusterSettings.DATA_DIR, "partitions");

    /** A Raft log is preallocated, so it survives some writes on a full disk. */
    private static final int FULL_LOG_FAILS_ONE_IN = 3;

    enum Space {
        AMPLE,
        /** The broker rejects records, but every write still succeeds. */
        BELOW_RESERVE,
        NONE
    }

    private final World world;
    private final FaultyFiles files;
    private MemoryStateStore store = new MemoryStateStore();
    private Space space = Space.AMPLE;
    private long stalledUntilNanos;
    private int logWritesUntilFailure;
    private boolean mayBeCorrupt;
    private long boot;

    SimulatedDisk(World world, Runnable onPowerOff) {
        this.world = world;
        this.files = new FaultyFiles(world.random().nextLong());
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

    void failLogWrite(int nth) {
        logWritesUntilFailure = nth;
    }

    void failStore() {
        store.fail(new IOException("state store: Input/output error"));
    }

    /** From now on, it is no fault of the broker if a replica on this disk is found corrupt. */
    void excuseCorruption() {
        mayBeCorrupt = true;
    }

    /** Flips one bit of a segment, if the disk has one. */
    void rot() {
        try {
            List<Path> segments = new ArrayList<>();
            for (Path partition : files.list(PARTITIONS)) {
                Path directory = PARTITIONS.resolve(partition);
                files.list(directory).stream()
                        .filter(name -> name.toString().endsWith(".log"))
                        .map(directory::resolve)
                        .forEach(segments::add);
            }
            if (!segments.isEmpty()) {
                Path segment = segments.get(world.random().nextInt(segments.size()));
                flipBit(segment);
            }
        } catch (IOException poweredOff) {
            world.trace().note("FAULT", "nothing rots on a machine without power");
        }
    }

    /** Preallocated zeros are left alone, or most flips would hit nothing. Some flips aim at the first base offset, which no batch's CRC covers. */
    private void flipBit(Path segment) {
        byte[] bytes = files.bytes(segment);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--;
        }
        if (end > 0) {
            int position = world.random().nextInt(Draw.oneIn(world.random(), 4) ? Math.min(end, Long.BYTES) : end);
            world.trace().note("FAULT", "a bit flips at position " + position + " of " + segment);
            excuseCorruption();
            files.flipBit(segment, position, world.random().nextInt(Byte.SIZE));
        }
    }

    /** Ends all planned and lasting failures of writes. */
    void repair() {
        logWritesUntilFailure = 0;
        files.cancelFaults();
        store.fail(null);
    }

    @Override
    public FaultyFiles files() {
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
                write();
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

    @Override
    public void write() throws IOException {
        if (logWritesUntilFailure > 0 && --logWritesUntilFailure == 0) {
            throw new IOException("Input/output error");
        }
        if (space == Space.NONE && world.random().nextInt(FULL_LOG_FAILS_ONE_IN) == 0) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public long syncNanos() {
        return Math.max(0, stalledUntilNanos - world.nowNanos()) + world.latencyNanos(SYNC_NANOS);
    }

    @Override
    public void damaged(String what) {
        world.trace().reached("disk: a corrupt replica was found");
        if (!mayBeCorrupt) {
            world.fail(
                    new AssertionError("A replica is corrupt although its disk lost nothing that was synced: " + what));
        }
    }
}
