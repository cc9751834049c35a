package io.gq.controller.image;

import io.gq.core.GroupSettings;
import io.gq.core.Invariant;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.route.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Changes on their way to the next {@link ClusterImage}. Whoever makes a change has decided before that it is allowed; what is
 * checked here only a defect can break. Used once, by one thread.
 */
public final class ClusterImageDelta {

    private final ClusterImage.Parts parts;

    ClusterImageDelta(ClusterImage.Parts parts) {
        this.parts = parts;
    }

    public ClusterImageDelta version(long version) {
        Invariant.check(version >= parts.version, "version %d after %d", version, parts.version);
        parts.version = version;
        return this;
    }

    public ClusterImageDelta clusterId(String clusterId) {
        parts.clusterId = clusterId;
        return this;
    }

    public ClusterImageDelta featureLevel(int level) {
        Invariant.check(level >= parts.featureLevel, "feature level %d after %d", level, parts.featureLevel);
        parts.featureLevel = level;
        return this;
    }

    public ClusterImageDelta security(SecurityImage security) {
        parts.security = security;
        return this;
    }

    public ClusterImageDelta tiering(TieringImage tiering) {
        parts.tiering = tiering;
        return this;
    }

    public ClusterImageDelta groupSettings(String group, GroupSettings settings) {
        parts.configuredGroups = settings.overrides().isEmpty()
                ? parts.configuredGroups.without(group)
                : parts.configuredGroups.with(group, new ClusterImage.ConfiguredGroup(group, settings));
        return this;
    }

    public ClusterImageDelta nextProducerId(long next) {
        Invariant.check(next >= parts.nextProducerId, "producer id %d after %d", next, parts.nextProducerId);
        parts.nextProducerId = next;
        return this;
    }

    public ClusterImageDelta lastBackupMs(long timeMs) {
        parts.lastBackupMs = timeMs;
        return this;
    }

    /** Adds the broker or replaces what is known of its node. */
    public ClusterImageDelta broker(BrokerImage broker) {
        BrokerImage before = parts.brokers.get(broker.node());
        // The epochs start again on new storage.
        boolean sameStorage = before == null || before.peer().equals(broker.peer());
        parts.amqp = parts.amqp.withoutQueues(
                queue -> queue.getNodeId() == broker.node().value() && !(sameStorage && broker.hosts(queue)));
        parts.brokers = parts.brokers.with(broker.node(), broker);
        return this;
    }

    public ClusterImageDelta roster(Roster roster) {
        parts.roster = roster;
        return this;
    }

    /** Drops a broker that has no replicas, and every deletion that waits for it. */
    public ClusterImageDelta removeBroker(NodeId node) {
        parts.brokers = parts.brokers.without(node);
        parts.amqp = parts.amqp.withoutQueues(queue -> queue.getNodeId() == node.value());
        parts.deleted.values().forEach(deleted -> confirmDeletion(deleted.id(), node));
        return forgetRetiredReplicas(node);
    }

    /** Adds the topic or replaces the one with its id. Groups are never taken from a topic. */
    public ClusterImageDelta topic(TopicImage topic) {
        TopicImage sameName = parts.topics.get(topic.name());
        Invariant.check(sameName == null || sameName.id().equals(topic.id()), "topic %s replaced", topic.name());
        parts.topics = parts.topics.with(topic.name(), topic);
        parts.names = parts.names.with(topic.id(), topic.name());
        parts.tiering = parts.tiering.including(topic);
        if (sameName != null) {
            unbind(sameName.queues(), topic.queues());
        }
        if (sameName != null
                && (sameName.partitions().size() != topic.partitions().size()
                        || !sameName.config().equals(topic.config()))) {
            reviseRoutesTo(topic.name());
        }
        int known = sameName == null ? 0 : sameName.partitions().size();
        for (PartitionImage partition :
                topic.partitions().subList(known, topic.partitions().size())) {
            Invariant.check(!parts.groups.contains(partition.group()), "group %s used again", partition.group());
            parts.groups = parts.groups.with(
                    partition.group(), new ClusterImage.GroupPlace(topic.id(), partition.partition()));
        }
        return this;
    }

