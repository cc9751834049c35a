package io.gq.client.consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.ClusterView;
import io.gq.client.internal.Errors;
import io.gq.client.internal.FetchStreams;
import io.gq.client.internal.Futures;
import io.gq.client.internal.PartitionView;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.FetchService.At;
import io.gq.core.service.Isolation;
import io.gq.proto.v1.FetchResponse;
import io.gq.proto.v1.FetchedPartition;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps chunks ready for a consumer: one fetch at a time is under way to each broker, for all partitions read there that have room.
 * An assignment that may not fit in one request is divided into slices, each with fetches of its own.
 * What cannot be reached is turned away from and tried again. Its monitor guards the partitions; safe for use by many threads.
 */
final class Fetcher {

    /** How long the other partitions may take before an unreadable one is reported. It also paces a caller that polls again. */
    private static final long UNREADABLE_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private record Target(int node, int slice) {}

    private final ClientRuntime runtime;
    private final ConsumerConfig config;
    private final Isolation isolation;
    private final ReplicaChoice choice;
    private final FetchFailures failures;
    private final SeekLookups lookups;
    private final FetchStreams streams;

    @GuardedBy("this")
    private final Map<TopicPartition, PartitionFetch> partitions = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<Target, FetchCall> underWay = new HashMap<>();

    @GuardedBy("this")
    private final Deque<Chunk> ready = new ArrayDeque<>();

    private final Runnable metadataListener = this::metadataChanged;
    private final AtomicBoolean pumpDue = new AtomicBoolean();
    /** Topics of which new partitions are read as well. */
    @GuardedBy("this")
    private Set<String> followed = Set.of();

    @GuardedBy("this")
    private boolean assignedByGroup;

    @GuardedBy("this")
    private boolean interrupted;

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private int rotation;

    /** @param rack where the consumer is: replicas there are asked first; empty: unknown */
    Fetcher(ClientRuntime runtime, ConsumerConfig config, Isolation isolation, String rack) {
        this.isolation = isolation;
        this.runtime = runtime;
        this.config = config;
        this.choice = new ReplicaChoice(runtime, config, rack);
        this.failures = new FetchFailures(runtime, config, this::pump, this::wake);
        this.lookups = new SeekLookups(runtime, config.level(), isolation, this, failures, this::pumpSoon);
        this.streams = new FetchStreams(runtime.loop(), runtime.outside().nanoTime());
        runtime.metadata().listen(metadataListener);
    }

    /**
     * The partitions to be read; those assigned before keep their place, new ones begin at {@code start}.
     *
     * @param topics whose partitions are added as they are made, from their first record on
     */
    synchronized void assign(Set<TopicPartition> wanted, Set<String> topics, At start) {
        followed = Set.copyOf(topics);
        Set<TopicPartition> assigned = partitions.keySet();
        assigned.removeIf(tp -> !wanted.contains(tp));
        ready.removeIf(chunk -> !assigned.contains(chunk.topicPartition()));
        for (TopicPartition tp : wanted) {
            runtime.metadata().track(tp.topic());
            add(tp, start);
        }
        pump();
    }

    @GuardedBy("this")
    private void add(TopicPartition tp, At start) {
        partitions.computeIfAbsent(tp, t -> {
            PartitionFetch added = new PartitionFetch(t, runtime.newBackoff());
            added.notBeforeNanos = now();
            added.seekAnew(-1, start, now());
            return added;
        });
    }

    synchronized Set<TopicPartition> assignment() {
        return Set.copyOf(partitions.keySet());
    }

    synchronized void seek(TopicPartition tp, long offset, @Nullable At at) {
        PartitionFetch partition = assigned(tp);
        partition.seekAnew(offset, at, now());
        partition.bufferedBytes = 0;
        interruptFetch(partition);
        ready.removeIf(chunk -> chunk.partition == partition);
        partition.notBeforeNanos = now();
        pumpSoon();
    }

    synchronized long position(TopicPartition tp) {
        PartitionFetch partition = assigned(tp);
        GqException failure = partition.failure;
        if (failure != null) {
            throw failure;
        }
        return partition.position;
    }

    /** The next offset to be returned; -1 if it is not known yet, or the partition cannot be read on or is not read. */
    synchronized long knownPosition(TopicPartition tp) {
        PartitionFetch partition = partitions.get(tp);
        return partition == null ? -1 : partition.position;
    }

    synchronized long highWatermark(TopicPartition tp) {
        return assigned(tp).highWatermarkSeen;
    }

