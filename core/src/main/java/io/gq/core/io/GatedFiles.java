package io.gq.core.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Files whose syncs pass a gate, and whose changes are tracked while they are outstanding. */
public final class GatedFiles implements StorageFiles {

    private final StorageFiles files;
    private final SyncGate gate;
    private final DiskCalls calls;
    private final Predicate<Path> exempt;

    /** For a caller that does not watch the outstanding calls. */
    public GatedFiles(StorageFiles files, SyncGate gate) {
        this(files, gate, new DiskCalls(() -> 0));
    }

    public GatedFiles(StorageFiles files, SyncGate gate, DiskCalls calls) {
        this(files, gate, calls, path -> false);
    }

    /** @param exempt selects the files and directories whose syncs do not wait at the gate */
    public GatedFiles(StorageFiles files, SyncGate gate, DiskCalls calls, Predicate<Path> exempt) {
        this.files = files;
        this.gate = gate;
        this.calls = calls;
        this.exempt = exempt;
    }

    @Override
    public StorageFile open(Path path) throws IOException {
        Object call = calls.begin(); // it may create the file
        try {
            return new GatedFile(files.open(path), passage(path), calls);
        } finally {
            calls.end(call);
        }
    }

    @Override
    public StorageFile openUncached(Path path) throws IOException {
        return files.openUncached(path); // only read
    }

    @Override
    public StorageFile openMapped(Path path) throws IOException {
        return new GatedFile(files.openMapped(path), passage(path), calls);
    }

    @Override
    public byte[] readAll(Path path) throws IOException {
        return files.readAll(path);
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
        calls.run(() -> files.createDirectories(directory));
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        calls.run(() -> files.createDirectory(directory));
    }

    @Override
    public void link(Path file, Path name) throws IOException {
        calls.run(() -> files.link(file, name));
    }

    @Override
    public void delete(Path path) throws IOException {
        calls.run(() -> files.delete(path));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        calls.run(() -> files.rename(from, to));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        passage(directory).pass(() -> calls.run(() -> files.syncDirectory(directory)));
    }

    private Passage passage(Path path) {
        return exempt.test(path) ? gate::bypass : gate::pass;
    }

    private interface Passage {
        void pass(SyncGate.Sync sync) throws IOException;
    }

    private record GatedFile(StorageFile file, Passage passage, DiskCalls calls) implements StorageFile {
        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            return file.read(dst, position);
        }

        @Override
        public void write(ByteBuffer src, long position) throws IOException {
            calls.run(() -> file.write(src, position));
        }

        @Override
        public void force() throws IOException {
            passage.pass(() -> calls.run(file::force));
        }

        @Override
        public void truncate(long size) throws IOException {
            calls.run(() -> file.truncate(size));
        }

        @Override
        public @Nullable FileChannel openForSending(long unchangedSinceMs) throws IOException {
            return file.openForSending(unchangedSinceMs);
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
