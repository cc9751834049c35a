package io.gq.simulation.workload.workflows;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.StepKind;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.workflows.Program.Action;
import io.gq.simulation.workload.workflows.Program.Role;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Works until every job of a queue has ended, and checks the history. It sends only the signals that a job would otherwise await endlessly,
 * and only after retention has deleted the job's record, which shows that a waiting job does not hold the log. A last job, the sentinel,
 * ensures that there is such a wait.
 */
final class Finisher implements Runnable {

    /** Bounds the work between two lookups, in case the queue delivers a job over and over. */
    private static final int LEASES_MAX = 20;

    private final WorkflowQueue queue;
    private final Stage stage;
    private final Router router;
    private final PlannedJob sentinel;
    private List<JobInfo> open = List.of();

    Finisher(WorkflowQueue queue) {
        this.queue = queue;
        this.stage = queue.stage;
        this.router = Router.patient(stage);
        String id = queue.unique();
        this.sentinel = PlannedJob.of(id, id, "a", new Program(Role.SENTINEL, 0));
    }

    @Override
    public void run() {
        queue.history.check();
        try (var worker = new WorkflowWorker(queue, router, queue.name() + "-last", true)) {
            Checks.eventually(
                    stage, () -> "the sentinel is enqueued", () -> queue.enqueue(worker.producer, List.of(sentinel)));
            Checks.eventually(stage, () -> "these jobs of " + queue.name() + " end: " + open, () -> advance(worker));
        }
        queue.history.check();
        if (queue.history.trails().stream()
                .anyMatch(trail ->
                        trail.last != null && !trail.last.getSupersededBy().isEmpty())) {
            stage.reached("workflow: debounced job superseded");
        }
    }

    private boolean advance(WorkflowWorker worker) {
        int leases = 0;
        while (leases < LEASES_MAX && worker.work()) {
            leases++;
        }
        List<JobTrail> trails = queue.history.trails().stream()
                .filter(trail -> trail.last == null)
                .toList();
        List<JobInfo> jobs = queue.lookUp(router, trails);
        Set<String> found = jobs.stream().map(JobInfo::getId).collect(Collectors.toSet());
        require(found.size() == jobs.size(), "%s has two jobs with one id: %s", queue.name(), jobs);
        for (JobTrail trail : trails) {
            require(
                    found.contains(trail.job.id()) || trail.enqueuedNs == JobTrail.NEVER,
                    "%s has lost job %s.",
                    queue.name(),
                    trail);
        }
        jobs.stream().filter(JobTrail::hasEnded).forEach(job -> queue.history.trail(job.getId()).last = job);
        open = jobs.stream().filter(job -> !JobTrail.hasEnded(job)).toList();
        open.forEach(this::signalIfEndless);
        return open.isEmpty();
    }

    private void signalIfEndless(JobInfo job) {
        JobTrail trail = queue.history.trail(job.getId());
        JobStep awaited = job.getAwaited();
        boolean endless = awaited.getKind() == StepKind.STEP_KIND_SIGNAL
                && trail.job.program().operations(Action.WAIT).stream()
                        .anyMatch(wait -> wait.name().equals(awaited.getName()) && wait.timeMs() == Program.ENDLESS_MS);
        if (!endless) {
            return;
        }
        // Retention pauses while a broker distrusts its clock.
        if (!stage.clockHasJumped()) {
            queue.readStartOffset(router, queue.partitionOf(trail.job));
            if (!queue.isTrimmed(job.getPartition(), job.getOffset())) {
                return;
            }
        }
        queue.signal(router, trail, awaited.getName(), queue.unique());
    }
}
