package io.gq.raft.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/** Syncs a directory that many groups change. Callers that arrive during one sync share the next. Thread-safe. */
public final class SharedDirectorySync {
    private final Path directory;
    private final AtomicLong requests = new AtomicLong();
    private long covered;

    public SharedDirectorySync(Path directory) {
        this.directory = directory;
    }

    /** Makes every change durable that preceded the call. */
    public void sync() throws IOException {
        long request = requests.incrementAndGet();
        synchronized (this) {
            if (covered < request) {
                long latest = requests.get();
                Directories.sync(directory);
                covered = latest;
            }
        }
    }
}
