package io.gq.partition.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.queue.LetterId;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.RecordBatch;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.LeadershipListener;
import io.gq.partition.PartitionMetrics;
import io.gq.partition.PartitionStateMachine;
import io.gq.partition.content.Content;
import io.gq.partition.content.IdChanges;
import io.gq.partition.content.RecordIds;
import io.gq.partition.delay.DelayChanges;
import io.gq.partition.delay.DelayedBatch;
import io.gq.partition.delay.Delays;
import io.gq.partition.delay.TimedBatch;
import io.gq.partition.half.HalfChange;
import io.gq.partition.producer.AppendedBatch;
import io.gq.partition.producer.SequenceCheck;
import io.gq.partition.route.RouteMark;
import io.gq.partition.transaction.TransactionTag;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns client batches into entries of a partition this node leads. Offsets are given here, in log order; batches that arrive while
 * entries are in flight share the next one. Never blocks; safe for use by many threads.
 *
 * <p>A proposal that fails leaves the offsets given after it without ground. Then nothing more is proposed until all that is in flight
 * was answered and all that reached the log is applied; from there it begins anew. What was still waiting is refused, certainly not
 * appended. The state machine refuses entries whose offset is not the log's end, so offsets cannot diverge even then.
 */
public final class PartitionAppender implements AutoCloseable {

    /** Raft allows 256 KB beside the payload. */
    private static final int COMMAND_BYTES_MAX = 250 << 10;

    /** Level 2 holds all records of a due batch as objects. The largest uncompressed batch has fewer. */
    private static final int LEVEL_2_DELAYED_MAX = 100_000;

    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(PartitionAppender.class);

    private final PartitionStateMachine machine;
    private final ReplicatedGroup group;
    private final AppenderConfig config;
    private final InstantSource clock;
    private final PartitionMetrics metrics;
    private final Deduplication deduplication;
    private final TransactionalAppender transactional = new TransactionalAppender(this);
    private final List<AppendCompanion> companions = new CopyOnWriteArrayList<>();
    private final Runnable unsubscribe;

    private final Object lock = new Object();
    private volatile @Nullable AppendSession session;
    private boolean proposing;
    private boolean closed;

