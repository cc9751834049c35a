package io.gq.partition.leader.append;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.queue.LetterId;
import io.gq.core.record.RecordBatch;
import io.gq.core.replication.ReplicatedGroup;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.state.producer.AppendedBatch;
import io.gq.partition.state.producer.SequenceCheck;
import io.gq.partition.state.transaction.TransactionTag;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts batches for a partition that this node leads. It decides how each kind of batch is deduplicated and checked, and passes it to
 * the {@link AppendPipeline}. Never blocks; safe for use by many threads.
 */
public final class PartitionAppender implements AutoCloseable {

    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);

    private final PartitionStateMachine machine;
    private final ReplicatedGroup group;
    private final AppendLimits limits;
    private final AppendPipeline pipeline;
    private final TransactionalAppender transactional;

    /** Without a {@link Linger}. */
    public PartitionAppender(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            AppenderConfig config,
            InstantSource clock,
            PartitionMetrics metrics) {
        this(machine, group, config, clock, null, metrics);
    }

    public PartitionAppender(
            PartitionStateMachine machine,
            ReplicatedGroup group,
            AppenderConfig config,
            InstantSource clock,
            Linger.@Nullable Settings linger,
            PartitionMetrics metrics) {
        this.machine = machine;
        this.group = group;
        this.limits = new AppendLimits(machine);
        this.pipeline = new AppendPipeline(machine, group, config, clock, linger, metrics);
        this.transactional = new TransactionalAppender(pipeline);
    }

    /** @return removes the companion */
    public Runnable accompany(AppendCompanion companion) {
        return pipeline.accompany(companion);
    }

    /**
     * Appends a batch. Calls of one thread are appended in call order. A batch that repeats one on its way waits for that one.
     *
     * @param batch one validated batch, position to limit, writable; owned by the appender from here on
     * @return completes when the batch is committed and applied; exceptionally with a {@link BrokerException}: nothing was appended
     *     where its code is not of the kind UNKNOWN_OUTCOME
     */
    public CompletableFuture<Appended> append(ByteBuffer batch) {
        return pipeline.append(waiting(batch), () -> limits.checkProduced(batch.remaining()));
    }

    /** As {@link #append(ByteBuffer)}, for a batch that the broker writes itself, which is exempt from the topic's size limit. */
    public CompletableFuture<Appended> appendInternal(ByteBuffer batch) {
        return pipeline.append(waiting(batch), () -> limits.checkInternal(batch.remaining()));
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
        return pipeline.append(WaitingBatch.deadLetter(batch, content), () -> checkBrokerBatch(batch));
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
        return pipeline.append(WaitingBatch.redriven(batch, redrive), () -> checkBrokerBatch(batch))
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
        return pipeline.append(WaitingBatch.marker(tag, !machine.queues().ids().isEmpty()), pipeline::checkLevel3);
    }

    /** Appends contiguous batches without a producer at the offsets that they carry, which must continue the log. */
    public CompletableFuture<Appended> load(ByteBuffer batches) {
        long baseOffset = RecordBatch.at(batches, batches.position()).baseOffset();
        return pipeline.append(WaitingBatch.loaded(batches), () -> {
            LoadChecks.checkTakesRecords(machine);
            long endOffset = pipeline.endOffset();
            if (baseOffset != endOffset) {
                throw new BrokerException(
                        ErrorCode.LOAD_MISMATCH, "expected_end: " + baseOffset + " (expected: " + endOffset + ")");
            }
        });
    }

    /**
     * As {@link #append(ByteBuffer)}, for a batch with records that are to wait.
     *
     * @param produced the batch as its producer sent it
     */
    public CompletableFuture<Appended> append(TimedBatch batch, ByteBuffer produced) {
        if (batch.recurring() == TimedBatch.Recurring.JOBS && !machine.level3()) {
            return pipeline.refused(
                    new BrokerException(
                            ErrorCode.UNSUPPORTED_VERSION,
                            "Recurring jobs need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded."));
        }
        try {
            limits.checkDelayed(batch);
        } catch (BrokerException e) {
            return pipeline.refused(e);
        }
        // Schedules are exempt, or one that is deleted and created again would never fire.
        boolean byContent = compares()
                && machine.level3()
                && batch.ids().isEmpty()
                && batch.recurring() == TimedBatch.Recurring.NONE;
        WaitingBatch waiting = new WaitingBatch(
                batch,
                null,
                compares(),
                byContent ? Content.of(RecordBatch.at(produced, produced.position()), true) : null);
        return pipeline.append(waiting, () -> limits.checkSplit(produced.remaining(), waiting));
    }

    /**
     * Appends a batch of a feature's leader, and applies its effect in the same entry. Needs feature level 3.
     *
     * @param batch without a producer id; exempt from the topic's size limit and deduplication
     * @param check throws unless the effect fits the applied state; runs under the appender's lock, when the batch is accepted
     */
    public CompletableFuture<Appended> append(ByteBuffer batch, AppendEffect.OfBatch effect, Runnable check) {
        return append(batch, List::of, effect, check);
    }

    /**
     * As {@link #append(ByteBuffer, AppendEffect.OfBatch, Runnable)}, for records that are deduplicated.
     *
     * @param ids of the records; called only if the topic deduplicates
     */
    public CompletableFuture<Appended> append(
            ByteBuffer batch, Supplier<List<RecordIds.Id>> ids, AppendEffect.OfBatch effect, Runnable check) {
        return pipeline.append(new WaitingBatch(batch, compares() ? ids.get() : List.of(), effect), () -> {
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
        return pipeline.append(new WaitingBatch(due, new AppendEffect.Waits(delivered), compares(), null), () -> {
            if (!delivered.ended().stream().allMatch(machine.delays()::isLevel2)) {
                throw new BrokerException(ErrorCode.NOT_READY, "delayed records: delivered meanwhile");
            }
        });
    }

    private void checkBrokerBatch(ByteBuffer batch) {
        pipeline.checkLevel3();
        limits.checkDerived(batch.remaining());
    }

    private boolean compares() {
        return machine.config().deduplicationMs() > 0;
    }

    /** Bytes waiting or in flight. */
    public long waitingBytes() {
        return pipeline.waitingBytes();
    }

    /** Rejects the waiting batches. The group completes those in flight. */
    @Override
    public void close() {
        pipeline.close();
    }
}