    /**
     * The next chunk, waiting for one for at most so long; null where none came, or the wait was interrupted.
     *
     * @throws GqException where a partition cannot be read on
     */
    synchronized @Nullable Chunk take(long waitNanos) throws InterruptedException {
        long startNanos = now();
        boolean pumped = false;
        while (true) {
            for (Iterator<Chunk> chunks = ready.iterator(); chunks.hasNext(); ) {
                Chunk chunk = chunks.next();
                boolean stale = stale(chunk);
                if (stale || !paused(chunk)) {
                    chunks.remove();
                }
                if (!stale && !paused(chunk)) {
                    return chunk;
                }
            }
            if (!pumped) {
                pump();
                pumped = true;
            }
            for (PartitionFetch partition : partitions.values()) {
                GqException failure = partition.failure;
                if (failure != null) {
                    if (failure.code().kind() == ErrorCode.Kind.NOT_FOUND) {
                        runtime.metadata().requestRefresh(); // it may be there by now
                        if (assignedByGroup) {
                            continue; // the coordinator hears of it too, and takes the partition away
                        }
                    }
                    throw failure;
                }
            }
            if (interrupted || closed) {
                interrupted = false;
                return null;
            }
            GqException unreadable = unreadable();
            long left =
                    (unreadable == null ? waitNanos : Math.min(waitNanos, UNREADABLE_WAIT_NS)) - (now() - startNanos);
            if (left > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } else if (unreadable == null) {
                return null;
            } else {
                throw unreadable;
            }
        }
    }

    @GuardedBy("this")
    private @Nullable GqException unreadable() {
        for (PartitionFetch partition : partitions.values()) {
            if (partition.unreadable != null && !partition.paused) {
                return partition.unreadable;
            }
        }
        return null;
    }

    synchronized boolean stale(Chunk chunk) {
        return chunk.seeks != chunk.partition.seeks || partitions.get(chunk.topicPartition()) != chunk.partition;
    }

    synchronized boolean paused(Chunk chunk) {
        return chunk.partition.paused || chunk.partition.held;
    }

    /** What is left of the chunk is for later. */
    synchronized void putBack(Chunk chunk) {
        ready.addFirst(chunk);
    }

    synchronized void pause(TopicPartition tp, boolean paused) {
        assigned(tp).paused = paused;
        notifyAll();
    }

    synchronized Set<TopicPartition> paused() {
        return partitions.values().stream()
                .filter(partition -> partition.paused)
                .map(partition -> partition.topicPartition)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Like {@link #pause}, for handlers that are busy; of no effect where the partition is not read any more. */
    synchronized void hold(TopicPartition tp, boolean held) {
        PartitionFetch partition = partitions.get(tp);
        if (partition != null && partition.held != held) {
            partition.held = held;
            notifyAll();
        }
    }

    /** The chunk was read to its end. */
    synchronized void finished(Chunk chunk) {
        if (!stale(chunk)) {
            PartitionFetch partition = chunk.partition;
            boolean wasFull = FetchPlan.isFull(partition, config);
            partition.bufferedBytes -= chunk.bytes;
            partition.position = Math.max(partition.position, chunk.nextOffset);
            partition.corruptions = 0;
            if (wasFull) {
                pump();
            }
        }
    }

    /** The chunk is damaged: it is fetched again from where the consumer is, from another replica where there is one. */
    synchronized void damaged(Chunk chunk, GqException reason) {
        PartitionFetch partition = chunk.partition;
        if (stale(chunk)) {
            return;
        }
        interruptFetch(partition);
        ready.removeIf(other -> other.partition == partition);
        failures.damaged(partition, reason);
        pump();
    }

    /** The position, waiting for at most so long while it is being looked up; -1 where it is not known then. */
    synchronized long awaitPosition(TopicPartition tp, long waitNanos) throws InterruptedException {
        long deadline = now() + waitNanos;
        while (position(tp) < 0 && deadline - now() > 0 && !closed) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - now());
        }
        return position(tp);
    }

    /** The partition cannot be read until a seek. */
    synchronized void fail(TopicPartition tp, GqException reason) {
        PartitionFetch partition = assigned(tp);
        partition.seek(-1, null);
        failures.fail(partition, reason);
    }

    /** From now on a group says what is read: that a topic was deleted is no failure of the application. */
    synchronized void followGroup() {
        assignedByGroup = true;
    }

    /** Makes a waiting {@link #take} return. */
    synchronized void interrupt() {
        interrupted = true;
        notifyAll();
    }

    synchronized void close() {
        closed = true;
        runtime.metadata().unlisten(metadataListener);
        streams.close();
        partitions.clear();
        ready.clear();
        notifyAll();
    }

    /** What is being asked of a leader that was replaced is asked of the new one at once: the old one may be silent. */
    private synchronized void metadataChanged() {
        ClusterView view = runtime.metadata().view();
        for (String name : followed) {
            Optional.ofNullable(view.topics().get(name))
                    .ifPresent(topic -> topic.topicPartitions().forEach(tp -> add(tp, new At.Earliest())));
        }
        for (PartitionFetch partition : List.copyOf(partitions.values())) {
            GqException failure = partition.failure;
            if (failure != null
                    && failure.code() == ErrorCode.UNKNOWN_TOPIC
                    && view.topics().containsKey(partition.topicPartition.topic())) {
                partition.failure = null; // made by now, or made again
            }
            if (failure != null
                    && failure.code() == ErrorCode.CLUSTER_MISMATCH
                    && !failures.isClusterReplaced(failure)) {
                partition.failure = null; // a broker of the right cluster is back
            }
            PartitionView known = view.partition(partition.topicPartition).orElse(null);
            if (known != null && partition.leaderReplaced(known)) {
                partition.notBeforeNanos = now();
                FetchCall call = partition.fetch;
                if (call != null && partition.askedLeader(call.node)) {
                    interruptFetch(partition);
                }
            }
        }
        pump();
    }

