package io.gq.partition.leader.queue;

import io.gq.partition.state.queue.QueueResult;
import java.util.function.Function;

/** A request that needs steps in an entry. */
@FunctionalInterface
interface QueueTask<T> {

    /**
     * Adds the steps. It is called again only after it has thrown a {@link NotLocalException}, once the records are loaded.
     *
     * @return builds the response from the entry's result, which is empty if the task added no step
     */
    Function<QueueResult, T> draft(EntryDraft draft);
}
