package io.gq.client.internal;

import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.util.List;
import java.util.function.Supplier;

/** Polls for a loop that must outlive a missing object of a tiered topic. The consumer logs the cause, and retries its fetch. */
public final class LoopPoll {

    private LoopPoll() {}

    /** A lookup that has timed out is not retried, so its failure is still thrown. */
    public static <T> List<T> emptyOnStorageError(Supplier<List<T>> poll) {
        try {
            return poll.get();
        } catch (GqException e) {
            if (e.code() != ErrorCode.STORAGE_ERROR || e.deadlineOver()) {
                throw e;
            }
            return List.of();
        }
    }
}
