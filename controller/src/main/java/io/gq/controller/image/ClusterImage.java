package io.gq.controller.image;

import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import io.gq.core.route.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's metadata at one version: immutable, safe for use by many threads. Changed copies are made by
 * {@link #change(long)} and share with this image everything that did not change.
 */
public final class ClusterImage {

    /** What every controller starts from. */
    public static final ClusterImage EMPTY = new ClusterImage(new Parts());

    private final Parts parts;

    ClusterImage(Parts parts) {
        this.parts = parts;
    }

    /** Grows with each change, by one unless versions are skipped after a recovery; 0 before the first. */
    public long version() {
        return parts.version;
    }

    /** A UUID as text; empty before the cluster was founded. */
    public String clusterId() {
        return parts.clusterId;
    }

    /** What every broker understands, see {@link Feature}. */
    public int featureLevel() {
        return parts.featureLevel;
    }

    /** Every producer id below it has been handed out. */
    public long nextProducerId() {
        return parts.nextProducerId;
    }

    /** The time of the newest restore point that a backup has stored, in milliseconds since 1970; 0 if there is none. */
    public long lastBackupMs() {
        return parts.lastBackupMs;
    }

    /** Time of the newest change, milliseconds since 1970; never goes back. */
    public long lastTimestampMs() {
        return parts.lastTimestampMs;
    }

    /** Every broker that has registered and was not removed, by node id. */
    public List<BrokerImage> brokers() {
        return parts.brokers.values();
    }

    public Optional<BrokerImage> broker(NodeId node) {
        return Optional.ofNullable(parts.brokers.get(node));
    }

    public SecurityImage security() {
        return parts.security;
    }

    public TieringImage tiering() {
        return parts.tiering;
    }

    public AmqpImage amqp() {
        return parts.amqp;
    }

    /** Whether AMQP's topology has changed since the other image, and nothing else has. Costs nothing. */
    @SuppressWarnings("ReferenceEquality")
    public boolean differsOnlyInAmqp(ClusterImage other) {
        return parts.amqp != other.parts.amqp
                && parts.otherVersion == other.parts.otherVersion
                && version() > other.version();
    }

    public Roster roster() {
        return parts.roster;
    }

    /** Whether the broker is registered and not draining. It may be down. */
    public boolean isActive(NodeId node) {
        return parts.brokers.contains(node) && !parts.roster.draining().contains(node);
    }

    public boolean isAlive(NodeId node) {
        return broker(node).filter(BrokerImage::alive).isPresent();
    }

    /** The number of brokers that are not draining. */
    public int activeCount() {
        return parts.brokers.size() - parts.roster.draining().size();
    }

    /** The brokers that are alive and not draining, by node id. */
    public List<NodeId> availableNodes() {
        return brokers().stream()
                .filter(BrokerImage::alive)
                .map(BrokerImage::node)
                .filter(this::isActive)
                .toList();
    }

    /** The node ids that were removed and have not registered again. */
    public List<NodeId> removedNodes() {
        return parts.roster.removed().stream()
                .map(PeerId::node)
                .filter(node -> !parts.brokers.contains(node))
                .distinct()
                .sorted()
                .toList();
    }

    /** All topics, by name. */
    public List<TopicImage> topics() {
        return parts.topics.values();
    }

    public Optional<TopicImage> topic(String name) {
        return Optional.ofNullable(parts.topics.get(name));
    }

    public Optional<TopicImage> topic(TopicId id) {
        String name = parts.names.get(id);
        return name == null ? Optional.empty() : topic(name);
    }

    /** A queue together with its topic. Looks at every topic. */
    public Optional<PlacedQueue> queue(String name) {
        return topics().stream()
                .flatMap(topic -> topic.queues().stream()
                        .filter(queue -> queue.name().equals(name))
                        .map(queue -> new PlacedQueue(topic, queue)))
                .findFirst();
    }

    /** All routes, by name. */
    public List<Route> routes() {
        return parts.routes.values();
    }

    public Optional<Route> route(String name) {
        return Optional.ofNullable(parts.routes.get(name));
    }

    /** The settings of a consumer or share group. */
    public GroupSettings groupSettings(String group) {
        ConfiguredGroup configured = parts.configuredGroups.get(group);
        return configured == null ? GroupSettings.DEFAULT : configured.settings();
    }

    /** The consumer and share groups that override a setting, by name. */
    public List<ConfiguredGroup> configuredGroups() {
        return parts.configuredGroups.values();
    }

    /** The partition a group serves; empty for a group of a deleted topic and for one never assigned. */
    public Optional<GroupImage> group(GroupId group) {
        GroupPlace place = parts.groups.get(group);
        return place == null
                ? Optional.empty()
                : topic(place.topic())
                        .map(topic -> new GroupImage(topic, topic.partitions().get(place.partition())));
    }

    /** Deleted topics whose files are not yet gone everywhere, by id. */
    public List<DeletedTopicImage> deletedTopics() {
        return parts.deleted.values();
    }

    public Optional<DeletedTopicImage> deletedTopic(TopicId id) {
        return Optional.ofNullable(parts.deleted.get(id));
    }

    /** The tombstone that names a group: only on its word may the group's files be deleted. */
    public Optional<DeletedTopicImage> deletedTopicOf(GroupId group) {
        GroupPlace place = parts.groups.get(group);
        return place == null ? Optional.empty() : deletedTopic(place.topic());
    }

    /** Whether the group belongs to a topic or to a tombstone. */
    public boolean knowsGroup(GroupId group) {
        return parts.groups.contains(group);
    }

    /** True where both images hold the very same topics and tombstones, so that nobody need compare them. Costs nothing. */
    public boolean sharesTopics(ClusterImage other) {
        return parts.topics == other.parts.topics && parts.deleted == other.parts.deleted;
    }

    /**
     * Begins a changed copy, one version on.
     *
     * @param timestampMs of the change; an earlier one than {@link #lastTimestampMs} counts as that
     */
    public ClusterImageDelta change(long timestampMs) {
        Parts next = parts.copy();
        next.version = parts.version + 1;
        next.otherVersion = next.version;
        next.lastTimestampMs = Math.max(parts.lastTimestampMs, timestampMs);
        return new ClusterImageDelta(next);
    }

    /** Like {@link #change}, for a change of nothing but AMQP's topology. */
    public ClusterImage withAmqp(AmqpImage amqp, long timestampMs) {
        Parts next = parts.copy();
        next.version = parts.version + 1;
        next.lastTimestampMs = Math.max(parts.lastTimestampMs, timestampMs);
        next.amqp = amqp;
        return new ClusterImage(next);
    }

    @Override
    public String toString() {
        return "ClusterImage[version=" + parts.version + ", brokers=" + parts.brokers.size() + ", topics="
                + parts.topics.size() + ", deleted=" + parts.deleted.size() + "]";
    }

    /** A queue together with its topic. */
    public record PlacedQueue(TopicImage topic, QueueImage queue) {}

    /** A partition together with its topic. */
    public record GroupImage(TopicImage topic, PartitionImage partition) {}

    public record ConfiguredGroup(String name, GroupSettings settings) {}

    /** Where a group belongs. */
    record GroupPlace(TopicId topic, int partition) {}

    /** The fields of an image; frozen once an image was made of them. */
    static final class Parts {
        long version;

        /** At least that of the last change to anything but AMQP's topology. It is not stored. */
        long otherVersion;

        String clusterId = "";
        int featureLevel = Feature.LEVEL_FIRST;
        long nextProducerId;
        long lastTimestampMs;
        long lastBackupMs;
        Roster roster = Roster.EMPTY;
        SecurityImage security = SecurityImage.EMPTY;
        TieringImage tiering = TieringImage.EMPTY;
        AmqpImage amqp = AmqpImage.EMPTY;
        PersistentMap<NodeId, BrokerImage> brokers = PersistentMap.empty(Comparator.naturalOrder());
        PersistentMap<String, TopicImage> topics = PersistentMap.empty(Comparator.naturalOrder());
        PersistentMap<TopicId, String> names = PersistentMap.empty(Comparator.comparing(TopicId::value));
        PersistentMap<TopicId, DeletedTopicImage> deleted = PersistentMap.empty(Comparator.comparing(TopicId::value));
        PersistentMap<String, ConfiguredGroup> configuredGroups = PersistentMap.empty(Comparator.naturalOrder());
        PersistentMap<String, Route> routes = PersistentMap.empty(Comparator.naturalOrder());
        /** Groups of topics and of tombstones. */
        PersistentMap<GroupId, GroupPlace> groups = PersistentMap.empty(Comparator.comparing(GroupId::value));

        Parts copy() {
            Parts copy = new Parts();
            copy.version = version;
            copy.clusterId = clusterId;
            copy.featureLevel = featureLevel;
            copy.nextProducerId = nextProducerId;
            copy.lastTimestampMs = lastTimestampMs;
            copy.lastBackupMs = lastBackupMs;
            copy.brokers = brokers;
            copy.roster = roster;
            copy.security = security;
            copy.tiering = tiering;
            copy.amqp = amqp;
            copy.otherVersion = otherVersion;
            copy.topics = topics;
            copy.names = names;
            copy.deleted = deleted;
            copy.configuredGroups = configuredGroups;
            copy.groups = groups;
            copy.routes = routes;
            return copy;
        }

        @Nullable
        TopicImage topic(TopicId id) {
            String name = names.get(id);
            return name == null ? null : topics.get(name);
        }
    }
}
