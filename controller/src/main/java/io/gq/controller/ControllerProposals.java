package io.gq.controller;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.ListenerAddress;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.controller.placement.BrokerLoad;
import io.gq.controller.placement.Candidate;
import io.gq.controller.placement.ReplicaPlacer;
import io.gq.controller.security.SecurityControl;
import io.gq.controller.topic.CompactionRules;
import io.gq.controller.topic.ConfigsInForce;
import io.gq.controller.topic.TieringControl;
import io.gq.controller.topic.TopicConfig;
import io.gq.controller.topic.TopicSetting;
import io.gq.core.BrokerException;
import io.gq.core.ByteSize;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.GroupSettings;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.QueueId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.record.BatchLimit;
import io.gq.core.route.RouteId;
import io.gq.core.service.TopicService;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.AddPartitionsCommand;
import io.gq.proto.v1.AllocateProducerIds;
import io.gq.proto.v1.AlterGroupSettingsCommand;
import io.gq.proto.v1.AlterQueueCommand;
import io.gq.proto.v1.AlterTopicCommand;
import io.gq.proto.v1.BrokerRun;
import io.gq.proto.v1.ChangeAmqp;
import io.gq.proto.v1.ChangeRoster;
import io.gq.proto.v1.ChangeRoute;
import io.gq.proto.v1.ChangeTiering;
import io.gq.proto.v1.ConfirmDeletion;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.CreateTopicCommand;
import io.gq.proto.v1.DeleteQueueCommand;
import io.gq.proto.v1.DeleteTopicCommand;
import io.gq.proto.v1.FoundCluster;
import io.gq.proto.v1.OpenTopicCommand;
import io.gq.proto.v1.PartitionAssignment;
import io.gq.proto.v1.PutQueueCommand;
import io.gq.proto.v1.RaiseFeatureLevel;
import io.gq.proto.v1.RegisterBroker;
import io.gq.proto.v1.SecurityCommand;
import io.gq.proto.v1.SetBrokerState;
import io.gq.proto.v1.UpdateLoadingTopicCommand;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the commands the controller's leader proposes: everything that needs a clock, a random number or a view of the load happens
 * here, before the log. A request that would be refused is refused at once, with a {@link BrokerException}; between the proposal and
 * its turn in the log the image may change, so the answer to the proposal is what counts.
 *
 * <p>Changes nothing. Safe for use by many threads where the random generator is. Topics made from one image at the same time do not
 * see each other's load: propose them one after another.
 */
public final class ControllerProposals {

    private final InstantSource clock;
    private final RandomGenerator random;
    private final ControllerConfig config;
    private final ConfigsInForce configsInForce;

    public ControllerProposals(InstantSource clock, RandomGenerator random, ControllerConfig config) {
        this.clock = clock;
        this.random = random;
        this.config = config;
        this.configsInForce = new ConfigsInForce(config.topicDefaults());
    }

    /**
     * @param clusterId a UUID in lower case
     * @param featureLevel known to all founders
     */
    public Proposal foundCluster(ClusterImage image, String clusterId, int featureLevel) {
        return propose(
                image,
                command(image)
                        .setFoundCluster(FoundCluster.newBuilder()
                                .setClusterId(clusterId)
                                .setFeatureLevel(featureLevel)));
    }

    /** @param runs of all registered brokers, by node, as they said that they know the level */
    public Proposal raiseFeatureLevel(ClusterImage image, int level, Map<NodeId, Long> runs) {
        RaiseFeatureLevel.Builder raise = RaiseFeatureLevel.newBuilder().setFeatureLevel(level);
        runs.forEach((node, epoch) ->
                raise.addBrokers(BrokerRun.newBuilder().setNodeId(node.value()).setProcessEpoch(epoch)));
        return propose(image, command(image).setRaiseFeatureLevel(raise));
    }

    /** @param processEpoch grows with each start of the process on this storage */
    public Proposal registerBroker(
            ClusterImage image, PeerId peer, long processEpoch, String rack, Map<String, ListenerAddress> listeners) {
        return propose(
                image,
                command(image)
                        .setRegisterBroker(RegisterBroker.newBuilder()
                                .setNodeId(peer.node().value())
                                .setIncarnation(peer.incarnation())
                                .setProcessEpoch(processEpoch)
                                .setRack(rack)
                                .putAllListeners(Wire.endpoints(listeners))
                                .setFeatureLevel(Feature.LEVEL_KNOWN)));
    }

