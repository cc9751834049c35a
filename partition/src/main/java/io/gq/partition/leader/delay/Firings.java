package io.gq.partition.leader.delay;

import io.gq.core.GroupId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Firings of named schedules that partition 0 sends to another partition of its topic.
 *
 * @param batch one record per firing
 * @param sequences identify the firings, in the order of the records
 * @param confirmedBelow no firing with a lower sequence number will be retried
 */
public record Firings(ByteBuffer batch, List<Long> sequences, long confirmedBelow) {

    public Firings {
        sequences = List.copyOf(sequences);
    }

    /** Passes firings to {@link DelayedDispatcher#receive} on the leader of their partition. */
    public interface Sender {

        /**
         * Completes once the firings are committed, with the sequence numbers of those that were skipped. Safe to retry.
         *
         * @param source the group of partition 0
         */
        CompletableFuture<List<Long>> send(GroupId source, int partition, Firings firings);
    }
}
