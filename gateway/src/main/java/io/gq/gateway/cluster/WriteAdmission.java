package io.gq.gateway.cluster;

import io.gq.core.quota.ThrottledException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Starts writes no faster than the workers can finish them. Only a few are in the workers' queue at a time, so the later steps of running
 * writes, and all other requests, overtake the backlog. While that is long, the newest write goes first, because its client is the most
 * likely to still wait. Thread-safe.
 */
public final class WriteAdmission {
    static final int TURNS_MAX = 16;

    /** Writes that start together share their wake-ups and syncs. */
    static final int WRITES_PER_TURN = 8;

    static final int FULL_BACKLOG = 256;
    static final Duration BACKLOG = Duration.ofSeconds(1);
    static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private record Waiting(long sinceNanos, BooleanSupplier abandoned, CompletableFuture<Void> admitted) {}

    private final Executor workers;
    private final LongSupplier nanoTime;
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private int turns;

    public WriteAdmission(Executor workers, LongSupplier nanoTime) {
        this.workers = workers;
        this.nanoTime = nanoTime;
    }

    /**
     * Runs the write on a worker, or fails with THROTTLED without running it.
     *
     * @param abandoned whether the client has left
     */
    public <T> CompletableFuture<T> run(BooleanSupplier abandoned, Supplier<CompletableFuture<T>> write) {
        Waiting request = new Waiting(nanoTime.getAsLong(), abandoned, new CompletableFuture<>());
        CompletableFuture<T> result = request.admitted().thenCompose(none -> write.get());
        if (add(request)) {
            schedule();
        }
        return result;
    }

    /** As {@link #run}, but starts the write on {@code shortcut} if no other one is waiting to start. */
    public <T> CompletableFuture<T> runSmall(
            Executor shortcut, BooleanSupplier abandoned, Supplier<CompletableFuture<T>> write) {
        if (!takeOnlyTurn()) {
            return run(abandoned, write);
        }
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        CompletableFuture<T> result = admitted.thenCompose(none -> write.get());
        shortcut.execute(() -> {
            admitted.complete(null);
            if (continues()) {
                schedule();
            }
        });
        return result;
    }

    private synchronized boolean takeOnlyTurn() {
        boolean idle = turns == 0;
        turns += idle ? 1 : 0;
        return idle;
    }

    /** Whether the backlog is both long and old. A caller that then rejects a write by itself saves most of its cost. */
    public synchronized boolean isFull() {
        return waiting.size() >= FULL_BACKLOG && hasWaited(waiting.getFirst(), BACKLOG, nanoTime.getAsLong());
    }

    public static ThrottledException overloaded() {
        return new ThrottledException(
                "The broker is overloaded. Send fewer requests, or more records in each.", BACKLOG);
    }

    private synchronized boolean add(Waiting request) {
        waiting.add(request);
        boolean free = turns < TURNS_MAX;
        turns += free ? 1 : 0;
        return free;
    }

    private void schedule() {
        try {
            workers.execute(this::takeTurn);
        } catch (RejectedExecutionException e) { // the broker is stopping
            takeAll().forEach(request -> request.admitted().completeExceptionally(e));
        }
    }

    private synchronized List<Waiting> takeAll() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        turns--;
        return all;
    }

    private void takeTurn() {
        int started = 0;
        while (started < WRITES_PER_TURN && startNext()) {
            started++;
        }
        if (continues()) {
            schedule();
        }
    }

    private boolean startNext() {
        List<Waiting> rejected = new ArrayList<>();
        Waiting next;
        synchronized (this) {
            long now = nanoTime.getAsLong();
            while (!waiting.isEmpty() && isHopeless(waiting.getFirst(), now)) {
                rejected.add(waiting.removeFirst());
            }
            next = !waiting.isEmpty() && hasWaited(waiting.getFirst(), BACKLOG, now)
                    ? waiting.pollLast()
                    : waiting.pollFirst();
        }
        if (!rejected.isEmpty()) {
            ThrottledException overloaded = overloaded();
            rejected.forEach(request -> request.admitted().completeExceptionally(overloaded));
        }
        if (next != null) {
            next.admitted().complete(null);
        }
        return next != null;
    }

    /** A client may close its connection right after sending, so that alone does not drop a write. */
    private static boolean isHopeless(Waiting request, long now) {
        return hasWaited(request, WAIT_MAX, now)
                || (hasWaited(request, BACKLOG, now) && request.abandoned().getAsBoolean());
    }

    private static boolean hasWaited(Waiting request, Duration time, long now) {
        return now - request.sinceNanos() > time.toNanos();
    }

    private synchronized boolean continues() {
        boolean needed = !waiting.isEmpty();
        turns -= needed ? 0 : 1;
        return needed;
    }
}
