package io.gq.controller.topic;

import com.google.protobuf.ByteString;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.QueueImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.image.Wire;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import io.gq.core.TopicName;
import io.gq.core.amqp.QueueRules;
import io.gq.proto.v1.AddPartitionsCommand;
import io.gq.proto.v1.AlterTopicCommand;
import io.gq.proto.v1.ConfirmDeletion;
import io.gq.proto.v1.CreateTopicCommand;
import io.gq.proto.v1.DeleteTopicCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Creates, changes and deletes topics.
 *
 * <p>Whether a setting's value makes sense is decided by the leader, before it proposes: the settings a version knows change from
 * version to version, and replicas of two versions must reach one verdict. Here settings are text of bounded length.
 *
 * <pre>
 *   (none) --create--> topic --delete--> tombstone --every replica's node confirmed--> (none)
 * </pre>
 */
public final class TopicControl {

    private static final Pattern CONFIG_KEY = Pattern.compile("[a-z0-9_.]{1,64}");
    private static final int CONFIG_VALUE_LENGTH_MAX = 1024;

    private TopicControl() {}

    public static Decision create(ClusterImage image, CreateTopicCommand command, long timestampMs) {
        return Decision.of(image, () -> {
            TopicImage topic;
            try {
                topic = new TopicImage(
                                Wire.topicId(command.getTopicId()),
                                TopicName.checkAny(command.getName()),
                                Math.max(timestampMs, image.lastTimestampMs()),
                                command.getConfigMap(),
                                Wire.partitions(command.getPartitionsList()))
                        .withSource(command.getSource(), !command.getSource().isEmpty());
            } catch (IllegalArgumentException e) {
                throw new BrokerException(ErrorCode.INVALID_REQUEST, "create topic: " + e.getMessage());
            }
            if (image.topic(topic.name()).isPresent()) {
                throw new BrokerException(ErrorCode.TOPIC_EXISTS, "topic '" + topic.name() + "' already exists");
            }
            if (image.topic(topic.id()).isPresent()
                    || image.deletedTopic(topic.id()).isPresent()) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST, "topic id " + topic.id() + " has already been used");
            }
            checkConfig(topic.config());
            checkPartitions(image, topic.partitions());
            checkTenant(image, topic.name(), 1, topic.partitions().size());
            return image.change(timestampMs).topic(topic).build();
        });
    }

    public static Decision delete(ClusterImage image, DeleteTopicCommand command, long timestampMs) {
        return Decision.of(image, () -> {
            TopicImage topic = find(image, command.getName(), command.getTopicId());
            if (command.getOnlyLoading() && !topic.loading()) {
                throw new BrokerException(
                        ErrorCode.TOPIC_NOT_LOADING,
                        "Topic '" + command.getName() + "' is open, so it was not discarded.");
            }
            Optional<String> inUse = RouteControl.userOf(image, topic.name());
            if (inUse.isPresent()) {
                throw new BrokerException(ErrorCode.TOPIC_IN_USE, inUse.get());
            }
            return image.change(timestampMs).deleteTopic(topic.id()).build();
        });
    }

    public static Decision alter(ClusterImage image, AlterTopicCommand command, long timestampMs) {
        return Decision.of(image, () -> {
            TopicImage topic = find(image, command.getName(), command.getTopicId());
            SortedMap<String, String> config = new TreeMap<>(topic.config());
            for (String key : command.getUnsetList()) {
                if (command.containsSet(key)) {
                    throw new BrokerException(ErrorCode.INVALID_CONFIG, key + " cannot be both set and unset");
                }
                config.remove(key);
            }
            config.putAll(command.getSetMap());
            checkConfig(config);
            if (config.equals(topic.config())) {
                return image;
            }
            TopicImage next = topic.withConfig(config);
            return image.change(timestampMs).topic(next).build();
        });
    }

    public static Decision addPartitions(ClusterImage image, AddPartitionsCommand command, long timestampMs) {
        return Decision.of(image, () -> {
            TopicImage topic = find(image, command.getName(), command.getTopicId());
            for (QueueImage queue : topic.queues()) {
                if (new QueueRules(queue.policy().config()).isDeclared()
                        || image.amqp().isBound(queue.name())) {
                    throw new BrokerException(
                            ErrorCode.INVALID_PARTITIONS,
                            "cannot add partitions to topic '" + topic.name() + "': AMQP uses its queue '"
                                    + queue.name() + "', and needs it to have one");
                }
                if (!queue.keepsPartitions().isEmpty()) {
                    throw new BrokerException(
                            ErrorCode.INVALID_PARTITIONS,
                            "cannot add " + command.getPartitionsCount() + " partition(s) to topic '" + topic.name()
                                    + "': keys would move to other partitions, and queue '" + queue.name() + "' "
                                    + queue.keepsPartitions());
                }
            }
            List<PartitionImage> added;
            TopicImage next;
            try {
                added = Wire.partitions(command.getPartitionsList());
                List<PartitionImage> all = new ArrayList<>(topic.partitions());
                all.addAll(added);
                next = topic.withPartitions(all);
            } catch (IllegalArgumentException e) {
                throw new BrokerException(ErrorCode.INVALID_PARTITIONS, "add partitions: " + e.getMessage());
            }
            checkPartitions(image, added);
            checkTenant(image, topic.name(), 0, added.size());
            return image.change(timestampMs).topic(next).build();
        });
    }

    /** A node's files of a deleted topic are gone. Repeating it is harmless. */
    public static Decision confirmDeletion(ClusterImage image, ConfirmDeletion command, long timestampMs) {
        TopicId id;
        NodeId node;
        try {
            id = Wire.topicId(command.getTopicId());
            node = new NodeId(command.getNodeId());
        } catch (IllegalArgumentException e) {
            return Decision.refused(image, ErrorCode.INVALID_REQUEST, "confirm deletion: " + e.getMessage());
        }
        boolean waitedFor = image.deletedTopic(id)
                .map(deleted -> deleted.pending().contains(node))
                .orElse(false);
        return Decision.accepted(
                waitedFor ? image.change(timestampMs).confirmDeletion(id, node).build() : image);
    }

    /** Finds a topic by name and, where it is given, by id. */
    private static TopicImage find(ClusterImage image, String name, ByteString idBytes) {
        TopicImage topic = image.topic(name).orElse(null);
        if (topic == null) {
            throw new BrokerException(ErrorCode.UNKNOWN_TOPIC, "topic '" + name + "' does not exist");
        }
        if (!idBytes.isEmpty()) {
            try {
                TopicId id = Wire.topicId(idBytes);
                if (!id.equals(topic.id())) {
                    throw new BrokerException(
                            ErrorCode.UNKNOWN_TOPIC_ID, "topic '" + name + "' has id " + topic.id() + ", not " + id);
                }
            } catch (IllegalArgumentException e) {
                throw new BrokerException(ErrorCode.INVALID_REQUEST, e.getMessage());
            }
        }
        return topic;
    }

    private static void checkConfig(Map<String, String> config) {
        for (Map.Entry<String, String> setting : config.entrySet()) {
            if (!CONFIG_KEY.matcher(setting.getKey()).matches()) {
                throw new BrokerException(
                        ErrorCode.INVALID_CONFIG,
                        "setting: '" + setting.getKey() + "' (expected: 1 to 64 characters of [a-z0-9_.])");
            }
            if (setting.getValue().length() > CONFIG_VALUE_LENGTH_MAX) {
                throw new BrokerException(
                        ErrorCode.INVALID_CONFIG,
                        setting.getKey() + ": " + setting.getValue().length() + " characters (expected: <= "
                                + CONFIG_VALUE_LENGTH_MAX + ")");
            }
        }
    }

    private static void checkTenant(ClusterImage image, String topic, int topics, int partitions) {
        Optional<String> violation = TenantLimits.violation(image, topic, topics, partitions);
        if (violation.isPresent()) {
            throw new BrokerException(ErrorCode.TENANT_LIMIT_EXCEEDED, violation.get());
        }
    }

    /** Groups must be new, and every replica must be a registered broker on the storage it has now. */
    private static void checkPartitions(ClusterImage image, List<PartitionImage> partitions) {
        if (partitions.isEmpty()) {
            throw new BrokerException(ErrorCode.INVALID_PARTITIONS, "partitions: 0 (expected: >= 1)");
        }
        Set<GroupId> groups = new HashSet<>();
        for (PartitionImage partition : partitions) {
            if (image.knowsGroup(partition.group()) || !groups.add(partition.group())) {
                throw new BrokerException(
                        ErrorCode.INVALID_REQUEST, "group id " + partition.group() + " has already been used");
            }
            for (PeerId founder : partition.founders()) {
                if (image.roster().draining().contains(founder.node())) {
                    throw new BrokerException(
                            ErrorCode.BROKER_DRAINING,
                            "Broker " + founder.node() + " has started draining and takes no new replicas.");
                }
                Optional<BrokerImage> broker = image.broker(founder.node());
                if (broker.isEmpty()) {
                    throw new BrokerException(
                            ErrorCode.INVALID_REPLICAS,
                            "replica: node " + founder.node() + " (expected: a registered broker)");
                }
                if (!broker.get().peer().equals(founder)) {
                    throw new BrokerException(
                            ErrorCode.NOT_READY,
                            "replica " + founder + " is out of date: the broker has since registered as "
                                    + broker.get().peer());
                }
            }
        }
    }
}
