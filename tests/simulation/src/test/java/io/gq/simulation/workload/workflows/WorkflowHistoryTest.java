package io.gq.simulation.workload.workflows;

import static io.gq.proto.v1.JobState.JOB_STATE_CANCELLED;
import static io.gq.proto.v1.JobState.JOB_STATE_COMPLETED;
import static io.gq.proto.v1.JobState.JOB_STATE_DEAD;
import static io.gq.proto.v1.StepKind.STEP_KIND_CHECKPOINT;
import static io.gq.proto.v1.StepKind.STEP_KIND_CHILDREN;
import static io.gq.proto.v1.StepKind.STEP_KIND_SIGNAL;
import static io.gq.proto.v1.StepKind.STEP_KIND_SLEEP;
import static io.gq.proto.v1.StepKind.STEP_KIND_STEP;
import static io.gq.proto.v1.StepState.STEP_STATE_COMPLETED;
import static io.gq.proto.v1.StepState.STEP_STATE_STARTING;
import static io.gq.proto.v1.StepState.STEP_STATE_TIMED_OUT;
import static io.gq.proto.v1.StepState.STEP_STATE_WAITING;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobStep;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.simulation.workload.client.NewRecord;
import io.gq.simulation.workload.client.StoredRecord;
import io.gq.simulation.workload.workflows.JobTrail.Intent;
import io.gq.simulation.workload.workflows.JobTrail.Lease;
import io.gq.simulation.workload.workflows.JobTrail.Parked;
import io.gq.simulation.workload.workflows.JobTrail.Reply;
import io.gq.simulation.workload.workflows.JobTrail.Request;
import io.gq.simulation.workload.workflows.JobTrail.Saved;
import io.gq.simulation.workload.workflows.JobTrail.Signal;
import io.gq.simulation.workload.workflows.JobTrail.Status;
import io.gq.simulation.workload.workflows.JobTrail.StepId;
import io.gq.simulation.workload.workflows.JobTrail.Write;
import io.gq.simulation.workload.workflows.Program.Action;
import io.gq.simulation.workload.workflows.Program.Role;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Most tests check a correct history first, and then add the one event that breaks a rule. Each event takes a second. */
final class WorkflowHistoryTest {

    private static final long SECOND_NS = 1_000_000_000;

    private static final Program TWO_CHILDREN = LongStream.iterate(0, seed -> seed + 1)
            .mapToObj(seed -> new Program(Role.ROOT, seed))
            .filter(program -> program.operations(Action.CHILDREN).stream()
                    .anyMatch(one -> one.name().equals("a") && one.children().size() == 2))
            .findFirst()
            .orElseThrow();

    private WorkflowHistory history = new WorkflowHistory(false);
    private final JobTrail job = history.plan(PlannedJob.of("job", "job", "a", TWO_CHILDREN));
    private long nowNs;

    @Test
    void shouldRejectAValueThatChanges() {
        save(job, 1, step("first"));
        write(job, 2, step("second"), 0);
        status(job, step("first"));

        assertBreaks(() -> status(job, step("second")), "changed from");
    }

    @Test
    void shouldRejectAValueThatNoWorkerWrote() {
        assertBreaks(() -> lease(job, 1, step("invented")), "No worker wrote");
    }

    @Test
    void shouldRejectALaterLeaseWithoutAnAcknowledgedStep() {
        save(job, 2, step("first"));
        lease(job, 1);
        lease(job, 3, step("first"));

        assertBreaks(() -> lease(job, 4), "missing from a later lease");
    }

    @Test
    void shouldRejectALastStatusWithoutAnAcknowledgedStep() {
        save(job, 1, step("first"));

        assertBreaks(() -> end(job, Intent.COMPLETE, JOB_STATE_COMPLETED), "missing from its last status");
    }

    @Test
    void shouldRejectANewStepThatKeepsTheAttempts() {
        Write write = write(job, 1, step("first"), 0);

        assertBreaks(() -> job.saves.add(new Saved(write, step("first"), 1, tick())), "did not reset");
    }

    @Test
    void shouldAcceptOnlyTheLastAcknowledgedCheckpointOrALaterOne() {
        save(job, 1, checkpoint("1"));
        save(job, 1, checkpoint("2"));
        write(job, 1, checkpoint("3"), 0);
        lease(job, 2, checkpoint("2"));
        lease(job, 3, checkpoint("3"));

        assertBreaks(() -> lease(job, 4, checkpoint("1")), "went back");
    }

    @Test
    void shouldRejectACheckpointFromALostLease() {
        save(job, 2, checkpoint("current"));
        write(job, 1, checkpoint("stale"), 0);

        assertBreaks(() -> lease(job, 3, checkpoint("stale")), "went back");
    }

    @Test
    void shouldRejectACheckpointThatIsNotReplaced() {
        save(job, 1, checkpoint("1"));
        Write second = write(job, 1, checkpoint("2"), 0);

        assertBreaks(() -> job.saves.add(new Saved(second, checkpoint("1"), 0, tick())), "and got");
    }

