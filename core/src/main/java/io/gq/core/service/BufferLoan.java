package io.gq.core.service;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds the pooled memory and the open files behind fetched batches. Other readers reuse that memory once the loan is closed, so its owner closes it only when
 * no thread or socket will read the batches again. Thread-safe.
 */
public final class BufferLoan implements AutoCloseable {

    private final List<Runnable> releases = new ArrayList<>();
    private boolean closed;

    /** Runs the action when the loan closes, or immediately if it is closed. */
    public void add(Runnable release) {
        synchronized (this) {
            if (!closed) {
                releases.add(release);
                return;
            }
        }
        release.run();
    }

    public synchronized boolean isEmpty() {
        return releases.isEmpty();
    }

    /** Harmless when repeated. */
    @Override
    public void close() {
        List<Runnable> due;
        synchronized (this) {
            closed = true;
            due = List.copyOf(releases);
            releases.clear();
        }
        due.forEach(Runnable::run);
    }
}
