package io.gq.partition.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Values that are loaded in the background, each by one load at a time. A failure is kept for a while, because the reader that caused the
 * load has to return for it. Thread-safe; never blocks.
 */
final class LoadCache<K, V> {

    private static final int ENTRIES_MAX = 8_192;
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FAILURE_KEPT_NS = TimeUnit.SECONDS.toNanos(10);

    private record Failure(BrokerException cause, long atNs) {}

    private final LoadQueue queue;
    private final LongSupplier nanoClock;
    private final Predicate<V> valid;

    // Guarded by this.
    private final Map<K, V> values = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<K, Failure> failures = new LinkedHashMap<>();
    private final Map<K, CompletableFuture<Void>> loading = new HashMap<>();

    /** @param valid whether a value can still be used */
    LoadCache(LoadQueue queue, LongSupplier nanoClock, Predicate<V> valid) {
        this.queue = queue;
        this.nanoClock = nanoClock;
        this.valid = valid;
    }

    /**
     * @param loader may block, and reports a failure as a {@link BrokerException}
     * @throws NotLocalException if the value is being loaded
     * @throws RemoteReadException why its latest load failed
     */
    V get(K key, int bytes, Supplier<V> loader) {
        Failure failure;
        synchronized (this) {
            V value = cached(key);
            if (value != null) {
                return value;
            }
            failure = failures.get(key);
        }
        long ageNs = failure == null ? Long.MAX_VALUE : nanoClock.getAsLong() - failure.atNs();
        CompletableFuture<Void> load = ageNs < RETRY_NS ? null : load(key, bytes, true, loader);
        if (failure != null && ageNs < FAILURE_KEPT_NS) {
            throw new RemoteReadException(
                    failure.cause().code(), String.valueOf(failure.cause().getMessage()));
        }
        throw load == null
                ? new RemoteReadException(
                        ErrorCode.NOT_READY, "Too many reads are waiting for the object store; try again.")
                : new NotLocalException(load);
    }

    /** Returns the value if it is cached. Otherwise it starts a load if there is capacity, and runs {@code then} if that succeeds. */
    @Nullable
    V prefetch(K key, int bytes, Supplier<V> loader, Runnable then) {
        synchronized (this) {
            V value = cached(key);
            if (value != null || loading.containsKey(key) || failures.containsKey(key)) {
                return value;
            }
        }
        CompletableFuture<Void> load = load(key, bytes, false, loader);
        if (load != null) {
            var unused = load.thenRun(then);
        }
        return null;
    }

    synchronized void discard(K key, V value) {
        values.remove(key, value);
    }

    private @Nullable V cached(K key) {
        V value = values.get(key);
        return value != null && valid.test(value) ? value : null;
    }

    /** Returns null if the queue has no capacity. */
    private @Nullable CompletableFuture<Void> load(K key, int bytes, boolean demanded, Supplier<V> loader) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (this) {
            if (cached(key) != null) {
                return CompletableFuture.completedFuture(null);
            }
            CompletableFuture<Void> running = loading.putIfAbsent(key, done);
            if (running != null) {
                return running;
            }
        }
        if (queue.offer(bytes, demanded, () -> run(key, loader, done))) {
            return done;
        }
        synchronized (this) {
            loading.remove(key);
        }
        done.cancel(false); // a reader may have joined it
        return null;
    }

    private void run(K key, Supplier<V> loader, CompletableFuture<Void> done) {
        try {
            V value = loader.get();
            synchronized (this) {
                loading.remove(key);
                failures.remove(key);
                put(values, key, value);
            }
            done.complete(null);
        } catch (RuntimeException | OutOfMemoryError e) {
            BrokerException cause = e instanceof BrokerException known
                    ? known
                    : new BrokerException(ErrorCode.NOT_READY, "A read from the object store failed: " + e, e);
            synchronized (this) {
                loading.remove(key);
                put(failures, key, new Failure(cause, nanoClock.getAsLong()));
            }
            done.completeExceptionally(cause);
        }
    }

    private static <K, T> void put(Map<K, T> map, K key, T value) {
        map.put(key, value);
        if (map.size() > ENTRIES_MAX) {
            map.remove(map.keySet().iterator().next());
        }
    }
}
