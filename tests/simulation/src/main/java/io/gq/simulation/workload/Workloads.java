package io.gq.simulation.workload;

import io.gq.simulation.workload.admin.AccessWorkload;
import io.gq.simulation.workload.admin.DrainWorkload;
import io.gq.simulation.workload.admin.MoveWorkload;
import io.gq.simulation.workload.admin.RetentionWorkload;
import io.gq.simulation.workload.admin.SettingsWorkload;
import io.gq.simulation.workload.admin.TopicChurnWorkload;
import io.gq.simulation.workload.amqp.AmqpWorkload;
import io.gq.simulation.workload.backups.BackupWorkload;
import io.gq.simulation.workload.backups.RestoreWorkload;
import io.gq.simulation.workload.batches.JobBatchWorkload;
import io.gq.simulation.workload.compaction.CompactionWorkload;
import io.gq.simulation.workload.delays.DelayWorkload;
import io.gq.simulation.workload.delays.ScheduleWorkload;
import io.gq.simulation.workload.groups.GroupWorkload;
import io.gq.simulation.workload.half.HalfMessageWorkload;
import io.gq.simulation.workload.holds.HoldWorkload;
import io.gq.simulation.workload.kafka.ClassicGroupWorkload;
import io.gq.simulation.workload.kafka.ConsumerProtocolWorkload;
import io.gq.simulation.workload.kafka.ExplicitTransactionWorkload;
import io.gq.simulation.workload.kafka.KafkaProduceWorkload;
import io.gq.simulation.workload.kafka.ShareGroupWorkload;
import io.gq.simulation.workload.loads.LoadWorkload;
import io.gq.simulation.workload.produce.DeduplicationWorkload;
import io.gq.simulation.workload.produce.LeaderWatchWorkload;
import io.gq.simulation.workload.produce.ProduceWorkload;
import io.gq.simulation.workload.produce.ReplicatedWorkload;
import io.gq.simulation.workload.queues.JobWorkload;
import io.gq.simulation.workload.queues.QueueWorkload;
import io.gq.simulation.workload.routes.RouteWorkload;
import io.gq.simulation.workload.transactions.TransactionWorkload;
import io.gq.simulation.workload.workflows.WorkflowWorkload;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The workloads of clients and operators. */
public final class Workloads {

    /** The workload that runs only on a cluster with enforced security. */
    public static final String NEEDS_SECURITY = "access";

    private Workloads() {}

    /** The workloads by short name, in a fixed order.  */
    public static Map<String, Function<Stage, Workload>> all() {
        Map<String, Function<Stage, Workload>> all = new LinkedHashMap<>();
        all.put("produce", ProduceWorkload::new);
        all.put("groups", GroupWorkload::new);
        all.put("transactions", TransactionWorkload::new);
        all.put("queues", QueueWorkload::new);
        all.put("jobs", JobWorkload::new);
        all.put("batches", JobBatchWorkload::new);
        all.put("workflows", WorkflowWorkload::new);
        all.put("delays", DelayWorkload::new);
        all.put("schedules", ScheduleWorkload::new);
        all.put("compaction", CompactionWorkload::new);
        all.put("routes", RouteWorkload::new);
        all.put("half", HalfMessageWorkload::new);
        all.put("loads", LoadWorkload::new);
        all.put("backups", BackupWorkload::new);
        all.put("restores", RestoreWorkload::new);
        all.put("holds", HoldWorkload::new);
        all.put("deduplication", DeduplicationWorkload::new);
        all.put("watches", LeaderWatchWorkload::new);
        all.put("topics", TopicChurnWorkload::new);
        all.put("retention", RetentionWorkload::new);
        all.put(NEEDS_SECURITY, AccessWorkload::new);
        all.put("moves", MoveWorkload::new);
        all.put("drains", DrainWorkload::new);
        all.put("settings", SettingsWorkload::new);
        all.put(ReplicatedWorkload.NAME, ReplicatedWorkload::new);
        all.put("kafka-produce", KafkaProduceWorkload::new);
        all.put("kafka-groups", ClassicGroupWorkload::new);
        all.put("kafka-consumers", ConsumerProtocolWorkload::new);
        all.put("kafka-shares", ShareGroupWorkload::new);
        all.put("kafka-transactions", ExplicitTransactionWorkload::new);
        all.put("amqp", AmqpWorkload::new);
        return all;
    }
}
