package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Values that are loaded in the background, each by one load at a time. A failure is kept for a while, because the reader that caused the
 * load has to return for it. Thread-safe; never blocks.
 */
final class RemoteReadCache<K, V> {

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FAILURE_KEPT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long FAILURE_REPORTED_NS = TimeUnit.MINUTES.toNanos(1);

    /** An unresponsive store fails a request only after minutes. The load continues, but its readers learn the cause before they time out. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(5);

    private static final String OVERDUE = "The object store has not responded within " + WAIT_MAX.toSeconds() + " s.";

    interface Loader<V> {
        /**
         * Returns a value for each key. May block, and reports a failure as a {@link BrokerException}.
         *
         * @param awaited whether a reader has needed one of the values so far
         */
        List<V> load(BooleanSupplier awaited);
    }

    private record Failure(BrokerException cause, long atNs) {}

    private final RemoteReadQueue queue;
    private final Scheduler scheduler;
    private final LongSupplier nanoClock;
    private final int entriesMax;
    private final Predicate<V> valid;

    // Guarded by this.
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<K, Failure> failures = new LinkedHashMap<>();
    private final Map<K, Load> loading = new HashMap<>();

    /** @param valid whether a value can still be used */
    RemoteReadCache(
            RemoteReadQueue queue, Scheduler scheduler, LongSupplier nanoClock, int entriesMax, Predicate<V> valid) {
        this.queue = queue;
        this.scheduler = scheduler;
        this.nanoClock = nanoClock;
        this.entriesMax = entriesMax;
        this.valid = valid;
    }

    /**
     * @throws NotLocalException if the value is being loaded
     * @throws RemoteReadException why its latest load failed, or that it is overdue
     */
    V get(K key, int bytes, Loader<V> loader) {
        Failure failure;
        synchronized (this) {
            V value = cached(key);
            if (value != null) {
                return value;
            }
            failure = failures.get(key);
        }
        long ageNs = failure == null ? Long.MAX_VALUE : nanoClock.getAsLong() - failure.atNs();
        CompletableFuture<Void> load = ageNs < RETRY_NS ? null : demand(key, bytes, loader);
        if (failure != null && ageNs < FAILURE_KEPT_NS) {
            throw new RemoteReadException(
                    failure.cause().code(), String.valueOf(failure.cause().getMessage()));
        }
        throw load == null
                ? new RemoteReadException(
                        ErrorCode.NOT_READY, "Too many reads are waiting for the object store; try again.")
                : new NotLocalException(load);
    }

    /** Whether the value is neither cached nor being loaded, and no load of it has failed. */
    synchronized boolean lacks(K key) {
        return cached(key) == null && !loading.containsKey(key) && !failures.containsKey(key);
    }

    /** Starts one load for all keys, if there is capacity and it {@linkplain #lacks lacks} them, and runs {@code then} if that succeeds. */
    void prefetch(List<K> keys, int bytes, Loader<V> loader, Runnable then) {
        Load load = new Load(keys, loader);
        synchronized (this) {
            if (!keys.stream().allMatch(this::lacks)) {
                return;
            }
            keys.forEach(key -> loading.put(key, load));
        }
        if (load.start(bytes, false)) {
            var unused = load.done.thenRun(then);
        }
    }

    /** Returns why a load of such a key failed within the last minute, or that it is overdue. */
    synchronized Optional<String> recentFailure(Predicate<K> keys) {
        long nowNs = nanoClock.getAsLong();
        failures.values().removeIf(failure -> nowNs - failure.atNs() > FAILURE_REPORTED_NS);
        return failures.entrySet().stream()
                .filter(failure -> keys.test(failure.getKey()))
                .findFirst()
                .map(failure -> failure.getValue().cause().getMessage())
                .or(() -> loading.entrySet().stream()
                        .filter(load -> load.getValue().overdue && keys.test(load.getKey()))
                        .findFirst()
                        .map(load -> OVERDUE));
    }

    synchronized void discard(K key, V value) {
        values.remove(key, value);
    }

    synchronized @Nullable V cached(K key) {
        V value = values.get(key);
        return value != null && valid.test(value) ? value : null;
    }

    /** Returns null if the queue has no capacity. */
    private @Nullable CompletableFuture<Void> demand(K key, int bytes, Loader<V> loader) {
        Load load;
        synchronized (this) {
            if (cached(key) != null) {
                return CompletableFuture.completedFuture(null);
            }
            Load running = loading.get(key);
            load = running != null ? running : new Load(List.of(key), loader);
            load.awaited = true;
            if (load.overdue) {
                throw new RemoteReadException(ErrorCode.NOT_READY, OVERDUE);
            }
            if (running != null) {
                return running.done;
            }
            loading.put(key, load);
        }
        return load.start(bytes, true) ? load.done : null;
    }

    private final class Load {
        final List<K> keys;
        final Loader<V> loader;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        volatile boolean awaited;
        volatile boolean overdue;

        Load(List<K> keys, Loader<V> loader) {
            this.keys = keys;
            this.loader = loader;
        }

        boolean start(int bytes, boolean demanded) {
            Scheduler.Cancellable timer = scheduler.after(WAIT_MAX, () -> {
                overdue = true;
                done.cancel(false);
            });
            var unused = done.whenComplete((result, failure) -> timer.cancel());
            if (queue.offer(bytes, demanded, this::run)) {
                return true;
            }
            synchronized (RemoteReadCache.this) {
                keys.forEach(loading::remove);
            }
            done.cancel(false); // a reader may have joined it
            return false;
        }

        private void run() {
            try {
                List<V> loaded = loader.load(() -> awaited);
                synchronized (RemoteReadCache.this) {
                    for (int i = 0; i < keys.size(); i++) {
                        loading.remove(keys.get(i));
                        failures.remove(keys.get(i));
                        put(values, keys.get(i), loaded.get(i));
                    }
                }
                done.complete(null);
            } catch (RuntimeException | OutOfMemoryError e) {
                fail(
                        e instanceof BrokerException known
                                ? known
                                : new BrokerException(
                                        ErrorCode.NOT_READY, "A read from the object store failed: " + e, e));
            }
        }

        private void fail(BrokerException cause) {
            synchronized (RemoteReadCache.this) {
                keys.forEach(loading::remove);
                if (keys.size() == 1) { // otherwise some of the values may be intact
                    put(failures, keys.get(0), new Failure(cause, nanoClock.getAsLong()));
                }
            }
            done.completeExceptionally(cause);
        }
    }

    private <T> void put(Map<K, T> map, K key, T value) {
        map.put(key, value);
        if (map.size() > entriesMax) {
            map.remove(map.keySet().iterator().next());
        }
    }
}