    public PartitionAppender(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            AppenderConfig config,
            InstantSource clock,
            PartitionMetrics metrics) {
        this.machine = machine;
        this.group = group;
        this.config = config;
        this.clock = clock;
        this.metrics = metrics;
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

    /** @return removes the companion */
    public Runnable accompany(AppendCompanion companion) {
        companions.add(companion);
        return () -> companions.remove(companion);
    }

    /**
     * Appends a batch. Calls of one thread are appended in call order. A batch that repeats one on its way waits for that one.
     *
     * @param batch one validated batch, position to limit, writable; owned by the appender from here on
     * @return completes when the batch is committed and applied; exceptionally with a {@link BrokerException}: nothing was appended
     *     where its code is not of the kind UNKNOWN_OUTCOME
     */
    public CompletableFuture<Appended> append(ByteBuffer batch) {
        return append(waiting(batch), () -> checkSize(batch.remaining()));
    }

    /** As {@link #append(ByteBuffer)}, for a batch that the broker writes itself, which is exempt from the topic's size limit. */
    public CompletableFuture<Appended> appendInternal(ByteBuffer batch) {
        return append(
                waiting(batch),
                () -> checkSize(
                        batch.remaining(), BatchLimit.of(machine.features()).producedBytesMax()));
    }

    /** With what stands for its records, if the topic leaves out what repeats others: a single record is known by its id, if it has one. */
    private WaitingBatch waiting(ByteBuffer batch) {
        if (!compares()) {
            return new WaitingBatch(batch, null, List.of());
        }
        RecordBatch header = RecordBatch.at(batch, batch.position());
        List<RecordIds.Id> ids = RecordIds.in(header);
        return new WaitingBatch(batch, ids.isEmpty() ? Content.of(header, machine.level3()) : null, ids);
    }

    /**
     * Appends a dead letter unless it is already in the log, in which case the response has its offset. Needs feature level 3.
     *
     * @param batch without a producer id; exempt from the topic's size limit and deduplication
     * @param level2ProducerId under which a broker may have appended the same letter before the upgrade
     */
    public CompletableFuture<Appended> appendDeadLetter(ByteBuffer batch, UUID identity, long level2ProducerId) {
        AppendedBatch earlier = SequenceCheck.check(machine.producers().find(level2ProducerId), (short) 0, 0, 0)
                .duplicate();
        if (earlier != null) {
            return CompletableFuture.completedFuture(
                    new Appended(earlier.baseOffset(), machine.leaderTerm(), true, Appended.NO_TIME));
        }
        Content content = new Content(identity.getMostSignificantBits(), identity.getLeastSignificantBits());
        return append(WaitingBatch.deadLetter(batch, content), () -> checkBrokerBatch(batch));
    }

    /**
     * Appends the record of a dead letter for one queue. Needs feature level 3.
     *
     * @param batch one record, without a producer id
     * @return whether the letter was still dead when the entry was applied; if not, no queue delivers the record
     */
    public CompletableFuture<Boolean> redrive(ByteBuffer batch, QueueId queue, LetterId letter) {
        List<RecordIds.Id> ids = compares() ? RecordIds.in(RecordBatch.at(batch, batch.position())) : List.of();
        var redrive = new IdChanges.Redrive(
                queue, letter, ids.isEmpty() ? null : ids.get(0).content());
        return append(WaitingBatch.redriven(batch, redrive), () -> checkBrokerBatch(batch))
                .thenApply(appended ->
                        machine.contents().nextDelivered(queue, appended.baseOffset()) == appended.baseOffset());
    }

    /**
     * As {@link #append(ByteBuffer)}, for a transactional batch. Needs feature level 3.
     *
     * @param confirm asks the coordinator for the number of the producer's open transaction, of which this partition must be a part. The
     *     result must have been true at some time after the call. Not called if the transaction already has records here.
     */
    public CompletableFuture<Appended> appendInTransaction(
            ByteBuffer batch, String transactionalId, Supplier<CompletableFuture<Long>> confirm) {
        return transactional.append(batch, transactionalId, confirm);
    }

    /** Ends the producer's open transaction, unless that has a higher number. Safe to repeat, and never throttled. Needs feature level 3. */
    public CompletableFuture<Appended> appendMarker(long producerId, long number, boolean commit) {
        if (machine.loading() && !machine.loadState().complete()) {
            // No transaction has records here, and a marker would take an offset that belongs to the source.
            return group.readBarrier(BARRIER_TIMEOUT)
                    .thenCompose(
                            current -> machine.loading() && !machine.loadState().complete()
                                    ? CompletableFuture.completedFuture(new Appended(
                                            machine.appliedOffset(), machine.leaderTerm(), true, Appended.NO_TIME))
                                    : appendMarker(producerId, number, commit));
        }
        TransactionTag tag = TransactionTag.marker(producerId, number, commit);
        return append(WaitingBatch.marker(tag, !machine.queues().ids().isEmpty()), this::checkLevel3);
    }

    /** Appends contiguous batches without a producer at the offsets that they carry, which must continue the log. */
    CompletableFuture<Appended> load(ByteBuffer batches) {
        long baseOffset = RecordBatch.at(batches, batches.position()).baseOffset();
        return append(WaitingBatch.loaded(batches), () -> {
            LoadProposer.checkTakesRecords(machine);
            long endOffset = Objects.requireNonNull(session).endOffset();
            if (baseOffset != endOffset) {
                throw new BrokerException(
                        ErrorCode.LOAD_MISMATCH, "expected_end: " + baseOffset + " (expected: " + endOffset + ")");
            }
        });
    }

    /** See {@link SessionTransactions#admit}. */
    OptionalLong admit(RecordBatch batch) {
        synchronized (lock) {
            AppendSession s = session;
            if (s != null && !s.isBroken()) {
                LoadProposer.checkOpen(machine);
                return s.transactions().admit(batch);
            }
        }
        throw notLeading();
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
        synchronized (lock) {
            AppendSession s = session;
            if (s == null || s.isBroken() || !s.transactions().release(producerId)) {
                return null;
            }
            try {
                TransactionTag tag = s.transactions()
                        .tag(
                                producerId,
                                number,
                                transactionalId,
                                machine.config().producersMax());
                future = accept(s, WaitingBatch.inTransaction(batch, tag), () -> {
                    checkLevel3();
                    checkSize(batch.remaining());
                });
            } catch (BrokerException e) {
                return refused(e);
            }
        }
        propose();
        return future;
    }

    private void checkBrokerBatch(ByteBuffer batch) {
        checkLevel3();
        checkSize(batch.remaining(), BatchLimit.of(machine.features()).storedBytesMax());
    }

    private void checkLevel3() {
        if (!machine.level3()) {
            throw new BrokerException(ErrorCode.NOT_READY, "This broker has not seen the finalized upgrade yet.");
        }
    }

    private boolean compares() {
        return machine.config().deduplicationMs() > 0;
    }

    /**
     * As {@link #append(ByteBuffer)}, for a batch with records that are to wait.
     *
     * @param produced the batch as its producer sent it
     */
    public CompletableFuture<Appended> append(TimedBatch batch, ByteBuffer produced) {
        if (batch.recurring() == TimedBatch.Recurring.JOBS && !machine.level3()) {
            return refused(
                    new BrokerException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "Recurring jobs need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded."));
        }
        int delayed = batch.delayed().stream().mapToInt(DelayedBatch::records).sum();
        if (delayed > LEVEL_2_DELAYED_MAX && !machine.level3()) {
            return refused(new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "delayed records in a batch: " + delayed + " (expected: <= " + LEVEL_2_DELAYED_MAX
                            + " at feature level 2)"));
        }
        // Schedules are exempt, or one that is deleted and created again would never fire.
        boolean byContent = compares()
                && machine.level3()
                && batch.ids().isEmpty()
                && batch.recurring() == TimedBatch.Recurring.NONE;
        WaitingBatch waiting = new WaitingBatch(
                batch,
                Delays.NONE,
                compares(),
                byContent ? Content.of(RecordBatch.at(produced, produced.position()), true) : null);
        return append(waiting, () -> {
            checkSize(produced.remaining());
            if (waiting.sizeInBytes() > BatchLimit.fitting(produced.remaining()).storedBytesMax()
                    || waiting.commandBytes() > COMMAND_BYTES_MAX) {
                throw new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "The batch mixes too many delayed and immediate records; send them in separate batches.");
            }
        });
    }

    /**
     * Appends delivered records or a container together with their changes of the delay index. Needs feature level 3.
     *
     * @param term in which the changes were planned; they are rejected if it or the index has changed since
     */
    public CompletableFuture<Appended> changeDelays(
            ByteBuffer batch, List<RecordIds.Id> ids, DelayChanges changes, long term) {
        return append(WaitingBatch.changingDelays(batch, compares() ? ids : List.of(), changes), () -> {
            checkBrokerBatch(batch);
            if (machine.leaderTerm() != term || !machine.delays().isCurrent(changes)) {
                throw new BrokerException(ErrorCode.NOT_READY, "The delayed records have changed; try again.");
            }
        });
    }

    /**
     * Appends a batch that prepares or decides a half message. Needs feature level 3.
     *
     * @param batch without a producer id; exempt from the topic's size limit and deduplication
     * @param check throws unless the change fits the applied state; runs when the batch gets its place
     */
    public CompletableFuture<Appended> changeHalfMessage(ByteBuffer batch, HalfChange change, Runnable check) {
        return append(WaitingBatch.changingHalfMessage(batch, change), () -> {
            checkBrokerBatch(batch);
            check.run();
        });
    }

    /**
     * Appends records that a route copies here, and moves the route's mark in the same entry. Needs feature level 3.
     *
     * @param batch without a producer id; exempt from the topic's size limit, which the sender has checked
     * @param check throws unless the mark may move; runs when the batch gets its place
     */
    public CompletableFuture<Appended> appendRouted(ByteBuffer batch, RouteMark mark, Runnable check) {
        List<RecordIds.Id> ids = compares() ? RecordIds.in(RecordBatch.at(batch, batch.position())) : List.of();
        return append(WaitingBatch.routed(batch, ids, mark), () -> {
            checkBrokerBatch(batch);
            check.run();
        });
    }

    /**
     * Appends due records at feature level 2.
     *
     * @param due with those that are to come again
     * @param delivered what becomes of the batches in which they waited; refused if one of those waits no longer
     */
    public CompletableFuture<Appended> deliver(TimedBatch due, Delays delivered) {
        return append(new WaitingBatch(due, delivered, compares(), null), () -> {
            if (!delivered.ended().stream().allMatch(machine.delays()::isLevel2)) {
                throw new BrokerException(ErrorCode.NOT_READY, "delayed records: delivered meanwhile");
            }
        });
    }

    private void checkSize(int bytes) {
        checkSize(bytes, machine.config().batchBytesMax());
        checkReplicable("batchBytes", bytes, BatchLimit.STANDARD.producedBytesMax());
    }

    /** A broker's max_message_size may already be higher than its cluster can replicate. */
    private void checkReplicable(String name, int bytes, int max) {
        if (bytes > max && BatchLimit.of(machine.features()) == BatchLimit.STANDARD) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    name + ": " + bytes + " (expected: <= " + max + " below feature level 4; run gq-admin"
                            + " finalize-upgrade once every broker is upgraded)");
        }
    }

    private static void checkSize(int bytes, int max) {
        if (bytes > max) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE, "batchBytes: " + bytes + " (expected: <= " + max + ")");
        }
    }

    /**
     * @param check throws where the batch cannot be taken, unless it was taken before; holds with what is applied when the batch gets its
     *     place
     */
    private CompletableFuture<Appended> append(WaitingBatch waiting, Runnable check) {
        if (waiting.ids().size() > RecordIds.MAX) {
            return refused(new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "records with ids in a batch: " + waiting.ids().size() + " or more (expected: <= " + RecordIds.MAX
                            + ")"));
        }
        CompletableFuture<Appended> future;
        synchronized (lock) {
            AppendSession s = session;
            if (s == null || s.isBroken()) {
                future = null;
            } else {
                try {
                    future = accept(s, waiting, check);
                } catch (BrokerException e) {
                    return refused(e);
                }
            }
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
            LoadProposer.checkOpen(machine);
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
            int inFlight;
            synchronized (lock) {
                AppendSession s = session;
                if (proposing || s == null || s.isBroken() || !s.isDue(config)) {
                    return;
                }
                entry = s.next(config, clock.millis(), machine);
                if (entry == null) {
                    return;
                }
                inFlight = s.inFlight();
                proposing = true;
            }
            Attachments attachments = new Attachments(machine, companions);
            CompletableFuture<Outcome> answer;
            try {
                ProposedEntry.Encoded encoded = entry.encode(config.inlineBytesMax(), attachments);
                ByteBuffer payload = encoded.payload();
                checkReplicable(
                        "entryBytes",
                        encoded.command().remaining() + (payload == null ? 0 : payload.remaining()),
                        BatchLimit.STANDARD.entryBytesMax());
                metrics.proposed(entry.batches().size(), entry.bytes(), inFlight);
                answer = group.propose(encoded.command(), payload);
            } catch (RuntimeException e) {
                answer = CompletableFuture.failedFuture(e);
            }
            synchronized (lock) {
                proposing = false;
            }
            var unused = answer.whenComplete((outcome, failure) -> answered(entry, attachments, outcome, failure));
        }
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

    private CompletableFuture<Appended> refused(BrokerException e) {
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

    /** Bytes waiting or in flight. */
    public long waitingBytes() {
        synchronized (lock) {
            AppendSession s = session;
            return s == null ? 0 : s.bytes();
        }
    }

    /** Refuses what waits; what is in flight is answered by the group. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
        }
        unsubscribe.run();
        followLeadership();
    }
}
