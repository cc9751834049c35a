package io.gq.raft.disk;

import io.gq.core.io.StorageFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Syncs a directory that many groups change. Callers that arrive during one sync share the next. Thread-safe. */
public final class SharedDirectorySync {
    private final StorageFiles files;
    private final Path directory;
    private final AtomicLong requests = new AtomicLong();
    private long covered;

    public SharedDirectorySync(StorageFiles files, Path directory) {
        this.files = files;
        this.directory = directory;
    }

    /** Makes every change durable that preceded the call. */
    public void sync() throws IOException {
        long request = requests.incrementAndGet();
        synchronized (this) {
            if (covered < request) {
                long latest = requests.get();
                files.syncDirectory(directory);
                covered = latest;
            }
        }
    }
}
