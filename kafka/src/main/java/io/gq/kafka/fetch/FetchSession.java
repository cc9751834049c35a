package io.gq.kafka.fetch;

import io.gq.core.service.FetchService.IdlePartition;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one consumer (KIP-227). Its requests name only the changes, and responses only the partitions with news. A fetch reads
 * only the active partitions, so its cost does not depend on the number of idle ones.
 *
 * <pre>
 *   ACTIVE --read to its end--> PARKED --its watch reports a change, a request names it, or RECHECK has passed--> ACTIVE
 * </pre>
 *
 * Thread-safe. Watches report from a partition's threads, and take no lock.
 */
final class FetchSession {

    /** Parking and waking a partition costs more than a few empty reads, so small consumers never do it. */
    static final int UNPARKED = 16;

    /** Finds what no watch reports, such as a new log start or preferred replica, and tells the leader that a follower still has readers. */
    static final Duration RECHECK = Duration.ofSeconds(5);

    private static final int SESSION_BYTES = 1024;

    /** Includes its watch. */
    private static final int PARTITION_BYTES = 600;

    private final Map<WantedPartition.Key, Partition> partitions = new HashMap<>();

    /** In the order of reading. A partition that returns records goes to the end, so that the size limit starves none. */
    private final Set<Partition> active = new LinkedHashSet<>();

    /** Oldest first. */
    private final Set<Partition> parked = new LinkedHashSet<>();

    private final Queue<Partition> changed = new ConcurrentLinkedQueue<>();
    private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();
    private long bytes = SESSION_BYTES;
    private boolean closed;

    /** @param change completes when a partition that is not listed needs to be read */
    record Active(List<WantedPartition> partitions, CompletableFuture<Void> change) {}

    /** The offsets that the consumer has received. */
    private record Ends(long highWatermark, long lastStableOffset, long logStartOffset) {}

    private final class Partition {
        final AtomicBoolean queued = new AtomicBoolean();
        WantedPartition wanted;

        @Nullable
        Ends sent;

        Scheduler.@Nullable Cancellable watch;
        long parkedNanos;

        Partition(WantedPartition wanted) {
            this.wanted = wanted;
        }

        void reportChange() {
            if (queued.compareAndSet(false, true)) {
                changed.add(this);
                nextChange.complete(null);
            }
        }
    }

    /** Adds or updates the wanted partitions, and removes the forgotten ones. */
    synchronized void update(List<WantedPartition> wanted, List<WantedPartition.Key> forgotten) {
        for (WantedPartition one : wanted) {
            Partition partition = partitions.get(one.key());
            if (partition == null) {
                partition = new Partition(one);
                partitions.put(one.key(), partition);
                bytes += bytes(one.key());
            }
            // Keeps the first key, because each request has its own copy of the name.
            partition.wanted =
                    new WantedPartition(partition.wanted.key(), one.offset(), one.bytesMax(), one.leaderEpoch());
            activate(partition);
        }
        for (WantedPartition.Key key : forgotten) {
            Partition partition = partitions.remove(key);
            if (partition != null) {
                unpark(partition);
                active.remove(partition);
                bytes -= bytes(key);
            }
        }
    }

    private static long bytes(WantedPartition.Key key) {
        return PARTITION_BYTES + 2L * key.topic().length();
    }

    /** Returns an estimate of the session's memory. */
    synchronized long bytes() {
        return bytes;
    }

    /** Makes the next fetch read every partition. */
    synchronized void activateAll() {
        List.copyOf(parked).forEach(this::activate);
    }

    /** Returns the partitions to read now. */
    synchronized Active active(long nowNanos) {
        CompletableFuture<Void> change = new CompletableFuture<>();
        nextChange = change; // before the queue is emptied, so that no report is missed
        for (Partition partition = changed.poll(); partition != null; partition = changed.poll()) {
            partition.queued.set(false);
            if (partition.watch != null) {
                activate(partition);
            }
        }
        while (!parked.isEmpty() && nowNanos - parked.iterator().next().parkedNanos >= RECHECK.toNanos()) {
            activate(parked.iterator().next());
        }
        return new Active(active.stream().map(partition -> partition.wanted).toList(), change);
    }

    /**
     * Notes the results of reading the active partitions, and parks idle ones.
     *
     * @return the results that tell the consumer something new
     */
    synchronized List<PartitionResult> news(
            List<PartitionResult> results,
            BiFunction<IdlePartition, Runnable, Scheduler.Cancellable> watches,
            long nowNanos) {
        List<PartitionResult> news = new ArrayList<>();
        for (PartitionResult result : results) {
            Partition partition = Objects.requireNonNull(partitions.get(result.key()));
            if (record(partition, result)) {
                news.add(result);
            }
            if (result.idle() != null && active.size() > UNPARKED && !closed) {
                active.remove(partition);
                parked.add(partition);
                partition.parkedNanos = nowNanos;
                partition.watch = watches.apply(result.idle(), partition::reportChange);
            }
        }
        return news;
    }

    /** Returns whether the result is news. */
    private boolean record(Partition partition, PartitionResult result) {
        PartitionData data = result.data();
        if (result.hasRecords()) {
            active.remove(partition);
            active.add(partition);
        }
        Ends before = partition.sent;
        // A consumer must also learn that an error or a redirect has ended.
        boolean served = data.errorCode() == Errors.NONE.code() && data.preferredReadReplica() < 0;
        partition.sent = served ? new Ends(data.highWatermark(), data.lastStableOffset(), data.logStartOffset()) : null;
        return result.hasRecords() || before == null || !before.equals(partition.sent);
    }

    private void activate(Partition partition) {
        unpark(partition);
        active.add(partition);
    }

    private void unpark(Partition partition) {
        if (partition.watch != null) {
            partition.watch.cancel();
            partition.watch = null;
            parked.remove(partition);
        }
    }

    /** Ends the watches. A fetch in progress still gets a correct response. */
    synchronized void close() {
        closed = true;
        activateAll();
    }
}
