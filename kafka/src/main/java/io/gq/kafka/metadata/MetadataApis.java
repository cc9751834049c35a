package io.gq.kafka.metadata;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.TopicName;
import io.gq.core.service.ClusterService;
import io.gq.core.service.ClusterService.TopicMetadata;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Metadata, with topic auto-creation, and DescribeTopicPartitions. */
public final class MetadataApis {
    /** Waiting for a new topic's leaders saves the client its retry backoff. */
    private static final Duration LEADER_WAIT = Duration.ofSeconds(2);

    /** The client asks again for the remaining topics. */
    private static final int CREATIONS_PER_REQUEST_MAX = 16;

    private static final int PAGE_PARTITIONS_MAX = 2000;

    private final KafkaEnvironment env;
    private final ClusterService cluster;

    private MetadataApis(KafkaEnvironment env) {
        this.env = env;
        this.cluster = env.services().cluster();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        MetadataApis handlers = new MetadataApis(env);
        apis.add(MetadataRequestData.class, 0, 13, handlers::metadata);
        apis.add(DescribeTopicPartitionsRequestData.class, 0, 0, handlers::describePartitions);
    }

    private CompletableFuture<MetadataResponseData> metadata(RequestContext context, MetadataRequestData request) {
        return lookUp(context, request).thenApply(response -> {
            if (request.includeTopicAuthorizedOperations()) {
                response.topics().stream()
                        .filter(topic -> topic.name() != null)
                        .forEach(topic -> topic.setTopicAuthorizedOperations(
                                env.authorizedOperations().topic(context, topic.name())));
            }
            return request.includeClusterAuthorizedOperations()
                    ? response.setClusterAuthorizedOperations(
                            env.authorizedOperations().cluster(context))
                    : response;
        });
    }

    private CompletableFuture<MetadataResponseData> lookUp(RequestContext context, MetadataRequestData request) {
        if (request.topics() == null
                || (context.version() == 0 && request.topics().isEmpty())) {
            return StartupWait.view(env, context, () -> ClusterView.ofAllTopics(cluster, context))
                    .thenApply(view -> response(
                            context,
                            view,
                            view.topics().values().stream()
                                    .filter(topic -> !isBeingCreated(Objects.requireNonNull(topic.topic())))
                                    .map(TopicMetadata::name)
                                    .toList()));
        }
        List<Uuid> ids = request.topics().stream()
                .map(MetadataRequestTopic::topicId)
                .filter(id -> !id.equals(Uuid.ZERO_UUID))
                .distinct()
                .toList();
        List<String> names = request.topics().stream()
                .map(MetadataRequestTopic::name)
                .distinct()
                .toList();
        if (!ids.isEmpty() && context.version() >= 12) {
            return byIds(context, ids);
        }
        if (!ids.isEmpty() || names.stream().anyMatch(Objects::isNull)) {
            throw Errors.INVALID_REQUEST.exception("Each topic needs a name or, from version 12, an id.");
        }
        return byNames(context, names).thenCompose(response -> {
            List<String> missing = response.topics().stream()
                    .filter(MetadataApis::isCreatable)
                    .map(MetadataResponseTopic::name)
                    .toList();
            return missing.isEmpty()
                            || !request.allowAutoTopicCreation()
                            || !env.config().autoCreateTopics()
                    ? completedFuture(response)
                    : autoCreate(context, missing, names);
        });
    }

    private CompletableFuture<MetadataResponseData> byNames(RequestContext context, List<String> names) {
        return StartupWait.view(env, context, () -> ClusterView.of(cluster, context, names))
                .thenApply(view -> response(context, view, names));
    }

    private CompletableFuture<MetadataResponseData> byIds(RequestContext context, List<Uuid> ids) {
        Map<String, Uuid> named = new LinkedHashMap<>();
        List<MetadataResponseTopic> failed = new ArrayList<>();
        for (Uuid id : ids) {
            try {
                named.put(env.topics().spec(context.principal(), id).name(), id);
            } catch (BrokerException e) {
                failed.add(new MetadataResponseTopic()
                        .setName(null)
                        .setTopicId(id)
                        .setErrorCode(KafkaErrors.of(e).code()));
            }
        }
        return byNames(context, List.copyOf(named.keySet())).thenApply(response -> {
            response.topics().stream()
                    .filter(topic -> topic.topicId().equals(Uuid.ZERO_UUID))
                    .forEach(topic -> topic.setTopicId(named.get(topic.name())));
            response.topics().addAll(failed);
            return response;
        });
    }

    private CompletableFuture<MetadataResponseData> autoCreate(
            RequestContext context, List<String> missing, List<String> names) {
        List<String> created = missing.subList(0, Math.min(missing.size(), CREATIONS_PER_REQUEST_MAX));
        return Futures.each(created, name -> create(context, name), (name, failure) -> KafkaErrors.of(failure))
                .thenApplyAsync(
                        errors -> {
                            MetadataResponseData response =
                                    response(context, ClusterView.of(cluster, context, names), names);
                            response.topics().stream()
                                    .filter(MetadataApis::isCreatable)
                                    .forEach(topic -> {
                                        int index = created.indexOf(topic.name());
                                        topic.setErrorCode(creationError(index < 0 ? Errors.NONE : errors.get(index))
                                                .code());
                                    });
                            return response;
                        },
                        env.workers());
    }

    private CompletableFuture<Errors> create(RequestContext context, String name) {
        return env.services()
                .topics()
                .create(context.principal(), new TopicService.NewTopic(name, 0, 0, Map.of()), LEADER_WAIT)
                .thenApply(topic -> Errors.NONE);
    }

