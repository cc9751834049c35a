package io.gq.simulation.machine;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import io.gq.simulation.world.SimulatedProcess;
import io.gq.simulation.world.World;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** A disk as a process sees it. A sync blocks the task before it takes effect, and a process that was killed changes nothing more. */
record TimedFiles(World world, StorageFiles files, SyncedMarks marks, LongSupplier syncNanos) implements StorageFiles {

    private StorageFiles changed() {
        world.current().ifPresent(SimulatedProcess::checkAlive);
        return files;
    }

    private void awaitSync() {
        world.current().orElseThrow().pause(Duration.ofNanos(syncNanos.getAsLong()));
    }

    @Override
    public StorageFile open(Path path) throws IOException {
        return new TimedFile(changed().open(path));
    }

    @Override
    public boolean exists(Path path) {
        return files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return files.isDirectory(path);
    }

    @Override
    public long modifiedMs(Path path) throws IOException {
        return files.modifiedMs(path);
    }

    @Override
    public List<Path> list(Path directory) throws IOException {
        return files.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        changed().createDirectories(directory);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        changed().createDirectory(directory);
    }

    @Override
    public void link(Path file, Path name) throws IOException {
        changed().link(file, name);
    }

    @Override
    public void delete(Path path) throws IOException {
        changed().delete(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        changed().rename(from, to);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        awaitSync();
        files.syncDirectory(directory);
    }

    private final class TimedFile implements StorageFile {

        private final StorageFile file;
        private List<Long> unsynced = new ArrayList<>();

        TimedFile(StorageFile file) {
            this.file = file;
        }

        @Override
        public int read(ByteBuffer to, long position) throws IOException {
            return file.read(to, position);
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            changed();
            ByteBuffer written = from.duplicate();
            file.write(from, position);
            marks.find(written, unsynced);
        }

        @Override
        public void force() throws IOException {
            List<Long> covered = unsynced;
            unsynced = new ArrayList<>();
            awaitSync();
            file.force();
            marks.synced(covered);
        }

        @Override
        public void truncate(long size) throws IOException {
            changed();
            file.truncate(size);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
