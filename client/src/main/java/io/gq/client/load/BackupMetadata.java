package io.gq.client.load;

import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.QueueRules;
import io.gq.proto.v1.ClusterImageRecord;
import io.gq.proto.v1.PartitionAssignment;
import io.gq.proto.v1.QueueRecord;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.RouteSpec;
import io.gq.proto.v1.TopicRecord;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The cluster metadata in a backup, in the form that the restoring calls accept.
 *
 * @param topics by name
 * @param groupSettings the overridden settings, by group
 * @param topicDefaults the settings of a topic that overrides none; empty if the brokers did not record them
 */
public record BackupMetadata(
        Map<String, Topic> topics,
        List<Route> routes,
        Map<String, Map<String, String>> groupSettings,
        BackupSecurity security,
        Map<String, String> topicDefaults,
        BackupExchanges exchanges) {

    public BackupMetadata {
        topics = Map.copyOf(topics);
        routes = List.copyOf(routes);
        groupSettings = Map.copyOf(groupSettings);
        topicDefaults = Map.copyOf(topicDefaults);
    }

    /** Describes metadata without exchanges. */
    public BackupMetadata(
            Map<String, Topic> topics,
            List<Route> routes,
            Map<String, Map<String, String>> groupSettings,
            BackupSecurity security,
            Map<String, String> topicDefaults) {
        this(topics, routes, groupSettings, security, topicDefaults, BackupExchanges.NONE);
    }

    /** Describes metadata without topic defaults. */
    public BackupMetadata(
            Map<String, Topic> topics,
            List<Route> routes,
            Map<String, Map<String, String>> groupSettings,
            BackupSecurity security) {
        this(topics, routes, groupSettings, security, Map.of());
    }

    /** A topic's replication factor, settings and queues. */
    public record Topic(int replicas, Map<String, String> config, List<Queue> queues) {

        public Topic {
            config = Map.copyOf(config);
            queues = List.copyOf(queues);
        }
    }

    /** A queue, with the definition that {@link LoadedQueue} takes. */
    public record Queue(String name, String deadLetterTopic, ByteBuffer definition) {

        /** Returns the name in gq of the exchange to which an AMQP client has directed its dead letters, unless that is the default one. */
        public Optional<String> deadLetterExchange() {
            try {
                QueueRules rules = new QueueRules(
                        QueueRecord.parseFrom(definition.duplicate()).getConfigMap());
                return Optional.ofNullable(rules.deadLetterExchange())
                        .filter(exchange -> !exchange.isEmpty())
                        .map(AmqpNames.of(rules.virtualHost())::qualify);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("The definition of queue " + name + " is malformed.", e);
            }
        }
    }

    /** A route, with every topic that it reads or writes. */
    public record Route(String name, Set<String> topics, ByteBuffer definition) {

        public Route {
            topics = Set.copyOf(topics);
        }
    }

    /**
     * Decodes the metadata that a backup exported.
     *
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static BackupMetadata decode(ByteBuffer encoded) {
        ClusterImageRecord image;
        try {
            image = ClusterImageRecord.parseFrom(encoded.duplicate());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("The cluster metadata is malformed.", e);
        }
        Map<String, Topic> topics = new TreeMap<>();
        image.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic(topic)));
        Map<String, Map<String, String>> groups = new TreeMap<>();
        image.getGroupSettingsList().forEach(group -> groups.put(group.getGroup(), group.getOverridesMap()));
        List<Route> routes =
                image.getRoutesList().stream().map(BackupMetadata::route).toList();
        return new BackupMetadata(
                topics,
                routes,
                groups,
                BackupSecurity.of(image.getSecurity()),
                image.getTopicDefaultsMap(),
                BackupExchanges.of(image.getAmqp()));
    }

    private static Topic topic(TopicRecord topic) {
        return new Topic(
                topic.getPartitionsList().stream()
                        .mapToInt(BackupMetadata::replicas)
                        .max()
                        .orElse(1),
                topic.getConfigMap(),
                topic.getQueuesList().stream().map(BackupMetadata::queue).toList());
    }

    /** A partition that is being moved has an additional replica for a while. */
    private static int replicas(PartitionAssignment partition) {
        if (!partition.hasCurrent()) {
            return partition.getReplicasCount();
        }
        int target = partition.getCurrent().getTargetCount();
        return target > 0 ? target : partition.getCurrent().getReplicasCount();
    }

    private static Route route(RouteRecord route) {
        RouteSpec spec = route.getSpec();
        Set<String> topics =
                new HashSet<>(List.of(spec.getSource(), spec.getDefaultTarget(), spec.getDeadLetterTopic()));
        spec.getRulesList().forEach(rule -> topics.add(rule.getTarget()));
        topics.remove("");
        return new Route(route.getName(), topics, route.toByteString().asReadOnlyByteBuffer());
    }

    private static Queue queue(QueueRecord queue) {
        return new Queue(
                queue.getName(),
                queue.getDeadLetterTopic(),
                queue.toByteString().asReadOnlyByteBuffer());
    }
}
