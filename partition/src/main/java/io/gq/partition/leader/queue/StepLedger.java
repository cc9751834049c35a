package io.gq.partition.leader.queue;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.StepRequest;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueStep;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Changes the steps of a queue's jobs in one partition. Needs feature level 5. Thread-safe; may read the disk. */
public final class StepLedger {

    private final Supplier<QueueContext> contexts;
    private final EntryPipeline pipeline;
    private final JobBatchLedger batches;

    StepLedger(Supplier<QueueContext> contexts, EntryPipeline pipeline, JobBatchLedger batches) {
        this.contexts = contexts;
        this.pipeline = pipeline;
        this.batches = batches;
    }

    /** Returns a result for each request. Does not block. */
    public List<CompletableFuture<StepRequest.Saved>> save(List<StepRequest> requests) {
        List<CompletableFuture<StepRequest.Saved>> results = new ArrayList<>();
        for (SaveTask task : SaveTask.of(requests)) {
            var applied = pipeline.submitDirectly(task);
            for (int i = 0; i < task.size(); i++) {
                int index = i;
                results.add(applied.thenApply(outcomes -> outcomes.get(index).get()));
            }
        }
        return results;
    }

    /**
     * Responds with whether the job took the signal.
     *
     * @param offset from {@link JobLookup#signalTarget}
     */
    public CompletableFuture<Boolean> signal(long offset, JobSignal signal) {
        QueueTask<Boolean> task = draft -> {
            draft.queue.requireWorkflows();
            int index = draft.add(new QueueStep.Signal(OffsetRange.of(offset), signal.name(), signal.value()));
            draft.resumes = true;
            return result -> result.rejected().get(index).isEmpty();
        };
        boolean hasRow = contexts.get()
                .read(queue -> offset < queue.head().next()
                        && queue.head().reindexing().isEmpty())
                .orElse(false);
        return hasRow ? pipeline.submit(task) : batches.catchUp().thenCompose(entered -> pipeline.submit(task));
    }

    /** Returns the batches of children that jobs wait for, oldest first: those that follow one, or the first for the empty name. */
    public List<String> awaitedBatches(String after, int max) {
        return contexts.get().read(queue -> queue.awaitedBatches(after, max)).orElse(List.of());
    }

    /** Gives the counts of ended batches to the jobs that wait for them. */
    public CompletableFuture<Void> endChildren(List<BatchResult> batchCounts) {
        return pipeline.submit(
                        batchCounts.stream().map(QueueStep.EndChildren::new).toList())
                .thenAccept(fitted -> {});
    }
}
