package io.gq.broker.queues;

import io.gq.broker.queues.LeaseCall.Candidate;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.service.QueueService.Lease;
import io.gq.core.service.WorkStream;
import io.gq.core.time.Scheduler;
import io.gq.partition.leader.queue.Credit;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.tier.RemoteReadException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Spends a worker's credit on the local partitions of a queue. A partition that is caught up draws on it as it appends records; for the
 * others, the stream requests leases one partition at a time, like a {@link LeaseCall}.
 *
 * <p>Thread-safe. The monitor guards the credit and is never held while a partition is called. All other work happens in {@link #step},
 * which one thread runs at a time.
 */
final class WorkerStream implements WorkStream {

    /** The stream's queue on this broker. */
    interface Source {
        List<Candidate> partitions();

        int nextTurn();

        boolean hasPriorities();

        /** Lists the worker as waiting until the result is run. */
        Runnable waiting();

        /** Calls the listener when another partition is served, until the result is run. */
        Runnable onOpened(Runnable listener);

        CompletableFuture<List<@Nullable BrokerException>> settle(List<Settlement> settlements, boolean deferrable);
    }

    private record Granted(QueueLeader leader, Delivery delivery) {}

    private static final Logger LOG = LoggerFactory.getLogger(WorkerStream.class);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final LeaseRequest request;
    private final long creditNs;
    private final Source source;
    private final Receiver receiver;
    private final LongSupplier nanoTime;
    private final QueueMetrics metrics;
    private final WorkerOutbox outbox;
    private final Queue<Granted> granted = new ConcurrentLinkedQueue<>();
    private final AtomicInteger steps = new AtomicInteger();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final AtomicReference<@Nullable RemoteReadException> unreadable = new AtomicReference<>();

    // Guarded by this.
    private long limit;
    /** The offsets that were leased, or may be by entries in flight. */
    private long spent;

    private long clockMs;
    private long creditedNs;
    private boolean drafting;
    private boolean contended;
    private boolean finishing;
    private @Nullable BrokerException cause;

    /** The partition from which a lease has been requested. */
    private volatile @Nullable Link requested;

    // Used only in step().
    private final Map<QueueLeader, Link> links = new HashMap<>();
    private Iterator<Candidate> round = Collections.emptyIterator();
    private @Nullable Runnable stopWaiting;
    private @Nullable Runnable unwatch;
    private long nextReportNs;
    private boolean ended;

    /** @param creditMax how long credit lasts unless it is set again, so that an unresponsive worker stops receiving records */
    WorkerStream(
            LeaseRequest request,
            Duration creditMax,
            Source source,
            Receiver receiver,
            Scheduler scheduler,
            LongSupplier nanoTime,
            QueueMetrics metrics) {
        this.request = request;
        this.creditNs = creditMax.toNanos();
        this.source = source;
        this.receiver = receiver;
        this.nanoTime = nanoTime;
        this.metrics = metrics;
        this.outbox = new WorkerOutbox(scheduler, this::advance);
        this.nextReportNs = nanoTime.getAsLong();
    }

    @Override
    public void credit(long newLimit, long workerMs) {
        synchronized (this) {
            limit = newLimit;
            clockMs = workerMs;
            creditedNs = nanoTime.getAsLong();
        }
        resume();
    }

    @Override
    public void settle(long id, List<Settlement> settlements, boolean deferrable) {
        synchronized (this) {
            if (finishing) {
                return;
            }
            outbox.expect();
        }
        CompletableFuture<?> unused = source.settle(settlements, deferrable).whenComplete((failures, failure) -> {
            outbox.add(
                    new Settled(
                            id,
                            failure == null
                                    ? failures
                                    : Collections.nCopies(settlements.size(), ErrorMapping.toBrokerException(failure))),
                    deferrable && failure == null && failures.stream().allMatch(one -> one == null));
            advance();
        });
    }

    @Override
    public void resume() {
        woken.set(true);
        advance();
    }

    @Override
    public void finish(@Nullable BrokerException reason) {
        synchronized (this) {
            if (finishing) {
                return;
            }
            finishing = true;
            cause = reason;
        }
        source.partitions().forEach(partition -> partition.leader().flush());
        advance();
    }

    private void advance() {
        if (steps.getAndIncrement() == 0) {
            int seen;
            do {
                seen = steps.get();
                try {
                    step();
                } catch (RuntimeException | Error e) {
                    abort(e);
                }
            } while (!steps.compareAndSet(seen, 0));
        }
    }

    private void step() {
        if (unwatch == null) {
            unwatch = source.onOpened(this::resume);
            receiver.send(null, List.of());
        }
        boolean last = isFinishing();
        for (Granted next = granted.poll(); next != null; next = granted.poll()) {
            List<Leased> records = next.delivery().lease().records();
            if (last) {
                LeaseCall.release(next.leader(), records);
            } else {
                outbox.send(receiver, next.delivery(), true);
                LeaseCall.count(records, metrics);
            }
        }
        if (ended) {
            return;
        }
        outbox.send(receiver, null, last);
        reportUnreadable();
        if (available() > 0) {
            lease();
        } else {
            stopListening();
        }
        if (last && outbox.isDrained()) {
            end(cause());
        }
    }

    /** Every tick of the queue repeats the failed lease. */
    private void reportUnreadable() {
        RemoteReadException failure = unreadable.getAndSet(null);
        if (failure != null && nanoTime.getAsLong() - nextReportNs >= 0) {
            nextReportNs = nanoTime.getAsLong() + REPORT_INTERVAL_NS;
            receiver.unreadable(failure);
        }
    }

    /** The end of the stream makes the worker repeat its settlements and release what it has not received. */
    private void abort(Throwable failure) {
        LOG.error("worker stream failed unexpectedly", failure);
        synchronized (this) {
            finishing = true;
        }
        stopListening();
        if (!ended) {
            end(new BrokerException(
                    ErrorCode.OUTCOME_UNKNOWN, "The stream failed unexpectedly; open a new stream.", failure));
        }
    }

    private void end(@Nullable BrokerException reason) {
        ended = true;
        if (unwatch != null) {
            unwatch.run();
        }
        receiver.ended(reason);
    }

    private void lease() {
        if (requested != null) {
            return;
        }
        if (!round.hasNext() && (woken.getAndSet(false) || stopWaiting == null)) {
            List<Candidate> partitions = source.partitions();
            if (partitions.isEmpty()) {
                finish(LeaseCall.noPartition());
                return;
            }
            listen(partitions);
            round = LeaseCall.ranked(partitions, source.nextTurn()).iterator();
        }
        if (round.hasNext()) {
            Link link = links.get(round.next().leader());
            requested = link;
            CompletableFuture<?> unused = link.leader.lease(link).whenComplete((leased, failure) -> {
                if (failure != null && ErrorMapping.toBrokerException(failure) instanceof RemoteReadException read) {
                    unreadable.set(read);
                }
                requested = null;
                advance();
            });
        }
    }

    private void listen(List<Candidate> partitions) {
        if (stopWaiting == null) {
            stopWaiting = source.waiting();
        }
        for (Candidate partition : partitions) {
            Link link = links.computeIfAbsent(partition.leader(), Link::new);
            if (link.unlisten == null) {
                link.unlisten = link.leader.onAvailable(this::resume, link);
            }
        }
        if (links.size() > partitions.size()) {
            List<Link> closed = new ArrayList<>(links.values());
            partitions.forEach(partition -> closed.remove(links.get(partition.leader())));
            for (Link link : closed) {
                links.remove(link.leader);
                link.stopListening();
            }
        }
    }

    private void stopListening() {
        if (stopWaiting != null) {
            stopWaiting.run();
            stopWaiting = null;
            round = Collections.emptyIterator();
            links.values().forEach(Link::stopListening);
            links.keySet().forEach(QueueLeader::wake); // passes on the wake-ups that this stream did not use
        }
    }

    private synchronized long available() {
        return finishing || limit <= spent || nanoTime.getAsLong() - creditedNs > creditNs || !receiver.isReady()
                ? 0
                : limit - spent;
    }

    private synchronized boolean isFinishing() {
        return finishing;
    }

    private synchronized @Nullable BrokerException cause() {
        return cause;
    }

    /** One partition's access to the credit. It has one lease in flight at most, so that a token identifies the last one received. */
    private final class Link implements Credit {
        final QueueLeader leader;

        @Nullable
        Runnable unlisten;

        // Guarded by the stream.
        private boolean inFlight;
        private long reserved;
        private long leasedAtMs;
        private Duration duration = Duration.ZERO;

        Link(QueueLeader leader) {
            this.leader = leader;
        }

        void stopListening() {
            if (unlisten != null) {
                unlisten.run();
                unlisten = null;
            }
        }

        @Override
        public @Nullable LeaseRequest reserve() {
            Link other = requested;
            if (other != null && !other.equals(this) && source.hasPriorities()) {
                return null; // the other partition was chosen for its priority
            }
            synchronized (WorkerStream.this) {
                contended |= drafting;
                long records = drafting || inFlight ? 0 : Math.min(available(), request.recordsMax());
                if (records == 0) {
                    return null;
                }
                drafting = true;
                inFlight = true;
                leasedAtMs = clockMs + TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - creditedNs);
                duration = leader.leaseDuration();
                return request.withRecordsMax((int) records);
            }
        }

        @Override
        public void drafted(long records) {
            boolean missed;
            synchronized (WorkerStream.this) {
                reserved = records;
                spent += records;
                drafting = false;
                missed = contended;
                contended = false;
            }
            if (missed) {
                resume();
            }
        }

        @Override
        public void completed(List<Leased> leased, @Nullable Throwable failure) {
            long records = 0;
            for (Leased one : leased) {
                records += one.to() - one.from();
            }
            boolean inDoubt;
            synchronized (WorkerStream.this) {
                inDoubt = failure != null && reserved > 0;
                spent -= reserved - records;
                inFlight = false;
                if (records > 0) {
                    granted.add(new Granted(leader, new Delivery(new Lease(leased, duration), leasedAtMs)));
                }
            }
            if (inDoubt) {
                // The entry may yet commit. The end of the stream makes the worker release what it has not received.
                finish(new BrokerException(
                        ErrorCode.OUTCOME_UNKNOWN, "A lease may or may not have been committed; open a new stream."));
            } else if (records > 0 && equals(requested)) {
                resume(); // the partition may have more
            } else {
                advance();
            }
        }
    }
}
