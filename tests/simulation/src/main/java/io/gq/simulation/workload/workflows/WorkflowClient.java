package io.gq.simulation.workload.workflows;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.Debounce;
import io.gq.proto.v1.AlterQueueRequest;
import io.gq.proto.v1.DeadLetterScan;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.ResolveDeadLettersRequest;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.StepKind;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Signal;
import io.gq.simulation.workload.workflows.JobTrail.Write;
import io.gq.simulation.workload.workflows.Program.Action;
import io.gq.simulation.workload.workflows.Program.Operation;
import io.gq.simulation.workload.workflows.Program.Role;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** What applications and operators do to a queue's jobs. It serves one actor. */
final class WorkflowClient {

    private static final int RECENT = 12;

    private final WorkflowQueue queue;
    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final Producer producer;

    WorkflowClient(WorkflowQueue queue, String name) {
        this.queue = queue;
        this.stage = queue.stage;
        this.random = stage.random();
        this.router = new Router(stage);
        this.producer = new Producer(router, name);
    }

    /** Enqueues a few workflows, or a burst of debounced jobs. */
    void enqueue() {
        if (random.nextBoolean()) {
            List<PlannedJob> jobs = new ArrayList<>();
            for (int left = Draw.between(random, 1, 2); left > 0; left--) {
                String id = queue.unique();
                jobs.add(PlannedJob.of(id, random.nextBoolean() ? id : "key-of-" + id, "a", program(Role.ROOT)));
            }
            enqueue(jobs);
            if (Draw.oneIn(random, 4)) {
                signal(queue.history.plan(jobs.get(0)));
            }
            return;
        }
        String key = "key-" + random.nextInt(2);
        for (int left = Draw.between(random, 1, 3); left > 0; left--) {
            enqueue(Draw.oneIn(random, 4) ? List.of(debounced(key), debounced(key)) : List.of(debounced(key)));
            stage.pause(Draw.millis(random, 0, 600));
        }
    }

    private void enqueue(List<PlannedJob> jobs) {
        for (int times = Draw.oneIn(random, 8) ? 2 : 1; times > 0; times--) {
            Checks.eventually(
                    stage, () -> queue.name() + " accepts " + jobs.get(0).id(), () -> queue.enqueue(producer, jobs));
        }
    }

    private Program program(Role role) {
        return new Program(role, random.nextInt(1 << 30));
    }

    private PlannedJob debounced(String key) {
        int waitMs = Draw.oneOf(random, List.of(0, 0, 300, 1_500, 15_000));
        PlannedJob job = PlannedJob.of(queue.unique(), key, Draw.oneIn(random, 3) ? "b" : "a", program(Role.DEBOUNCED))
                .with(Debounce.WAIT, waitMs);
        return random.nextBoolean() ? job : job.with(Debounce.MAX, waitMs + random.nextInt(1_000));
    }

    /** Signals a recent job that has a wait, wherever the job is in its program. */
    void signal() {
        List<JobTrail> trails = queue.history.trails().stream()
                .filter(trail -> !trail.job.program().operations(Action.WAIT).isEmpty())
                .toList();
        if (!trails.isEmpty()) {
            signal(Draw.oneOf(random, trails.subList(Math.max(0, trails.size() - RECENT / 2), trails.size())));
        }
    }

    private void signal(JobTrail trail) {
        List<Operation> waits = trail.job.program().operations(Action.WAIT);
        String name = waits.isEmpty() ? "unawaited" : Draw.oneOf(random, waits).name();
        List<Signal> earlier =
                trail.signals.stream().filter(one -> one.name().equals(name)).toList();
        boolean repeats = !earlier.isEmpty() && random.nextBoolean();
        boolean early = trail.writes.stream()
                .noneMatch(write -> isWait(write) && write.step().name().equals(name));
        boolean acknowledged = queue.signal(
                router, trail, name, repeats ? Draw.oneOf(random, earlier).value() : queue.unique());
        String kind = repeats ? "repeated" : !earlier.isEmpty() ? "conflicting" : early ? "early" : "late";
        stage.reached("workflow: " + kind + " signal " + (acknowledged ? "acknowledged" : "failed"));
    }