    @Test
    void shouldRequireOfARestoredQueueOnlyWhatPrecededTheCapture() {
        save(job, 7, checkpoint("before"));
        long beginNs = tick();
        save(job, 7, checkpoint("during"));
        history = history.capturedAt(beginNs);
        JobTrail restored = history.trail("job");
        lease(restored, 1, checkpoint("before"));

        assertBreaks(() -> lease(restored, 2), "missing from a later lease");
    }

    @Test
    void shouldRejectATimeoutAfterAnAcknowledgedSignal() {
        save(job, 1, signal(STEP_STATE_WAITING, ""));
        send("yes", null);

        assertBreaks(() -> status(job, signal(STEP_STATE_TIMED_OUT, "")), "was acknowledged, but");
    }

    @Test
    void shouldRejectAWaitThatMissesAnEarlySignal() {
        send("yes", null);

        assertBreaks(() -> save(job, 1, signal(STEP_STATE_WAITING, "")), "was acknowledged, but");
    }

    @Test
    void shouldRejectASignalThatWasRejectedEveryTime() {
        send("yes", ErrorCode.CONFLICT);

        assertBreaks(() -> status(job, signal(STEP_STATE_COMPLETED, "yes")), "rejected or never sent");
    }

    @Test
    void shouldAcceptASignalWithAnUnknownOutcomeButNoSecondValue() {
        job.signals.add(new Signal("a", "yes", tick()));
        send("yes", ErrorCode.NOT_LEADER);
        status(job, signal(STEP_STATE_COMPLETED, "yes"));

        assertBreaks(() -> send("no", null), "was acknowledged, but");
    }

    @Test
    void shouldRequireThatARepeatedSignalSucceeds() {
        send("yes", null);
        send("no", ErrorCode.CONFLICT);

        assertBreaks(() -> send("yes", ErrorCode.CONFLICT), "no reason to reject");
    }

    @Test
    void shouldRequireThatAnEnqueuedJobIsKnown() {
        send("yes", ErrorCode.UNKNOWN_RESOURCE);
        job.enqueuedNs = tick();

        assertBreaks(() -> send("yes", ErrorCode.UNKNOWN_RESOURCE), "no reason to reject");
    }

    @Test
    void shouldRejectAConflictWithAWaitThatIsStillOpen() {
        lease(job, 1);
        send("yes", ErrorCode.CONFLICT);

        assertBreaks(() -> save(job, 1, signal(STEP_STATE_WAITING, "")), "no reason to reject");
    }

    @Test
    void shouldRejectASleepThatEndsEarly() {
        JobStep ended = stored(STEP_KIND_SLEEP, STEP_STATE_COMPLETED, "");
        write(job, 1, ended, 5_000);

        assertBreaks(() -> lease(job, 2, ended), "ended early");
    }

    @Test
    void shouldRejectALeaseOfAParkedJob() {
        JobStep waiting = signal(STEP_STATE_WAITING, "");
        save(job, 1, waiting);
        lease(job, 2, waiting);
        job.parks.add(new Parked(history.turn(2), StepId.of(waiting), tick()));

        assertBreaks(() -> lease(job, 3, waiting), "while it waited");
    }

    @Test
    void shouldRejectALeaseWithAnotherPayload() {
        var record = new StoredRecord(0, 0, "job", "other", job.job.record().headers());

        assertBreaks(
                () -> job.leases.add(new Lease(history.turn(1), record, List.of(), tick(), tick())),
                "The record of job job changed");
    }

    @Test
    void shouldRejectAStatusWithAnotherPayload() {
        JobInfo info = JobInfo.newBuilder().setPayload(ByteString.EMPTY).build();

        assertBreaks(() -> job.statuses.add(new Status(info, tick())), "The record of job job changed");
    }

    @Test
    void shouldRejectASecondBatchForTheSameChildren() {
        JobStep.Builder starting = stored(STEP_KIND_CHILDREN, STEP_STATE_STARTING, "").toBuilder();
        save(job, 1, starting.setBatch("one").build());

        assertBreaks(() -> save(job, 1, starting.setBatch("two").build()), "The batch of");
    }

    @Test
    void shouldRejectAParentThatResumesBeforeAChildEnds() {
        end(child(0), Intent.COMPLETE, JOB_STATE_COMPLETED);
        JobTrail late = child(1);

        assertBreaks(
                () -> {
                    lease(job, 2, children(2, 0));
                    end(late, Intent.COMPLETE, JOB_STATE_COMPLETED);
                },
                "resumed before its child batch-1");
    }

    @Test
    void shouldRejectAChildThatRunsAfterItsParentResumed() {
        end(child(0), Intent.COMPLETE, JOB_STATE_COMPLETED);
        end(child(1), Intent.COMPLETE, JOB_STATE_COMPLETED);
        lease(job, 2, children(2, 0));

        assertBreaks(() -> lease(child(1), 3), "resumed before its child batch-1");
    }

