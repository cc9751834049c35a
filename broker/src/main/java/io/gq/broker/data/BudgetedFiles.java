package io.gq.broker.data;

import io.gq.core.io.StorageFile;
import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps about a fixed number of files open, however many its callers hold. It closes those that were not used lately, and opens them again on
 * their next use, so that a caller cannot tell:
 *
 * <ul>
 *   <li>A file is synced before it is closed, because a later descriptor might not learn that writing it back has failed.
 *   <li>A file that is deleted or renamed through this object stays open, because its name no longer leads to it.
 * </ul>
 *
 * <p>Thread-safe. Lock order: a file's lock, then this object's monitor, which is never held while the disk is busy.
 */
public final class BudgetedFiles implements StorageFiles {
    /** How many files are passed over in search of one that is unused and needs no sync. */
    private static final int SEARCH_MAX = 32;

    private final StorageFiles files;
    private final int openMax;

    /** Those that can be closed, in the order in which they are considered. */
    private final Set<Handle> closable = new LinkedHashSet<>();

    /** Those that are found by their name, open or not. */
    private final Map<Path, List<Handle>> named = new HashMap<>();

    /** Whether the last search for room ended over the budget, which leaves the rest to the next writer. */
    private volatile boolean exceeded;

    public BudgetedFiles(StorageFiles files, int openMax) {
        if (openMax < 1) {
            throw new IllegalArgumentException("openMax: " + openMax + " (expected: >= 1)");
        }
        this.files = files;
        this.openMax = openMax;
    }

    @Override
    public StorageFile open(Path path) throws IOException {
        Handle handle = new Handle(path, files.open(path));
        synchronized (this) {
            named.computeIfAbsent(path, name -> new ArrayList<>(1)).add(handle);
            closable.add(handle);
        }
        makeRoom(false);
        return handle;
    }

    /**
     * Gives up on files that are in use, so the budget can be exceeded by the number of calls in progress.
     *
     * @param maySync true only for a writer: other threads may be interrupted, which would close the file that they sync
     */
    private void makeRoom(boolean maySync) {
        for (int passed = 0; passed <= 2 * SEARCH_MAX; ) {
            Handle candidate = nextCandidate();
            if (candidate == null) {
                return;
            }
            passed += candidate.tryRelease(passed >= SEARCH_MAX, maySync) ? 0 : 1;
        }
    }

    private synchronized @Nullable Handle nextCandidate() {
        exceeded = closable.size() > openMax;
        if (!exceeded) {
            return null;
        }
        Iterator<Handle> oldest = closable.iterator();
        Handle candidate = oldest.next();
        oldest.remove();
        closable.add(candidate);
        return candidate;
    }

    private synchronized void opened(Handle handle) {
        closable.add(handle);
    }

    private synchronized void released(Handle handle) {
        closable.remove(handle);
    }

    private synchronized void forget(Handle handle) {
        closable.remove(handle);
        named.computeIfPresent(handle.path, (name, handles) -> {
            handles.remove(handle);
            return handles.isEmpty() ? null : handles;
        });
    }

