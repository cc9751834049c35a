package io.gq.partition.leader.append;

import io.gq.core.ErrorCode;
import io.gq.core.Invariant;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.RecordBatch;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.config.PartitionConfig;
import io.gq.partition.state.content.Content;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.level2.ContentTable;
import io.gq.partition.state.producer.AppendedBatch;
import io.gq.partition.state.producer.ProducerState;
import io.gq.partition.state.producer.ProducerStateTable;
import io.gq.partition.state.producer.SequenceCheck;
import io.gq.partition.state.transaction.TransactionTable;
import io.gq.partition.state.transaction.TransactionTag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one leadership knows beyond the applied state: batches waiting, entries in flight, the offset that comes next. Begins where
 * the applied state ends, and is given up as a whole. Guarded by the appender's lock.
 *
 * <pre>
 *   BROKEN --log end is applied, nothing in flight--> (a new session) OPEN --a proposal fails--> BROKEN
 * </pre>
 */
final class AppendSession {

    /** What is said of an entry's batches: Raft takes 256 KB beside the payload. */
    private static final int COMMAND_BYTES_MAX = 200 << 10;

    private final long term;
    private final ArrayDeque<WaitingBatch> waiting = new ArrayDeque<>();
    private final Set<ProposedEntry> inFlight = new HashSet<>();
    private final Map<Long, Deque<WaitingBatch>> producers = new HashMap<>();
    private final Map<Content, WaitingBatch> contents = new HashMap<>();
    private final SessionTransactions transactions;
    private long nextOffset;
    private long bytes;
    private long waitingBytes;
    private int waitingMarkers;
    private long lastTimestampMs;
    private boolean broken;

    AppendSession(long term, long nextOffset, long lastTimestampMs, TransactionTable applied) {
        this.transactions = new SessionTransactions(applied);
        this.term = term;
        this.nextOffset = nextOffset;
        this.lastTimestampMs = lastTimestampMs;
    }

    /** A session that accepts nothing: something may still be on its way into the log. */
    static AppendSession broken(long term, TransactionTable applied) {
        AppendSession session = new AppendSession(term, -1, Long.MIN_VALUE, applied);
        session.broken = true;
        return session;
    }

    long term() {
        return term;
    }

    SessionTransactions transactions() {
        return transactions;
    }

    boolean isBroken() {
        return broken;
    }

    /** Bytes waiting or in flight. */
    long bytes() {
        return bytes;
    }

    /** The offset that the next accepted batch will get. */
    long endOffset() {
        return nextOffset + waiting.stream().mapToLong(WaitingBatch::offsets).sum();
    }

    int inFlight() {
        return inFlight.size();
    }

    /** The batch on its way that this one repeats. */
    @Nullable
    WaitingBatch duplicateOf(WaitingBatch batch) {
        Deque<WaitingBatch> ofProducer = producers.get(batch.header().producerId());
        if (ofProducer != null) {
            for (WaitingBatch other : ofProducer) {
                if (other.sameAs(batch)) {
                    return other;
                }
            }
        }
        return null;
    }

    /** The batch on its way that has the same records, or one with the same id. */
    @Nullable
    WaitingBatch withContent(Content content) {
        return contents.get(content);
    }

    /** Checks a batch of an idempotent producer against what is applied and what is on its way. */
    SequenceCheck.Verdict check(WaitingBatch batch, ProducerStateTable applied) {
        RecordBatch header = batch.header();
        ProducerState known = applied.find(header.producerId());
        Deque<WaitingBatch> onTheirWay = producers.get(header.producerId());
        if (onTheirWay != null) {
            WaitingBatch last = onTheirWay.getLast();
            AppendedBatch appended =
                    new AppendedBatch(last.header().baseSequence(), last.lastSequence(), -1, Long.MIN_VALUE);
            short epoch = last.header().producerEpoch();
            known = known == null ? new ProducerState(epoch, List.of(appended)) : known.with(epoch, appended);
        }
        SequenceCheck.Verdict verdict =
                SequenceCheck.check(known, header.producerEpoch(), header.baseSequence(), batch.lastSequence());
        TransactionTag tag = batch.transaction();
        if (tag == null && transactions.isOpen(header.producerId())) {
            return new SequenceCheck.Verdict(
                    null,
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "the batch is not transactional, but its producer has an open transaction");
        }
        if (tag != null && verdict.duplicate() != null && !transactions.includes(tag, verdict.duplicate())) {
            // The earlier batch may have been aborted, so acknowledging this one as its retry would lose the records.
            return new SequenceCheck.Verdict(
                    null,
                    ErrorCode.OUT_OF_ORDER_SEQUENCE,
                    "baseSequence: " + header.baseSequence() + " (expected: one that no earlier transaction used)");
        }
        return verdict;
    }

