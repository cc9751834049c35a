package io.gq.broker.service;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.service.BufferLoan;
import io.gq.core.service.FetchService;
import io.gq.core.service.FetchService.FetchQuery;
import io.gq.core.service.FetchService.Fetched;
import io.gq.core.service.FetchService.Locality;
import io.gq.core.service.FetchService.PartitionQuery;
import io.gq.core.service.Isolation;
import io.gq.core.time.Scheduler;
import io.gq.partition.log.ReadSpace;
import io.gq.partition.log.Slice;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.tier.NotLocalException;
import io.gq.partition.tier.RemoteReadException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One fetch: reads what is there; where that is less than the reader wants, waits for a commit on any of its partitions or for the
 * time to pass, and reads again.
 */
final class LongPoll {

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    /** A batch may exceed the size that the reader asked for, but not what clients can receive. The next fetch returns it. */
    private static final int RESPONSE_BYTES_MAX = FetchService.ANSWER_BYTES_MAX + BatchLimit.STANDARD.storedBytesMax();

    /** How much longer a fetch waits for evicted records. An empty response would look like the end of the log to a reader that does not wait. */
    private static final Duration LOAD_WAIT = Duration.ofSeconds(2);

    private final FetchQuery query;
    private final List<CompletableFuture<HostedPartition>> replicas;
    private final FollowerReads followers;
    private final ReadRedirects redirects;
    private final ReadSpaces spaces;
    private final Scheduler scheduler;
    private final Executor rounds;
    private final Executor reads;
    private final CompletableFuture<List<Fetched>> done = new CompletableFuture<>();
    private final Runnable waiter = this::look;
    private final AtomicBoolean roundDue = new AtomicBoolean();
    private final AtomicBoolean completing = new AtomicBoolean();
    private volatile boolean expired;
    private volatile boolean loadsExpired;
    private final AtomicBoolean extended = new AtomicBoolean();

    /**
     * @param replicas in the order of the query's partitions; all complete
     * @param rounds runs reads from memory
     * @param reads runs all others
     */
    LongPoll(
            FetchQuery query,
            List<CompletableFuture<HostedPartition>> replicas,
            FollowerReads followers,
            ReadRedirects redirects,
            ReadSpaces spaces,
            Scheduler scheduler,
            Executor rounds,
            Executor reads) {
        this.query = query;
        this.replicas = replicas;
        this.followers = followers;
        this.redirects = redirects;
        this.spaces = spaces;
        this.scheduler = scheduler;
        this.rounds = rounds;
        this.reads = reads;
        this.expired = query.waitMax().isZero();
    }

    /** Does not wait for a disk. */
    CompletableFuture<List<Fetched>> start() {
        if (readsFromMemory()) {
            begin();
        } else {
            reads.execute(this::begin);
        }
        return done;
    }

    private void begin() {
        if (answered()) {
            return;
        }
        Scheduler.Cancellable timer = scheduler.after(query.waitMax(), this::expire);
        forEachReplica(replica -> replica.waiters().add(waiter));
        CompletableFuture<?> unused = done.whenComplete((r, e) -> {
            timer.cancel();
            forEachReplica(replica -> replica.waiters().remove(waiter));
        });
        if (query.interrupt() != null) {
            var unusedInterrupt = query.interrupt().thenRun(waiter);
        }
        // A commit between the read and the registration has woken nobody.
        answered();
    }

    private boolean readsFromMemory() {
        for (int i = 0; i < replicas.size(); i++) {
            try {
                if (!replicas.get(i)
                        .join()
                        .view()
                        .readsFromMemory(query.partitions().get(i).offset())) {
                    return false;
                }
            } catch (RuntimeException e) {
                return false; // the read reports it
            }
        }
        return true;
    }

    private void expire() {
        expired = true;
        look();
    }

    /** Reads once more, soon: once for all commits until then. */
    private void look() {
        if (!done.isDone() && roundDue.compareAndSet(false, true)) {
            (readsFromMemory() ? rounds : reads).execute(() -> {
                roundDue.set(false);
                answered();
            });
        }
    }

