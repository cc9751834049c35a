package io.gq.client.transaction;

import io.gq.core.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A transactional id and its current or last transaction.
 *
 * @param startTime empty unless a transaction is in progress
 * @param partitions those that the transaction in progress writes to
 * @param groups the consumer groups for which it commits offsets
 */
public record TransactionDescription(
        String transactionalId,
        long producerId,
        int producerEpoch,
        State state,
        Duration timeout,
        Optional<Instant> startTime,
        List<TopicPartition> partitions,
        List<String> groups) {

    public enum State {
        /** The producer has not started a transaction yet. */
        EMPTY,
        OPEN,
        /** The decision is final, but has not reached every partition. */
        COMMITTING,
        ABORTING,
        COMMITTED,
        ABORTED
    }

    public TransactionDescription {
        partitions = List.copyOf(partitions);
        groups = List.copyOf(groups);
    }
}
