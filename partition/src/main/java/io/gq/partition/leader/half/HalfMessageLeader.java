package io.gq.partition.leader.half;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.half.CheckPolicy;
import io.gq.core.half.HalfMessageId;
import io.gq.core.record.HalfMessageBatches;
import io.gq.core.record.RecordBatch;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.machine.PartitionMetrics;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.half.HalfEvent;
import io.gq.partition.state.half.HalfMessageTable;
import io.gq.partition.state.half.HalfState;
import io.gq.partition.state.half.HalfState.Phase;
import io.gq.partition.state.half.PreparedRow;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares, decides and checks the half messages of a partition while this replica leads.
 *
 * <p>Prepares and decisions are appends, and at most one per id is in flight. After a failed append, the appender accepts
 * nothing until the log is applied. So the applied state of an id is its whole state whenever the appender accepts a change
 * for it, and the first decision wins.
 *
 * <p>Thread-safe. Methods may read the disk, and either throw or fail with a {@link BrokerException}.
 */
public final class HalfMessageLeader {

    /** How long a decision is remembered. */
    public static final Duration DECISIONS_KEPT = Duration.ofDays(7);

    /** Decisions are forgotten this much later, so that many share one entry. */
    private static final Duration FORGET_SLACK = Duration.ofMinutes(1);

    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);
    private static final int FORGET_MAX = 2_000;
    private static final int OFFER_MESSAGES_MAX = 32;
    private static final Logger LOG = LoggerFactory.getLogger(HalfMessageLeader.class);

    private final PartitionStateMachine machine;
    private final HalfMessageTable table;
    private final LeaderContext leader;
    private final PartitionAppender appender;
    private final InstantSource clock;
    private final PartitionMetrics metrics;
    private final UndecidedMessages undecided;
    private final Set<HalfMessageId> inFlight = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean forgetting = new AtomicBoolean();

    public HalfMessageLeader(LeaderContext leader, PartitionAppender appender, PartitionMetrics metrics) {
        this.leader = leader;
        this.machine = leader.machine();
        this.table = machine.halfMessages();
        this.appender = appender;
        this.clock = leader.clock();
        this.metrics = metrics;
        this.undecided = new UndecidedMessages(machine);
    }

    /** See {@link LeaderContext#confirm}. */
    public CompletableFuture<Void> confirm() {
        return leader.confirm();
    }

    public UndecidedMessages undecided() {
        return undecided;
    }

    /** Stores the batch, and returns the offset of the stored copy. */
    public CompletableFuture<Long> prepare(HalfMessageId id, CheckPolicy policy, ByteBuffer batch) {
        RecordBatch header = HalfMessageRules.checkBatch(batch);
        PreparedRow earlier = table.find(id);
        if (earlier != null) {
            if (earlier.crc() != header.crc() || earlier.bytes() != header.sizeInBytes()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "Half message " + id + " is already prepared with other records; use a new id.");
            }
            return completedFuture(earlier.offset());
        }
        HalfState state = table.state(id);
        if (state.decided()) {
            throw decided(id, state);
        }
        HalfMessageRules.checkTopic(machine.config(), header);
        return append(
                HalfMessageBatches.prepared(batch),
                new HalfChange.Prepare(
                        id, HalfChange.UNASSIGNED, header.sizeInBytes(), header.crc(), clock.millis(), policy),
                HalfState.UNKNOWN,
                HalfEvent.PREPARED);
    }

    /** Appends the prepared records, and returns the offset of the first. */
    public CompletableFuture<Long> commit(HalfMessageId id) {
        PreparedRow row = table.find(id);
        if (row == null) {
            HalfState state = table.state(id);
            return state.phase() == Phase.COMMITTED ? completedFuture(state.offset()) : notPrepared(id, state);
        }
        return append(
                undecided.payload(row),
                new HalfChange.Decide(id, HalfChange.UNASSIGNED, true),
                new HalfState(Phase.PREPARED, row.offset()),
                HalfEvent.COMMITTED);
    }

    /** Also works for an unknown id, whose prepare may still be in transit. */
    public CompletableFuture<Void> rollback(HalfMessageId id) {
        HalfState state = table.state(id);
        return switch (state.phase()) {
            case COMMITTED -> throw decided(id, state);
            case ROLLED_BACK -> completedFuture(null);
            case UNKNOWN, PREPARED ->
                append(
                                HalfMessageBatches.rollback(),
                                new HalfChange.Decide(id, HalfChange.UNASSIGNED, false),
                                state,
                                HalfEvent.ROLLED_BACK)
                        .thenAccept(offset -> {});
        };
    }

    private CompletableFuture<Long> append(ByteBuffer batch, HalfChange change, HalfState expected, HalfEvent event) {
        HalfMessageId id = change.id();
        if (!inFlight.add(id)) {
            throw changing(id);
        }
        try {
            return appender.append(batch, new AppendEffect.Half(change), () -> {
                        if (!table.state(id).equals(expected)) {
                            throw changing(id);
                        }
                    })
                    .thenApply(Appended::baseOffset)
                    .whenComplete((offset, failure) -> {
                        inFlight.remove(id);
                        if (failure == null) {
                            metrics.halfMessages(event, 1);
                        }
                    })
                    .copy(); // a caller that cancels must not skip the cleanup
        } catch (RuntimeException e) {
            inFlight.remove(id);
            throw e;
        }
    }

    /** Returns since when a check of the producer group has been due; empty if none is. */
    public OptionalLong dueSinceMs(String producerGroup) {
        return table.counts().pending() == 0 ? OptionalLong.empty() : table.dueSinceMs(producerGroup, clock.millis());
    }

    /** Returns due checks that no other caller gets within their interval. */
    public CompletableFuture<List<PreparedRow>> offer(String producerGroup) {
        return propose(new HalfCommand.Offer(
                        producerGroup, clock.millis(), OFFER_MESSAGES_MAX, UndecidedMessages.PAGE_BYTES_MAX))
                .thenApply(offered -> {
                    metrics.halfMessages(HalfEvent.CHECKED, offered.size());
                    return offered;
                });
    }

    /** Counts an "unknown" answer to the check that reported this many earlier ones. */
    public CompletableFuture<Void> postpone(HalfMessageId id, int checks) {
        return propose(new HalfCommand.Postpone(id, checks, clock.millis())).thenAccept(changed -> {
            if (changed.stream().anyMatch(PreparedRow::dead)) {
                metrics.halfMessages(HalfEvent.DEAD_LETTERED, 1);
                LOG.warn("half message became a dead letter group={} checks={}", machine.group(), checks + 1);
            }
        });
    }

    /** Restarts the checks, also of a dead letter. */
    public CompletableFuture<Void> recheck(HalfMessageId id) {
        return propose(new HalfCommand.Recheck(id, clock.millis()))
                .thenCompose(changed -> changed.isEmpty() ? notPrepared(id, table.state(id)) : completedFuture(null));
    }

    /**
     * Deletes expired decisions if this replica leads. A failure is left to the next call.
     *
     * @param nowMs the wall time that the brokers agree on
     */
    public void forgetDecisions(long nowMs) {
        long beforeMs = nowMs - DECISIONS_KEPT.toMillis();
        if (leader.leads()
                && table.firstDecisionMs() < beforeMs - FORGET_SLACK.toMillis()
                && forgetting.compareAndSet(false, true)) {
            var unused = propose(new HalfCommand.Forget(beforeMs, FORGET_MAX)).whenComplete((done, failure) -> {
                forgetting.set(false);
                if (failure == null) {
                    forgetDecisions(nowMs);
                }
            });
        }
    }

    private CompletableFuture<List<PreparedRow>> propose(HalfCommand command) {
        return leader.propose(timestampMs -> new PartitionCommand.Half(timestampMs, command))
                .thenApply(HalfMessageTable::changed);
    }

    /** A deposed leader may not know a message that its successor has prepared, so absence needs a read barrier. */
    private <T> CompletableFuture<T> notPrepared(HalfMessageId id, HalfState state) {
        if (state.decided()) {
            throw decided(id, state);
        }
        return leader.group().readBarrier(BARRIER_TIMEOUT).thenApply(current -> {
            if (table.state(id).phase() != Phase.UNKNOWN) {
                throw changing(id);
            }
            throw new BrokerException(
                    ErrorCode.UNKNOWN_HALF_MESSAGE,
                    "Half message " + id + " was not prepared in this partition, or was decided more than "
                            + DECISIONS_KEPT.toDays() + " days ago.");
        });
    }

    private static BrokerException decided(HalfMessageId id, HalfState state) {
        return new BrokerException(
                ErrorCode.HALF_MESSAGE_DECIDED,
                "Half message " + id + " was already "
                        + (state.phase() == Phase.COMMITTED ? "committed." : "rolled back."));
    }

    private static BrokerException changing(HalfMessageId id) {
        return new BrokerException(
                ErrorCode.NOT_READY, "Another request for half message " + id + " is in progress; try again.");
    }
}
