package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.api.Coordinators.Change;
import io.gq.console.http.Inputs;
import io.gq.console.http.Routes;
import io.gq.core.ErrorCode;
import io.gq.core.LogBounds;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans and applies offset resets. The undo of a reset is its plan reversed. */
record OffsetResets(Cluster cluster, Coordinators coordinators, Logs logs) {

    private static final long VALUE_MAX = 1L << 62;

    private record Plan(List<Change> changes) {}

    private record Reset(
            boolean dryRun,
            @Nullable String topic,
            @Nullable List<Integer> partitions,
            @Nullable String to,
            @Nullable Long value,
            @Nullable Plan approved) {}

    private record Result(boolean applied, Plan plan, Plan undo) {

        static Result of(boolean applied, List<Change> changes) {
            return new Result(
                    applied,
                    new Plan(changes),
                    new Plan(changes.stream()
                            .map(change -> new Change(
                                    change.topic(), change.topicId(), change.partition(), change.to(), change.from()))
                            .toList()));
        }
    }

    void register(Routes routes) {
        routes.change("POST", "/groups/{group}/offsets", request -> {
            Reset reset = request.body(Reset.class);
            Inputs.dryRunOrApproved(reset.dryRun(), reset.approved());
            return reset.dryRun()
                    ? plan(request.principal(), request.path("group"), reset)
                    : apply(request.principal(), request.path("group"), reset);
        });
    }

    private CompletableFuture<Result> plan(Principal principal, String group, Reset reset) {
        String to = Inputs.oneOf(
                "to", Inputs.required("to", reset.to()), List.of("earliest", "latest", "timestamp", "offset", "shift"));
        Inputs.check(
                (reset.value() == null) == (to.equals("earliest") || to.equals("latest")),
                "The field value is required for timestamp, offset and shift, and not allowed otherwise.");
        Inputs.check(reset.partitions() == null || reset.topic() != null, "The field partitions requires topic.");
        long value = Inputs.range(
                "value", requireNonNullElse(reset.value(), 0L), to.equals("shift") ? -VALUE_MAX : 0, VALUE_MAX);
        return coordinators
                .describe(principal, group)
                .thenApply(Coordinators.Group::positions)
                .exceptionally(failure -> {
                    // With a topic, a reset can position a group before its first consumer starts.
                    if (reset.topic() == null) {
                        throw Failures.cause(failure);
                    }
                    Failures.tolerate(failure, ErrorCode.UNKNOWN_GROUP);
                    return List.of();
                })
                .thenCompose(positions -> Async.map(
                        select(principal, reset, positions), position -> change(principal, position, to, value)))
                .thenApply(changes -> Result.of(false, changes));
    }

    private List<Coordinators.Position> select(
            Principal principal, Reset reset, List<Coordinators.Position> positions) {
        if (reset.topic() == null) {
            return positions.stream()
                    .filter(position -> position.committed() != null)
                    .toList();
        }
        TopicDescription topic = cluster.topic(principal, reset.topic());
        String id = topic.id().toString();
        Map<Integer, Coordinators.Position> known = positions.stream()
                .filter(position -> position.topicId().equals(id))
                .collect(Collectors.toMap(Coordinators.Position::partition, position -> position));
        Stream<Integer> partitions = reset.partitions() == null
                ? IntStream.range(0, topic.partitions().size()).boxed()
                : reset.partitions().stream().distinct();
        return partitions
                .map(partition -> known.getOrDefault(
                        partition, new Coordinators.Position(topic.name(), id, partition, null, null)))
                .toList();
    }

    private CompletableFuture<Change> change(
            Principal principal, Coordinators.Position position, String to, long value) {
        long from = requireNonNullElse(position.committed(), -1L);
        Inputs.check(
                from >= 0 || !to.equals("shift"),
                "The group has no offset to shift in " + position.topic() + "-" + position.partition() + ".");
        return logs.offsets(principal, position.topic(), position.partition(), to.equals("timestamp") ? value : null)
                .thenApply(offsets -> {
                    long target = switch (to) {
                        case "earliest" -> offsets.start();
                        case "offset" -> value;
                        case "shift" -> from + value;
                        default -> offsets.found();
                    };
                    return new Change(
                            position.topic(),
                            position.topicId(),
                            position.partition(),
                            from,
                            new LogBounds(offsets.start(), offsets.end()).nearest(target));
                });
    }

    private CompletableFuture<Result> apply(Principal principal, String group, Reset reset) {
        Inputs.check(
                reset.equals(new Reset(false, null, null, null, null, reset.approved())),
                "Send an approved plan without other fields.");
        List<Change> changes =
                Inputs.required("approved.changes", reset.approved().changes());
        Map<String, TopicDescription> topics = new HashMap<>();
        for (Change change : changes) {
            TopicDescription topic = topics.computeIfAbsent(change.topic(), name -> cluster.topic(principal, name));
            if (!topic.id().toString().equals(change.topicId())) {
                throw Failures.conflict(
                        "Topic " + topic.name() + " was recreated after the dry run. Request a new plan.");
            }
            Cluster.partition(topic, change.partition());
        }
        return coordinators.reset(principal, group, changes).thenApply(done -> Result.of(true, changes));
    }
}
