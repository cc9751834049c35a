package io.gq.broker.queues;

import io.gq.core.QueueId;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.service.QueueService.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The workers that are polling this broker or did so recently. Only the recent ones can be evicted early, when they exceed their memory
 * budget; a worker that is waiting or holds a lease is always listed. A busy worker does not poll, so its last request is kept for
 * longer than it is listed, to report what it accepts. Thread-safe.
 */
final class WorkerRegistry {

    static final Duration REMEMBERED = Duration.ofSeconds(10);

    private static final Duration KEPT = Duration.ofDays(1);
    private static final long RECENT_BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 256;
    private static final int STRING_BYTES = 48;

    private record Key(QueueId queue, String worker) {}

    private record Waiting(LeaseRequest request, int calls) {}

    private record Recent(LeaseRequest request, long endedNs, long bytes) {}

    private final LongSupplier nanoTime;
    private final Map<Key, Waiting> waiting = new HashMap<>();

    /** Oldest first. */
    private final Map<Key, Recent> recent = new LinkedHashMap<>();

    private long recentBytes;

    WorkerRegistry(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Registers a lease call. Run the result once, when the call ends. */
    synchronized Runnable polling(QueueId queue, LeaseRequest request) {
        Key key = new Key(queue, request.worker());
        waiting.compute(key, (k, before) -> new Waiting(request, before == null ? 1 : before.calls() + 1));
        return () -> ended(key, request, bytes(request));
    }

    private synchronized void ended(Key key, LeaseRequest request, long bytes) {
        waiting.computeIfPresent(
                key, (k, before) -> before.calls() == 1 ? null : new Waiting(before.request(), before.calls() - 1));
        long nowNs = nanoTime.getAsLong();
        Recent replaced = recent.remove(key);
        recent.put(key, new Recent(request, nowNs, bytes));
        recentBytes += bytes - (replaced == null ? 0 : replaced.bytes());
        evict(nowNs);
    }

    private void evict(long nowNs) {
        for (Iterator<Recent> entries = recent.values().iterator(); entries.hasNext(); ) {
            Recent oldest = entries.next();
            if (recentBytes <= RECENT_BYTES_MAX && nowNs - oldest.endedNs() < KEPT.toNanos()) {
                return;
            }
            recentBytes -= oldest.bytes();
            entries.remove();
        }
    }

    /**
     * The queue's workers, by name.
     *
     * @param leased the number of records that each worker holds
     */
    synchronized NavigableMap<String, Worker> list(QueueId queue, Map<String, Long> leased) {
        long nowNs = nanoTime.getAsLong();
        evict(nowNs);
        NavigableMap<String, Worker> workers = new TreeMap<>();
        leased.forEach(
                (name, records) -> workers.put(name, new Worker(name, records, false, null, Set.of(), Set.of())));
        recent.forEach((key, poll) -> {
            if (key.queue().equals(queue)
                    && (nowNs - poll.endedNs() < REMEMBERED.toNanos() || leased.containsKey(key.worker()))) {
                workers.put(key.worker(), worker(poll.request(), leased, false, nowNs - poll.endedNs()));
            }
        });
        waiting.forEach((key, poll) -> {
            if (key.queue().equals(queue)) {
                workers.put(key.worker(), worker(poll.request(), leased, true, 0));
            }
        });
        return workers;
    }

    private static Worker worker(LeaseRequest request, Map<String, Long> leased, boolean waiting, long idleNs) {
        return new Worker(
                request.worker(),
                leased.getOrDefault(request.worker(), 0L),
                waiting,
                Duration.ofNanos(idleNs),
                request.tags(),
                request.types());
    }

    private static long bytes(LeaseRequest request) {
        return ENTRY_BYTES
                + 2L * request.worker().length()
                + Stream.concat(request.tags().stream(), request.types().stream())
                        .mapToLong(text -> STRING_BYTES + 2L * text.length())
                        .sum();
    }
}
