package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.TopicId;
import io.gq.core.queue.Leased;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's share groups (KIP-932). A group has one queue for each topic that it has subscribed to.
 *
 * <p>Partition leaders serve {@link #acquire}, {@link #acknowledge} and {@link #abandon}; the group's coordinator serves the rest. A method
 * reports a failure as a {@link BrokerException}, either thrown or in its result. Every call is safe to retry. Thread-safe; no method
 * blocks.
 */
public interface ShareGroupService {

    record Member(String group, String id) {}

    record Partition(TopicId topic, int index) {}

    /** @param topics null if unchanged */
    record Heartbeat(
            Member member,
            int epoch,
            GroupService.Consumer consumer,
            @Nullable List<String> topics) {}

    record Fetch(Member member, Set<Partition> partitions, int recordsMax, int bytesMax, Duration waitMax) {}

    /** @param failures the requested partitions that this broker cannot serve */
    record Acquired(Map<Partition, List<Leased>> records, Map<Partition, BrokerException> failures) {}

    /** @param to exclusive */
    record Acknowledgement(long from, long to, Type type) {

        public enum Type {
            ACCEPT,
            /** Counts a failed attempt, and redelivers the record unless that was its last. */
            RELEASE,
            /** Dead-letters the record. */
            REJECT,
            /** Restarts the record's lock. */
            RENEW
        }
    }

    /**
     * @param startOffset the first record that is neither accepted nor dead-lettered
     * @param lag the number of records that remain to be processed
     */
    record Progress(Partition partition, String topic, long startOffset, long lag) {}

    /** Creates the queues that the member's subscription needs, and assigns it all of their partitions. */
    CompletableFuture<KafkaGroupService.HeartbeatResult> heartbeat(Principal principal, Heartbeat heartbeat);

    /** Waits for records and locks them for the member. Cancelling the result releases any records that were locked for it. */
    CompletableFuture<Acquired> acquire(Principal principal, Fetch fetch);

    /** Returns the shortest lock duration among the group's queues on these partitions. */
    Duration lockDuration(Principal principal, String group, Set<Partition> partitions);

    /**
     * Applies the acknowledgements to the records that the member holds, and then fails with LEASE_LOST if it did not hold all.
     * Records that it has recently accepted, released or rejected in the same way count as held.
     *
     * @param acknowledgements in offset order, without overlaps
     */
    CompletableFuture<Void> acknowledge(
            Principal principal, Member member, Partition partition, List<Acknowledgement> acknowledgements);

    /** Expires all locks that the member holds on this broker. */
    CompletableFuture<Void> abandon(Principal principal, Member member);

    /** Returns every partition of the group's queues; none if the group does not exist. */
    CompletableFuture<List<Progress>> progress(Principal principal, String group);

    /**
     * Replaces the queue of a group without members, or creates it. All delivery state for the topic is discarded.
     *
     * @param offsets by partition; other partitions restart from their current start offset
     */
    CompletableFuture<Void> resetOffsets(Principal principal, String group, TopicId topic, Map<Integer, Long> offsets);

    /** Deletes one queue of a group without members. Fails with UNKNOWN_TOPIC if the group has none on the topic. */
    CompletableFuture<Void> deleteOffsets(Principal principal, String group, TopicId topic);
}