    /** @param change built by {@link io.gq.controller.membership.RosterChanges} */
    public Proposal changeRoster(ClusterImage image, ChangeRoster change) {
        return propose(
                image,
                command(image).setNeedsFeatureLevel(Feature.SCALING.level()).setChangeRoster(change));
    }

    /**
     * The change is not tried on the image, which may not yet show a user that was just created through another broker.
     *
     * @throws BrokerException UNSUPPORTED_VERSION below the feature level that the change needs
     */
    public Proposal changeSecurity(ClusterImage image, SecurityCommand change) {
        boolean bound = !change.getExpectedId().isEmpty() && image.featureLevel() >= Feature.NAMED_IDENTITIES.level();
        int level = (bound ? Feature.NAMED_IDENTITIES : SecurityControl.needs(change)).level();
        ControllerCommand.Builder command = command(image)
                .setNeedsFeatureLevel(level)
                .setChangeSecurity(
                        bound ? change : change.toBuilder().clearExpectedId().build());
        return image.featureLevel() < level ? propose(image, command) : new Proposal(command.build(), image);
    }

    /** @throws BrokerException UNSUPPORTED_VERSION below feature level 3 */
    public Proposal recordBackup(ClusterImage image, long timeMs) {
        return propose(
                image,
                command(image).setNeedsFeatureLevel(Feature.BACKUPS.level()).setRecordBackupMs(timeMs));
    }

    /**
     * Raises the metadata version past every version that a recovery lost. No broker knows the highest of them, so the new version is at
     * least the time in milliseconds, which grows faster than changes do.
     *
     * @param lostVersion the highest lost version that the caller knows
     */
    public Proposal skipVersions(ClusterImage image, long lostVersion) {
        ControllerCommand.Builder command = command(image).setNeedsFeatureLevel(Feature.METADATA_VERSIONS.level());
        return propose(image, command.setSkipToVersion(Math.max(lostVersion + 1, command.getTimestampMs())));
    }

    /** @throws BrokerException UNKNOWN_ROUTE, ROUTE_EXISTS, INVALID_ROUTE, UNKNOWN_TOPIC */
    public Proposal changeRoute(ClusterImage image, ChangeRoute change) {
        return propose(
                image,
                command(image).setNeedsFeatureLevel(Feature.ROUTES.level()).setChangeRoute(change));
    }

    public Proposal changeTiering(ClusterImage image, ChangeTiering change) {
        Feature needed = change.hasRenewMarker() || change.hasAdoptStore() ? Feature.MARKER_RENEWAL : Feature.TIERING;
        return propose(
                image, command(image).setNeedsFeatureLevel(needed.level()).setChangeTiering(change));
    }

    public Proposal changeAmqp(ClusterImage image, ChangeAmqp change) {
        return propose(
                image, command(image).setNeedsFeatureLevel(Feature.AMQP.level()).setChangeAmqp(change));
    }

    public RouteId newRouteId() {
        return new RouteId(uuid());
    }

    /** @param change as {@link BrokerSessions#tick} says */
    public Proposal setBrokerState(ClusterImage image, SetBrokerState change) {
        return propose(image, command(image).setSetBrokerState(change));
    }

    /**
     * A topic with a new id, its partitions spread over the live brokers by their load.
     *
     * @param loads by node; a broker left out counts with its replicas only
     * @throws BrokerException INVALID_TOPIC, TOPIC_EXISTS, INVALID_CONFIG, INVALID_PARTITIONS, INVALID_REPLICAS
     */
    public Proposal createTopic(ClusterImage image, Map<NodeId, BrokerLoad> loads, NewTopic topic) {
        TopicName.checkAny(topic.name());
        if (image.topic(topic.name()).isPresent()) {
            throw new BrokerException(ErrorCode.TOPIC_EXISTS, "topic '" + topic.name() + "' already exists");
        }
        Map<String, String> settings = settings(image, topic.config());
        CompactionRules.checkTopic(image, topic.name(), settings);
        TieringControl.checkTopic(image, topic.name(), settings, config.hasStore());
        int partitions = topic.partitions() == 0 ? config.partitionsDefault() : topic.partitions();
        if (partitions < 1 || partitions > config.partitionsPerTopicMax()) {
            throw new BrokerException(
                    ErrorCode.INVALID_PARTITIONS,
                    "partitions: " + partitions + " (expected: 1 to " + config.partitionsPerTopicMax() + ")");
        }
        int replicas = topic.replicas() == 0
                ? Math.max(1, Math.min(config.replicasDefault(), image.activeCount()))
                : topic.replicas();
        List<PartitionAssignment> assignments = assign(image, loads, topic.name(), 0, partitions, replicas);
        return propose(
                image,
                command(image)
                        .setCreateTopic(CreateTopicCommand.newBuilder()
                                .setName(topic.name())
                                .setTopicId(Wire.topicId(new TopicId(uuid())))
                                .addAllPartitions(assignments)
                                .putAllConfig(settings)));
    }

