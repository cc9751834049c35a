package io.gq.simulation;

import io.gq.simulation.cluster.Cluster;
import io.gq.simulation.cluster.ClusterCertificates;
import io.gq.simulation.machine.Nemesis;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.Workloads;
import io.gq.simulation.workload.admin.FinalClusterCheck;
import io.gq.simulation.workload.admin.Superuser;
import io.gq.simulation.workload.produce.ReplicatedWorkload;
import io.gq.simulation.world.SimulatedProcess;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** One seed's run: the cluster forms, the workloads run under faults, the faults end, and the workloads check what they observed. */
final class Run {

    /** After the faults, for each of recovery, the end of the actors and the checks. */
    private static final Duration PROGRESS_MAX = Duration.ofMinutes(10);

    private static final Duration FAULT_GAP_MEAN = Duration.ofSeconds(6);
    private static final Duration POLL = Duration.ofMillis(500);

    private final Plan plan;
    private final SimulatedProcess process;
    private final Cluster cluster;
    private final SimulatedStage stage;
    private final Client observer;

    Run(Plan plan, SimulatedProcess process, ClusterCertificates certificates) {
        this.plan = plan;
        this.process = process;
        this.cluster = new Cluster(
                process.world(),
                plan.brokers(),
                plan.pace().slowdown,
                plan.secured() ? Optional.of(certificates) : Optional.empty());
        this.stage = new SimulatedStage(process, cluster, plan.pace().slowdown, plan.tiered());
        this.observer = stage.client();
    }

    void perform() {
        stage.note("plan: " + plan);
        cluster.start();
        awaitReady();
        if (plan.secured()) {
            Superuser.allowCertificate(stage);
        }
        Map<String, Workload> workloads = new LinkedHashMap<>();
        plan.workloads()
                .forEach(name -> workloads.put(name, Workloads.all().get(name).apply(stage)));
        workloads.forEach((name, workload) -> stage.spawn(name, workload::prepare));
        stage.awaitActors(PROGRESS_MAX);

        workloads.values().forEach(Workload::start);
        cluster.bucket().faulty(!plan.faults().isEmpty());
        new Nemesis(process, cluster.machines(), plan.workloads().contains(ReplicatedWorkload.NAME))
                .injectDuring(plan.faults(), plan.nemeses(), FAULT_GAP_MEAN, this::work);
        cluster.bucket().faulty(false);
        stage.note("the faults are over");
        stage.stop();
        awaitReady();
        stage.awaitActors(PROGRESS_MAX);
        if (cluster.startedWithWrongClock()) {
            stage.note("waits until a broker that started with a wrong clock accepts delays and schedules again");
            process.pause(Stage.CLOCK_SETTLING);
        }

        workloads.forEach((name, workload) -> stage.spawn(name, workload::verify));
        stage.awaitActors(PROGRESS_MAX);
        stage.spawn("final-check", new FinalClusterCheck(stage));
        stage.awaitActors(PROGRESS_MAX);
        awaitStoreEqualsCatalogues();
        awaitReady();
    }

    private void work() {
        process.pause(plan.length().dividedBy(2));
        if (plan.idles()) {
            Duration idle = Duration.ofSeconds(stage.random().nextInt(20, 90));
            stage.note("the clients are idle for " + idle.toSeconds() + " s");
            stage.idle(idle);
            process.pause(idle);
        }
        process.pause(plan.length().dividedBy(2));
    }

    private void awaitStoreEqualsCatalogues() {
        long deadline = stage.nanoTime() + PROGRESS_MAX.toNanos();
        while (!cluster.unmatchedObjects().isEmpty()) {
            if (stage.nanoTime() > deadline) {
                throw new AssertionError("The store and the catalogues differ in " + cluster.unmatchedObjects() + ".");
            }
            process.pause(FAULT_GAP_MEAN);
        }
    }

    private void awaitReady() {
        long deadline = stage.nanoTime() + PROGRESS_MAX.toNanos();
        for (int node : cluster.nodes()) {
            while (!isReady(node)) {
                if (stage.nanoTime() > deadline) {
                    throw new AssertionError("No progress: broker " + node + " is not ready after "
                            + PROGRESS_MAX.toSeconds() + " s without faults.");
                }
                process.pause(POLL);
            }
        }
    }

    private boolean isReady(int node) {
        try {
            HealthCheckResponse health =
                    observer.call(node, HealthGrpc.getCheckMethod(), HealthCheckRequest.getDefaultInstance(), POLL);
            return health.getStatus() == HealthCheckResponse.ServingStatus.SERVING;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }
}
