package io.gq.core.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells the changes of an open file that its owner made from those of other programs, by its modification time. It misses one that the owner's
 * next change follows. It reads the system clock, because the file system does. Thread-safe.
 */
final class FileChanges {
    private final Path path;
    private int inProgress;
    private long explainedMs = System.currentTimeMillis();
    private long foreignChangeMs = Long.MIN_VALUE;

    FileChanges(Path path) {
        this.path = path;
    }

    /** The owner is about to change the file. */
    synchronized void begin() {
        inProgress++;
    }

    synchronized void end() {
        inProgress--;
        explainedMs = System.currentTimeMillis();
    }

    /** Returns when another program's change was last noticed, or {@code Long.MIN_VALUE}. */
    long foreignChangeMs() throws IOException {
        long modifiedMs = Files.getLastModifiedTime(path).toMillis();
        synchronized (this) {
            if (inProgress == 0 && modifiedMs > explainedMs) {
                explainedMs = modifiedMs;
                foreignChangeMs = System.currentTimeMillis();
            }
            return foreignChangeMs;
        }
    }
}
