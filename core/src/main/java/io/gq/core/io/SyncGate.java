package io.gq.core.io;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Lets few syncs be under way at a time, in the order they come. Linux' writeback throttling admits a handful of buffered writes to a
 * device at a time, and a sync writes buffered: where hundreds of threads sync, they wait there for each other, each woken one in need
 * of a processor before the next can go: with 300 busy partitions a sync took 0.7 s. Those who wait here hold nothing of the kernel's.
 * Safe for use by many threads; not reentrant.
 */
public final class SyncGate {

    /** An action that syncs. */
    @FunctionalInterface
    public interface Sync {
        void run() throws IOException;
    }

    private final Semaphore free;
    private final LongSupplier nanoClock;
    private final LongConsumer durations;

    /** Creates a gate that measures nothing. */
    public SyncGate(int syncsMax) {
        this(syncsMax, () -> 0, nanos -> {});
    }

    /**
     * @param syncsMax syncs in flight, at least 1
     * @param durations receives the nanoseconds of each sync, without its wait for a turn
     */
    public SyncGate(int syncsMax, LongSupplier nanoClock, LongConsumer durations) {
        this.nanoClock = nanoClock;
        this.durations = durations;
        if (syncsMax < 1) {
            throw new IllegalArgumentException("syncsMax: " + syncsMax + " (expected: >= 1)");
        }
        free = new Semaphore(syncsMax, true);
    }

    public void pass(Sync sync) throws IOException {
        long enteredNanos = enter();
        try {
            sync.run();
        } finally {
            leave(enteredNanos);
        }
    }

    /** Measures a sync that neither waits for a turn nor takes one. */
    public void bypass(Sync sync) throws IOException {
        long startNanos = nanoClock.getAsLong();
        try {
            sync.run();
        } finally {
            durations.accept(nanoClock.getAsLong() - startNanos);
        }
    }

    /** Waits for a turn, whatever interrupts; {@link #leave} must follow with the returned time. */
    public long enter() {
        free.acquireUninterruptibly();
        return nanoClock.getAsLong();
    }

    /** Ends a turn without measuring it. */
    public void leave() {
        free.release();
    }

    public void leave(long enteredNanos) {
        free.release();
        durations.accept(nanoClock.getAsLong() - enteredNanos);
    }
}
