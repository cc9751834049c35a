package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.BatchTally;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.state.queue.QueueStep;
import io.gq.partition.state.queue.QueueView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The counts of a queue's batches of jobs in one partition. Thread-safe; reading methods may wait for the disk. */
public final class JobBatchLedger {

    private final Supplier<QueueContext> contexts;
    private final EntryPipeline pipeline;
    private final LeaderContext leader;

    JobBatchLedger(Supplier<QueueContext> contexts, EntryPipeline pipeline, LeaderContext leader) {
        this.contexts = contexts;
        this.pipeline = pipeline;
        this.leader = leader;
    }

    /** Completes once the counts include every job that is in the log now and is not delayed. */
    public CompletableFuture<Void> catchUp() {
        return enterBelow(leader.machine().appliedOffset());
    }

    private CompletableFuture<Void> enterBelow(long end) {
        if (read(queue ->
                !queue.head().hasBacklog(end) && queue.head().reindexing().isEmpty())) {
            return CompletableFuture.completedFuture(null);
        }
        QueueTask<Boolean> enter = draft -> {
            boolean advanced = !draft.queue.isRestructuring(draft.view())
                    && draft.layout.indexed()
                    && (!draft.view().head().hasBacklog(end) || new Backlog(draft).enter(true));
            if (advanced) {
                draft.add(new QueueStep.Tick()); // another task of this entry may have entered the records
            }
            return result -> advanced;
        };
        return pipeline.submit(enter)
                .thenCompose(advanced -> advanced
                        ? enterBelow(end)
                        : CompletableFuture.failedFuture(new BrokerException(
                                ErrorCode.NOT_READY, "The queue has not read all of its jobs yet.")));
    }

    public BatchTally tally(String batch) {
        return read(queue -> queue.batch(batch));
    }

    /** See {@link QueueView#batches}. */
    public Map<String, BatchTally> list(String after, int max) {
        return read(queue -> queue.batches(after, max));
    }

    /** Deletes the counts of those batches whose tally in this partition is still the given one. */
    public CompletableFuture<Void> forget(Map<String, BatchTally> batches) {
        List<QueueStep.ForgetBatch> steps = batches.entrySet().stream()
                .map(batch -> new QueueStep.ForgetBatch(
                        batch.getKey(), batch.getValue().changes()))
                .toList();
        return pipeline.submit(steps).thenAccept(fitted -> {});
    }

    private <T> T read(Function<QueueView, T> reader) {
        return contexts.get()
                .read(reader)
                .orElseThrow(
                        () -> new BrokerException(ErrorCode.NOT_READY, "The queue is not open in this partition."));
    }
}
