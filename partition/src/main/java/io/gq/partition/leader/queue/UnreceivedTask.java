package io.gq.partition.leader.queue;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.state.queue.QueueStep;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Releases what a broken stream was granted after the last lease that its worker received. Responds with whether more may be left. */
record UnreceivedTask(long call, long lastToken) implements QueueTask<Boolean> {

    private static final int LEASES_MAX = 1_000;

    /** Runs after the request's other settlements have been applied, so a failure must not claim that the request had no effect. */
    CompletableFuture<Void> run(EntryPipeline pipeline) {
        return pipeline.submit(this)
                .exceptionally(failure -> {
                    throw new BrokerException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "The stream's leases may not have been released; repeat the request.",
                            failure);
                })
                .thenCompose(more -> more ? run(pipeline) : CompletableFuture.completedFuture(null));
    }

    @Override
    public Function<QueueResult, Boolean> draft(EntryDraft draft) {
        // The leases of this draft have no token yet; the stream releases them itself once it has ended.
        List<Lease> lost = draft.queue
                .read(queue -> queue.leasesOfCall(call).stream()
                        .filter(lease -> lease.token() > lastToken)
                        .limit(LEASES_MAX)
                        .toList())
                .orElse(List.of());
        for (Lease lease : lost) {
            draft.add(new QueueStep.Release(new OffsetRange(lease.from(), lease.to()), lease.token(), draft.nowMs, 0));
        }
        return result -> lost.size() == LEASES_MAX;
    }
}
