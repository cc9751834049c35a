package io.gq.partition.table;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The heap budget that all row tables of a broker share. Half is for changes that await a checkpoint; the other half is for cached rows and
 * for the changes that snapshots and verifications hold on to. Sizes are estimates that include object overhead. Thread-safe.
 */
public final class TableMemory {

    /** Evicting this fraction at a time amortizes the search for the largest cache. */
    private static final int EVICTION_STEPS = 256;

    private final long halfBytes;
    private final Set<RowCache> caches = ConcurrentHashMap.newKeySet();
    private final AtomicLong changed = new AtomicLong();
    private final AtomicLong cached = new AtomicLong();
    private final AtomicLong frozen = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final Runnable cacheMissed;

    /** @param cacheMissed called for each read from the state store */
    public TableMemory(long bytes, Runnable cacheMissed) {
        this.halfBytes = bytes / 2;
        this.cacheMissed = cacheMissed;
    }

    /** Returns a budget for a table that is not part of a running broker. */
    public static TableMemory standalone() {
        return new TableMemory(64 << 20, () -> {});
    }

    public long changedBytes() {
        return changed.get();
    }

    public long changedBytesMax() {
        return halfBytes;
    }

    public long cachedBytes() {
        return cached.get();
    }

    public long frozenBytes() {
        return frozen.get();
    }

    /** Returns the sum of {@link RowTable#unsavedWrites}. */
    public long unsavedWrites() {
        return writes.get();
    }

    void changed(long bytes, long writeCount) {
        changed.addAndGet(bytes);
        writes.addAndGet(writeCount);
    }

    void cacheMissed() {
        cacheMissed.run();
    }

    RowCache newCache() {
        return new RowCache(cached::addAndGet);
    }

    void register(RowCache cache) {
        caches.add(cache);
    }

    void release(RowCache cache) {
        cache.invalidate(Keys.START, Keys.END);
        caches.remove(cache);
    }

    /** Takes memory from the caches for a frozen view. A single view is always admitted, so that any table can be copied. */
    void reserveFrozen(long bytes) {
        long before = frozen.getAndAdd(bytes);
        if (bytes > 0 && before > 0 && before + bytes > halfBytes / 2) {
            releaseFrozen(bytes);
            throw new BrokerException(
                    ErrorCode.THROTTLED, "Too many snapshots and verifications are in progress; try again later.");
        }
        trimCaches();
    }

    void releaseFrozen(long bytes) {
        frozen.addAndGet(-bytes);
    }

    /** Shrinks the largest caches until all fit. The caller must not hold a cache's monitor. */
    void trimCaches() {
        while (cached.get() + frozen.get() > halfBytes) {
            RowCache largest = caches.stream()
                    .max(Comparator.comparingLong(RowCache::bytes))
                    .orElse(null);
            if (largest == null || largest.bytes() == 0) {
                return;
            }
            largest.evict(1 + Math.min(halfBytes / EVICTION_STEPS, largest.bytes() / 4));
        }
    }
}
