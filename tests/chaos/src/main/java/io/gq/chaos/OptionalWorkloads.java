package io.gq.chaos;

import io.gq.chaos.workload.AccessWorkload;
import io.gq.chaos.workload.AmqpWorkload;
import io.gq.chaos.workload.BackedUp;
import io.gq.chaos.workload.BackupWorkload;
import io.gq.chaos.workload.HalfMessageWorkload;
import io.gq.chaos.workload.KafkaTransactionWorkload;
import io.gq.chaos.workload.MetadataWatch;
import io.gq.chaos.workload.ResourceWatch;
import io.gq.chaos.workload.RestoreTarget;
import io.gq.chaos.workload.RouteWorkload;
import io.gq.chaos.workload.SettingsWorkload;
import io.gq.chaos.workload.ShortLivedClients;
import io.gq.chaos.workload.Workload;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The workloads that a run's options select. */
final class OptionalWorkloads implements AutoCloseable {

    private final ChaosPlan plan;
    private final Testbed testbed;
    private final List<Workload> workloads = new ArrayList<>();

    OptionalWorkloads(ChaosPlan plan, Testbed testbed) {
        this.plan = plan;
        this.testbed = testbed;
    }

    /** @param standard the standard workloads that a backup is compared with; they must be running */
    void start(List<BackedUp> standard) {
        ClusterFixture cluster = testbed.cluster();
        Pace pace = testbed.pace();
        long seed = plan.schedule().seed();
        List<BackedUp> backedUp = new ArrayList<>(standard);
        if (plan.has(RunOption.ROUTES)) {
            backedUp.add(add(new RouteWorkload(cluster, plan.topicConfig(), pace)));
        }
        if (plan.has(RunOption.HALF_MESSAGES)) {
            backedUp.add(add(new HalfMessageWorkload(cluster, plan.topicConfig(), pace, seed)));
        }
        if (plan.has(RunOption.KAFKA_TRANSACTIONS)) {
            backedUp.add(add(new KafkaTransactionWorkload(cluster, plan.topicConfig(), pace, seed))
                    .topics());
        }
        if (plan.has(RunOption.AMQP)) {
            add(new AmqpWorkload(cluster, pace));
        }
        testbed.secure().ifPresent(secure -> add(new AccessWorkload(secure, pace, seed)));
        if (plan.has(RunOption.SETTINGS)) {
            add(new SettingsWorkload(cluster, ChaosRun.TOPIC, plan.retention(), pace));
        }
        if (plan.has(RunOption.SETTINGS) || plan.has(RunOption.SECURE)) {
            add(new MetadataWatch(cluster, ChaosRun.TOPIC));
        }
        if (plan.has(RunOption.SHORT_LIVED)) {
            add(new ShortLivedClients(cluster, plan.topicConfig(), pace));
        }
        if (plan.has(RunOption.RESOURCES)) {
            add(new ResourceWatch(cluster, plan.schedule().end()));
        }
        if (plan.has(RunOption.BACKUP)) { // last, because it kills the cluster when it finishes
            add(new BackupWorkload(cluster, new RestoreTarget(plan.dir()), backedUp, pace, seed));
        }
    }

    private <W extends Workload> W add(W workload) {
        workloads.add(workload);
        return workload;
    }

    void stop() {
        workloads.forEach(Workload::stop);
    }

    /** Finishes each workload, also if another one cannot. The cluster may be down afterwards. */
    List<Workload.Report> finish() {
        List<Workload.Report> reports = new ArrayList<>();
        if (plan.has(RunOption.CHECKPOINTS)) {
            reports.add(ControllerCheckpoints.report(testbed.cluster()));
        }
        if (plan.has(RunOption.TIERED)) {
            reports.add(TieredStore.report(testbed.cluster(), plan.partitions()));
        }
        for (Workload workload : workloads) {
            try (workload) {
                reports.add(workload.finish());
            } catch (RuntimeException | AssertionError e) {
                String doubt = workload.getClass().getSimpleName() + " could not finish: " + e;
                reports.add(
                        new Workload.Report(new CheckResult(Map.of(), List.of(), List.of(doubt)), doubt, List.of()));
            }
        }
        return reports;
    }

    @Override
    public void close() {
        workloads.forEach(Workload::close);
    }
}
