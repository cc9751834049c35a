package io.gq.partition.leader.delay;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.BatchTally;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.core.record.RecordHeaders;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.DelayedBatch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The part of batches of jobs that is in a partition's delay index. A completion job waits there like a delayed record, so it is delivered
 * exactly once for the same reason. Thread-safe; reading methods may wait for the disk.
 */
public final class CompletionJobs {

    /** More than the header with the counts can take. */
    private static final int RESULT_BYTES_MAX = 1 << 10;

    private final PartitionStateMachine machine;
    private final DelayProposer proposer;
    private final Supplier<OptionalLong> now;

    /**
     * @param batches the awaited batch of each completion job, by the offset that identifies the job
     * @param nextOffset where the next page starts; 0 after the last one
     */
    public record Page(NavigableMap<Long, String> batches, long nextOffset) {}

    CompletionJobs(PartitionStateMachine machine, DelayProposer proposer, Supplier<OptionalLong> now) {
        this.machine = machine;
        this.proposer = proposer;
        this.now = now;
    }

    /** Changes whenever a completion job is indexed, among other things. Takes no lock. */
    public long version() {
        return machine.delays().version();
    }

    public Page waiting(long fromOffset, int max) {
        List<DelayEntry> entries = machine.delays().read(index -> index.byDue(BrokerHeaders.NEVER_MS, fromOffset, max));
        NavigableMap<Long, String> batches = new TreeMap<>();
        for (DelayEntry entry : entries) {
            if (!entry.batches().awaited().isEmpty()) { // paused schedules have the same due time
                batches.put(entry.id(), entry.batches().awaited());
            }
        }
        return new Page(batches, entries.size() < max ? 0 : entries.get(max - 1).id() + 1);
    }

    /** Completes once {@link #tally} includes every delayed job that is in the log now. */
    public CompletableFuture<Void> catchUp() {
        return indexBelow(machine.appliedOffset());
    }

    private CompletableFuture<Void> indexBelow(long end) {
        if (machine.delays().unindexed(1).stream().noneMatch(batch -> batch.offset() < end)) {
            return CompletableFuture.completedFuture(null);
        }
        return proposer.submit(draft -> {
                    List<DelayedBatch> batches = machine.delays().unindexed(BatchIndexer.BATCHES_MAX);
                    return new BatchIndexer(machine, new PayloadReader(machine), draft).classify(batches);
                })
                .thenCompose(more -> indexBelow(end));
    }

    public BatchTally tally(String batch) {
        return machine.delays().read(index -> index.batch(batch));
    }

    /**
     * Delivers completion jobs with their counts. One that no longer waits is left alone.
     *
     * @param results by the offset that identifies the job
     */
    public CompletableFuture<Void> deliver(NavigableMap<Long, BatchResult> results) {
        if (results.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return proposer.submit(draft -> plan(draft, results)).thenCompose(this::deliver);
    }

    /** Cancels the completion jobs that are in the log now, and returns their number. */
    public CompletableFuture<Long> cancelAll() {
        long end = machine.appliedOffset();
        return indexBelow(end).thenCompose(indexed -> cancelBetween(0, end));
    }

    private CompletableFuture<Long> cancelBetween(long from, long end) {
        Page page = waiting(from, DelayDraft.RECORDS_MAX);
        Deque<Long> offsets = new ArrayDeque<>(page.batches().headMap(end).keySet());
        if (offsets.isEmpty()) {
            return page.nextOffset() == 0 || page.nextOffset() >= end
                    ? CompletableFuture.completedFuture(0L)
                    : cancelBetween(page.nextOffset(), end);
        }
        return proposer.submit(draft -> cancel(draft, offsets))
                .thenCompose(count -> cancelBetween(from, end).thenApply(rest -> count + rest));
    }

    private long cancel(DelayDraft draft, Deque<Long> offsets) {
        PayloadReader reader = new PayloadReader(machine);
        long count = 0;
        while (!offsets.isEmpty() && !draft.isFull()) {
            long offset = offsets.remove();
            DelayEntry entry = machine.delays().read(index -> index.find(offset));
            if (entry != null) {
                draft.cancel(reader.read(entry), machine.features());
                reader.trim();
                count++;
            }
        }
        return count;
    }

    /** Returns those that did not fit into the draft. */
    private NavigableMap<Long, BatchResult> plan(DelayDraft draft, NavigableMap<Long, BatchResult> results) {
        PayloadReader reader = new PayloadReader(machine);
        long nowMs = now.get().orElse(machine.lastTimestampMs());
        for (Map.Entry<Long, BatchResult> result : results.entrySet()) {
            DelayEntry entry = machine.delays().read(index -> index.find(result.getKey()));
            if (entry == null
                    || !entry.batches().awaited().equals(result.getValue().batch())) {
                continue;
            }
            if (!draft.canDeliver(entry.bytes() + RESULT_BYTES_MAX)) {
                return results.tailMap(result.getKey(), true);
            }
            draft.remove(entry.id());
            draft.deliver(
                    withResult(reader.read(entry).record(), result.getValue()),
                    nowMs,
                    entry.compression(),
                    machine.contents());
            reader.trim();
        }
        return new TreeMap<>();
    }

    private static Record withResult(Record job, BatchResult result) {
        return new Record(
                job.offset(),
                job.timestampMs(),
                job.key(),
                job.value(),
                RecordHeaders.edit(
                        job.headers(), header -> header.key().equals(BatchHeaders.AWAITED), List.of(result.header())));
    }
}
