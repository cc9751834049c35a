package io.gq.console.api;

import com.fasterxml.jackson.core.type.TypeReference;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.doctor.DoctorReport;
import io.gq.core.doctor.Inspection;
import io.gq.core.doctor.Survey;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.core.service.BrokerDescription;
import io.gq.core.service.ClusterDescription;
import io.gq.core.service.ConfigService;
import io.gq.core.service.MaintenanceService;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Async;
import io.gq.gateway.cluster.Call;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;

/** Runs the checks of {@code gq-admin doctor} from this broker. */
final class DoctorResource {

    private record FindingView(String severity, String problem, String action) {}

    private record CheckView(String check, String status, List<FindingView> findings) {}

    private record Report(String status, List<CheckView> checks) {}

    private final Cluster cluster;
    private final WorkersResource workers;
    private final Call<Void, MaintenanceService.Inspected> inspect;

    DoctorResource(Cluster cluster, WorkersResource workers) {
        this.cluster = cluster;
        this.workers = workers;
        inspect = cluster.defineRead(
                "broker.inspect",
                Void.class,
                new TypeReference<>() {},
                (principal, none) -> cluster.backend().maintenance().inspect(principal));
    }

    void register(Routes routes) {
        routes.get(
                "/doctor",
                request -> survey(request.principal())
                        .thenCompose(survey ->
                                unmatchedJobs(request.principal(), survey).thenApply(survey::withUnmatchedJobs))
                        .thenApply(survey -> view(DoctorReport.of(
                                survey,
                                () -> cluster.backend().security().admin().status(request.principal())))));
    }

    private CompletableFuture<Survey> survey(Principal principal) {
        ClusterDescription all = cluster.local().cluster().describe(principal, ClusterResource.LISTENER);
        Map<String, Inspection> reports = new ConcurrentSkipListMap<>();
        Map<String, BrokerException> failures = new ConcurrentSkipListMap<>();
        return Async.map(
                        all.brokers(),
                        broker -> inspect(principal, broker.node()).handle((report, failure) -> {
                            if (failure == null) {
                                reports.put(address(broker), report);
                            } else if (Failures.cause(failure).code() == ErrorCode.UNAUTHORIZED) {
                                throw Failures.cause(failure);
                            } else {
                                failures.put(address(broker), Failures.cause(failure));
                            }
                            return broker;
                        }))
                .thenCompose(done -> cluster.onWorker(cluster.backend().config().describe(principal, Set.of())))
                .thenApply(settings -> new Survey(
                        "broker " + cluster.self(),
                        Optional.of(cluster(all)),
                        partitions(principal),
                        reports,
                        failures,
                        settings(settings),
                        all.brokers().stream()
                                .filter(broker -> broker.diskFull() && !reports.containsKey(address(broker)))
                                .map(broker -> broker.node().value())
                                .collect(Collectors.toSet())));
    }

    private CompletableFuture<Optional<Map<String, List<UnmatchedJobs>>>> unmatchedJobs(
            Principal principal, Survey survey) {
        if (!survey.hasAllLeaders()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Map<String, List<UnmatchedJobs>> byQueue = new ConcurrentSkipListMap<>();
        return Async.attempt(() -> Async.map(
                        cluster.local().queues().list(principal).stream()
                                .filter(queue -> queue.policy().jobs())
                                .toList(),
                        queue -> workers.unmatched(principal, queue).handle((groups, failure) -> {
                            if (failure == null) {
                                byQueue.put(queue.name(), groups);
                            } else {
                                Failures.tolerate(failure, ErrorCode.UNKNOWN_QUEUE);
                            }
                            return queue;
                        })))
                .handle((done, failure) -> failure == null ? Optional.of(byQueue) : Optional.empty());
    }

    private CompletableFuture<Inspection> inspect(Principal principal, NodeId node) {
        long sentMs = cluster.backend().clock().millis();
        return cluster.at(node, principal, inspect, null)
                .thenApply(found -> found.report()
                        .withClock(Inspection.ClockOffset.measured(
                                sentMs,
                                found.receivedMs(),
                                found.respondedMs(),
                                cluster.backend().clock().millis())));
    }

    private static String address(BrokerDescription broker) {
        return Objects.toString(broker.address(), "an unknown address of broker " + broker.node());
    }

    private static Survey.Cluster cluster(ClusterDescription all) {
        return new Survey.Cluster(
                all.answeredBy().value(),
                all.controller() == null ? 0 : all.controller().value(),
                all.controllerVoters().stream().map(NodeId::value).toList(),
                all.featureLevel(),
                all.leaderlessPartitions() - all.startingPartitions(),
                all.brokers().stream()
                        .map(broker -> new Survey.Broker(
                                broker.node().value(),
                                address(broker),
                                broker.rack(),
                                broker.alive(),
                                broker.version(),
                                broker.featureLevel()))
                        .toList());
    }

    private Optional<List<Survey.Partition>> partitions(Principal principal) {
        try {
            return Optional.of(cluster.local().topics().list(principal).stream()
                    .flatMap(topic -> topic.partitions().stream()
                            .map(partition -> new Survey.Partition(
                                    new TopicPartition(topic.name(), partition.partition()),
                                    partition.leader() == null && !partition.starting(),
                                    partition.replicas().stream()
                                            .map(NodeId::value)
                                            .toList())))
                    .toList());
        } catch (BrokerException e) {
            Failures.tolerateOutage(e);
            return Optional.empty();
        }
    }

    private static Map<Integer, List<Survey.Setting>> settings(List<ConfigService.BrokerSettings> brokers) {
        return brokers.stream()
                .collect(Collectors.toMap(
                        broker -> broker.node().value(),
                        broker -> broker.settings().stream()
                                .map(setting -> new Survey.Setting(
                                        setting.key(),
                                        setting.value(),
                                        setting.origin().equals(ConfigService.RUNTIME_ORIGIN)))
                                .toList()));
    }

    private static Report view(DoctorReport report) {
        return new Report(
                report.status().label(),
                report.checks().stream()
                        .map(check -> new CheckView(
                                check.name(),
                                check.status().label(),
                                check.findings().stream()
                                        .map(finding -> new FindingView(
                                                finding.severity().label(), finding.problem(), finding.action()))
                                        .toList()))
                        .toList());
    }
}
