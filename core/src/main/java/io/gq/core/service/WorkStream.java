package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.queue.Settlement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A worker's subscription to the partitions of a queue that one broker leads. Thread-safe, and no method blocks. Calls after the end of the
 * stream have no effect.
 */
public interface WorkStream {

    /**
     * Sets the worker's credit.
     *
     * @param limit how many offsets the stream may lease in total, counted from its start
     * @param clockMs the worker's own clock, against which {@link Delivery#leasedAtMs} is reported
     */
    void credit(long limit, long clockMs);

    /**
     * Settles records as {@link QueueService#settle} does, and reports the result under {@code id}.
     *
     * @param deferrable whether the worker does not wait for the result, so that acknowledgements and their result may wait for other
     *     traffic
     */
    void settle(long id, List<Settlement> settlements, boolean deferrable);

    /** Reports that {@link Receiver#isReady} has become true. */
    void resume();

    /** Stops leasing, releases the records that were not sent, and ends the stream once all settlements have a result. */
    void finish(@Nullable BrokerException cause);

    /** @param leasedAtMs the worker's clock showed at least this when the lease began */
    record Delivery(QueueService.Lease lease, long leasedAtMs) {}

    /** @param failures for each settlement null on success, or its failure */
    record Settled(long id, List<@Nullable BrokerException> failures) {}

    /** The worker's end of the stream. Methods must not block; all but {@link #isReady} are called one at a time. */
    interface Receiver {

        /** Whether the worker reads fast enough for more records to be leased. */
        boolean isReady();

        /** The first message is empty and confirms the stream. A partition's deliveries are sent in the order of their tokens. */
        void send(@Nullable Delivery delivery, List<Settled> settled);

        /** Reports that a partition cannot read its next records from the object store. The stream continues. */
        default void unreadable(BrokerException cause) {}

        /** Called once, last; without a cause if the worker finished the stream. */
        void ended(@Nullable BrokerException cause);
    }
}