    private boolean answered() {
        if (done.isDone()) {
            return true;
        }
        // Reads can overlap each other and a cancellation, so each has its own loan until its result is chosen.
        BufferLoan read = new BufferLoan();
        BufferLoan result = query.loan();
        List<NotLocalException> loads = new ArrayList<>(0);
        boolean chosen = false;
        try {
            List<Fetched> fetched = readAll(
                    result == null ? ByteBuffer::allocate : spaces.lend(read, query.acceptsFiles(), query.bytesMin()),
                    loads);
            if (ends(fetched, !loads.isEmpty())) {
                chosen = completing.compareAndSet(false, true);
                if (chosen) {
                    if (result != null) {
                        result.add(read::close);
                    }
                    done.complete(fetched);
                }
                return true;
            }
        } finally {
            if (!chosen) {
                read.close();
            }
        }
        awaitLoads(loads);
        return false;
    }

    private List<Fetched> readAll(ReadSpace space, List<NotLocalException> loads) {
        List<Fetched> fetched = new ArrayList<>(replicas.size());
        int bytes = 0;
        for (int i = 0; i < replicas.size(); i++) {
            Fetched one = read(
                    query.partitions().get(i),
                    replicas.get(i),
                    Math.max(0, query.bytesMax() - bytes),
                    bytes == 0,
                    space,
                    loads);
            bytes += one.bytes();
            fetched.add(one);
        }
        return fetched;
    }

    private boolean ends(List<Fetched> fetched, boolean loading) {
        if (query.isSatisfiedBy(fetched)
                || (query.interrupt() != null && query.interrupt().isDone())) {
            return true;
        }
        return expired && (!loading || fetched.stream().anyMatch(one -> one.bytes() > 0));
    }

    private void awaitLoads(List<NotLocalException> loads) {
        loads.forEach(load -> load.whenLoaded(waiter));
        if (expired && extended.compareAndSet(false, true)) {
            Scheduler.Cancellable timer = scheduler.after(LOAD_WAIT, this::expireLoads);
            var unused = done.whenComplete((result, failure) -> timer.cancel());
        }
    }

    private void expireLoads() {
        loadsExpired = true;
        look();
    }

    /** @param loads receives the load that the partition waits for, which continues after the fetch has ended */
    private Fetched read(
            PartitionQuery wanted,
            CompletableFuture<HostedPartition> replica,
            int bytesLeft,
            boolean first,
            ReadSpace space,
            List<NotLocalException> loads) {
        try {
            return read(wanted, replica.join(), bytesLeft, first, space);
        } catch (RemoteReadException e) {
            PartitionView log = replica.join().view();
            if (loadsExpired || !(e instanceof NotLocalException load)) {
                return refused(e, log.highWatermark(), log.logStartOffset(), wanted.offset());
            }
            loads.add(load);
            long lastStable = log.lastStableOffset();
            return new Fetched(NOTHING, log.highWatermark(), lastStable, log.logStartOffset(), wanted.offset(), null);
        } catch (RuntimeException e) {
            RuntimeException cause =
                    replica.isCompletedExceptionally() ? e : replica.join().readFailure(e);
            return refused(ErrorMapping.toBrokerException(cause), -1, -1, wanted.offset());
        }
    }

