package io.gq.console.api;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Routes;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.service.Identity;
import io.gq.core.service.MoveService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Starts, lists and cancels replica moves. */
record MovesResource(Cluster cluster) {

    private record Move(
            String topic,
            int partition,
            List<Integer> origin,
            List<Integer> replicas,
            List<Integer> target,
            String state,
            String detail,
            long bytesCopied,
            long bytesTotal,
            long startedMs) {

        static Move of(MoveService.Move move) {
            return new Move(
                    move.topic(),
                    move.partition(),
                    ids(move.origin()),
                    ids(move.replicas()),
                    ids(move.target()),
                    Texts.label(move.state()),
                    move.detail(),
                    move.bytesCopied(),
                    move.bytesTotal(),
                    move.startedMs());
        }
    }

    private record Target(String topic, int partition, List<Integer> replicas) {}

    private record Assignment(@Nullable List<Integer> replicas) {}

    private record Count(@Nullable Integer count) {}

    void register(Routes routes) {
        routes.get("/moves", this::list, "limit", "after", "q");
        routes.change("PUT", "/topics/{topic}/partitions/{partition}/replicas", this::assign);
        routes.change("DELETE", "/topics/{topic}/partitions/{partition}/move", this::cancel);
        routes.change("PUT", "/topics/{topic}/replicas", this::resize, Request.EXPECTED_ID);
    }

    private MoveService moves() {
        return cluster.local().moves();
    }

    private CompletableFuture<?> list(Request request) {
        return cluster.onWorker(moves().list(request.principal(), Cluster.RESPONSE_TIMEOUT))
                .thenApply(all -> {
                    List<Move> matches = all.stream()
                            .filter(move -> Page.contains(move.topic(), request.query("q", "")))
                            .map(Move::of)
                            .toList();
                    return Page.byPartition(
                            request, matches, move -> new TopicPartition(move.topic(), move.partition()));
                });
    }

    private CompletableFuture<?> assign(Request request) {
        List<NodeId> replicas = Inputs.required(
                        "replicas", request.body(Assignment.class).replicas())
                .stream()
                .map(id -> Failures.parsed(() -> new NodeId(id)))
                .toList();
        var target = new MoveService.Target(request.path("topic"), request.partition(), replicas);
        return moves().reassign(request.principal(), List.of(target), Cluster.COMMIT_TIMEOUT)
                .thenApply(MovesResource::page);
    }

    private CompletableFuture<?> cancel(Request request) {
        return moves().cancel(
                        request.principal(),
                        request.path("topic"),
                        List.of(request.partition()),
                        Cluster.COMMIT_TIMEOUT)
                .thenApply(MovesResource::page);
    }

    private CompletableFuture<?> resize(Request request) {
        int count = Inputs.required("count", request.body(Count.class).count());
        return moves().setReplicaCount(
                        request.expecting(Identity.Kind.TOPIC, request.path("topic")),
                        request.path("topic"),
                        count,
                        Cluster.COMMIT_TIMEOUT)
                .thenApply(MovesResource::page);
    }

    private static Page<Target> page(List<MoveService.Target> targets) {
        return Page.of(targets.stream()
                .map(target -> new Target(target.topic(), target.partition(), ids(target.replicas())))
                .toList());
    }

    static List<Integer> ids(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }
}
