package io.gq.client.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.admin.internal.TopicDescriptions;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Errors;
import io.gq.client.internal.LoadCalls;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchLimit;
import io.gq.core.service.TieringSettings;
import io.gq.proto.v1.CreateLoadingTopicRequest;
import io.gq.proto.v1.DiscardTopicRequest;
import io.gq.proto.v1.LoadGroupSettingsRequest;
import io.gq.proto.v1.LoadProgress;
import io.gq.proto.v1.LoadRowsRequest;
import io.gq.proto.v1.LoadingPartition;
import io.gq.proto.v1.OpenTopicRequest;
import io.gq.proto.v1.RouteRecord;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TopicRef;
import io.gq.proto.v1.UpdateLoadingTopicRequest;
import io.gq.proto.v1.ValidateLoadRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Creates topics in state {@code loading}, fills them with records at their original offsets, and opens them. Until then consumers can read
 * a topic, but producers cannot write to it. Thread-safe. Calls block, retry through leader changes for a minute by default, and are safe
 * to repeat. They fail with UNSUPPORTED_VERSION below feature level 3.
 */
public final class Loads {

    /** The number of topics that {@link #validate} checks in one request. */
    public static final int VALIDATED_TOPICS_MAX = 1000;

    private final LoadCalls calls;

    /** Use {@link io.gq.client.GqClient#loads()} instead. */
    public Loads(ClientRuntime runtime) {
        this(new LoadCalls(runtime, Duration.ofMinutes(1)));
    }

    private Loads(LoadCalls calls) {
        this.calls = calls;
    }

    /** Returns a copy with another limit on how long a call, or one of its loaders, may make no progress. */
    public Loads within(Duration limit) {
        return new Loads(new LoadCalls(calls.runtime(), limit));
    }

    /** Returns the size of the largest batch that the cluster can load. It depends on the feature level, and not on max_message_size. */
    public int batchBytesMax() {
        return BatchLimit.of(calls::featureLevel).producedBytesMax();
    }

    /**
     * Creates a loading topic. An existing topic with the same source is returned unchanged, even if it is open.
     *
     * @param source identifies the data, in at most 1,024 characters; the topic keeps it after it is opened
     * @throws GqException TOPIC_EXISTS if another topic has the name
     */
    public TopicDescription create(NewTopic topic, String source) {
        CreateLoadingTopicRequest request = CreateLoadingTopicRequest.newBuilder()
                .setName(Errors.checkTopic(topic.name()))
                .setPartitions(topic.partitions())
                .setReplicas(topic.replicas())
                .putAllConfig(topic.config())
                .setSource(source)
                .build();
        return TopicDescriptions.of(calls.create(request).getTopic());
    }

    /**
     * Returns what would become of each topic, and changes nothing. The limits of brokers and tenants apply to the sum of the
     * topics that are accepted.
     *
     * @throws GqException UNAUTHORIZED if the caller may not load one of them; UNSUPPORTED_VERSION from a broker before 0.4.0
     */
    public List<ValidatedLoad> validate(List<PlannedLoad> topics) {
        List<ValidatedLoad> results = new ArrayList<>();
        ValidateLoadRequest.Builder request = ValidateLoadRequest.newBuilder();
        for (int first = 0; first < topics.size(); first += VALIDATED_TOPICS_MAX) {
            request.clearTopics();
            for (PlannedLoad planned : topics.subList(first, Math.min(topics.size(), first + VALIDATED_TOPICS_MAX))) {
                request.addTopicsBuilder()
                        .setName(planned.topic().name())
                        .setExists(planned.exists())
                        .setPartitions(planned.topic().partitions())
                        .setReplicas(planned.topic().replicas())
                        .putAllConfig(planned.topic().config())
                        .addAllUnset(planned.unset())
                        .setHasRecords(planned.hasRecords())
                        .setRestored(encode(planned.restored()));
            }
            List<TopicInfo> validated = calls.validate(request.build()).getTopicsList();
            for (int i = 0; i < validated.size(); i++) {
                TopicInfo topic = validated.get(i);
                if (topic.hasError()) {
                    results.add(new ValidatedLoad(null, Errors.fromWire(topic.getError())));
                } else {
                    results.add(new ValidatedLoad(TopicDescriptions.of(topic), null));
                    request.addEarlier(accepted(topic, request.getTopics(i).getRestored()));
                }
            }
        }
        return results;
    }

    private static ValidateLoadRequest.Accepted accepted(TopicInfo topic, ValidateLoadRequest.Restored restored) {
        ValidateLoadRequest.Accepted.Builder accepted = ValidateLoadRequest.Accepted.newBuilder()
                .setName(topic.getName())
                .setTiered(TieringSettings.isTiered(topic.getConfigMap()))
                .addAllRoutes(restored.getRoutesList());
        for (int i = 0; i < topic.getPartitionsCount(); i++) {
            accepted.addPartitionsBuilder()
                    .addAllReplicas(topic.getPartitions(i).getReplicasList())
                    .setBytes(i < restored.getPartitionBytesCount() ? restored.getPartitionBytes(i) : 0);
        }
        return accepted.build();
    }