    /** Changes the proposal of {@link #createTopic} so that the topic starts in state {@code loading}. */
    public Proposal loading(ClusterImage image, Proposal creation, String source) {
        ControllerCommand.Builder command = creation.command().toBuilder();
        command.getCreateTopicBuilder().setSource(source);
        return propose(image, command.setNeedsFeatureLevel(Feature.LOADING.level()));
    }

    /**
     * Changes the proposal of {@link #alterTopic} so that it applies only to a loading topic, and also changes its annotations.
     *
     * @throws BrokerException TOPIC_NOT_LOADING, INVALID_REQUEST, UNSUPPORTED_VERSION below feature level 4
     */
    public Proposal annotating(ClusterImage image, Proposal alteration, Map<String, String> annotations) {
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(Feature.LOAD_ANNOTATIONS.level())
                        .setUpdateLoadingTopic(UpdateLoadingTopicCommand.newBuilder()
                                .setSettings(alteration.command().getAlterTopic())
                                .putAllAnnotations(annotations)));
    }

    /** @throws BrokerException UNKNOWN_TOPIC, QUEUE_EXISTS, INVALID_REQUEST */
    public Proposal openTopic(ClusterImage image, TopicId topic, List<QueueImage> queues) {
        OpenTopicCommand.Builder open = OpenTopicCommand.newBuilder().setTopicId(Wire.topicId(topic));
        for (QueueImage queue : queues) {
            CompactionRules.checkDeadLetterTopic(image, queue.policy().deadLetterTopic());
            open.addQueues(Wire.queue(queue));
        }
        Feature needed = queues.stream().allMatch(queue -> queue.formerNames().isEmpty())
                ? Feature.LOADING
                : Feature.FORMER_QUEUE_NAMES;
        int level = queues.stream()
                .mapToInt(queue -> levelFor(queue.policy(), needed))
                .max()
                .orElse(needed.level());
        return propose(image, command(image).setNeedsFeatureLevel(level).setOpenTopic(open));
    }

    /**
     * A queue with a new id.
     *
     * @param fromStart with the records that are there, or only with those written from now on
     * @throws BrokerException UNKNOWN_TOPIC, QUEUE_EXISTS, INVALID_REQUEST
     */
    public Proposal createQueue(
            ClusterImage image, TopicSpec topic, String name, boolean fromStart, QueuePolicy policy) {
        TopicImage found = find(image, topic);
        CompactionRules.checkDeadLetterTopic(image, policy.deadLetterTopic());
        QueueImage queue =
                new QueueImage(new QueueId(uuid()), name, found.partitions().size(), fromStart, policy);
        Feature needed = policy.range().any() ? Feature.QUEUE_RANGES : Feature.QUEUES;
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(levelFor(policy, needed))
                        .setPutQueue(PutQueueCommand.newBuilder()
                                .setTopicId(Wire.topicId(found.id()))
                                .setQueue(Wire.queue(queue))));
    }

    /**
     * Creates a share group's queue.
     *
     * @param replaced the group's current queue on the topic, or null if it has none
     * @throws BrokerException UNKNOWN_TOPIC, QUEUE_EXISTS
     */
    public Proposal putShareQueue(ClusterImage image, TopicId topic, QueueImage queue, @Nullable QueueImage replaced) {
        CompactionRules.checkDeadLetterTopic(image, queue.policy().deadLetterTopic());
        PutQueueCommand.Builder put =
                PutQueueCommand.newBuilder().setTopicId(Wire.topicId(topic)).setQueue(Wire.queue(queue));
        if (replaced != null) {
            put.setReplaces(Wire.queue(replaced).getQueueId());
        }
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(Feature.KAFKA_GROUPS.level())
                        .setPutQueue(put));
    }

    /** @throws BrokerException INVALID_CONFIG, INVALID_REQUEST */
    public Proposal alterGroupSettings(ClusterImage image, String group, Map<String, String> set, List<String> unset) {
        Feature needed = GroupSettings.featureOf(Stream.concat(set.keySet().stream(), unset.stream()));
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(needed.level())
                        .setAlterGroupSettings(AlterGroupSettingsCommand.newBuilder()
                                .setGroup(group)
                                .putAllSet(set)
                                .addAllUnset(unset)));
    }

    /**
     * Replaces a queue's policy. The command changes nothing if the queue has been altered since {@code expected}.
     *
     * @throws BrokerException UNKNOWN_QUEUE
     */
    public Proposal alterQueue(ClusterImage image, QueueImage expected, QueuePolicy policy) {
        if (!policy.deadLetterTopic().equals(expected.policy().deadLetterTopic())) {
            CompactionRules.checkDeadLetterTopic(image, policy.deadLetterTopic());
        }
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(levelFor(policy, Feature.STORED_TABLES))
                        .setAlterQueue(AlterQueueCommand.newBuilder()
                                .setExpected(Wire.queue(expected))
                                .setAltered(Wire.queue(expected.withPolicy(policy)))));
    }

    private static int levelFor(QueuePolicy policy, Feature otherwise) {
        return (policy.config().isEmpty() ? otherwise : Feature.QUEUE_CONFIG).level();
    }

    /** @throws BrokerException UNKNOWN_QUEUE */
    public Proposal deleteQueue(ClusterImage image, String name) {
        DeleteQueueCommand.Builder deletion = DeleteQueueCommand.newBuilder().setName(name);
        Feature needed = Feature.QUEUES;
        if (image.featureLevel() >= Feature.NAMED_IDENTITIES.level()) {
            needed = Feature.NAMED_IDENTITIES;
            image.queue(name)
                    .ifPresent(placed ->
                            deletion.setQueueId(placed.queue().identity().id()));
        }
        return propose(
                image, command(image).setNeedsFeatureLevel(needed.level()).setDeleteQueue(deletion));
    }

    /** @throws BrokerException UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID */
    public Proposal deleteTopic(ClusterImage image, TopicSpec topic) {
        return propose(image, command(image).setDeleteTopic(deletion(find(image, topic))));
    }

    /**
     * Deletes a topic only if it is still loading when the command is applied.
     *
     * @throws BrokerException UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID, TOPIC_NOT_LOADING
     */
    public Proposal discardTopic(ClusterImage image, TopicSpec topic) {
        return propose(
                image,
                command(image)
                        .setNeedsFeatureLevel(Feature.LOADING.level())
                        .setDeleteTopic(deletion(find(image, topic)).setOnlyLoading(true)));
    }

    private static DeleteTopicCommand.Builder deletion(TopicImage topic) {
        return DeleteTopicCommand.newBuilder().setName(topic.name()).setTopicId(Wire.topicId(topic.id()));
    }

    /**
     * @param unset settings that go back to the default
     * @throws BrokerException UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID, INVALID_CONFIG
     */
    public Proposal alterTopic(ClusterImage image, TopicSpec topic, Map<String, String> set, List<String> unset) {
        TopicImage found = find(image, topic);
        for (String key : unset) {
            if (!found.config().containsKey(key) && !key.startsWith(TopicService.KAFKA_SETTING_PREFIX)) {
                TopicSetting.named(key);
            }
        }
        Map<String, String> after = new HashMap<>(found.config());
        unset.forEach(after::remove);
        after.putAll(set);
        checkDurability(found, after);
        CompactionRules.checkTopic(image, found.name(), after);
        TieringControl.checkTopic(image, found.name(), after, config.hasStore());
        return propose(
                image,
                command(image)
                        .setAlterTopic(AlterTopicCommand.newBuilder()
                                .setName(found.name())
                                .setTopicId(Wire.topicId(found.id()))
                                .putAllSet(settings(image, set))
                                .addAllUnset(unset)));
    }

    /** Each class has a Raft server of its own: a topic's groups cannot move from one to the other. */
    private void checkDurability(TopicImage topic, Map<String, String> settings) {
        String key = TopicSetting.DURABILITY.key();
        Map<String, String> after = new HashMap<>(settings);
        after.keySet().retainAll(Set.of(key));
        String wanted = durability(TopicConfig.of(after, config.topicDefaults()));
        String stands = durability(configInForce(topic));
        if (!wanted.equals(stands)) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    key + " of topic '" + topic.name() + "' cannot be changed from " + stands + " to " + wanted
                            + "; create another topic instead");
        }
    }

    private static String durability(TopicConfig topic) {
        return topic.durability().name().toLowerCase(Locale.ROOT);
    }

    /**
     * @param partitions the new total
     * @throws BrokerException UNKNOWN_TOPIC, UNKNOWN_TOPIC_ID, INVALID_PARTITIONS, INVALID_REPLICAS
     */
    public Proposal addPartitions(ClusterImage image, Map<NodeId, BrokerLoad> loads, TopicSpec topic, int partitions) {
        TopicImage found = find(image, topic);
        int present = found.partitions().size();
        if (partitions <= present || partitions > config.partitionsPerTopicMax()) {
            throw new BrokerException(
                    ErrorCode.INVALID_PARTITIONS,
                    "partitions: " + partitions + " (expected: " + (present + 1) + " to "
                            + config.partitionsPerTopicMax() + ", the new total)");
        }
        List<PartitionAssignment> added =
                assign(image, loads, found.name(), present, partitions, found.replicationFactor());
        return propose(
                image,
                command(image)
                        .setAddPartitions(AddPartitionsCommand.newBuilder()
                                .setName(found.name())
                                .setTopicId(Wire.topicId(found.id()))
                                .addAllPartitions(added)));
    }

    public Proposal confirmDeletion(ClusterImage image, NodeId node, TopicId topic) {
        return propose(
                image,
                command(image)
                        .setConfirmDeletion(ConfirmDeletion.newBuilder()
                                .setNodeId(node.value())
                                .setTopicId(Wire.topicId(topic))));
    }

    /** @param move built by {@link io.gq.controller.move.MoveCommands} */
    public Proposal move(ClusterImage image, ControllerCommand move) {
        return propose(image, command(image).mergeFrom(move));
    }

    /** @param count how many ids the node wants; the reply holds the first of them */
    public Proposal allocateProducerIds(ClusterImage image, NodeId node, int count) {
        return propose(
                image,
                command(image)
                        .setAllocateProducerIds(AllocateProducerIds.newBuilder()
                                .setNodeId(node.value())
                                .setCount(count)));
    }

    public TopicConfig topicDefaults() {
        return config.topicDefaults();
    }

    /** The settings of a topic in force: its own over the configured defaults. */
    public TopicConfig configInForce(TopicImage topic) {
        return configsInForce.of(topic);
    }

    /** The settings a topic is to have, in canonical form; none that the brokers would not keep. */
    private Map<String, String> settings(ClusterImage image, Map<String, String> wanted) {
        Map<String, String> own = new HashMap<>(wanted);
        if (own.keySet().removeIf(name -> name.startsWith(TopicService.KAFKA_SETTING_PREFIX))
                && image.featureLevel() < Feature.KAFKA_TOPIC_SETTINGS.level()) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "Settings that only Kafka has need feature level 3; run gq-admin finalize-upgrade once every broker is upgraded.");
        }
        Map<String, String> settings = TopicConfig.canonical(own);
        wanted.forEach(settings::putIfAbsent);
        String size = settings.get(TopicSetting.MAX_MESSAGE_SIZE.key());
        if (size != null) {
            checkMessageSize(image, Integer.parseInt(size));
        }
        return settings;
    }

    private void checkMessageSize(ClusterImage image, int bytes) {
        String invalid = TopicSetting.MAX_MESSAGE_SIZE.key() + ": " + bytes + " bytes (expected: <= ";
        if (bytes > BatchLimit.topicBytesMax(config.messageBytesMax())) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    invalid + config.messageBytesMax() + ", the max_message_size of the brokers). To allow it, set"
                            + " max_message_size to " + new ByteSize(bytes)
                            + " or more in every broker's configuration, and restart them one at a time.");
        }
        int replicable = BatchLimit.of(image::featureLevel).producedBytesMax();
        if (bytes > replicable) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    invalid + replicable
                            + " below feature level 4). Run gq-admin finalize-upgrade once every broker is upgraded.");
        }
    }

    private List<PartitionAssignment> assign(
            ClusterImage image, Map<NodeId, BrokerLoad> loads, String name, int from, int to, int replicas) {
        List<Candidate> candidates = candidates(image, loads, true);
        if (TopicName.isInternal(name) && candidates.size() < replicas) {
            // Created on first use, so it cannot wait for a broker that is down. That replica catches up later.
            Stream<Candidate> down = candidates(image, loads, false).stream();
            candidates =
                    Stream.concat(candidates.stream(), down).limit(replicas).toList();
        }
        if (replicas < 1 || replicas > candidates.size()) {
            throw new BrokerException(ErrorCode.INVALID_REPLICAS, replicasMessage(image, replicas, candidates.size()));
        }
        List<List<NodeId>> placed = ReplicaPlacer.place(candidates, to - from, replicas, name.hashCode());
        List<PartitionAssignment> assignments = new ArrayList<>(placed.size());
        for (int i = 0; i < placed.size(); i++) {
            List<PeerId> founders = placed.get(i).stream()
                    .map(node -> image.broker(node).orElseThrow().peer())
                    .toList();
            assignments.add(Wire.partition(new PartitionImage(from + i, new GroupId(uuid()), founders)));
        }
        return assignments;
    }

    private static String replicasMessage(ClusterImage image, int replicas, int alive) {
        String down = image.brokers().stream()
                .filter(broker -> !broker.alive())
                .map(broker -> broker.node().toString())
                .collect(Collectors.joining(", "));
        return "replicas: " + replicas + " (expected: 1 to " + alive + ", the number of brokers alive"
                + (down.isEmpty() ? "" : "; down: " + down)
                + (image.roster().draining().isEmpty()
                        ? ""
                        : "; draining: " + image.roster().draining()) + ")";
    }

    /** The brokers that are alive, or those that are down, with their replica counts. */
    private static List<Candidate> candidates(ClusterImage image, Map<NodeId, BrokerLoad> loads, boolean alive) {
        PlacementCounts counts = PlacementCounts.of(image);
        return image.brokers().stream()
                .filter(broker -> broker.alive() == alive && image.isActive(broker.node()))
                .map(broker -> new Candidate(
                        broker.node(),
                        broker.rack(),
                        counts.replicas(broker.node()),
                        counts.preferredLeaders(broker.node()),
                        loads.getOrDefault(broker.node(), BrokerLoad.UNKNOWN)))
                .toList();
    }

    private static TopicImage find(ClusterImage image, TopicSpec topic) {
        TopicImage found = topic.name().isEmpty() && topic.id().isPresent()
                ? image.topic(topic.id().get()).orElse(null)
                : image.topic(topic.name()).orElse(null);
        if (found == null) {
            throw new BrokerException(ErrorCode.UNKNOWN_TOPIC, "topic '" + topic + "' does not exist");
        }
        if (topic.id().isPresent() && !topic.id().get().equals(found.id())) {
            throw new BrokerException(
                    ErrorCode.UNKNOWN_TOPIC_ID,
                    "topic '" + found.name() + "' has id " + found.id() + ", not "
                            + topic.id().get());
        }
        return found;
    }

    /** Time in the log never goes back, whatever the clock does. */
    private ControllerCommand.Builder command(ClusterImage image) {
        return ControllerCommand.newBuilder().setTimestampMs(Math.max(clock.millis(), image.lastTimestampMs()));
    }

    static Proposal propose(ClusterImage image, ControllerCommand.Builder builder) {
        ControllerCommand command = builder.build();
        Decision tried = CommandDecider.decide(image, command);
        if (tried.error() != null) {
            throw new BrokerException(tried.error(), tried.message());
        }
        return new Proposal(command, tried.image());
    }

    /** A random UUID (version 4). */
    private UUID uuid() {
        long high = (random.nextLong() & ~0xf000L) | 0x4000L;
        long low = (random.nextLong() & ~0xc000_0000_0000_0000L) | 0x8000_0000_0000_0000L;
        return new UUID(high, low);
    }
}
