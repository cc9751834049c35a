package io.gq.cli.support;

import io.gq.client.GqException;
import io.gq.client.admin.Admin;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.PartitionDescription;
import io.gq.client.admin.TopicDescription;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Look-ups of topics that commands share. */
public final class Topics {

    /** The default timeout for querying replicas. It exceeds the 20 s for which a broker may wait for them. */
    public static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(30);

    private static final int PREFIX_MAX = 200;

    private Topics() {}

    /** Unlike a description, the list needs no response from the topic's replicas. */
    public static Optional<TopicDescription> find(Admin admin, String name) {
        return admin.listTopics().stream()
                .filter(topic -> topic.name().equals(name))
                .findFirst();
    }

    /** The listed topics, and the coordinator's topic if it exists and the caller may see it. */
    public static List<TopicDescription> includingInternal(Admin admin) {
        return withInternal(admin, admin.listTopics());
    }

    /** Like {@link #includingInternal}, but needs no quorum of the controller, and may therefore be incomplete. */
    public static List<TopicDescription> lastKnownIncludingInternal(Admin admin) {
        return withInternal(admin, admin.lastKnownTopics());
    }

    private static List<TopicDescription> withInternal(Admin admin, List<TopicDescription> listed) {
        List<TopicDescription> topics = new ArrayList<>(listed);
        try {
            topics.add(admin.topic(CoordinatorTopic.NAME));
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNKNOWN_TOPIC && e.code() != ErrorCode.UNAUTHORIZED) {
                throw e;
            }
        }
        return topics;
    }

    public static TopicDescription require(Admin admin, String name) {
        return find(admin, name).orElseGet(() -> admin.topic(name));
    }

    public static PartitionDescription partition(TopicDescription topic, int number) {
        return topic.partitions().stream()
                .filter(partition -> partition.partition() == number)
                .findFirst()
                .orElseThrow(() -> new GqException(
                        ErrorCode.UNKNOWN_PARTITION,
                        "partition of " + topic.name() + ": " + number + " (expected: 0 to "
                                + (topic.partitions().size() - 1) + ")"));
    }

    /** Returns the topic if producers can write to it. */
    public static TopicDescription requireOpen(Admin admin, String name) {
        TopicDescription topic = admin.findTopic(name).orElseGet(() -> admin.topic(name));
        if (topic.loading()) {
            throw new GqException(ErrorCode.TOPIC_LOADING, "Topic '" + name + "' is read-only while it is loading.");
        }
        return topic;
    }

    /**
     * Lets the cluster validate a new topic that resembles an existing one, because it cannot validate a change to that one.
     *
     * @return the settings that would apply, or empty if the caller may not create such a topic
     */
    public static Optional<Map<String, String>> validateLike(Admin admin, NewTopic topic) {
        // The name keeps its start, so that ACLs with a prefix apply.
        String name = topic.name().substring(0, Math.min(topic.name().length(), PREFIX_MAX)) + ".dry-run-"
                + Long.toHexString(System.nanoTime());
        try {
            return Optional.of(
                    admin.validateTopic(new NewTopic(name, topic.partitions(), topic.replicas(), topic.config()))
                            .config());
        } catch (GqException e) {
            return switch (e.code()) {
                case INVALID_CONFIG, INVALID_PARTITIONS, INVALID_REPLICAS ->
                    throw new GqException(
                            e.code(), String.valueOf(e.getMessage()).replace(name, topic.name()), e);
                default -> Optional.empty();
            };
        }
    }
}
