package io.gq.core.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells the changes of an open file that its owner made from those of other programs, by its modification time. It misses one between two
 * of the owner's changes that are less than {@link #QUIET_MS} apart. It reads the system clock, because the file system does. Thread-safe.
 */
final class FileChanges {
    /** Limits the system calls for a busy file. File systems advance their clocks in steps of up to this length. */
    private static final long QUIET_MS = 10;

    private final Path path;
    private int inProgress;
    private long explainedMs = System.currentTimeMillis();
    private long foreignChangeMs = Long.MIN_VALUE;

    FileChanges(Path path) {
        this.path = path;
    }

    /** The owner is about to change the file, which overwrites the evidence of earlier changes. */
    synchronized void begin() {
        if (inProgress == 0 && System.currentTimeMillis() - explainedMs >= QUIET_MS) {
            try {
                long unused = foreignChangeMs();
            } catch (IOException e) {
                foreignChangeMs = System.currentTimeMillis(); // an open file can be renamed, and the write must go on
            }
        }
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
