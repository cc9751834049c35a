package io.gq.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.NodeId;
import io.gq.core.TopicName;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicService;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Duplicates;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import io.gq.kafka.api.TopicLookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** CreateTopics, CreatePartitions and DeleteTopics. */
public final class TopicApis {
    /** The changes of one request share commits of the controller's log, without crowding out other requests. */
    static final int CHANGES_IN_FLIGHT_MAX = 64;

    private static final int DEFAULT = -1;

    private final KafkaEnvironment env;
    private final TopicService topics;

    private TopicApis(KafkaEnvironment env) {
        this.env = env;
        this.topics = env.services().topics();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        TopicApis handlers = new TopicApis(env);
        apis.add(CreateTopicsRequestData.class, 2, 7, handlers::createTopics);
        apis.add(CreatePartitionsRequestData.class, 0, 3, handlers::createPartitions);
        apis.add(DeleteTopicsRequestData.class, 1, 6, handlers::deleteTopics);
    }

    private CompletableFuture<CreateTopicsResponseData> createTopics(
            RequestContext context, CreateTopicsRequestData request) {
        Duplicates<String> duplicates =
                new Duplicates<>(request.topics().stream().map(CreatableTopic::name));
        LeaderWait leaders = new LeaderWait(env, context, request.timeoutMs());
        return Futures.concurrently(
                        env.workers(),
                        CHANGES_IN_FLIGHT_MAX,
                        distinct(request.topics(), CreatableTopic::name),
                        topic -> {
                            duplicates.reject(topic.name());
                            return request.validateOnly()
                                    ? completedFuture(created(topics.preview(context.principal(), newTopic(topic)))
                                            .setTopicId(Uuid.ZERO_UUID))
                                    : topics.create(context.principal(), newTopic(topic), Duration.ZERO)
                                            .thenApply(leaders::add)
                                            .thenApply(TopicApis::created);
                        },
                        (topic, failure) -> new CreatableTopicResult()
                                .setName(topic.name())
                                .setErrorCode((topic.assignments().isEmpty()
                                                ? KafkaErrors.of(failure)
                                                : Assignments.error(failure))
                                        .code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenCompose(results -> {
                    CreateTopicsResponseData response = new CreateTopicsResponseData();
                    response.topics().addAll(results);
                    return leaders.thenReturn(response);
                });
    }

    private static TopicService.NewTopic newTopic(CreatableTopic topic) {
        TopicName.check(topic.name());
        Map<String, String> settings = new HashMap<>();
        for (CreatableTopicConfig setting : topic.configs()) {
            if (setting.value() == null) {
                throw Errors.INVALID_CONFIG.exception(setting.name() + " needs a value.");
            }
            settings.put(setting.name(), setting.value());
        }
        Map<String, String> config = TopicSettings.toGq(settings);
        TopicSettings.checkTiering(Map.of(), config, List.of());
        if (topic.assignments().isEmpty()) {
            int replicas = count("replication factor", topic.replicationFactor(), Errors.INVALID_REPLICATION_FACTOR);
            return new TopicService.NewTopic(
                    topic.name(),
                    count("partitions", topic.numPartitions(), Errors.INVALID_PARTITIONS),
                    replicas,
                    config);
        }
        if (topic.numPartitions() != DEFAULT || topic.replicationFactor() != DEFAULT) {
            throw Errors.INVALID_REQUEST.exception(
                    "With a replica assignment, the partition count and replication factor must be -1.");
        }
        List<List<NodeId>> placement = new ArrayList<>();
        for (int partition = 0; partition < topic.assignments().size(); partition++) {
            CreatableReplicaAssignment assignment = topic.assignments().find(partition);
            if (assignment == null) {
                throw Errors.INVALID_REPLICA_ASSIGNMENT.exception("Partitions must be numbered from 0 without gaps.");
            }
            placement.add(Assignments.nodes(assignment.brokerIds()));
        }
        return new TopicService.NewTopic(
                topic.name(), placement.size(), placement.get(0).size(), config, placement);
    }

    /** Kafka selects the default with -1, and the service with 0. */
    private static int count(String name, int value, Errors error) {
        if (value < 1 && value != DEFAULT) {
            throw error.exception(name + ": " + value + " (expected: >= 1, or -1 for the default)");
        }
        return Math.max(0, value);
    }

    private static CreatableTopicResult created(TopicDescription topic) {
        return new CreatableTopicResult()
                .setName(topic.name())
                .setTopicId(TopicLookup.uuid(topic.id()))
                .setErrorMessage(null)
                .setNumPartitions(topic.partitions().size())
                .setReplicationFactor(
                        (short) topic.partitions().get(0).replicas().size())
                .setConfigs(TopicSettings.describe(topic).stream()
                        .map(setting -> new CreatableTopicConfigs()
                                .setName(setting.name())
                                .setValue(setting.value())
                                .setReadOnly(ConfigApis.isReadOnly(ConfigResource.Type.TOPIC, setting))
                                .setConfigSource(ConfigApis.source(ConfigResource.Type.TOPIC, setting)))
                        .toList());
    }

    private CompletableFuture<CreatePartitionsResponseData> createPartitions(
            RequestContext context, CreatePartitionsRequestData request) {
        Duplicates<String> duplicates =
                new Duplicates<>(request.topics().stream().map(CreatePartitionsTopic::name));
        LeaderWait leaders = new LeaderWait(env, context, request.timeoutMs());
        return Futures.concurrently(
                        env.workers(),
                        CHANGES_IN_FLIGHT_MAX,
                        distinct(request.topics(), CreatePartitionsTopic::name),
                        topic -> {
                            duplicates.reject(topic.name());
                            return addPartitions(context, topic, request.validateOnly(), leaders)
                                    .thenApply(done -> new CreatePartitionsTopicResult().setName(topic.name()));
                        },
                        (topic, failure) -> new CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode((topic.assignments() == null
                                                ? KafkaErrors.of(failure)
                                                : Assignments.error(failure))
                                        .code())
                                .setErrorMessage(KafkaErrors.message(failure)))
                .thenCompose(results -> leaders.thenReturn(new CreatePartitionsResponseData().setResults(results)));
    }

    private CompletableFuture<?> addPartitions(
            RequestContext context, CreatePartitionsTopic topic, boolean validateOnly, LeaderWait leaders) {
        String name = env.topics().byName(context.principal(), topic.name()).name();
        List<List<NodeId>> placement = topic.assignments() == null
                ? List.of()
                : topic.assignments().stream()
                        .map(assignment -> Assignments.nodes(assignment.brokerIds()))
                        .toList();
        return validateOnly
                ? completedFuture(topics.previewAddPartitions(context.principal(), name, topic.count(), placement))
                : topics.addPartitions(context.principal(), name, topic.count(), placement, Duration.ZERO)
                        .thenApply(leaders::add);
    }

    private CompletableFuture<DeleteTopicsResponseData> deleteTopics(
            RequestContext context, DeleteTopicsRequestData request) {
        List<DeleteTopicState> named = new ArrayList<>(request.topics());
        request.topicNames().forEach(name -> named.add(new DeleteTopicState().setName(name)));
        Duplicates<DeleteTopicState> duplicates = new Duplicates<>(named.stream());
        return Futures.concurrently(
                        env.workers(),
                        CHANGES_IN_FLIGHT_MAX,
                        distinct(named, topic -> topic),
                        topic -> {
                            duplicates.reject(topic);
                            return delete(context.principal(), topic);
                        },
                        TopicApis::notDeleted)
                .thenCompose(results -> deleteRouteTargets(context.principal(), results))
                .thenApply(results -> {
                    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
                    response.responses().addAll(results);
                    return response;
                });
    }

    /** A route keeps its targets from being deleted, but the same request may just have deleted the route with its source. */
    private CompletableFuture<List<DeletableTopicResult>> deleteRouteTargets(
            Principal principal, List<DeletableTopicResult> results) {
        return Futures.inTurn(
                env.workers(),
                results,
                result -> result.errorCode() == Errors.POLICY_VIOLATION.code()
                        ? delete(principal, named(result))
                        : completedFuture(result),
                (result, failure) -> notDeleted(named(result), failure));
    }

    private static DeleteTopicState named(DeletableTopicResult failed) {
        return new DeleteTopicState().setName(failed.name()).setTopicId(failed.topicId());
    }

    private static DeletableTopicResult notDeleted(DeleteTopicState topic, Throwable failure) {
        return new DeletableTopicResult()
                .setName(topic.name())
                .setTopicId(topic.topicId())
                .setErrorCode(KafkaErrors.of(failure).code())
                .setErrorMessage(KafkaErrors.message(failure));
    }

    private CompletableFuture<DeletableTopicResult> delete(Principal principal, DeleteTopicState named) {
        if ((named.name() == null) == named.topicId().equals(Uuid.ZERO_UUID)) {
            throw Errors.INVALID_REQUEST.exception("Specify either the topic's name or its id.");
        }
        TopicDescription topic = named.name() == null
                ? env.topics().byId(principal, named.topicId())
                : env.topics().byName(principal, named.name());
        Principal bound = principal.expecting(List.of(Identity.Kind.TOPIC.of(topic.name(), topic.id())));
        return topics.delete(named.name() == null ? bound : principal, topic.name(), Duration.ZERO)
                .thenApply(done ->
                        new DeletableTopicResult().setName(topic.name()).setTopicId(TopicLookup.uuid(topic.id())));
    }

    private static <T> List<T> distinct(Collection<T> items, Function<T, ?> key) {
        Set<Object> seen = new HashSet<>();
        return items.stream().filter(item -> seen.add(key.apply(item))).toList();
    }
}
