package io.gq.broker.queues;

import io.gq.broker.wire.ErrorMapping;
import io.gq.core.queue.BatchResult;
import io.gq.core.queue.JobSignal;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepRequest;
import io.gq.core.queue.StepValue;
import io.gq.core.service.QueueService;
import io.gq.proto.v1.SaveStepsRequest;
import io.gq.proto.v1.SaveStepsResponse;
import io.gq.proto.v1.SavedStep;
import io.gq.proto.v1.SignalRequest;
import io.gq.proto.v1.StepKind;
import io.gq.proto.v1.StepState;
import io.gq.proto.v1.StepToSave;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Converts the steps and signals of the gRPC Queues service. */
final class StepMessages {

    private StepMessages() {}

    static List<StepRequest> requests(SaveStepsRequest request) {
        return request.getStepsList().stream()
                .map(step -> new StepRequest(
                        step.getPartition(),
                        step.getOffset(),
                        step.getToken(),
                        kind(step),
                        step.getName(),
                        new StepValue(step.getValue(), step.getTextValue()),
                        Duration.ofMillis(step.getTimeMs()),
                        step.getEnqueued()))
                .toList();
    }

    private static JobStep.Kind kind(StepToSave step) {
        return switch (step.getKind()) {
            case STEP_KIND_STEP -> JobStep.Kind.STEP;
            case STEP_KIND_CHECKPOINT -> JobStep.Kind.CHECKPOINT;
            case STEP_KIND_SLEEP -> JobStep.Kind.SLEEP;
            case STEP_KIND_SIGNAL -> JobStep.Kind.SIGNAL;
            case STEP_KIND_CHILDREN -> JobStep.Kind.CHILDREN;
            case STEP_KIND_UNSPECIFIED, UNRECOGNIZED ->
                throw QueueChecks.invalid("kind", Integer.toString(step.getKindValue()), "one that this version knows");
        };
    }

    static JobSignal signal(SignalRequest request) {
        return new JobSignal(
                request.getPartition(),
                request.getId(),
                request.getKey(),
                request.getName(),
                new StepValue(request.getValue(), request.getTextValue()));
    }

    static CompletableFuture<SaveStepsResponse> saved(QueueService.Saves saves) {
        List<CompletableFuture<SavedStep>> messages = saves.steps().stream()
                .map(result -> result.handle((saved, failure) -> failure == null
                        ? SavedStep.newBuilder()
                                .setStep(step(saved.step()))
                                .setAttempts(saved.attempts())
                                .build()
                        : SavedStep.newBuilder()
                                .setError(ErrorMapping.toProto(ErrorMapping.toBrokerException(failure)))
                                .build()))
                .toList();
        return CompletableFuture.allOf(messages.toArray(CompletableFuture[]::new))
                .thenCombine(
                        saves.settled(),
                        (done, settled) -> SaveStepsResponse.newBuilder()
                                .setSettled(QueueResponses.settled(settled))
                                .addAllSteps(messages.stream()
                                        .map(CompletableFuture::join)
                                        .toList())
                                .build());
    }

    static io.gq.proto.v1.JobStep step(JobStep step) {
        var message = io.gq.proto.v1.JobStep.newBuilder()
                .setKind(StepKind.valueOf("STEP_KIND_" + step.kind()))
                .setName(step.name())
                .setState(StepState.valueOf("STEP_STATE_" + step.state()))
                .setValue(step.value().content())
                .setTextValue(step.value().text())
                .setStartedMs(step.startedMs())
                .setEndedMs(step.endedMs())
                .setUntilMs(step.untilMs());
        BatchResult children = step.children();
        if (children != null) {
            message.setBatch(children.batch());
        }
        if (children != null && step.hasEnded()) {
            message.getCountsBuilder()
                    .setCompleted(children.completed())
                    .setDead(children.dead())
                    .setCancelled(children.cancelled());
        }
        return message.build();
    }
}
