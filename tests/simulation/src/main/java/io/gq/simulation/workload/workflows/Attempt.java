package io.gq.simulation.workload.workflows;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.BrokerHeaders;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SavedStep;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.proto.v1.StepToSave;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.workload.workflows.JobTrail.Parked;
import io.gq.simulation.workload.workflows.JobTrail.Saved;
import io.gq.simulation.workload.workflows.JobTrail.StepId;
import io.gq.simulation.workload.workflows.JobTrail.Write;
import io.gq.simulation.workload.workflows.Program.Action;
import io.gq.simulation.workload.workflows.Program.Operation;
import io.gq.simulation.world.Draw;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs a job's program under one lease, as a job library does. An unreliable worker has mishaps before any of its requests. */
final class Attempt {

    private final WorkflowWorker worker;
    private final WorkflowQueue queue;
    private final Stage stage;
    private final JobTrail trail;
    private final Lease lease;
    private final TopicPartition partition;
    private final List<StepId> waiting = new ArrayList<>();

    Attempt(WorkflowWorker worker, JobTrail trail, Lease lease) {
        this.worker = worker;
        this.queue = worker.queue;
        this.stage = queue.stage;
        this.trail = trail;
        this.lease = lease;
        this.partition = queue.partitionOf(trail.job);
    }

    void run() {
        try {
            runProgram();
        } catch (CallFailure e) {
            e.expect(ErrorCode.LEASE_LOST);
            note("stops after " + e.getMessage());
        }
    }

    private void runProgram() {
        for (Operation operation : Program.parse(lease.record().value()).operations()) {
            if (worker.hasMishap(25)) {
                settle(
                        stage.random().nextBoolean()
                                ? SettlementKind.SETTLEMENT_KIND_RETRY
                                : SettlementKind.SETTLEMENT_KIND_RELEASE);
                return;
            }
            if (operation.action() == Action.DIE && !lease.record().headers().containsKey(BrokerHeaders.REDRIVEN)) {
                end(Intent.REJECT, SettlementKind.SETTLEMENT_KIND_REJECT);
                return;
            }
            perform(operation);
            if (!waiting.isEmpty() && !operation.concurrent()) {
                break;
            }
        }
        if (waiting.isEmpty()) {
            end(Intent.COMPLETE, SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE);
        } else {
            park();
        }
    }

    private void perform(Operation operation) {
        switch (operation.action()) {
            case STEP -> saveUnlessEnded(StepKind.STEP_KIND_STEP, operation);
            case SLEEP -> saveUnlessEnded(StepKind.STEP_KIND_SLEEP, operation);
            case WAIT -> saveUnlessEnded(StepKind.STEP_KIND_SIGNAL, operation);
            case CHILDREN -> startChildren(operation);
            case LOOP -> {
                for (int left = Draw.between(stage.random(), 1, 3); left > 0; left--) {
                    save(request(StepKind.STEP_KIND_CHECKPOINT, operation));
                }
            }
            case DIE -> stage.reached("workflow: retried job passed its failure");
        }
    }

    private Optional<JobStep> loaded(StepKind kind, Operation operation) {
        return new StepId(kind, operation.name()).in(lease.steps());
    }

    private void saveUnlessEnded(StepKind kind, Operation operation) {
        // A handler that overlooks a stored step writes another value, which must not replace the first.
        JobStep step = loaded(kind, operation)
                .filter(stored -> JobTrail.hasEnded(stored) && !worker.hasMishap(6))
                .orElseGet(() -> save(request(kind, operation)));
        if (kind == StepKind.STEP_KIND_SIGNAL && JobTrail.hasEnded(step)) {
            stage.reached(
                    step.getState() == StepState.STEP_STATE_TIMED_OUT
                            ? "workflow: wait timed out"
                            : "workflow: wait returned a signal");
        }
    }

    private void startChildren(Operation operation) {
        StepToSave.Builder request = request(StepKind.STEP_KIND_CHILDREN, operation);
        JobStep step = loaded(StepKind.STEP_KIND_CHILDREN, operation).orElseGet(() -> save(request));
        if (JobTrail.hasEnded(step)) {
            stage.reached("workflow: " + (trail.job.program().role() == Program.Role.ROOT ? "" : "nested ")
                    + "parent resumed" + (step.getCounts().getDead() > 0 ? " with a dead child" : ""));
            if (step.getCounts().getCancelled() > 0) {
                stage.reached("workflow: parent resumed with a cancelled child");
            }
            return;
        }
        if (step.getState() == StepState.STEP_STATE_STARTING) {
            List<PlannedJob> children = IntStream.range(0, operation.children().size())
                    .mapToObj(index -> PlannedJob.child(
                            step.getBatch(), index, operation.children().get(index)))
                    .toList();
            if (children.stream()
                    .anyMatch(child -> queue.history.find(child.id()).isPresent())) {
                stage.reached("workflow: children enqueued again");
            }
            mayCrashOrStall();
            if (!queue.enqueue(worker.producer, children)) {
                throw CallFailure.of(ErrorCode.OUTCOME_UNKNOWN, "The children could not be enqueued.");
            }
        }
        save(request.setEnqueued(true));
    }