    /** Removes the AMQP bindings of the queues that are gone. */
    private void unbind(List<QueueImage> before, List<QueueImage> after) {
        for (QueueImage queue : parts.amqp.isEmpty() ? List.<QueueImage>of() : before) {
            if (after.stream().noneMatch(kept -> kept.id().equals(queue.id()))) {
                parts.amqp = parts.amqp.withoutQueue(queue.name());
            }
        }
    }

    /** Adds the route or replaces the one with its name. */
    public ClusterImageDelta route(Route route) {
        parts.routes = parts.routes.with(route.name(), route);
        return this;
    }

    public ClusterImageDelta deleteRoute(String name) {
        parts.routes = parts.routes.without(name);
        return this;
    }

    /** The partitions and settings of a topic decide where a routed record goes, so the sources must log a new version. */
    private void reviseRoutesTo(String topic) {
        parts.routes.values().stream()
                .filter(route -> route.definition().destinations().contains(topic))
                .forEach(route -> route(route.revised(route.definition())));
    }

    /** Replaces partitions of existing topics, which are identified by their groups. */
    public ClusterImageDelta partitions(Collection<PartitionImage> changed) {
        Map<TopicId, List<PartitionImage>> byTopic = new LinkedHashMap<>();
        for (PartitionImage partition : changed) {
            TopicId topic =
                    Objects.requireNonNull(parts.groups.get(partition.group())).topic();
            byTopic.computeIfAbsent(topic, id -> new ArrayList<>(existing(id).partitions()))
                    .set(partition.partition(), partition);
        }
        byTopic.forEach((id, all) -> topic(existing(id).withPartitions(all)));
        return this;
    }

    /** Stops waiting for a broker to delete its former replicas. Safe only if its data directory can never return. */
    public ClusterImageDelta forgetRetiredReplicas(NodeId node) {
        return partitions(parts.topics.values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.assignment().retired().containsKey(node))
                .map(partition ->
                        partition.withAssignment(partition.assignment().withoutRetired(node)))
                .toList());
    }

    private TopicImage existing(TopicId id) {
        return Objects.requireNonNull(parts.topic(id));
    }

    /** Turns the topic into a tombstone that waits for every node with a replica, and deletes the routes that read it. */
    public ClusterImageDelta deleteTopic(TopicId id) {
        TopicImage topic = parts.topic(id);
        Invariant.check(topic != null, "topic %s not there", id);
        if (topic != null) {
            SortedSet<NodeId> pending = new TreeSet<>();
            for (PartitionImage partition : topic.partitions()) {
                pending.addAll(partition.assignment().hosts());
                pending.addAll(partition.assignment().retired().keySet());
            }
            parts.topics = parts.topics.without(topic.name());
            parts.names = parts.names.without(id);
            unbind(topic.queues(), List.of());
            parts.routes.values().stream()
                    .filter(route -> route.source().equals(topic.name()))
                    .forEach(route -> deleteRoute(route.name()));
            parts.routes.values().stream()
                    .filter(route -> route.formerDestinations().contains(topic.name()))
                    .forEach(route -> route(route.withoutFormerDestinations(topic.name()::equals)));
            parts.deleted =
                    parts.deleted.with(id, new DeletedTopicImage(id, topic.name(), topic.partitions(), pending));
        }
        return this;
    }

    /** The node's files of a deleted topic are gone; the tombstone goes with the last confirmation. */
    public ClusterImageDelta confirmDeletion(TopicId id, NodeId node) {
        DeletedTopicImage tombstone = parts.deleted.get(id);
        if (tombstone == null) {
            return this;
        }
        SortedSet<NodeId> pending = new TreeSet<>(tombstone.pending());
        pending.remove(node);
        return tombstone(new DeletedTopicImage(id, tombstone.name(), tombstone.partitions(), pending));
    }

    public ClusterImage build() {
        return new ClusterImage(parts.copy());
    }

    ClusterImageDelta tombstone(DeletedTopicImage tombstone) {
        boolean last = tombstone.pending().isEmpty();
        parts.deleted = last ? parts.deleted.without(tombstone.id()) : parts.deleted.with(tombstone.id(), tombstone);
        for (PartitionImage partition : tombstone.partitions()) {
            parts.groups = last
                    ? parts.groups.without(partition.group())
                    : parts.groups.with(
                            partition.group(), new ClusterImage.GroupPlace(tombstone.id(), partition.partition()));
        }
        return this;
    }
}
