package io.gq.client.consumer;

import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.ClusterView;
import io.gq.client.internal.PartitionView;
import io.gq.client.internal.TopicView;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;

/** Which replica a partition is read from, by what metadata say of it. */
final class ReplicaChoice {

    private final ClientRuntime runtime;
    private final PartitionFetch.Choice choice;
    private final String rack;

    /** @param rack whose replicas are asked first; empty: none */
    ReplicaChoice(ClientRuntime runtime, ConsumerConfig config, String rack) {
        this.runtime = runtime;
        this.rack = rack;
        boolean leaderOnly = config.level() == ReadLevel.LEADER;
        this.choice = new PartitionFetch.Choice(
                leaderOnly,
                config.followerReads() && !leaderOnly,
                runtime.outside().random().nextInt(1 << 16));
    }

    /**
     * The node to be asked.
     *
     * @throws GqException retriable where none can be asked now; else the partition cannot be read on until a seek
     */
    int node(PartitionFetch partition) {
        ClusterView view = runtime.metadata().view();
        TopicPartition tp = partition.topicPartition;
        TopicView topic = view.topics().get(tp.topic());
        if (topic == null
                && view.missing().contains(tp.topic())
                && runtime.metadata().askedAfter(partition.soughtNanos)) {
            throw new GqException(ErrorCode.UNKNOWN_TOPIC, "topic '" + tp.topic() + "' does not exist");
        }
        if (topic != null && !partition.isOf(topic.id())) {
            throw new GqException(
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "topic '" + tp.topic() + "' was deleted and recreated; seek to read the new topic");
        }
        PartitionView known = view.partition(tp).orElse(null);
        int node = known == null ? 0 : partition.node(known, view.alive(), view.inRack(rack), choice, now());
        if (node == 0) {
            throw new GqException(ErrorCode.LEADER_NOT_AVAILABLE, "no replica of " + tp + " is available for reading");
        }
        return node;
    }

    private long now() {
        return runtime.outside().nanoTime().getAsLong();
    }
}
