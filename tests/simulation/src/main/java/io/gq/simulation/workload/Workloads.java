package io.gq.simulation.workload;

import io.gq.simulation.workload.backups.BackupWorkload;
import io.gq.simulation.workload.compaction.CompactionWorkload;
import io.gq.simulation.workload.delays.DelayWorkload;
import io.gq.simulation.workload.delays.ScheduleWorkload;
import io.gq.simulation.workload.groups.GroupWorkload;
import io.gq.simulation.workload.half.HalfMessageWorkload;
import io.gq.simulation.workload.loads.LoadWorkload;
import io.gq.simulation.workload.produce.ProduceWorkload;
import io.gq.simulation.workload.queues.JobWorkload;
import io.gq.simulation.workload.queues.QueueWorkload;
import io.gq.simulation.workload.routes.RouteWorkload;
import io.gq.simulation.workload.transactions.TransactionWorkload;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The workloads of the features that clients use. */
public final class Workloads {

    private Workloads() {}

    /** The workloads by short name, in a fixed order. The map is a new one, to which the caller may add. */
    public static Map<String, Function<Stage, Workload>> all() {
        Map<String, Function<Stage, Workload>> all = new LinkedHashMap<>();
        all.put("produce", ProduceWorkload::new);
        all.put("groups", GroupWorkload::new);
        all.put("transactions", TransactionWorkload::new);
        all.put("queues", QueueWorkload::new);
        all.put("jobs", JobWorkload::new);
        all.put("delays", DelayWorkload::new);
        all.put("schedules", ScheduleWorkload::new);
        all.put("compaction", CompactionWorkload::new);
        all.put("routes", RouteWorkload::new);
        all.put("half", HalfMessageWorkload::new);
        all.put("loads", LoadWorkload::new);
        all.put("backups", BackupWorkload::new);
        return all;
    }
}
