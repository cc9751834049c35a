package io.gq.broker.queues;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.broker.letters.ClusterLetterTopic;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.Proposal;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImage.PlacedQueue;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.CompactionRules;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupSettings;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.security.Tenant;
import io.gq.core.service.Principal;
import io.gq.core.service.ShareGroupService;
import io.gq.core.service.ShareGroupService.Partition;
import io.gq.core.service.ShareGroupService.Progress;
import io.gq.proto.v1.QueueProgress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Manages the queues behind share groups: one for each group and topic. Thread-safe. */
public final class ShareQueues {

    private static final int NAME_MAX = 200;
    private static final int HASHED_PREFIX_MAX = 160;
    /** Without dots, so that no two pairs of group and topic have the same queue name. */
    private static final Pattern PLAIN_GROUP = Pattern.compile("[a-zA-Z0-9_-]+");
    /** Kafka redelivers a released record immediately. */
    private static final Duration BACKOFF = Duration.ofMillis(1);

    private final ClusterLetterTopic.Cluster cluster;
    private final RandomGenerator random;
    private final QueueAdmin admin;

    public ShareQueues(ClusterLetterTopic.Cluster cluster, RandomGenerator random, QueueAdmin admin) {
        this.cluster = cluster;
        this.random = random;
        this.admin = admin;
    }

    static String queueName(String group, String topic) {
        String plain = "share." + group + "." + topic;
        if (plain.length() <= NAME_MAX && PLAIN_GROUP.matcher(group).matches()) {
            return plain;
        }
        return hashed(plain.replaceAll("[^a-zA-Z0-9._-]", "_"), topic + "/" + group);
    }

    private static String hashed(String legal, String identity) {
        UUID hash = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
        return legal.substring(0, Math.min(legal.length(), HASHED_PREFIX_MAX)) + "-"
                + HexFormat.of().toHexDigits(hash.getLeastSignificantBits());
    }

    static Optional<QueueImage> find(TopicImage topic, String group) {
        return topic.queues().stream()
                .filter(queue -> !group.isEmpty() && queue.shareGroup().equals(group))
                .findFirst();
    }

    static List<PlacedQueue> findAll(ClusterImage image, String group) {
        return image.topics().stream()
                .flatMap(topic -> find(topic, group).map(queue -> new PlacedQueue(topic, queue)).stream())
                .toList();
    }

    /** Creates the group's missing queues on those of the topics that exist. */
    public CompletableFuture<Void> createMissing(String group, Set<String> topics) {
        ClusterImage image = cluster.images().current();
        return all(topics.stream()
                .filter(name -> !TopicName.isInternal(name))
                .flatMap(name -> image.topic(name).stream())
                .filter(topic -> find(topic, group).isEmpty())
                .map(topic -> put(group, topic, Map.of())));
    }

    /** See {@link ShareGroupService#resetOffsets}. */
    public CompletableFuture<Void> reset(String group, TopicId id, Map<Integer, Long> offsets) {
        TopicImage topic = topic(id);
        CompletableFuture<List<Progress>> current = find(topic, group)
                .map(queue -> progress(new PlacedQueue(topic, queue)))
                .orElseGet(() -> completedFuture(List.of()));
        return current.thenCompose(partitions -> {
            Map<Integer, Long> starts = new HashMap<>(offsets);
            partitions.forEach(
                    progress -> starts.putIfAbsent(progress.partition().index(), progress.startOffset()));
            return put(group, topic, starts);
        });
    }

    public CompletableFuture<Void> delete(String group, TopicId id) {
        TopicImage topic = topic(id);
        return admin.delete(
                Principal.ANONYMOUS,
                find(topic, group)
                        .orElseThrow(() -> new BrokerException(
                                ErrorCode.UNKNOWN_TOPIC,
                                "Share group '" + group + "' has no offsets for topic '" + topic.name() + "'."))
                        .name());
    }

    public CompletableFuture<Void> deleteAll(String group) {
        return all(findAll(cluster.images().current(), group).stream()
                .map(placed -> admin.delete(Principal.ANONYMOUS, placed.queue().name())));
    }

    /** Changes a group's settings, and applies those that are queue policies to its existing queues. */
    public CompletableFuture<Void> alterSettings(
            String group, Map<String, String> set, List<String> unset, boolean validateOnly) {
        QueueChecks.feature(cluster.images(), Feature.KAFKA_GROUPS, "group settings");
        ClusterImage current = cluster.images().current();
        Proposal proposal = cluster.proposals().alterGroupSettings(current, group, set, unset);
        checkDeadLetterTopic(current, group, proposal.preview().groupSettings(group));
        if (validateOnly) {
            return completedFuture(null);
        }
        Predicate<String> changed = name -> set.containsKey(name) || unset.contains(name);
        return cluster.changes().propose(proposal).thenCompose(image -> {
            GroupSettings settings = image.groupSettings(group);
            UnaryOperator<QueuePolicy> change = policy -> policy.withAttempts(
                    changed.test(GroupSettings.LOCK_DURATION) ? settings.lockDuration() : policy.lease(),
                    changed.test(GroupSettings.DELIVERY_LIMIT) ? settings.deliveryLimit() : policy.attemptsMax());
            return all(findAll(image, group).stream()
                    .map(placed ->
                            admin.alter(Principal.ANONYMOUS, placed.queue().name(), change)));
        });
    }

