package io.gq.controller.image;

import com.google.protobuf.ByteString;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.QueueId;
import io.gq.core.QueueLimits;
import io.gq.core.QueueRange;
import io.gq.core.Rate;
import io.gq.core.TopicId;
import io.gq.core.queue.QueuePolicy;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.PartitionAssignment;
import io.gq.proto.v1.QueueRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Parts of controller messages as values of ours and back. Reading refuses what is malformed with an
 * {@link IllegalArgumentException} that says what was expected, and depends on nothing but the bytes.
 */
public final class Wire {

    private static final int UUID_BYTES = 16;

    private Wire() {}

    /** 16 bytes, big-endian. */
    public static ByteString topicId(TopicId id) {
        ByteBuffer bytes = ByteBuffer.allocate(UUID_BYTES)
                .putLong(id.value().getMostSignificantBits())
                .putLong(id.value().getLeastSignificantBits());
        return ByteString.copyFrom(bytes.flip());
    }

    public static TopicId topicId(ByteString bytes) {
        if (bytes.size() != UUID_BYTES) {
            throw new IllegalArgumentException(
                    "topic id: " + bytes.size() + " bytes (expected: " + UUID_BYTES + ", a UUID)");
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        return new TopicId(new UUID(buffer.getLong(), buffer.getLong()));
    }

    /** The canonical lower-case form only, so that one id has one spelling. */
    public static UUID uuid(String what, String text) {
        UUID value = null;
        try {
            value = UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            // refused below
        }
        if (value == null || !value.toString().equals(text)) {
            throw new IllegalArgumentException(what + ": '" + text + "' (expected: a UUID in lower case)");
        }
        return value;
    }

    public static PartitionAssignment partition(PartitionImage partition) {
        PartitionAssignment.Builder builder = PartitionAssignment.newBuilder()
                .setPartition(partition.partition())
                .setGroupId(partition.group().toString());
        for (PeerId founder : partition.founders()) {
            builder.addReplicas(founder.node().value()).addIncarnations(founder.incarnation());
        }
        Assignment assignment = partition.assignment();
        boolean unchanged = assignment.epoch() == 0
                && !partition.isMoving()
                && AssignmentCodec.ids(assignment.replicas()).equals(builder.getReplicasList());
        if (!unchanged) {
            builder.setCurrent(AssignmentCodec.toRecord(assignment));
        }
        return builder.build();
    }

    public static PartitionImage partition(PartitionAssignment assignment) {
        if (assignment.getReplicasCount() != assignment.getIncarnationsCount()) {
            throw new IllegalArgumentException("incarnations: " + assignment.getIncarnationsCount() + " (expected: "
                    + assignment.getReplicasCount() + ", one per replica)");
        }
        List<PeerId> founders = new ArrayList<>(assignment.getReplicasCount());
        for (int i = 0; i < assignment.getReplicasCount(); i++) {
            founders.add(new PeerId(new NodeId(assignment.getReplicas(i)), assignment.getIncarnations(i)));
        }
        GroupId group = new GroupId(uuid("group id", assignment.getGroupId()));
        return assignment.hasCurrent()
                ? new PartitionImage(
                        assignment.getPartition(), group, founders, AssignmentCodec.fromRecord(assignment.getCurrent()))
                : new PartitionImage(assignment.getPartition(), group, founders);
    }

    public static List<PartitionImage> partitions(List<PartitionAssignment> assignments) {
        List<PartitionImage> partitions = new ArrayList<>(assignments.size());
        for (PartitionAssignment assignment : assignments) {
            partitions.add(partition(assignment));
        }
        return partitions;
    }

    public static Map<String, Endpoint> endpoints(Map<String, ListenerAddress> listeners) {
        Map<String, Endpoint> endpoints = new TreeMap<>();
        listeners.forEach((name, address) -> endpoints.put(
                name,
                Endpoint.newBuilder()
                        .setHost(address.host())
                        .setPort(address.port())
                        .build()));
        return endpoints;
    }

    public static Map<String, ListenerAddress> listeners(Map<String, Endpoint> endpoints) {
        Map<String, ListenerAddress> listeners = new TreeMap<>();
        // in name order: which of several bad listeners is named must not depend on the order of a hash map
        new TreeMap<>(endpoints)
                .forEach((name, endpoint) ->
                        listeners.put(name, new ListenerAddress(endpoint.getHost(), endpoint.getPort())));
        return listeners;
    }

    /** A queue as stored. */
    public static QueueRecord queue(QueueImage queue) {
        QueuePolicy policy = queue.policy();
        QueueRecord.Builder stored = QueueRecord.newBuilder();
        policy.range().fromMs().ifPresent(stored::setFromTimeMs);
        policy.range().toMs().ifPresent(stored::setToTimeMs);
        return stored.setName(queue.name())
                .setQueueId(topicId(new TopicId(queue.id().value())))
                .setFirstPartitions(queue.firstPartitions())
                .setFromStart(queue.fromStart())
                .setShareGroup(queue.shareGroup())
                .putAllStartOffsets(queue.startOffsets())
                .addAllFormerNames(queue.formerNames())
                .setLeaseMs(policy.lease().toMillis())
                .setAttemptsMax(policy.attemptsMax())
                .setRetryFirstMs(policy.retryFirst().toMillis())
                .setRetryMaxMs(policy.retryMax().toMillis())
                .setDeadLetterTopic(policy.deadLetterTopic())
                .setByKey(policy.byKey())
                .setPriorities(policy.priorities())
                .addAllRetryMs(policy.retries().stream().map(Duration::toMillis).toList())
                .setHoldMs(policy.hold().toMillis())
                .setJobs(policy.jobs())
                .setPaused(policy.paused())
                .putAllConfig(policy.config())
                .setRunningMax(policy.limits().running())
                .setRate(policy.limits().rate().toString())
                .setKeyRunningMax(policy.limits().keyRunning())
                .setKeyRate(policy.limits().keyRate().toString())
                .build();
    }

    /** @throws IllegalArgumentException if the id, a limit or the range is invalid */
    public static QueueImage queue(QueueRecord stored) {
        return new QueueImage(
                new QueueId(topicId(stored.getQueueId()).value()),
                stored.getName(),
                stored.getFirstPartitions(),
                stored.getFromStart(),
                new QueuePolicy(
                        Duration.ofMillis(stored.getLeaseMs()),
                        stored.getAttemptsMax(),
                        Duration.ofMillis(stored.getRetryFirstMs()),
                        Duration.ofMillis(stored.getRetryMaxMs()),
                        stored.getDeadLetterTopic(),
                        stored.getByKey(),
                        stored.getPriorities(),
                        stored.getRetryMsList().stream().map(Duration::ofMillis).toList(),
                        Duration.ofMillis(stored.getHoldMs()),
                        stored.getJobs(),
                        new QueueLimits(
                                stored.getRunningMax(),
                                Rate.of(stored.getRate()),
                                stored.getKeyRunningMax(),
                                Rate.of(stored.getKeyRate())),
                        stored.getPaused(),
                        QueueRange.ofMillis(
                                stored.hasFromTimeMs() ? stored.getFromTimeMs() : null,
                                stored.hasToTimeMs() ? stored.getToTimeMs() : null),
                        stored.getConfigMap()),
                stored.getShareGroup(),
                stored.getStartOffsetsMap(),
                stored.getFormerNamesList());
    }
}
