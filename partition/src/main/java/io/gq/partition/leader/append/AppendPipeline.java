package io.gq.partition.leader.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.record.RecordBatch;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.LeadershipListener;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.producer.SequenceCheck;
import io.gq.partition.state.transaction.TransactionTag;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns batches into entries of a partition this node leads. Offsets are given here, in log order; batches that arrive while
 * entries are in flight share the next one. Never blocks; safe for use by many threads.
 *
 * <p>A proposal that fails leaves the offsets given after it without ground. Then nothing more is proposed until all that is in flight
 * was answered and all that reached the log is applied; from there it begins anew. What was still waiting is refused, certainly not
 * appended. The state machine refuses entries whose offset is not the log's end, so offsets cannot diverge even then.
 */
final class AppendPipeline {

    private static final Logger LOG = LoggerFactory.getLogger(AppendPipeline.class);

    private final PartitionStateMachine machine;
    private final ReplicatedGroup group;
    private final AppenderConfig config;
    private final InstantSource clock;
    private final PartitionMetrics metrics;
    private final Deduplication deduplication;
    private final AppendLimits limits;
    private final @Nullable Linger linger;
    private final List<AppendCompanion> companions = new CopyOnWriteArrayList<>();
    private final Runnable unsubscribe;

    private final Object lock = new Object();
    private volatile @Nullable AppendSession session;
    private boolean proposing;
    private boolean closed;

    AppendPipeline(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            AppenderConfig config,
            InstantSource clock,
            Linger.@Nullable Settings lingering,
            PartitionMetrics metrics) {
        this.machine = machine;
        this.group = group;
        this.config = config;
        this.clock = clock;
        this.metrics = metrics;
        this.linger = lingering == null ? null : new Linger(lingering, this::endLinger);
        this.limits = new AppendLimits(machine);
        this.deduplication = new Deduplication(machine, clock);
        this.unsubscribe = machine.onLeadership(new LeadershipListener() {
            @Override
            public void leadershipChanged() {
                followLeadership();
            }

            @Override
            public void applied() {
                AppendSession s = session;
                if (s != null && s.isBroken()) {
                    followLeadership();
                }
            }
        });
    }

    Runnable accompany(AppendCompanion companion) {
        companions.add(companion);
        return () -> companions.remove(companion);
    }

    /** The offset that the next accepted batch will get. Only for a batch's check, which runs under the lock. */
    long endOffset() {
        return Objects.requireNonNull(session).endOffset();
    }

    /** See {@link SessionTransactions#admit}. The result is complete unless the batch is rejected. */
    CompletableFuture<OptionalLong> admit(RecordBatch batch) {
        long term = PartitionStateMachine.NOT_LEADING;
        try {
            synchronized (lock) {
                AppendSession s = session;
                if (s != null && !s.isBroken()) {
                    term = s.term();
                    LoadChecks.checkOpen(machine);
                    return CompletableFuture.completedFuture(s.transactions().admit(batch));
                }
            }
        } catch (BrokerException e) {
            return rejected(term, e);
        }
        return CompletableFuture.failedFuture(notLeading());
    }

    /** Withdraws a producer's admitted batch. */
    void release(long producerId) {
        synchronized (lock) {
            AppendSession s = session;
            if (s != null) {
                var unused = s.transactions().release(producerId);
            }
        }
    }

    /** Returns null, and appends nothing, if a marker of the producer or a new session came after {@link #admit}. */
    @Nullable
    CompletableFuture<Appended> appendAdmitted(ByteBuffer batch, String transactionalId, long number) {
        long producerId = RecordBatch.at(batch, batch.position()).producerId();
        CompletableFuture<Appended> future;
        long term = PartitionStateMachine.NOT_LEADING;
        try {
            synchronized (lock) {
                AppendSession s = session;
                if (s == null || s.isBroken() || !s.transactions().release(producerId)) {
                    return null;
                }
                term = s.term();

                TransactionTag tag = s.transactions()
                        .tag(
                                producerId,
                                number,
                                transactionalId,
                                machine.config().producersMax());
                future = accept(s, WaitingBatch.inTransaction(batch, tag), () -> {
                    checkLevel3();
                    limits.checkProduced(batch.remaining());
                });
            }
        } catch (BrokerException e) {
            return rejected(term, e);
        }
        propose();
        return future;
    }

