package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.ErrorCode;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import io.gq.core.service.QueueService.Queue;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.queues.QueueCreation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Lists, creates, changes and deletes queues. */
final class QueuesResource {

    /** @param finished set only for a single partition that has finished */
    record Depth(
            long ready,
            long leased,
            long retrying,
            long delayed,
            long dead,
            long cancelled,
            long acknowledged,
            long oldestMs,
            @Nullable Boolean finished) {

        static final Depth EMPTY = new Depth(0, 0, 0, 0, 0, 0, 0, 0, null);

        static Depth of(QueueDepth depth) {
            return new Depth(
                    depth.ready(),
                    depth.leased(),
                    depth.waiting(),
                    depth.delayed(),
                    depth.deadLetters(),
                    depth.cancelled(),
                    depth.acknowledged(),
                    depth.oldest().toMillis(),
                    depth.finished() ? true : null);
        }

        Depth plus(Depth other) {
            return new Depth(
                    ready + other.ready,
                    leased + other.leased,
                    retrying + other.retrying,
                    delayed + other.delayed,
                    dead + other.dead,
                    cancelled + other.cancelled,
                    acknowledged + other.acknowledged,
                    Math.max(oldestMs, other.oldestMs),
                    null);
        }
    }

    record View(
            String name,
            String id,
            String topic,
            int partitions,
            boolean jobs,
            boolean byKey,
            boolean priorities,
            String deadLetterTopic,
            @Nullable Long fromTimeMs,
            @Nullable Long toTimeMs,
            boolean finished,
            QueueSettings settings,
            Depth depth,
            List<Integer> unavailablePartitions) {}

    private record Names(List<String> queues) {}

    private final Cluster cluster;
    /** Returns each queue's depth by partition. */
    private final Call<Names, List<Map<Integer, Depth>>> depths;

    QueuesResource(Cluster cluster) {
        this.cluster = cluster;
        depths = cluster.defineRead(
                "queues.depths",
                Names.class,
                new TypeReference<>() {},
                (principal, names) -> Async.map(names.queues(), name -> localDepth(principal, name)));
    }

    void register(Routes routes) {
        routes.get("/queues", this::list, "limit", "after", "q", "sort", "jobs");
        routes.get("/queues/{queue}", this::get);
        routes.change("PUT", "/queues/{queue}", this::create);
        routes.change("PATCH", "/queues/{queue}", this::alter, Request.EXPECTED_ID);
        routes.change(
                "DELETE",
                "/queues/{queue}",
                request -> cluster.local()
                        .queues()
                        .delete(request.expecting(Identity.Kind.QUEUE, request.path("queue")), request.path("queue")),
                Request.EXPECTED_ID);
    }

    private CompletableFuture<?> list(Request request) {
        String jobs = request.choice("jobs", "true", "false");
        Page<Queue> page = Page.byName(
                request,
                cluster.local().queues().list(request.principal()).stream()
                        .filter(queue -> jobs.isEmpty() || queue.policy().jobs() == Boolean.parseBoolean(jobs))
                        .toList(),
                Queue::name);
        return views(request.principal(), page.items()).thenApply(page::withItems);
    }

    CompletableFuture<View> get(Request request) {
        Principal principal = request.principal();
        String name = request.path("queue");
        // The list also has the queues that the caller sees only as the owner of a topic.
        Queue queue = cluster.local().queues().list(principal).stream()
                .filter(listed -> listed.name().equals(name))
                .findFirst()
                .orElseGet(() -> cluster.queue(principal, name));
        return views(principal, List.of(queue)).thenApply(views -> views.get(0));
    }

    private CompletableFuture<?> create(Request request) {
        QueueCreation creation =
                request.body(NewQueue.class).creation(cluster, request.principal(), request.path("queue"));
        return cluster.onWorker(creation.run())
                .thenCompose(created -> opened(request).thenApply(view -> Response.created(created, view)));
    }

    /**
     * Another client may have just created the queue, and a partition skips what is written before it opens the queue.
     * A partition that stays unavailable must not prevent the use of the others.
     */
    private CompletableFuture<View> opened(Request request) {
        return cluster.retry(() -> get(request).thenApply(view -> {
                    if (!view.unavailablePartitions().isEmpty()) {
                        throw Cluster.noLeader(
                                view.topic(), view.unavailablePartitions().get(0));
                    }
                    return view;
                }))
                .exceptionallyCompose(failure -> get(request));
    }

    private CompletableFuture<?> alter(Request request) {
        QueueSettings change = request.body(QueueSettings.class);
        return cluster.onWorker(cluster.local()
                        .queues()
                        .alter(
                                request.expecting(Identity.Kind.QUEUE, request.path("queue")),
                                request.path("queue"),
                                change::applyTo))
                .thenCompose(altered -> get(request));
    }

    CompletableFuture<List<View>> views(Principal principal, List<Queue> queues) {
        return cluster.gather(
                        principal,
                        depths,
                        new Names(queues.stream().map(Queue::name).toList()))
                .thenApply(gathered -> IntStream.range(0, queues.size())
                        .mapToObj(index -> {
                            // Keyed by partition, because two brokers can report the same one during a leader change.
                            Map<Integer, Depth> partitions = new HashMap<>();
                            gathered.results().values().forEach(result -> partitions.putAll(result.get(index)));
                            return view(queues.get(index), partitions);
                        })
                        .toList());
    }

    private static View view(Queue queue, Map<Integer, Depth> partitions) {
        QueuePolicy policy = queue.policy();
        return new View(
                queue.name(),
                queue.id().toString(),
                queue.topic(),
                queue.partitions(),
                policy.jobs(),
                policy.byKey(),
                policy.priorities(),
                policy.deadLetterTopic(),
                policy.range().fromMs().orElse(null),
                policy.range().toMs().orElse(null),
                partitions.values().stream()
                                .filter(depth -> depth.finished() != null)
                                .count()
                        >= queue.partitions(),
                QueueSettings.of(policy),
                partitions.values().stream().reduce(Depth.EMPTY, Depth::plus),
                Page.missing(queue.partitions(), partitions.keySet().stream()));
    }

    private CompletableFuture<Map<Integer, Depth>> localDepth(Principal principal, String queue) {
        return Async.attempt(() -> cluster.local().queues().depth(principal, queue))
                .exceptionally(failure -> {
                    Failures.tolerate(failure, ErrorCode.UNKNOWN_QUEUE);
                    return List.of();
                })
                .thenApply(found -> found.stream().collect(Collectors.toMap(QueueDepth::partition, Depth::of)));
    }
}