    private void keepOpen(Path path, boolean isDirectory) throws IOException {
        List<Handle> losingName = new ArrayList<>(0);
        synchronized (this) {
            if (isDirectory) {
                named.forEach((name, handles) -> losingName.addAll(name.startsWith(path) ? handles : List.of()));
            } else {
                losingName.addAll(named.getOrDefault(path, List.of()));
            }
        }
        for (Handle handle : losingName) {
            handle.keepOpen();
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        keepOpen(path, false);
        files.delete(path);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        keepOpen(from, files.isDirectory(from));
        keepOpen(to, false);
        files.rename(from, to);
    }

    @Override
    public StorageFile openUncached(Path path) throws IOException {
        return files.openUncached(path);
    }

    @Override
    public StorageFile openMapped(Path path) throws IOException {
        return files.openMapped(path);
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
        files.createDirectories(directory);
    }

    @Override
    public void createDirectory(Path directory) throws IOException {
        files.createDirectory(directory);
    }

    @Override
    public void link(Path file, Path name) throws IOException {
        files.link(file, name);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        files.syncDirectory(directory);
    }

    private final class Handle implements StorageFile {
        private final Path path;
        private final ReentrantLock lock = new ReentrantLock();

        // Guarded by the lock.
        private @Nullable StorageFile file;
        private int calls;
        private boolean used = true;
        private boolean kept;
        private boolean closed;
        private long changes;
        private long syncedChanges;

        /** Of a sync that the caller did not ask for. What it has written may be lost, so it must not write or sync any more. */
        private @Nullable IOException failure;

        Handle(Path path, StorageFile file) {
            this.path = path;
            this.file = file;
        }

        private StorageFile begin(boolean changing) throws IOException {
            StorageFile open;
            boolean reopened;
            lock.lock();
            try {
                if (changing && failure != null) {
                    throw new IOException(path + ": an earlier sync failed: " + failure.getMessage(), failure);
                }
                reopened = file == null;
                open = file();
                calls++;
                used = true;
            } finally {
                lock.unlock();
            }
            if (reopened || (changing && exceeded)) {
                makeRoom(changing);
            }
            return open;
        }

        private StorageFile file() throws IOException {
            if (closed) {
                throw new ClosedChannelException();
            }
            if (file == null) {
                if (!files.exists(path)) {
                    throw new NoSuchFileException(path.toString()); // opening would create it empty
                }
                file = files.open(path);
                opened(this);
            }
            return file;
        }

        private void end(boolean changed) {
            lock.lock();
            try {
                calls--;
                changes += changed ? 1 : 0;
            } finally {
                lock.unlock();
            }
        }

        /** @param urgent whether to close it even if it was used lately or needs a sync */
        boolean tryRelease(boolean urgent, boolean maySync) {
            if (!lock.tryLock()) {
                return false;
            }
            try {
                boolean unsynced = changes > syncedChanges;
                boolean wanted = used || unsynced;
                used = false;
                StorageFile open = file;
                if (open == null || calls > 0 || kept || (wanted && !urgent) || (unsynced && !maySync)) {
                    return false;
                }
                file = null;
                released(this);
                syncAndClose(open);
                return true;
            } finally {
                lock.unlock();
            }
        }

        private void syncAndClose(StorageFile open) {
            try (open) {
                if (changes > syncedChanges && failure == null) {
                    open.force();
                }
            } catch (IOException e) {
                failure = e;
            }
            syncedChanges = changes;
        }

        void keepOpen() throws IOException {
            lock.lock();
            try {
                if (!closed && (file != null || files.exists(path))) {
                    StorageFile unused = file();
                    kept = true;
                    forget(this);
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public int read(ByteBuffer dst, long position) throws IOException {
            StorageFile open = begin(false);
            try {
                return open.read(dst, position);
            } finally {
                end(false);
            }
        }

        @Override
        public @Nullable FileChannel openForSending(long unchangedSinceMs) throws IOException {
            StorageFile open = begin(false);
            try {
                return open.openForSending(unchangedSinceMs);
            } finally {
                end(false);
            }
        }

        @Override
        public long size() throws IOException {
            StorageFile open = begin(false);
            try {
                return open.size();
            } finally {
                end(false);
            }
        }

        @Override
        public void write(ByteBuffer src, long position) throws IOException {
            StorageFile open = begin(true);
            try {
                open.write(src, position);
            } finally {
                end(true);
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            StorageFile open = begin(true);
            try {
                open.truncate(size);
            } finally {
                end(true);
            }
        }

        @Override
        public void force() throws IOException {
            StorageFile open = begin(true);
            try {
                long covered = markSynced(0);
                open.force();
                markSynced(covered);
            } finally {
                end(false);
            }
        }

        /** Returns the number of changes so far. */
        private long markSynced(long covered) {
            lock.lock();
            try {
                syncedChanges = Math.max(syncedChanges, covered);
                return changes;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() throws IOException {
            lock.lock();
            try (StorageFile unused = file) {
                closed = true;
                file = null;
                forget(this);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public String toString() {
            return path.toString();
        }
    }
}
