package io.gq.partition.leader.queue;

import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.partition.state.queue.QueueResult;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Leases records against a worker's credit as it is when the entry is drafted. Used once. */
final class CreditTask implements QueueTask<List<Leased>> {

    private final Credit credit;
    private volatile boolean reserved;

    CreditTask(Credit credit) {
        this.credit = credit;
    }

    @Override
    public Function<QueueResult, List<Leased>> draft(EntryDraft draft) {
        LeaseRequest request = credit.reserve();
        if (request == null) {
            return result -> List.of();
        }
        reserved = true;
        long permits = draft.permits;
        try {
            return LeaseTask.of(request).draft(draft);
        } finally {
            credit.drafted(permits - draft.permits);
        }
    }

    void completed(@Nullable List<Leased> leased, @Nullable Throwable failure) {
        if (reserved) {
            credit.completed(leased == null ? List.of() : leased, failure);
        }
    }
}
