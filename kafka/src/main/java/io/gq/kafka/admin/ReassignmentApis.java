package io.gq.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.NodeId;
import io.gq.core.TopicName;
import io.gq.core.TopicPartition;
import io.gq.core.service.MoveService;
import io.gq.core.service.MoveService.Move;
import io.gq.core.service.MoveService.Target;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaEnvironment;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.Errors;

/** AlterPartitionReassignments and ListPartitionReassignments, on gq's replica moves. */
public final class ReassignmentApis {
    private static final int TIMEOUT_MS_MAX = 60_000;

    private final KafkaEnvironment env;
    private final MoveService moves;

    /** A requested change and its place in the response. A target without replicas cancels a move. */
    private record Change(Target target, ReassignablePartitionResponse result) {}

    private ReassignmentApis(KafkaEnvironment env) {
        this.env = env;
        this.moves = env.services().moves();
    }

    public static void register(ApiRegistry apis, KafkaEnvironment env) {
        ReassignmentApis handlers = new ReassignmentApis(env);
        apis.add(AlterPartitionReassignmentsRequestData.class, 0, 1, KafkaErrors::ofCluster, handlers::alter);
        apis.add(ListPartitionReassignmentsRequestData.class, 0, 0, KafkaErrors::ofCluster, handlers::list);
    }

    private CompletableFuture<AlterPartitionReassignmentsResponseData> alter(
            RequestContext context, AlterPartitionReassignmentsRequestData request) {
        Principal principal = context.principal();
        Duration timeout = timeout(request.timeoutMs());
        var response = new AlterPartitionReassignmentsResponseData()
                .setErrorMessage(null)
                .setAllowReplicationFactorChange(request.allowReplicationFactorChange());
        return moves.list(principal, timeout)
                .thenComposeAsync(
                        running -> {
                            Map<TopicPartition, Move> moving = running.stream()
                                    .collect(Collectors.toMap(
                                            move -> new TopicPartition(move.topic(), move.partition()), move -> move));
                            return Futures.inTurn(
                                    env.workers(),
                                    request.topics(),
                                    topic -> alterTopic(
                                            principal, topic, moving, request.allowReplicationFactorChange(), timeout),
                                    (topic, failure) -> new ReassignableTopicResponse()
                                            .setName(topic.name())
                                            .setPartitions(topic.partitions().stream()
                                                    .map(partition -> fail(result(partition), failure))
                                                    .toList()));
                        },
                        env.workers())
                .thenApply(response::setResponses);
    }

    private CompletableFuture<ReassignableTopicResponse> alterTopic(
            Principal principal,
            ReassignableTopic request,
            Map<TopicPartition, Move> moving,
            boolean mayResize,
            Duration timeout) {
        TopicDescription topic = env.topics().byName(principal, request.name());
        ReassignableTopicResponse response = new ReassignableTopicResponse().setName(topic.name());
        List<Change> started = new ArrayList<>();
        List<Change> cancelled = new ArrayList<>();
        for (ReassignablePartition partition : request.partitions()) {
            ReassignablePartitionResponse result = result(partition);
            response.partitions().add(result);
            try {
                Target target = new Target(
                        topic.name(), partition.partitionIndex(), replicas(topic, partition, moving, mayResize));
                (target.replicas().isEmpty() ? cancelled : started).add(new Change(target, result));
            } catch (ApiException e) {
                fail(result, e);
            }
        }
        return submit(started, targets -> moves.reassign(principal, targets, timeout))
                .thenCompose(done -> submit(
                        cancelled,
                        targets -> moves.cancel(
                                principal,
                                topic.name(),
                                targets.stream().map(Target::partition).toList(),
                                timeout)))
                .thenApply(done -> response);
    }