    void add(WaitingBatch batch) {
        waiting.add(batch);
        if (batch.transaction() != null) {
            transactions.accepted(batch.transaction(), batch.header().producerEpoch());
        }
        bytes += batch.sizeInBytes();
        waitingBytes += batch.sizeInBytes();
        waitingMarkers += batch.isMarker() ? 1 : 0;
        if (batch.content() != null) {
            contents.put(batch.content(), batch);
        }
        for (RecordIds.Id id : batch.ids()) {
            contents.put(id.content(), batch);
            contents.put(id.level2Content(), batch);
        }
        if (batch.header().hasProducerId()) {
            producers
                    .computeIfAbsent(batch.header().producerId(), id -> new ArrayDeque<>(2))
                    .add(batch);
        }
    }

    /** Whether what waits should become an entry now. */
    boolean isDue(AppenderConfig config) {
        return inFlight.isEmpty()
                || (inFlight.size() < config.inFlightMax()
                        && waitingBytes >= config.entryBytesMin()
                        && fitsInFlight(config));
    }

    int waitingBatches() {
        return waiting.size();
    }

    /** Whether something waits that is neither worth an entry yet, nor the end of a transaction. */
    boolean hasRoomToLinger(AppenderConfig config) {
        return !waiting.isEmpty()
                && waitingMarkers == 0
                && waitingBytes < config.entryBytesMin()
                && waiting.size() < config.entryBatchesMax();
    }

    /** A large batch takes the place of several entries, so that Raft's limit on pending bytes need not grow with it. */
    private boolean fitsInFlight(AppenderConfig config) {
        long next = waiting.isEmpty() ? 0 : waiting.peek().sizeInBytes();
        return bytes - waitingBytes + next <= (long) config.inFlightMax() * BatchLimit.STANDARD.storedBytesMax();
    }

    /** Puts what waits together to the next entry; null where nothing waits. */
    @Nullable
    ProposedEntry next(AppenderConfig config, long nowMs, PartitionStateMachine machine) {
        List<WaitingBatch> batches = new ArrayList<>();
        long entryBytes = 0;
        int commandBytes = 0;
        long baseOffset = nextOffset;
        while (!waiting.isEmpty()
                && batches.size() < config.entryBatchesMax()
                && (batches.isEmpty()
                        || (!waiting.peek().isContainer()
                                && entryBytes + waiting.peek().sizeInBytes() <= config.entryBytesMax()
                                && commandBytes + waiting.peek().commandBytes() <= COMMAND_BYTES_MAX
                                // An entry addresses its offsets by 32-bit distances from its first one.
                                && nextOffset - baseOffset + waiting.peek().offsets() <= Integer.MAX_VALUE))) {
            WaitingBatch batch = waiting.remove();
            batches.add(batch);
            waitingMarkers -= batch.isMarker() ? 1 : 0;
            commandBytes += batch.commandBytes();
            entryBytes += batch.sizeInBytes();
            nextOffset += batch.offsets();
        }
        if (batches.isEmpty()) {
            return null;
        }
        waitingBytes -= entryBytes;
        lastTimestampMs = Math.max(lastTimestampMs, nowMs);
        ProposedEntry entry = new ProposedEntry(
                this,
                batches,
                baseOffset,
                lastTimestampMs,
                machine.config(),
                machine.level3(),
                forgetBeforeMs(machine.config(), machine.level2Contents()));
        inFlight.add(entry);
        return entry;
    }

    private long forgetBeforeMs(PartitionConfig settings, ContentTable taken) {
        return settings.deduplicationMs() == 0
                ? Long.MIN_VALUE
                : Math.max(lastTimestampMs - settings.deduplicationMs(), taken.crowdedBeforeMs());
    }

    /** The entry was answered: its batches are applied, or failed. */
    void answered(ProposedEntry entry) {
        Invariant.check(inFlight.remove(entry), "entry answered twice");
        entry.batches().forEach(this::forget);
    }

    /** Accepts nothing any more, and gives up what was not proposed yet. */
    List<WaitingBatch> breakOff() {
        broken = true;
        List<WaitingBatch> givenUp = new ArrayList<>(waiting);
        waiting.clear();
        waitingBytes = 0;
        waitingMarkers = 0;
        givenUp.forEach(this::forget);
        return givenUp;
    }

    private void forget(WaitingBatch batch) {
        bytes -= batch.sizeInBytes();
        if (batch.content() != null) {
            contents.remove(batch.content(), batch);
        }
        for (RecordIds.Id id : batch.ids()) {
            contents.remove(id.content(), batch);
            contents.remove(id.level2Content(), batch);
        }
        if (batch.header().hasProducerId()) {
            long id = batch.header().producerId();
            Deque<WaitingBatch> ofProducer = producers.get(id);
            if (ofProducer != null) {
                ofProducer.remove(batch);
                if (ofProducer.isEmpty()) {
                    producers.remove(id);
                }
            }
        }
    }
}