    /** A queue keeps its dead-letter topic for life, because it lists and redrives the letters of that topic only. */
    private static void checkDeadLetterTopic(ClusterImage image, String group, GroupSettings settings) {
        if (settings.deadLetterTopic().equals(image.groupSettings(group).deadLetterTopic())) {
            return;
        }
        settings.deadLetterTopic().ifPresent(name -> CompactionRules.checkDeadLetterTopic(image, name));
        for (PlacedQueue placed : findAll(image, group)) {
            String present = placed.queue().policy().deadLetterTopic();
            if (!present.equals(deadLetterTopic(
                    image, settings, placed.queue().name(), placed.topic().name()))) {
                throw new BrokerException(
                        ErrorCode.INVALID_CONFIG,
                        "Share group '" + group + "' already sends the dead letters of topic '"
                                + placed.topic().name() + "' to '" + present
                                + "'. Delete its offsets before you change "
                                + GroupSettings.DEAD_LETTER_TOPIC + ".");
            }
        }
    }

    public CompletableFuture<List<Progress>> progress(String group) {
        return concat(findAll(cluster.images().current(), group).stream()
                .map(this::progress)
                .toList());
    }

    private CompletableFuture<List<Progress>> progress(PlacedQueue placed) {
        TopicImage topic = placed.topic();
        long version = cluster.images().image().version();
        List<CompletableFuture<List<QueueProgress>>> calls = topic.partitions().stream()
                .flatMap(partition -> cluster.leaders().leaderOf(partition.group()).stream())
                .map(LeaderTable.Leader::node)
                .distinct()
                .map(node -> cluster.peers().progress(node, placed.queue().name(), version, QueueSync.CALL_TIMEOUT))
                .toList();
        return concat(calls).thenApply(reports -> {
            Map<Integer, Progress> byPartition = new TreeMap<>();
            for (QueueProgress report : reports) {
                byPartition.put(
                        report.getPartition(),
                        new Progress(
                                new Partition(topic.id(), report.getPartition()),
                                topic.name(),
                                report.getFirstUnsettled(),
                                report.getUnsettledRecords()));
            }
            if (byPartition.size() < topic.partitions().size()) {
                throw new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "A partition of topic '" + topic.name() + "' currently has no leader.");
            }
            return List.copyOf(byPartition.values());
        });
    }

    private CompletableFuture<Void> put(String group, TopicImage topic, Map<Integer, Long> startOffsets) {
        ClusterImage image = cluster.images().current();
        String name = queueName(group, topic.name());
        if (image.queue(name)
                .filter(placed -> !placed.queue().shareGroup().equals(group))
                .isPresent()) {
            throw new BrokerException(
                    ErrorCode.QUEUE_EXISTS,
                    "Share group '" + group + "' needs the queue name '" + name
                            + "', which another queue has. Use another group id.");
        }
        QueueImage replaced = find(topic, group).orElse(null);
        // An empty change acts as a read barrier: share.auto.offset.reset may have just been set through another
        // broker.
        return cluster.changes()
                .propose(cluster.proposals().alterGroupSettings(image, group, Map.of(), List.of()))
                .thenCompose(latest -> {
                    GroupSettings settings = latest.groupSettings(group);
                    QueueImage queue = new QueueImage(
                            new QueueId(new UUID(random.nextLong(), random.nextLong())),
                            name,
                            topic.partitions().size(),
                            settings.fromEarliest(),
                            replaced == null
                                    ? policy(deadLetterTopic(latest, settings, name, topic.name()), settings)
                                    : replaced.policy(),
                            group,
                            startOffsets);
                    return admin.putShareQueue(topic.id(), queue, replaced);
                })
                .handle((queue, failure) -> {
                    if (failure != null) {
                        throw retriableIfRaced(ErrorMapping.toBrokerException(failure));
                    }
                    return null;
                });
    }

    private static BrokerException retriableIfRaced(BrokerException failure) {
        return failure.code() == ErrorCode.QUEUE_EXISTS || failure.code().kind() == ErrorCode.Kind.NOT_FOUND
                ? new BrokerException(
                        ErrorCode.NOT_READY,
                        "The share group's queue or topic was changed concurrently; retry the request.",
                        failure)
                : failure;
    }

    /** A group that reads its own dead-letter topic must not feed it. */
    private static String deadLetterTopic(ClusterImage image, GroupSettings settings, String queue, String topic) {
        return settings.deadLetterTopic()
                .filter(name -> !name.equals(topic))
                .orElseGet(() -> defaultDeadLetterTopic(image, queue, topic));
    }

    /** The dead letters of a tenant's topic stay in its prefix, where they count towards its limits and it can delete them. */
    private static String defaultDeadLetterTopic(ClusterImage image, String queue, String topic) {
        String prefix = image.security()
                .tenantOf(topic)
                .filter(tenant -> image.featureLevel() >= Feature.TENANT_SHARE_LETTERS.level())
                .map(Tenant::prefix)
                .orElse("");
        String name = prefix + queue;
        return (name.length() <= NAME_MAX ? name : hashed(name, name)) + "-dead";
    }

    private static QueuePolicy policy(String deadLetterTopic, GroupSettings settings) {
        return QueuePolicy.DEFAULT
                .withAttempts(settings.lockDuration(), settings.deliveryLimit())
                .withBackoff(BACKOFF, BACKOFF, List.of())
                .withDeadLetterTopic(deadLetterTopic);
    }

    private TopicImage topic(TopicId id) {
        return cluster.images()
                .current()
                .topic(id)
                .orElseThrow(() -> new BrokerException(ErrorCode.UNKNOWN_TOPIC, "No topic has the id " + id + "."));
    }

    private static CompletableFuture<Void> all(Stream<? extends CompletableFuture<?>> calls) {
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
    }

    private static <T> CompletableFuture<List<T>> concat(List<CompletableFuture<List<T>>> calls) {
        return all(calls.stream())
                .thenApply(done ->
                        calls.stream().flatMap(call -> call.join().stream()).toList());
    }
}
