package io.gq.kafka.source;

import static io.gq.kafka.source.SourceErrors.await;
import static io.gq.kafka.source.SourceErrors.awaitUnlessDeleted;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceCluster;
import io.gq.core.source.SourceReader;
import io.gq.kafka.admin.ImportedSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;

/** Reads topics, offsets and groups with Kafka's admin client. */
final class KafkaSource implements SourceCluster {

    /** Limits the size of a response, which holds every offset of these groups. */
    private static final int GROUPS_PER_REQUEST = 100;

    private final Admin admin;
    private final AdminClientConfig config;
    private final LoginLibraries libraries;
    private final String clusterId;

    KafkaSource(Admin admin, AdminClientConfig config, LoginLibraries libraries, String clusterId) {
        this.admin = admin;
        this.config = config;
        this.libraries = libraries;
        this.clusterId = clusterId;
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public List<Topic> topics(Predicate<String> selected) {
        requireSameCluster();
        List<String> names = topicNames().stream().filter(selected).sorted().toList();
        var descriptions = admin.describeTopics(names).topicNameValues();
        var configs = admin.describeConfigs(
                        names.stream().map(KafkaSource::resource).toList())
                .values();
        List<Topic> topics = new ArrayList<>();
        for (String name : names) {
            Optional<TopicDescription> description =
                    awaitUnlessDeleted("describe the source's topic " + name, descriptions.get(name));
            Optional<Config> settings =
                    awaitUnlessDeleted("read the settings of the source's topic " + name, configs.get(resource(name)));
            if (description.isPresent() && settings.isPresent()) {
                topics.add(topic(description.get(), ImportedSettings.of(settings.get())));
            }
        }
        return topics;
    }

    /** Unlike {@link #topics}, this needs no permission for the topics' settings. */
    @Override
    public Set<String> topicNames() {
        return await("list the source's topics", admin.listTopics().names());
    }

    /** After a failover or a restore, the address can lead to another cluster, whose topics have the same names. */
    private void requireSameCluster() {
        String current = await("describe the source", admin.describeCluster().clusterId());
        if (!clusterId.equals(Objects.requireNonNullElse(current, ""))) {
            throw new BrokerException(
                    ErrorCode.CLUSTER_MISMATCH,
                    "The source's address now leads to cluster " + current + " instead of " + clusterId + ".");
        }
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static Topic topic(TopicDescription topic, ImportedSettings settings) {
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new Topic(
                topic.name(), id(topic), topic.partitions().size(), replicas, settings.values(), settings.notes());
    }

    private static String id(TopicDescription topic) {
        Uuid id = Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID);
        return id.equals(Uuid.ZERO_UUID) ? "" : id.toString();
    }

    @Override
    public Map<String, String> topicIds(Collection<String> names) {
        Map<String, String> ids = new HashMap<>();
        admin.describeTopics(names)
                .topicNameValues()
                .forEach((name, description) -> awaitUnlessDeleted("describe the source's topic " + name, description)
                        .ifPresent(topic -> ids.put(name, id(topic))));
        return ids;
    }

    @Override
    public Map<TopicPartition, Offsets> offsets(Collection<TopicPartition> partitions) {
        // All three only grow, so this order keeps start <= stable <= highWatermark.
        var starts = list(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        var stable = list(starts.keySet(), OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, Offsets> offsets = new HashMap<>();
        list(stable.keySet(), OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
                .forEach((partition, end) ->
                        offsets.put(partition, new Offsets(starts.get(partition), stable.get(partition), end)));
        return offsets;
    }

    private Map<TopicPartition, Long> list(
            Collection<TopicPartition> partitions, OffsetSpec spec, IsolationLevel isolation) {
        Map<org.apache.kafka.common.TopicPartition, OffsetSpec> request = new HashMap<>();
        partitions.forEach(partition -> request.put(toKafka(partition), spec));
        var result = admin.listOffsets(request, new ListOffsetsOptions(isolation));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (TopicPartition partition : partitions) {
            awaitUnlessDeleted("read the source's offsets of " + partition, result.partitionResult(toKafka(partition)))
                    .ifPresent(found -> offsets.put(partition, found.offset()));
        }
        return offsets;
    }

    @Override
    public Map<TopicPartition, Long> sizes() {
        List<Integer> brokers = await(
                        "describe the source", admin.describeCluster().nodes())
                .stream()
                .map(Node::id)
                .toList();
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (var directories : admin.describeLogDirs(brokers).descriptions().values()) {
            for (LogDirDescription directory : reported(directories)) {
                // A replica that is catching up is smaller than the log.
                directory
                        .replicaInfos()
                        .forEach((partition, replica) -> sizes.merge(
                                new TopicPartition(partition.topic(), partition.partition()),
                                replica.size(),
                                Math::max));
            }
        }
        return sizes;
    }

    private static Collection<LogDirDescription> reported(KafkaFuture<Map<String, LogDirDescription>> directories) {
        try {
            return await("read the sizes of the source's partitions", directories)
                    .values();
        } catch (BrokerException e) {
            return List.of();
        }
    }

    static org.apache.kafka.common.TopicPartition toKafka(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }

    @Override
    public List<Group> groups(Predicate<String> groups, Predicate<String> topics, boolean stable) {
        List<GroupListing> listings = listGroups().stream()
                .filter(group -> !isShareGroup(group) && groups.test(group.groupId()))
                .toList();
        List<Group> found = new ArrayList<>();
        for (int first = 0; first < listings.size(); first += GROUPS_PER_REQUEST) {
            List<GroupListing> page = listings.subList(first, Math.min(listings.size(), first + GROUPS_PER_REQUEST));
            Map<String, ListConsumerGroupOffsetsSpec> request = new HashMap<>();
            page.forEach(group -> request.put(group.groupId(), new ListConsumerGroupOffsetsSpec()));
            var result = admin.listConsumerGroupOffsets(
                    request, new ListConsumerGroupOffsetsOptions().requireStable(stable));
            for (GroupListing group : page) {
                String name = group.groupId();
                Map<TopicPartition, Commit> commits = commits(
                        await(
                                "read the offsets of the source's group " + name,
                                result.partitionsToOffsetAndMetadata(name)),
                        topics);
                if (!commits.isEmpty()) {
                    found.add(new Group(name, hasMembers(group), commits));
                }
            }
        }
        return found;
    }

    private static Map<TopicPartition, Commit> commits(
            Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets, Predicate<String> topics) {
        Map<TopicPartition, Commit> commits = new HashMap<>();
        offsets.forEach((partition, offset) -> {
            if (offset != null && topics.test(partition.topic())) {
                commits.put(
                        new TopicPartition(partition.topic(), partition.partition()),
                        new Commit(offset.offset(), offset.metadata()));
            }
        });
        return commits;
    }

    private boolean hasMembers(GroupListing group) {
        GroupState state = group.groupState().orElse(GroupState.UNKNOWN);
        if (state != GroupState.UNKNOWN) {
            return state != GroupState.EMPTY && state != GroupState.DEAD;
        }
        // Brokers before Kafka 2.6 list groups without their state.
        String name = group.groupId();
        var description =
                admin.describeConsumerGroups(List.of(name)).describedGroups().get(name);
        return !await("describe the source's group " + name, description)
                .members()
                .isEmpty();
    }

    @Override
    public List<String> shareGroups() {
        return listGroups().stream()
                .filter(KafkaSource::isShareGroup)
                .map(GroupListing::groupId)
                .toList();
    }

    private List<GroupListing> listGroups() {
        return await("list the source's groups", admin.listGroups().all()).stream()
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
    }

    private static boolean isShareGroup(GroupListing group) {
        return group.type().equals(Optional.of(GroupType.SHARE));
    }

    @Override
    public SourceReader reader(int fetchBytes) {
        return libraries.call(() -> new KafkaReader(config, libraries, fetchBytes));
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        libraries.close();
    }
}