    private Fetched read(
            PartitionQuery wanted, HostedPartition replica, int bytesLeft, boolean first, ReadSpace space) {
        replica.checkServing();
        Locality locality = query.locality();
        if (followers.serves(locality)) {
            followers.checkInSync(replica);
        }
        long logStart = replica.view().logStartOffset();
        long lastStable = replica.view().lastStableOffset();
        long highWatermark = replica.view().highWatermark();
        if (wanted.offset() < logStart) {
            return refused(outOfRange(wanted, replica), highWatermark, logStart, wanted.offset());
        }
        if (wanted.offset() > highWatermark || wanted.highWatermarkSeen() > highWatermark) {
            return behind(wanted, replica, highWatermark, logStart);
        }
        // Only a valid offset is redirected, or the consumer would never learn that it is out of range.
        Optional<NodeId> nearer = locality == null ? Optional.empty() : redirects.preferredReplica(locality, replica);
        if (nearer.isPresent()) {
            return new Fetched(NOTHING, highWatermark, lastStable, logStart, wanted.offset(), null, nearer.get());
        }
        if (wanted.offset() >= end(highWatermark, lastStable) || (bytesLeft == 0 && !first)) {
            return new Fetched(NOTHING, highWatermark, lastStable, logStart, wanted.offset(), null);
        }
        int bytesMax = Math.min(wanted.bytesMax(), bytesLeft);
        Slice read = query.isolation() == Isolation.READ_COMMITTED
                ? replica.view().readCommitted(wanted.offset(), bytesMax, space)
                : replica.view().read(wanted.offset(), bytesMax, space);
        if (!first && query.bytesMax() - bytesLeft + (long) read.bytes() > RESPONSE_BYTES_MAX) {
            return new Fetched(NOTHING, highWatermark, lastStable, logStart, wanted.offset(), null);
        }
        Slice slice = wanted.recordsMax() == 0 ? read : limited(read, wanted.recordsMax());
        // Determined again, because the read may have passed the earlier value.
        lastStable = Math.min(replica.view().lastStableOffset(), slice.highWatermark());
        return new Fetched(
                slice.batches(),
                slice.highWatermark(),
                lastStable,
                slice.logStartOffset(),
                slice.nextOffset(),
                null,
                null,
                slice.file() == null && replica.view().isAbortMarker(slice.nextOffset() - 1),
                slice.file());
    }

    private long end(long highWatermark, long lastStableOffset) {
        return query.isolation() == Isolation.READ_COMMITTED ? lastStableOffset : highWatermark;
    }

    /** Whole batches until the records wanted are reached. */
    private static Slice limited(Slice slice, int recordsMax) {
        long records = 0;
        int end = slice.batches().position();
        for (RecordBatch batch : RecordBatches.in(slice.batches())) {
            end += batch.sizeInBytes();
            records += batch.recordsCount();
            if (records >= recordsMax) {
                ByteBuffer batches = slice.batches().duplicate().limit(end);
                return new Slice(batches, batch.nextOffset(), slice.highWatermark(), slice.logStartOffset());
            }
        }
        return slice;
    }

    /**
     * The reader knows of more than this replica does, so it waits. A leader is no exception, because it may have been replaced. It only
     * returns an empty result for an offset that is in flight.
     */
    private Fetched behind(PartitionQuery wanted, HostedPartition replica, long highWatermark, long logStart) {
        if (wanted.offset() > replica.view().logEndOffset() && replica.leadsReady()) {
            return refused(outOfRange(wanted, replica), highWatermark, logStart, wanted.offset());
        }
        if (expired && (wanted.highWatermarkSeen() > highWatermark || !replica.leadsReady())) {
            return refused(
                    new BrokerException(
                            ErrorCode.REPLICA_BEHIND,
                            "this replica of " + replica.name() + " is lagging: its high watermark is " + highWatermark
                                    + ", but the consumer has already seen "
                                    + Math.max(wanted.offset(), wanted.highWatermarkSeen())),
                    highWatermark,
                    logStart,
                    wanted.offset());
        }
        long lastStable = Math.min(replica.view().lastStableOffset(), highWatermark);
        return new Fetched(NOTHING, highWatermark, lastStable, logStart, wanted.offset(), null);
    }

    private static BrokerException outOfRange(PartitionQuery wanted, HostedPartition replica) {
        return new BrokerException(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                "offset: " + wanted.offset() + " of " + replica.name() + " (expected: "
                        + replica.view().logStartOffset() + " to "
                        + replica.view().highWatermark() + ")");
    }

    private static Fetched refused(BrokerException error, long highWatermark, long logStart, long offset) {
        return new Fetched(NOTHING, highWatermark, logStart, offset, error);
    }

    private void forEachReplica(java.util.function.Consumer<HostedPartition> action) {
        for (CompletableFuture<HostedPartition> replica : replicas) {
            if (!replica.isCompletedExceptionally()) {
                action.accept(replica.join());
            }
        }
    }
}
