package io.gq.console.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Inputs;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.service.MaintenanceService;
import io.gq.core.service.Principal;
import io.gq.core.service.TopicDescription;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Verifies stored data, recovers partitions without a quorum, finalizes upgrades, and adopts the object store. */
record MaintenanceResource(Cluster cluster, Operations operations) {

    private record Verification(@Nullable List<String> topics, boolean readObjects) {}

    private record Recovery(
            boolean dryRun, boolean allowMissing, int survivor, MaintenanceService.@Nullable Recovery approved) {}

    private record Finalization(boolean dryRun) {}

    private record Adoption(boolean dryRun, MaintenanceService.@Nullable Store approved) {}

    void register(Routes routes) {
        routes.change("POST", "/adopt-store", this::adoptStore);
        routes.change("POST", "/verify", this::verify);
        routes.change("POST", "/topics/{topic}/partitions/{partition}/recover", this::recover);
        routes.change(
                "POST",
                "/finalize-upgrade",
                request -> service()
                        .finalizeUpgrade(
                                request.principal(),
                                request.body(Finalization.class).dryRun()));
    }

    private MaintenanceService service() {
        return cluster.backend().maintenance();
    }

    private CompletableFuture<MaintenanceService.Store> adoptStore(Request request) {
        Adoption body = request.body(Adoption.class);
        MaintenanceService.Store approved = body.approved();
        if (approved != null) {
            Inputs.required("approved.location", approved.location());
            Inputs.required("approved.state", approved.state());
        }
        return service().adoptStore(request.principal(), body.dryRun(), approved);
    }

    /** One partition at a time, because every replica reads all of its data. */
    private CompletableFuture<Response> verify(Request request) {
        Principal principal = request.principal();
        Verification body = request.body(Verification.class);
        List<String> names = body.topics();
        Inputs.check(
                names == null || !names.isEmpty(), "Name at least one topic, or omit topics to verify all of them.");
        cluster.backend().security().authorizer().check(principal, Operation.ALTER, Resource.CLUSTER);
        Stream<TopicDescription> topics = names == null
                ? Stream.concat(
                        cluster.local().topics().list(principal).stream(),
                        cluster.findTopic(principal, CoordinatorTopic.NAME).stream())
                : names.stream().map(name -> cluster.topic(principal, name));
        List<TopicPartition> partitions = topics.flatMap(topic -> topic.partitions().stream()
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .distinct()
                .toList();
        Iterator<TopicPartition> rest = partitions.iterator();
        return completedFuture(operations.start(
                principal,
                "verify",
                names != null && names.size() == 1 ? names.get(0) : "cluster",
                partitions.size(),
                progress -> Async.repeat(() -> rest.hasNext() && !progress.cancelled()
                        ? verify(principal, rest.next(), body.readObjects(), progress)
                                .thenApply(done -> true)
                        : completedFuture(false))));
    }

    private CompletableFuture<Void> verify(
            Principal principal, TopicPartition partition, boolean readObjects, Operations.Progress progress) {
        return cluster.onWorker(Async.attempt(
                        () -> service().verify(principal, partition.topic(), partition.partition(), readObjects)))
                .exceptionally(failure -> {
                    Failures.tolerate(failure, ErrorCode.UNKNOWN_TOPIC); // it was deleted meanwhile
                    return List.of();
                })
                .thenAccept(problems -> {
                    problems.forEach(problem -> progress.report(partition + ": " + problem));
                    progress.add(
                            1,
                            problems.isEmpty()
                                    ? null
                                    : Problem.of(new BrokerException(
                                            ErrorCode.VERIFICATION_FAILED, partition + ": " + problems.get(0))));
                });
    }

    private CompletableFuture<?> recover(Request request) {
        Recovery body = request.body(Recovery.class);
        Inputs.dryRunOrApproved(body.dryRun(), body.approved());
        return service()
                .recover(
                        request.principal(),
                        new TopicPartition(request.path("topic"), request.partition()),
                        body.allowMissing(),
                        body.survivor(),
                        body.approved() == null
                                ? null
                                : Inputs.required(
                                        "approved.trusted", body.approved().trusted()));
    }
}