    private static List<NodeId> replicas(
            TopicDescription topic,
            ReassignablePartition partition,
            Map<TopicPartition, Move> moving,
            boolean mayResize) {
        int index = partition.partitionIndex();
        if (index < 0 || index >= topic.partitions().size()) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                    "Topic '" + topic.name() + "' has no partition " + index + ".");
        }
        Move move = moving.get(new TopicPartition(topic.name(), index));
        if (partition.replicas() == null) {
            if (move == null) {
                throw Errors.NO_REASSIGNMENT_IN_PROGRESS.exception();
            }
            return List.of();
        }
        List<NodeId> replicas = Assignments.nodes(partition.replicas());
        int count = (move == null ? topic.partitions().get(index).replicas() : move.target()).size();
        if (!mayResize && replicas.size() != count) {
            throw Errors.INVALID_REPLICATION_FACTOR.exception(
                    "The replication factor would change from " + count + " to " + replicas.size() + ".");
        }
        return replicas;
    }

    /** The service accepts all changes or none, but Kafka decides each partition separately, so a rejected list is retried in halves. */
    private static CompletableFuture<Void> submit(
            List<Change> changes, Function<List<Target>, CompletableFuture<List<Target>>> call) {
        if (changes.isEmpty()) {
            return completedFuture(null);
        }
        return Futures.attempt(
                        () -> call.apply(changes.stream().map(Change::target).toList()))
                .thenAccept(accepted -> {})
                .exceptionallyCompose(failure -> {
                    if (changes.size() == 1 || Assignments.error(failure) != Errors.INVALID_REPLICA_ASSIGNMENT) {
                        changes.forEach(change -> fail(change.result(), failure));
                        return completedFuture(null);
                    }
                    int half = changes.size() / 2;
                    return submit(changes.subList(0, half), call)
                            .thenCompose(done -> submit(changes.subList(half, changes.size()), call));
                });
    }

    private static ReassignablePartitionResponse result(ReassignablePartition partition) {
        return new ReassignablePartitionResponse()
                .setPartitionIndex(partition.partitionIndex())
                .setErrorMessage(null);
    }

    private static ReassignablePartitionResponse fail(ReassignablePartitionResponse result, Throwable failure) {
        return result.setErrorCode(Assignments.error(failure).code()).setErrorMessage(KafkaErrors.message(failure));
    }

    private CompletableFuture<ListPartitionReassignmentsResponseData> list(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        Set<Map.Entry<String, Integer>> requested = new HashSet<>();
        if (request.topics() != null) {
            request.topics()
                    .forEach(topic ->
                            topic.partitionIndexes().forEach(index -> requested.add(Map.entry(topic.name(), index))));
        }
        return moves.list(context.principal(), timeout(request.timeoutMs())).thenApply(running -> {
            Map<String, OngoingTopicReassignment> topics = new LinkedHashMap<>();
            for (Move move : running) {
                if (!TopicName.isInternal(move.topic())
                        && (request.topics() == null
                                || requested.contains(Map.entry(move.topic(), move.partition())))) {
                    topics.computeIfAbsent(move.topic(), name -> new OngoingTopicReassignment().setName(name))
                            .partitions()
                            .add(ongoing(move));
                }
            }
            return new ListPartitionReassignmentsResponseData()
                    .setErrorMessage(null)
                    .setTopics(List.copyOf(topics.values()));
        });
    }

    /** Kafka lists the target followed by the replicas that leave, for the whole move. */
    private static OngoingPartitionReassignment ongoing(Move move) {
        List<Integer> replicas = Stream.of(move.target(), move.origin(), move.replicas())
                .flatMap(List::stream)
                .distinct()
                .map(NodeId::value)
                .toList();
        return new OngoingPartitionReassignment()
                .setPartitionIndex(move.partition())
                .setReplicas(replicas)
                .setAddingReplicas(move.target().stream()
                        .filter(node -> !move.origin().contains(node))
                        .map(NodeId::value)
                        .toList())
                .setRemovingReplicas(replicas.subList(move.target().size(), replicas.size()));
    }

    private static Duration timeout(int requestedMs) {
        return Duration.ofMillis(requestedMs <= 0 ? TIMEOUT_MS_MAX : Math.min(requestedMs, TIMEOUT_MS_MAX));
    }
}