    /** Signals a job at about the time at which its wait times out. */
    void raceTimeout() {
        for (JobTrail trail : queue.history.trails()) {
            for (Write write : trail.writes) {
                Duration left = Duration.ofMillis(write.timeMs()).minusNanos(stage.nanoTime() - write.sentNs());
                if (isWait(write) && trail.signals.isEmpty() && !left.isNegative() && left.toSeconds() < 3) {
                    stage.pause(left.plus(Draw.millis(random, 0, 30)).minusMillis(Math.min(15, left.toMillis())));
                    boolean won = queue.signal(router, trail, write.step().name(), queue.unique());
                    stage.reached("workflow: signal " + (won ? "won" : "lost") + " the race with a timeout");
                    return;
                }
            }
        }
    }

    private static boolean isWait(Write write) {
        return write.step().kind() == StepKind.STEP_KIND_SIGNAL;
    }

    /** Looks up the jobs that may still change, and retries, cancels or hurries one of them. */
    void manage() {
        queue.readStartOffset(router, queue.topic.anyPartition(random));
        List<JobTrail> trails = queue.history.trails().stream()
                .filter(trail -> !trail.requested(Intent.COMPLETE) && !trail.requested(Intent.CANCEL))
                .filter(trail -> trail.statuses.stream()
                        .allMatch(seen -> seen.info().getSupersededBy().isEmpty()))
                .toList();
        List<JobInfo> jobs = queue.lookUp(router, trails);
        if (jobs.isEmpty()) {
            return;
        }
        JobInfo job = Draw.oneOf(random, jobs);
        JobTrail trail = queue.history.trail(job.getId());
        if (job.getState() == JobState.JOB_STATE_DEAD) {
            retry(trail);
        } else if (JobTrail.hasEnded(job) || job.getDueMs() != 0) {
            signal(trail);
        } else if (Draw.oneIn(random, 3)) {
            queue.intend(trail, Intent.CANCEL);
            settle(job, SettlementKind.SETTLEMENT_KIND_CANCEL);
        } else if (Draw.oneIn(random, 3)) {
            queue.intend(trail, Intent.RUN_NOW);
            settle(job, SettlementKind.SETTLEMENT_KIND_RUN_NOW);
        }
    }

    /** Switching priorities or key limits makes the queue index its open jobs again, including those whose records the log has lost. */
    void alter() {
        AlterQueueRequest request = AlterQueueRequest.newBuilder()
                .setName(queue.name())
                .setPriorities(random.nextBoolean())
                .setRunningMax(Draw.oneOf(random, List.of(0, 0, 4)))
                .setKeyRunningMax(queue.history.keyLimits ? random.nextInt(3) : 0)
                .build();
        stage.note("alter queue " + request.toString().replace('\n', ' '));
        router.atAny(QueuesGrpc.getAlterMethod(), request);
    }

    private void retry(JobTrail trail) {
        TopicPartition partition = queue.partitionOf(trail.job);
        ResolveDeadLettersRequest request = ResolveDeadLettersRequest.newBuilder()
                .setScan(DeadLetterScan.newBuilder()
                        .setQueue(queue.name())
                        .setPartition(partition.partition())
                        .addJobIds(trail.job.id()))
                .build();
        queue.intend(trail, Intent.RETRY);
        router.atLeader(partition, QueuesGrpc.getRedriveMethod(), request)
                .getFailuresList()
                .forEach(failure -> CallFailure.of(failure.getError()).expect());
    }

    private void settle(JobInfo job, SettlementKind kind) {
        SettleRequest request = SettleRequest.newBuilder()
                .setQueue(queue.name())
                .addSettlements(Settlement.newBuilder()
                        .setKind(kind)
                        .setPartition(job.getPartition())
                        .setFromOffset(job.getOffset())
                        .setToOffset(job.getOffset() + 1))
                .build();
        try {
            router.atLeader(queue.topic.partition(job.getPartition()), node -> {
                CallFailure.throwIfSet(
                        router.call(node, QueuesGrpc.getSettleMethod(), request).getErrors(0));
                return node;
            });
            if (job.hasAwaited()) {
                stage.reached("workflow: " + kind + " of a waiting job");
            }
        } catch (CallFailure e) {
            // The job has moved on since the lookup, or waits for something that cannot be hurried.
            e.expect(ErrorCode.LEASE_LOST, ErrorCode.CONFLICT);
        }
    }
}