    void checkLevel3() {
        if (!machine.level3()) {
            throw new BrokerException(ErrorCode.NOT_READY, "This broker has not seen the finalized upgrade yet.");
        }
    }

    /**
     * @param check throws where the batch cannot be taken, unless it was taken before; holds with what is applied when the batch gets its
     *     place
     */
    CompletableFuture<Appended> append(WaitingBatch waiting, Runnable check) {
        try {
            limits.checkIds(waiting.ids().size());
        } catch (BrokerException e) {
            return refused(e);
        }
        CompletableFuture<Appended> future = null;
        long term = PartitionStateMachine.NOT_LEADING;
        try {
            synchronized (lock) {
                AppendSession s = session;
                if (s != null && !s.isBroken()) {
                    term = s.term();
                    future = accept(s, waiting, check);
                }
            }
        } catch (BrokerException e) {
            return rejected(term, e);
        }
        if (future == null) {
            return refused(notLeading());
        }
        propose();
        return future;
    }

    private CompletableFuture<Appended> accept(AppendSession s, WaitingBatch batch, Runnable check) {
        int bytes = batch.sizeInBytes();
        if (!batch.isLoaded()) {
            LoadChecks.checkOpen(machine);
        }
        if (batch.header().hasProducerId()) {
            WaitingBatch original = s.duplicateOf(batch);
            if (original != null) {
                metrics.duplicate();
                return original.await(true);
            }
            SequenceCheck.Verdict verdict = s.check(batch, machine.producers());
            if (verdict.duplicate() != null) {
                metrics.duplicate();
                return CompletableFuture.completedFuture(
                        deduplication.retried(batch, verdict.duplicate().baseOffset(), s.term()));
            }
            check.run();
            if (verdict.error() != null) {
                throw new BrokerException(
                        verdict.error(), "producerId: " + batch.header().producerId() + ", " + verdict.message());
            }
        } else {
            check.run();
        }
        if (!batch.isMarker() && s.bytes() > 0 && s.bytes() + bytes > config.waitingBytesMax()) {
            throw new BrokerException(
                    ErrorCode.THROTTLED,
                    "the partition's append queue is full: " + (s.bytes() + bytes) + " bytes would exceed the limit of "
                            + config.waitingBytesMax());
        }
        WaitingBatch accepted = deduplication.filter(s, batch);
        if (accepted.isEmptied()) {
            metrics.duplicate();
        }
        CompletableFuture<Appended> future = accepted.await(false);
        s.add(accepted);
        return future;
    }

