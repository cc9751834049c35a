package io.gq.client.internal;

import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.proto.v1.BatchResponse;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.proto.v1.StepToSave;
import java.util.List;

/** Converts between the steps of jobs and protocol messages. */
public final class StepMessages {

    private static final String KIND = "STEP_KIND_";
    private static final String STATE = "STEP_STATE_";

    private StepMessages() {}

    /** Leaves out the kinds and states that a later version has added. */
    public static List<JobStep> steps(List<io.gq.proto.v1.JobStep> steps) {
        return steps.isEmpty()
                ? List.of()
                : steps.stream()
                        .filter(StepMessages::isKnown)
                        .map(StepMessages::step)
                        .toList();
    }

    public static boolean isKnown(io.gq.proto.v1.JobStep step) {
        return step.getKindValue() > 0
                && step.getKind() != StepKind.UNRECOGNIZED
                && step.getStateValue() > 0
                && step.getState() != StepState.UNRECOGNIZED;
    }

    /** @param step must be {@linkplain #isKnown known} */
    public static JobStep step(io.gq.proto.v1.JobStep step) {
        JobStep.Kind kind = JobStep.Kind.valueOf(step.getKind().name().substring(KIND.length()));
        BatchResponse counts = step.getCounts();
        return new JobStep(
                kind,
                step.getName(),
                JobStep.State.valueOf(step.getState().name().substring(STATE.length())),
                new StepValue(step.getValue(), step.getTextValue()),
                step.getStartedMs(),
                step.getEndedMs(),
                step.getUntilMs(),
                kind == JobStep.Kind.CHILDREN
                        ? new BatchResult(
                                step.getBatch(), counts.getCompleted(), counts.getDead(), counts.getCancelled())
                        : null);
    }

    public static StepToSave toSave(StepRequest step) {
        return StepToSave.newBuilder()
                .setPartition(step.partition())
                .setOffset(step.offset())
                .setToken(step.token())
                .setKind(StepKind.valueOf(KIND + step.kind().name()))
                .setName(step.name())
                .setValue(step.value().content())
                .setTextValue(step.value().text())
                .setTimeMs(step.time().toMillis())
                .setEnqueued(step.enqueued())
                .build();
    }
}