    /**
     * Changes the settings and annotations of a loading topic in one step. The controller checks the topic's id and state.
     *
     * @param unset the settings to reset to their defaults
     * @param annotations text that the topic keeps after it is opened, in at most 4,096 characters plus 48 per partition. Other keys
     *     are kept, and an empty value removes a key
     * @throws GqException TOPIC_NOT_LOADING if the topic is open; UNSUPPORTED_VERSION below feature level 4
     */
    public TopicDescription update(
            TopicDescription topic,
            Map<String, String> set,
            Collection<String> unset,
            Map<String, String> annotations) {
        UpdateLoadingTopicRequest request = UpdateLoadingTopicRequest.newBuilder()
                .setTopic(ref(topic))
                .putAllSet(set)
                .addAllUnset(unset)
                .putAllAnnotations(annotations)
                .build();
        return TopicDescriptions.of(calls.update(request).getTopic());
    }

    /** Returns a loader that continues at the partition's current end. */
    public PartitionLoader partition(TopicDescription topic, int partition) {
        return new PartitionLoader(calls, target(topic, partition));
    }

    /** Sets settings of a group, such as {@code share.record.lock.duration.ms}. */
    public void putGroupSettings(String group, Map<String, String> settings) {
        calls.putGroupSettings(LoadGroupSettingsRequest.newBuilder()
                .setGroup(group)
                .putAllSettings(settings)
                .build());
    }

    /**
     * Completes every partition, so that it accepts no more loaded records. Producers are rejected until {@link #open}.
     *
     * @return the end offsets by partition; they are those at which the topic will open, unless it is open already
     * @throws GqException TOPIC_LOADING if a partition has received only some of its tables
     */
    public List<Long> complete(TopicDescription topic) {
        int partitions = Math.max(topic.partitions().size(), calls.partitions(topic.name()));
        List<Long> ends = new ArrayList<>();
        for (int partition = 0; partition < partitions; partition++) {
            ends.add(complete(target(topic, partition)).getEndOffset());
        }
        return ends;
    }

    /**
     * Completes every partition, which stops its other loaders, and then opens the topic. Flush loaders and commit group offsets first.
     *
     * @param queues their state comes from {@link PartitionLoader#loadTables}; the state of other queues is deleted
     * @throws GqException QUEUE_EXISTS, or TOPIC_LOADING if a partition has received only some of its tables
     */
    public TopicDescription open(TopicDescription topic, List<LoadedQueue> queues) {
        var unused = complete(topic);
        OpenTopicRequest request = OpenTopicRequest.newBuilder()
                .setTopic(ref(topic))
                .addAllQueues(encode(queues))
                .build();
        return TopicDescriptions.of(calls.open(request).getTopic());
    }

    /**
     * Deletes a topic that is still loading. The controller checks its id and state in the same step, so neither a topic that was
     * opened in the meantime nor a new one with the same name is affected.
     *
     * @return false if the topic is open; true if it no longer exists
     */
    public boolean discard(TopicDescription topic) {
        try {
            calls.discard(DiscardTopicRequest.newBuilder().setTopic(ref(topic)).build());
        } catch (GqException e) {
            if (e.code() == ErrorCode.TOPIC_NOT_LOADING) {
                return false;
            }
            if (e.code().kind() != ErrorCode.Kind.NOT_FOUND) {
                throw e;
            }
        }
        return true;
    }

    private LoadProgress complete(LoadingPartition target) {
        return calls.retry(() -> {
            LoadProgress progress = calls.progress(target);
            if (progress.getComplete()) {
                return progress;
            }
            if (progress.getRows() > 0) {
                throw new GqException(
                        ErrorCode.TOPIC_LOADING,
                        LoadCalls.name(target) + " has only some of its tables; run the restore again to finish it.");
            }
            return calls.putRows(LoadRowsRequest.newBuilder()
                    .setPartition(target)
                    .setEndOffset(progress.getEndOffset())
                    .setLast(true)
                    .build());
        });
    }

    private static ValidateLoadRequest.Restored.Builder encode(PlannedLoad.Restored restored) {
        ValidateLoadRequest.Restored.Builder encoded = ValidateLoadRequest.Restored.newBuilder()
                .addAllPartitionBytes(restored.partitionBytes())
                .setHasRows(restored.hasRows())
                .addAllQueues(encode(restored.queues()))
                .addAllOffsetGroups(restored.offsetGroups())
                .addAllSettingsGroups(restored.settingsGroups())
                .addAllDeadLetterTopics(restored.deadLetterTopics())
                .setReadsBack(restored.readsBack());
        for (ByteBuffer route : restored.routes()) {
            try {
                encoded.addRoutes(RouteRecord.parseFrom(route.duplicate()));
            } catch (InvalidProtocolBufferException e) {
                throw new GqException(ErrorCode.INVALID_REQUEST, "A route cannot be parsed: " + e.getMessage(), e);
            }
        }
        return encoded;
    }

    private static List<OpenTopicRequest.Queue> encode(List<LoadedQueue> queues) {
        return queues.stream()
                .map(queue -> OpenTopicRequest.Queue.newBuilder()
                        .setDefinition(ByteString.copyFrom(queue.definition().duplicate()))
                        .setName(queue.name())
                        .setDeadLetterTopic(queue.deadLetterTopic())
                        .build())
                .toList();
    }

    private static LoadingPartition target(TopicDescription topic, int partition) {
        return LoadingPartition.newBuilder()
                .setTopic(ref(topic))
                .setPartition(partition)
                .build();
    }

    private static TopicRef ref(TopicDescription topic) {
        return TopicRef.newBuilder()
                .setName(topic.name())
                .setId(LoadCalls.bytes(topic.id()))
                .build();
    }
}