    /** Proposes what waits. One thread at a time, without the lock, for the group takes locks of its own. */
    private void propose() {
        while (true) {
            ProposedEntry entry;
            synchronized (lock) {
                AppendSession s = session;
                if (proposing || s == null || s.isBroken() || !s.isDue(config) || lingers(s)) {
                    return;
                }
                entry = s.next(config, clock.millis(), machine);
                if (entry == null) {
                    return;
                }
                proposing = true;
                if (linger != null) {
                    linger.proposed();
                }
            }
            Attachments attachments = new Attachments(machine, companions);
            CompletableFuture<Outcome> answer;
            try {
                ProposedEntry.Encoded encoded = entry.encode(inlineBytesMax(), attachments);
                limits.checkEntry(encoded);
                metrics.proposed(entry.batches().size(), entry.bytes());
                answer = group.propose(encoded.command(), encoded.payload());
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            synchronized (lock) {
                proposing = false;
            }
            var unused = answer.whenComplete((outcome, failure) -> answered(entry, attachments, outcome, failure));
        }
    }

    /** A queue would start an entry of its own meanwhile, which keeps the append from carrying its deliveries. */
    private boolean lingers(AppendSession s) {
        return linger != null && companions.isEmpty() && s.hasRoomToLinger(config) && linger.holds(s.waitingBatches());
    }

    private void endLinger() {
        synchronized (lock) {
            Objects.requireNonNull(linger).end();
        }
        propose();
    }

    /** A journaled payload needs no sync of its own either, and does not fill the Raft log. */
    private int inlineBytesMax() {
        return machine.features().has(Feature.JOURNALED_PAYLOADS) ? 0 : config.inlineBytesMax();
    }

    private void answered(
            ProposedEntry entry, Attachments attachments, @Nullable Outcome outcome, @Nullable Throwable failure) {
        BrokerException cause = failureOf(outcome, failure);
        // While the entry still counts as in flight, so that the next one finds the queues ready for it.
        attachments.complete(cause == null ? outcome : null, cause);
        List<WaitingBatch> givenUp = List.of();
        synchronized (lock) {
            AppendSession s = entry.session();
            s.answered(entry);
            if (linger != null && cause == null && s.inFlight() == 0) {
                linger.committed(entry, s);
            }
            if (cause != null && !s.isBroken()) {
                givenUp = s.breakOff();
                LOG.info(
                        "appender broke off group={} term={} cause=\"{}\" givenUp={} inFlight={}",
                        group.id(),
                        s.term(),
                        cause.getMessage(),
                        givenUp.size(),
                        s.inFlight());
            }
        }
        if (cause == null) {
            entry.complete();
        } else {
            entry.fail(cause);
            giveUp(givenUp, ErrorCode.LEADER_NOT_AVAILABLE, "an earlier batch failed: " + cause.getMessage());
        }
        followLeadership();
        propose();
        companions.forEach(AppendCompanion::afterAppend);
    }

    /** Makes the session fit the newest leadership, and begins a new one where the old is broken and all is answered and applied. */
    private void followLeadership() {
        List<WaitingBatch> givenUp = List.of();
        synchronized (lock) {
            long term = closed ? PartitionStateMachine.NOT_LEADING : machine.leaderTerm();
            AppendSession s = session;
            if (s != null && s.term() != term) {
                givenUp = s.breakOff();
                s = null;
            }
            if (term != PartitionStateMachine.NOT_LEADING) {
                if (s == null) {
                    s = AppendSession.broken(term, machine.transactions());
                }
                if (s.isBroken() && s.inFlight() == 0 && machine.logEndOffset() == machine.appliedOffset()) {
                    s = new AppendSession(
                            term, machine.appliedOffset(), machine.lastTimestampMs(), machine.transactions());
                }
            }
            session = s;
        }
        giveUp(givenUp, ErrorCode.NOT_LEADER, "this replica is no longer the leader");
    }

    private static void giveUp(List<WaitingBatch> batches, ErrorCode code, String message) {
        batches.forEach(b -> b.fail(new BrokerException(code, message)));
    }

    private static @Nullable BrokerException failureOf(@Nullable Outcome outcome, @Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            return cause instanceof BrokerException e
                    ? e
                    : new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "propose: " + cause.getMessage(), cause);
        }
        if (outcome == null || outcome.error() == null) {
            return null;
        }
        return new BrokerException(outcome.error(), outcome.message());
    }

    /** For a rejection that follows from the partition's state. Not under the lock, because the group takes locks of its own. */
    private <T> CompletableFuture<T> rejected(long term, BrokerException e) {
        metrics.refused(e.code());
        return new LeaderContext(machine, group, clock).reject(term, e);
    }

    CompletableFuture<Appended> refused(BrokerException e) {
        metrics.refused(e.code());
        return CompletableFuture.failedFuture(e);
    }

    private BrokerException notLeading() {
        Leadership leadership = group.leadership();
        boolean elsewhere = leadership.role() != Leadership.Role.LEADER
                && leadership.leader().isPresent();
        return elsewhere
                ? new BrokerException(
                        ErrorCode.NOT_LEADER,
                        "group " + group.id() + " is led by node "
                                + leadership.leader().orElseThrow())
                : new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE, "group " + group.id() + " has no leader ready to append");
    }

    long waitingBytes() {
        synchronized (lock) {
            AppendSession s = session;
            return s == null ? 0 : s.bytes();
        }
    }

    void close() {
        synchronized (lock) {
            closed = true;
        }
        unsubscribe.run();
        followLeadership();
    }
}
