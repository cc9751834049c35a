package io.gq.simulation.machine;

import io.gq.core.io.StorageFile;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.World;
import io.gq.testing.FaultyFiles;
import io.gq.testing.FileDamage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Damages one file at rest. Nothing happens on a machine without power. */
record DiskDamage(World world, SimulatedDisk disk) {

    private interface Harm {
        void apply(Path file, int usedBytes) throws IOException;
    }

    /** Flips one bit of a segment. Some flips aim at the first base offset, which no batch's CRC covers. */
    void rot() {
        damage(file -> file.toString().endsWith(".log"), (segment, end) -> {
            int position = world.random().nextInt(Draw.oneIn(world.random(), 4) ? Math.min(end, Long.BYTES) : end);
            world.trace().note("FAULT", "a bit flips at position " + position + " of " + segment);
            disk.faults().flipBit(segment, position, world.random().nextInt(Byte.SIZE));
        });
    }

    /** Changes, cuts or deletes any file of a Raft server. Half of the damage hits the write-ahead log, and half of it the end of a file. */
    void damageRaftFile() {
        String kind = world.random().nextBoolean() ? "/wal/" : "/raft";
        damage(file -> file.toString().contains(kind), (path, end) -> {
            FileDamage how = Draw.oneOf(world.random(), List.of(FileDamage.values()));
            int position = end - 1 - world.random().nextInt(world.random().nextBoolean() ? end : Math.min(end, 300));
            world.trace().note("FAULT", how + " at position " + position + " of " + end + " in " + path);
            how.apply(disk.faults(), path, position);
            if (how == FileDamage.DELETE) {
                disk.faults().syncDirectory(path.getParent());
            } else {
                try (StorageFile file = disk.faults().open(path)) {
                    file.force();
                }
            }
        });
    }

    private void damage(Predicate<Path> which, Harm harm) {
        try {
            List<Path> files = new ArrayList<>();
            collect(disk.faults(), SimulatedDisk.DATA, files);
            files.removeIf(which.negate());
            if (!files.isEmpty()) {
                Path file = Draw.oneOf(world.random(), files);
                int used = usedBytes(disk.faults().bytes(file));
                if (used > 0) {
                    disk.excuseCorruption();
                    harm.apply(file, used);
                }
            }
        } catch (IOException | UncheckedIOException e) {
            world.trace().note("FAULT", "the disk cannot be damaged now: " + e.getMessage());
        }
    }

    private static void collect(FaultyFiles disk, Path directory, List<Path> files) throws IOException {
        for (Path name : disk.list(directory)) {
            Path path = directory.resolve(name);
            if (disk.isDirectory(path)) {
                collect(disk, path, files);
            } else {
                files.add(path);
            }
        }
    }

    /** Preallocated space is left alone, or most damage would hit nothing. */
    private static int usedBytes(byte[] bytes) {
        int end = bytes.length;
        while (end > 1 && bytes[end - 2] == bytes[bytes.length - 1]) {
            end--;
        }
        return end;
    }
}