    private synchronized void wake() {
        notifyAll();
    }

    /** Each pump looks at all partitions, so the changes of many share one. */
    private void pumpSoon() {
        if (pumpDue.compareAndSet(false, true)) {
            runtime.loop().execute(() -> {
                pumpDue.set(false);
                pump();
            });
        }
    }

    /** Sends every fetch that can be sent. */
    private synchronized void pump() {
        if (closed) {
            return;
        }
        lookups.start(partitions.values());
        List<List<PartitionFetch>> slices = RequestSlices.of(List.copyOf(partitions.values()));
        for (int slice = 0; slice < slices.size(); slice++) {
            pump(slice, slices.get(slice));
        }
    }

    @GuardedBy("this")
    private void pump(int slice, List<PartitionFetch> members) {
        FetchPlan plan = new FetchPlan(members, choice, failures, config, now());
        plan.byNode().forEach((node, list) -> {
            Target target = new Target(node, slice);
            FetchCall present = underWay.get(target);
            if (present != null && present.waitMs > FetchPlan.WAIT_PENDING_MS) {
                Set<PartitionFetch> freed =
                        new HashSet<>(present.interrupt()); // it may wait for long, and not for these
                members.stream().filter(freed::contains).forEach(list::add);
                underWay.remove(target);
                present = null;
            }
            if (present == null) {
                fetch(target, list, plan.waitMs(node));
            }
        });
    }

    /** The partition is read elsewhere now: the fetch it takes part in must not keep it. */
    @GuardedBy("this")
    private void interruptFetch(PartitionFetch partition) {
        FetchCall call = partition.fetch;
        if (call != null) {
            call.interrupt();
            underWay.values().remove(call);
        }
    }

    @GuardedBy("this")
    private void fetch(Target target, List<PartitionFetch> wanted, int waitMs) {
        int node = target.node();
        Optional<BrokerAddress> address = runtime.metadata().view().address(node);
        if (address.isEmpty()) {
            GqException reason =
                    new GqException(ErrorCode.BROKER_UNAVAILABLE, "the address of broker " + node + " is not known");
            wanted.forEach(partition -> failures.trouble(partition, reason));
            return;
        }
        Collections.rotate(wanted, rotation++ % wanted.size());
        FetchCall call = new FetchCall(node, waitMs, wanted);
        wanted.forEach(partition -> partition.fetch = call);
        underWay.put(target, call);
        CompletableFuture<FetchResponse> answer = call.send(runtime, streams, config, isolation, address.get());
        Futures.whenDone(answer, (response, failure) -> {
            if (failure == null && !Thread.holdsLock(this)) {
                answered(call, response, null); // on the transport's thread, which saves two wake-ups
            } else {
                runtime.loop()
                        .execute(() -> answered(
                                call,
                                response,
                                failure == null ? null : Errors.fromCall("fetch from " + address.get(), failure)));
            }
        });
    }

    private synchronized void answered(FetchCall call, @Nullable FetchResponse answer, @Nullable GqException failure) {
        underWay.values().remove(call);
        for (int i = 0; i < call.partitions.size(); i++) {
            PartitionFetch partition = call.partitions.get(i);
            boolean current = partition.fetch == call;
            partition.fetch = current ? null : partition.fetch;
            if (!current || partitions.get(partition.topicPartition) != partition) {
                continue;
            }
            if (failure != null
                    && (failure.code() == ErrorCode.UNAUTHENTICATED || failures.isClusterReplaced(failure))) {
                failures.fail(partition, failure);
            } else if (answer == null || i >= answer.getPartitionsCount()) {
                failures.trouble(
                        partition,
                        failure == null
                                ? new GqException(
                                        ErrorCode.INTERNAL,
                                        "the fetch response does not include " + partition.topicPartition)
                                : failure);
            } else if (answer.getPartitions(i).hasError()) {
                failures.refused(partition, call.node, answer.getPartitions(i));
            } else if (partition.continuity.trusts(call.connection())) {
                accept(partition, answer.getPartitions(i));
            }
        }
        pump();
        notifyAll();
    }

    @GuardedBy("this")
    private void accept(PartitionFetch partition, FetchedPartition answer) {
        if (partition.isProbing()) {
            failures.probed(partition, answer);
            return;
        }
        Chunk chunk = partition.fetched(answer);
        if (chunk != null) {
            ready.add(chunk);
        }
    }

    @GuardedBy("this")
    private PartitionFetch assigned(TopicPartition tp) {
        PartitionFetch partition = partitions.get(tp);
        if (partition == null) {
            throw new IllegalArgumentException("partition " + tp + " is not assigned to this consumer");
        }
        return partition;
    }

    private long now() {
        return runtime.outside().nanoTime().getAsLong();
    }
}
