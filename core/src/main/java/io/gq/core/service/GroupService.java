package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicId;
import io.gq.core.record.RecordBatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Consumer groups whose coordinator this node leads. Results complete exceptionally with a {@link BrokerException}: NOT_LEADER and the other
 * retriable codes if nothing was changed. Safe for use by many threads.
 */
public interface GroupService {

    /** The maximum length of a group name, member id or instance id. */
    int NAME_MAX = 255;

    /** The maximum length of the metadata of a committed offset. */
    int METADATA_MAX = 4096;

    Duration SESSION_MIN = Duration.ofSeconds(1);
    Duration SESSION_MAX = Duration.ofHours(1);

    /** What a member subscribes to. */
    record Subscription(List<String> topics, String pattern, String assignor) {
        public Subscription {
            topics = List.copyOf(topics);
        }
    }

    /** Partitions of a topic. */
    record Partitions(TopicId topic, List<Integer> partitions) {
        public Partitions {
            partitions = List.copyOf(partitions);
        }
    }

    /** Who a consumer is; of no consequence but for {@code rack}. */
    record Consumer(String clientId, String host, String rack) {}

    /**
     * @param member drawn by the consumer: a UUID
     * @param instance id of a static member, which keeps its partitions while it restarts; else empty
     * @param epoch of the last answer taken in; 0 joins
     * @param subscription empty: as before
     * @param reading what the consumer reads
     * @param stopping what it was told to give up and has not finished with
     * @param session after so long a silence the member is removed
     * @param waitMax how long the answer may take if there is nothing new
     */
    record Heartbeat(
            String group,
            String member,
            String instance,
            int epoch,
            Optional<Subscription> subscription,
            Consumer consumer,
            List<Partitions> reading,
            List<Partitions> stopping,
            Duration session,
            Duration waitMax) {
        public Heartbeat {
            reading = List.copyOf(reading);
            stopping = List.copyOf(stopping);
        }
    }

    /** @param firstPartitions how many the topic had when the group first got it: those added since are read from their first record */
    record Assigned(TopicId topic, String name, int firstPartitions, List<Integer> partitions) {
        public Assigned {
            partitions = List.copyOf(partitions);
        }
    }

    /** @param partitions all that the member is to read */
    record Assignment(int epoch, List<Assigned> partitions) {
        public Assignment {
            partitions = List.copyOf(partitions);
        }
    }

    CompletableFuture<Assignment> heartbeat(Principal principal, Heartbeat heartbeat);

    /** The member's partitions are free at once. */
    CompletableFuture<Void> leave(Principal principal, String group, String member);

    /**
     * @param offset the next record to read, {@link #NONE}, or a lower <i>sentinel</i> that only Kafka's clients interpret
     * @param leaderEpoch as a Kafka client committed it; -1 if there is none
     * @param floor in a member's commit, the lowest offset that the group can have unless the cluster has lost commits; 0 if unknown
     */
    record Offset(
            TopicId topic, String name, int partition, long offset, String metadata, int leaderEpoch, long floor) {

        /** Committing this deletes the stored offset. */
        public static final long NONE = -1;

        /** The sentinel with which some Kafka clients record a reset to the earliest offset. */
        public static final long EARLIEST = -2;

        public Offset(TopicId topic, String name, int partition, long offset, String metadata) {
            this(topic, name, partition, offset, metadata, RecordBatch.NO_LEADER_EPOCH);
        }

        public Offset(TopicId topic, String name, int partition, long offset, String metadata, int leaderEpoch) {
            this(topic, name, partition, offset, metadata, leaderEpoch, 0);
        }

        public Offset withFloor(long lowest) {
            return new Offset(topic, name, partition, offset, metadata, leaderEpoch, lowest);
        }

        public boolean isSentinel() {
            return offset < NONE;
        }

        /** @throws BrokerException INVALID_REQUEST for a sentinel, which gq's own protocol does not have */
        public Offset rejectSentinel() {
            if (isSentinel()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST,
                        "offset: " + offset + " (expected: >= 0, or -1 to delete the committed offset)");
            }
            return this;
        }
    }

    /**
     * @param member empty: from outside, which takes a group without members
     * @return for each offset why it was refused, null if it was committed
     */
    CompletableFuture<List<@Nullable BrokerException>> commit(
            Principal principal, String group, String member, int epoch, List<Offset> offsets);

    /** What was committed, by topic and partition. Sentinels are left out. */
    CompletableFuture<List<Offset>> committed(Principal principal, String group);

    /** @param reason why it went to its present member, for people */
    record MemberPartition(TopicId topic, String name, int partition, Duration since, String reason) {}

    record Member(
            String id,
            String instance,
            Consumer consumer,
            Subscription subscription,
            Duration session,
            List<MemberPartition> partitions) {
        public Member {
            partitions = List.copyOf(partitions);
        }
    }

    /** @param rebalancing partitions that are on their way from one member to another */
    record Description(String group, int epoch, int rebalancing, List<Member> members, List<Offset> offsets) {
        public Description {
            members = List.copyOf(members);
            offsets = List.copyOf(offsets);
        }
    }

    CompletableFuture<Description> describe(Principal principal, String group);

    record Listed(String group, int members, int topics) {}

    /** The groups whose coordinator this node leads. */
    default CompletableFuture<List<Listed>> list(Principal principal) {
        return list(principal, List.of());
    }

    /**
     * Returns every acknowledged group of the shards, or fails with a retriable code unless this node leads all of them.
     *
     * @param shards empty: those that this node leads, and the call fails while any shard has no leader
     */
    CompletableFuture<List<Listed>> list(Principal principal, List<Integer> shards);

    /** Deletes a group without members, with its offsets. */
    CompletableFuture<Void> delete(Principal principal, String group);
}