    @Test
    void shouldRejectWrongCountsUnlessARetryExplainsThem() {
        end(child(0), Intent.COMPLETE, JOB_STATE_COMPLETED);
        child(1).requests.add(new Request(Intent.REJECT, tick()));
        lease(job, 2, children(1, 1));
        child(1).requests.add(new Request(Intent.RETRY, tick()));
        end(child(1), Intent.COMPLETE, JOB_STATE_COMPLETED);

        assertBreaks(() -> child(1).requests.removeIf(request -> request.intent() == Intent.RETRY), "wrong counts");
    }

    @Test
    void shouldRejectAnEndThatNobodyRequested() {
        assertBreaks(() -> end(job, Intent.COMPLETE, JOB_STATE_DEAD), "No request explains");
    }

    @Test
    void shouldRejectTheSupersedingOfTheLastJobOfASeries() {
        supersede(debounced("first", "a"), "second");
        end(debounced("second", "a"), Intent.COMPLETE, JOB_STATE_COMPLETED);
        end(debounced("other", "b"), Intent.COMPLETE, JOB_STATE_COMPLETED);

        assertBreaks(() -> supersede(debounced("second", "a"), "other"), "its successor is none");
    }

    @Test
    void shouldRejectTheSupersedingOfAStartedJob() {
        supersede(debounced("first", "a"), "second");
        end(debounced("second", "a"), Intent.COMPLETE, JOB_STATE_COMPLETED);

        assertBreaks(() -> lease(debounced("first", "a"), 1), "has started, but was superseded");
    }

    @Test
    void shouldRejectASuccessorThatStartsBesideItsPredecessor() {
        lease(debounced("first", "a"), 1);
        lease(debounced("other", "b"), 2);

        assertBreaks(() -> lease(debounced("second", "a"), 3), "before its predecessor first");
    }

    @Test
    void shouldRejectAPredecessorThatRunsAfterItsSuccessor() {
        lease(debounced("first", "a"), 1);
        debounced("first", "a").requests.add(new Request(Intent.COMPLETE, tick()));
        lease(debounced("second", "a"), 2);

        assertBreaks(() -> lease(debounced("first", "a"), 3), "before its predecessor first");
    }

    private void assertBreaks(Runnable event, String message) {
        history.check();
        event.run();
        assertThatThrownBy(history::check).isInstanceOf(AssertionError.class).hasMessageContaining(message);
    }

    private long tick() {
        nowNs += SECOND_NS;
        return nowNs;
    }

    private JobTrail child(int index) {
        return history.plan(PlannedJob.child("batch", index, new Program(Role.GRANDCHILD, 1)));
    }

    private JobTrail debounced(String id, String type) {
        return history.plan(PlannedJob.of(id, "key", type, new Program(Role.DEBOUNCED, 1)));
    }

    private Write write(JobTrail trail, long token, JobStep step, long timeMs) {
        Write write = new Write(history.turn(token), StepId.of(step), step.getValue(), timeMs, tick());
        trail.writes.add(write);
        return write;
    }

    private void save(JobTrail trail, long token, JobStep step) {
        trail.saves.add(new Saved(write(trail, token, step, 0), step, 0, tick()));
    }

    private void lease(JobTrail trail, long token, JobStep... steps) {
        NewRecord sent = trail.job.record();
        var record = new StoredRecord(0, 0, sent.key(), sent.value(), sent.headers());
        trail.leases.add(new Lease(history.turn(token), record, List.of(steps), tick(), tick()));
    }

    private void status(JobTrail trail, JobStep step) {
        trail.statuses.add(new Status(JobInfo.newBuilder().addSteps(step).build(), tick()));
    }

    private void send(String value, @Nullable ErrorCode rejection) {
        Signal signal = new Signal("a", value, tick());
        job.signals.add(signal);
        job.replies.add(new Reply(signal, rejection, tick()));
    }

    private void end(JobTrail trail, Intent intent, JobState state) {
        trail.requests.add(new Request(intent, tick()));
        trail.last = JobInfo.newBuilder().setState(state).build();
    }

    private static void supersede(JobTrail trail, String by) {
        trail.last = JobInfo.newBuilder()
                .setState(JOB_STATE_CANCELLED)
                .setSupersededBy(by)
                .build();
    }

    private static JobStep step(String value) {
        return stored(STEP_KIND_STEP, STEP_STATE_COMPLETED, value);
    }

    private static JobStep checkpoint(String value) {
        return stored(STEP_KIND_CHECKPOINT, STEP_STATE_COMPLETED, value);
    }

    private static JobStep signal(StepState state, String value) {
        return stored(STEP_KIND_SIGNAL, state, value);
    }

    private static JobStep children(int completed, int dead) {
        return stored(STEP_KIND_CHILDREN, STEP_STATE_COMPLETED, "").toBuilder()
                .setBatch("batch")
                .setCounts(BatchResponse.newBuilder().setCompleted(completed).setDead(dead))
                .build();
    }

    private static JobStep stored(StepKind kind, StepState state, String value) {
        return JobStep.newBuilder()
                .setKind(kind)
                .setName("a")
                .setState(state)
                .setValue(value)
                .build();
    }
}