    private StepToSave.Builder request(StepKind kind, Operation operation) {
        boolean hasValue = kind == StepKind.STEP_KIND_STEP || kind == StepKind.STEP_KIND_CHECKPOINT;
        return StepToSave.newBuilder()
                .setPartition(partition.partition())
                .setOffset(lease.record().offset())
                .setToken(lease.turn().token())
                .setKind(kind)
                .setName(operation.name())
                .setValue(hasValue ? queue.unique() : "")
                .setTextValue(hasValue && stage.random().nextBoolean())
                .setTimeMs(operation.timeMs());
    }

    private JobStep save(StepToSave.Builder step) {
        mayCrashOrStall();
        StepId id = new StepId(step.getKind(), step.getName());
        Write write = new Write(lease.turn(), id, step.getValue(), step.getTimeMs(), stage.nanoTime());
        trail.writes.add(write);
        JobStep stored = send(write, step);
        while (worker.hasMishap(10)) {
            stage.reached("workflow: save repeated after a lost response");
            mayCrashOrStall();
            stored = send(write, step);
        }
        if (stored.getState() == StepState.STEP_STATE_WAITING) {
            waiting.add(id);
        }
        return stored;
    }

    private JobStep send(Write write, StepToSave.Builder step) {
        SaveStepsRequest request = SaveStepsRequest.newBuilder()
                .setQueue(queue.name())
                .addSteps(step)
                .build();
        note("saves " + write.step() + " " + write.value());
        SavedStep saved = worker.router.atLeader(partition, node -> {
            SavedStep response = worker.router
                    .call(node, QueuesGrpc.getSaveStepsMethod(), request)
                    .getSteps(0);
            if (response.getError().getName().equals(ErrorCode.LEASE_LOST.name())) {
                stage.reached("workflow: save after the lease was lost");
            }
            CallFailure.throwIfSet(response.getError());
            return response;
        });
        trail.saves.add(new Saved(write, saved.getStep(), saved.getAttempts(), stage.nanoTime()));
        note("gets " + saved.getStep().getState() + " " + saved.getStep().getValue()
                + saved.getStep().getBatch());
        return saved.getStep();
    }

    private void park() {
        if (worker.hasMishap(4)) {
            stage.pause(Draw.millis(stage.random(), 0, 1_000)); // the wait may end before the release
        }
        settle(SettlementKind.SETTLEMENT_KIND_RELEASE);
        if (waiting.size() == 1) {
            trail.parks.add(new Parked(lease.turn(), waiting.get(0), stage.nanoTime()));
        } else {
            stage.reached("workflow: parked with several waits");
        }
    }

    private void end(Intent intent, SettlementKind kind) {
        mayCrashOrStall();
        queue.intend(trail, intent);
        send(kind);
    }

    private void settle(SettlementKind kind) {
        mayCrashOrStall();
        note("sends " + kind);
        send(kind);
    }

    private void send(SettlementKind kind) {
        Settlement settlement = Settlement.newBuilder()
                .setKind(kind)
                .setPartition(partition.partition())
                .setFromOffset(lease.record().offset())
                .setToOffset(lease.record().offset() + 1)
                .setToken(lease.turn().token())
                .build();
        worker.router.retry(() -> {
            CallFailure.throwIfSet(
                    worker.connection.settle(partition, List.of(settlement)).getErrors(0));
            return settlement;
        });
    }

    private void mayCrashOrStall() {
        if (worker.hasMishap(30)) {
            throw CallFailure.of(ErrorCode.OUTCOME_UNKNOWN, "The handler has crashed.");
        }
        if (worker.hasMishap(80)) {
            note("stalls");
            stage.pause(WorkflowWorker.LEASE.plus(Draw.millis(stage.random(), -200, 1_500)));
        }
    }

    private void note(String event) {
        stage.note(queue.name() + ": " + trail + " " + event);
    }
}
