package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.TopicId;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Deletes the oldest records of a topic, after a dry run. */
final class TruncationResource {

    /** The offsets to delete. */
    private record Range(Integer partition, Long startOffset, Long endOffset) {
        Range {
            Inputs.required("approved.partitions.partition", partition);
            Inputs.required("approved.partitions.start_offset", startOffset);
            Inputs.required("approved.partitions.end_offset", endOffset);
        }
    }

    private record Plan(UUID topicId, long offsets, List<Range> partitions) {
        Plan {
            Inputs.required("approved.topic_id", topicId);
            Inputs.required("approved.partitions", partitions);
        }
    }

    private record Truncation(
            boolean dryRun,
            @Nullable Integer partition,
            @Nullable Long beforeOffset,
            @Nullable Long beforeMs,
            @Nullable Plan approved) {}

    private record Target(
            String topic,
            UUID topicId,
            int partition,
            @Nullable Long beforeOffset) {
        TopicSpec spec() {
            return new TopicSpec(Optional.of(new TopicId(topicId)), topic);
        }

        OptionalLong before() {
            return beforeOffset == null ? OptionalLong.empty() : OptionalLong.of(beforeOffset);
        }
    }

    private final Cluster cluster;
    private final Logs logs;
    private final Call<Target, Range> plan;
    private final Call<Target, Long> delete;

    TruncationResource(Cluster cluster, Logs logs) {
        this.cluster = cluster;
        this.logs = logs;
        plan = cluster.defineRead(
                "records.plan-deletion",
                Target.class,
                new TypeReference<>() {},
                (principal, target) -> cluster.local()
                        .storage()
                        .planDeletion(principal, target.spec(), target.partition(), target.before())
                        .thenApply(found -> new Range(target.partition(), found.startOffset(), found.endOffset())));
        delete = cluster.defineWrite(
                "records.delete",
                Target.class,
                new TypeReference<>() {},
                (principal, target) -> cluster.local()
                        .storage()
                        .deleteRecords(principal, target.spec(), target.partition(), target.before()));
    }

    void register(Routes routes) {
        routes.change("POST", "/topics/{topic}/truncate", this::handle);
    }

    private CompletableFuture<Plan> handle(Request request) {
        Truncation body = request.body(Truncation.class);
        Inputs.dryRunOrApproved(body.dryRun(), body.approved());
        Inputs.check(
                body.dryRun() || (body.partition() == null && body.beforeOffset() == null && body.beforeMs() == null),
                "An approved plan already selects the records.");
        Inputs.check(
                body.beforeOffset() == null || body.beforeMs() == null,
                "Send either before_offset or before_ms, not both.");
        Inputs.check(
                body.beforeOffset() == null || body.partition() != null,
                "before_offset needs a partition, because each partition has its own offsets.");
        Inputs.range("before_ms", requireNonNullElse(body.beforeMs(), 0L), 0, Long.MAX_VALUE);
        Principal principal = request.principal();
        TopicDescription topic = cluster.topic(principal, request.path("topic"));
        return body.approved() == null ? select(principal, topic, body) : apply(principal, topic, body.approved());
    }

    private CompletableFuture<Plan> select(Principal principal, TopicDescription topic, Truncation body) {
        List<TopicDescription.Partition> partitions =
                body.partition() == null ? topic.partitions() : List.of(Cluster.partition(topic, body.partition()));
        return Async.map(
                        partitions,
                        partition -> (body.beforeMs() == null
                                        ? completedFuture(body.beforeOffset())
                                        : logs.offsets(principal, topic.name(), partition.partition(), body.beforeMs())
                                                .thenApply(Logs.Offsets::found))
                                .thenApply(before ->
                                        new Target(topic.name(), topic.id().value(), partition.partition(), before)))
                .thenCompose(targets -> plan(principal, topic, targets));
    }

    private CompletableFuture<Plan> plan(Principal principal, TopicDescription topic, List<Target> targets) {
        return Async.map(
                        targets,
                        target -> cluster.atLeader(principal, target.topic(), target.partition(), plan, target))
                .thenApply(ranges -> new Plan(
                        topic.id().value(),
                        ranges.stream()
                                .mapToLong(range -> range.endOffset() - range.startOffset())
                                .sum(),
                        ranges));
    }

    /** Checks every partition again first, so that a rejection normally deletes nothing. */
    private CompletableFuture<Plan> apply(Principal principal, TopicDescription topic, Plan approved) {
        if (!approved.topicId().equals(topic.id().value())) {
            throw Failures.conflict("The plan is for another topic, or the topic was recreated. Request a new plan.");
        }
        Inputs.range(
                "number of approved.partitions",
                approved.partitions().size(),
                1,
                topic.partitions().size());
        List<Target> targets = approved.partitions().stream()
                .map(range -> new Target(topic.name(), approved.topicId(), range.partition(), range.endOffset()))
                .toList();
        return plan(principal, topic, targets)
                .thenCompose(current -> Async.map(
                                targets,
                                target ->
                                        cluster.atLeader(principal, target.topic(), target.partition(), delete, target))
                        .thenApply(done -> current));
    }
}
