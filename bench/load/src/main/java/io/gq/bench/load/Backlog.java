package io.gq.bench.load;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Bounds the records that were sent but not read, so that the rate of unpaced producers is one that the readers sustain. Thread-safe. */
final class Backlog {

    static final int RECORDS_MAX = 5_000;

    private static final long CHECK_MS = 100;

    private final Semaphore room = new Semaphore(RECORDS_MAX);

    /** Takes the room for one record. Returns false if none became free for a short time. */
    boolean tryAdd() {
        try {
            return room.tryAcquire(CHECK_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadFailure("The load was interrupted.", e);
        }
    }

    void read() {
        room.release();
    }
}