    /** Every client retries LEADER_NOT_AVAILABLE. */
    private static Errors creationError(Errors result) {
        return switch (result) {
            case NONE, TOPIC_ALREADY_EXISTS, REQUEST_TIMED_OUT -> Errors.LEADER_NOT_AVAILABLE;
            default -> result;
        };
    }

    private static boolean isCreatable(MetadataResponseTopic topic) {
        return topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code()
                && TopicName.allowsAutoCreation(topic.name());
    }

    /** Such a topic is hidden as a whole, because producers would hash keys over too few partitions if only the led ones were listed. */
    private boolean isBeingCreated(TopicDescription topic) {
        return topic.partitions().stream()
                .anyMatch(partition -> partition.starting() && env.admin().isOfNewTopic(partition.group()));
    }

    private MetadataResponseData response(RequestContext context, ClusterView view, Collection<String> names) {
        MetadataResponseData response =
                new MetadataResponseData().setClusterId(view.clusterId()).setControllerId(view.controllerId());
        view.brokers()
                .filter(ClusterView.Broker::alive)
                .forEach(broker -> response.brokers()
                        .add(new MetadataResponseBroker()
                                .setNodeId(broker.id())
                                .setHost(broker.address().host())
                                .setPort(broker.address().port())
                                .setRack(broker.rack())));
        Map<String, TopicMetadata> topics = view.topics();
        for (String name : names) {
            MetadataResponseTopic result = new MetadataResponseTopic().setName(name);
            response.topics().add(result);
            try {
                TopicDescription topic = require(topics, name);
                if (isBeingCreated(topic)) {
                    // Without its id, because the Java consumer resets a recreated topic's epochs only if a new id
                    // comes with partitions.
                    result.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
                    continue;
                }
                result.setTopicId(TopicLookup.uuid(topic.id()));
                for (TopicDescription.Partition described : topic.partitions()) {
                    ClusterView.Partition partition = view.partition(described);
                    if (described.leader() == null) {
                        view.cutOff().sendClientElsewhere(context);
                    }
                    result.partitions()
                            .add(new MetadataResponsePartition()
                                    .setPartitionIndex(described.partition())
                                    .setErrorCode(partition.error().code())
                                    .setLeaderId(partition.leader())
                                    .setLeaderEpoch(partition.leaderEpoch())
                                    .setReplicaNodes(partition.replicas())
                                    .setIsrNodes(partition.inSync())
                                    .setOfflineReplicas(partition.offline()));
                }
            } catch (BrokerException e) {
                result.setErrorCode(KafkaErrors.of(e).code());
            }
        }
        return response;
    }

    private static TopicDescription require(Map<String, TopicMetadata> topics, String name) {
        TopicMetadata found = topics.get(TopicName.check(name));
        if (found.topic() == null) {
            throw Objects.requireNonNull(found.error());
        }
        return found.topic();
    }

    private CompletableFuture<DescribeTopicPartitionsResponseData> describePartitions(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        TreeSet<String> names = new TreeSet<>();
        request.topics().forEach(topic -> names.add(topic.name()));
        var cursor = Objects.requireNonNullElseGet(request.cursor(), DescribeTopicPartitionsRequestData.Cursor::new);
        if (cursor.partitionIndex() < 0
                || (request.cursor() != null && !names.isEmpty() && !names.contains(cursor.topicName()))) {
            throw Errors.INVALID_REQUEST.exception("The cursor must name a partition of a requested topic.");
        }
        ClusterView view =
                names.isEmpty() ? ClusterView.ofAllTopics(cluster, context) : ClusterView.of(cluster, context, names);
        Map<String, TopicMetadata> topics = view.topics();
        names.addAll(topics.keySet());
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        int left = Math.max(1, Math.min(request.responsePartitionLimit(), PAGE_PARTITIONS_MAX));
        for (String name : names.tailSet(cursor.topicName())) {
            if (left == 0) {
                return completedFuture(continuedAt(response, name, 0));
            }
            DescribeTopicPartitionsResponseTopic result = new DescribeTopicPartitionsResponseTopic()
                    .setName(name)
                    .setTopicAuthorizedOperations(env.authorizedOperations().topic(context, name));
            response.topics().add(result);
            try {
                TopicDescription topic = require(topics, name);
                result.setTopicId(TopicLookup.uuid(topic.id()));
                for (int i = name.equals(cursor.topicName()) ? cursor.partitionIndex() : 0;
                        i < topic.partitions().size();
                        i++) {
                    if (left-- == 0) {
                        return completedFuture(continuedAt(response, name, i));
                    }
                    result.partitions()
                            .add(pageEntry(i, view.partition(topic.partitions().get(i))));
                }
            } catch (BrokerException e) {
                result.setErrorCode(KafkaErrors.of(e).code());
            }
        }
        return completedFuture(response);
    }

    private static DescribeTopicPartitionsResponseData continuedAt(
            DescribeTopicPartitionsResponseData page, String topic, int partition) {
        return page.setNextCursor(new DescribeTopicPartitionsResponseData.Cursor()
                .setTopicName(topic)
                .setPartitionIndex(partition));
    }

    private static DescribeTopicPartitionsResponsePartition pageEntry(int index, ClusterView.Partition partition) {
        return new DescribeTopicPartitionsResponsePartition()
                .setPartitionIndex(index)
                .setLeaderId(partition.leader())
                .setLeaderEpoch(partition.leaderEpoch())
                .setReplicaNodes(partition.replicas())
                .setIsrNodes(partition.inSync())
                .setEligibleLeaderReplicas(List.of())
                .setLastKnownElr(List.of())
                .setOfflineReplicas(partition.offline());
    }
}
