package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.core.QueueId;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobStep;
import io.gq.core.record.Debounce;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Texts;
import io.gq.gateway.queues.StepView;
import io.gq.gateway.records.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of a job. */
record JobView(
        String id,
        @Nullable String queueId,
        String key,
        String type,
        int priority,
        int partition,
        long offset,
        String state,
        int attempts,
        @Nullable String worker,
        @Nullable Long dueMs,
        @Nullable Long retryAtMs,
        @Nullable String progress,
        @Nullable String result,
        @Nullable String deadLetter,
        List<Attempt> history,
        @Nullable Bytes payload,
        @Nullable Long enqueuedMs,
        @Nullable Long startedMs,
        @Nullable Long endedMs,
        @Nullable Boolean resultDropped,
        @Nullable String batch,
        @Nullable String afterBatch,
        @Nullable String resultFormat,
        @Nullable String resultDroppedReason,
        @Nullable String payloadFormat,
        @Nullable List<String> tags,
        @Nullable Map<String, String> headers,
        @Nullable Long timeoutMs,
        @Nullable Integer maxAttempts,
        @Nullable List<Long> backoffMs,
        @Nullable Long ttlMs,
        @Nullable Long debounceMs,
        @Nullable Long debounceMaxMs,
        @Nullable StepView waitingFor,
        @Nullable List<StepView> steps,
        @Nullable String supersededBy) {

    static JobView of(QueueId queue, Job job, int bytesMax) {
        List<Attempt> history = job.history();
        String last = history.isEmpty() ? "" : history.get(history.size() - 1).text();
        boolean completed = job.state() == Job.State.COMPLETED;
        boolean dropped = job.resultKind() == JobResult.Kind.DROPPED;
        JobOptions options = JobOptions.of(job.headers());
        Debounce debounce = options.debounce();
        JobStep awaited = job.workflow().awaited();
        return new JobView(
                job.id(),
                queue.toString(),
                job.key(),
                job.type(),
                job.priority(),
                job.partition(),
                job.offset(),
                Texts.label(job.state()),
                job.attempts(),
                Texts.orNull(job.worker()),
                Texts.timeOrNull(job.dueMs()),
                Texts.timeOrNull(job.retryAtMs()),
                Texts.orNull(job.progress()),
                completed && !dropped ? last : null,
                job.letter() == null ? null : LocalLetters.id(job.letter()),
                dropped ? withNotice(history, job.droppedReason()) : history,
                Bytes.of(job.payload(), bytesMax),
                Texts.timeOrNull(job.times().enqueuedMs()),
                Texts.timeOrNull(job.times().startedMs()),
                Texts.timeOrNull(job.times().endedMs()),
                dropped ? true : null,
                Texts.orNull(job.batch()),
                Texts.orNull(job.afterBatch()),
                job.resultKind() == JobResult.Kind.TEXT ? JobFormat.TEXT.label() : null,
                Texts.orNull(job.droppedReason()),
                Texts.orNull(options.format().label()),
                options.tags().isEmpty() ? null : options.tags(),
                options.headers().isEmpty() ? null : options.headers(),
                Texts.timeOrNull(options.timeout().toMillis()),
                options.attemptsMax().isPresent()
                        ? Integer.valueOf(options.attemptsMax().getAsInt())
                        : null,
                options.backoff().isEmpty()
                        ? null
                        : options.backoff().stream().map(Duration::toMillis).toList(),
                Texts.timeOrNull(options.timeToLive().toMillis()),
                debounce == null ? null : debounce.waitMs(),
                debounce == null || debounce.maxMs().isEmpty()
                        ? null
                        : debounce.maxMs().getAsLong(),
                awaited == null ? null : StepView.of(awaited),
                StepView.of(job.workflow().steps()),
                Texts.orNull(job.workflow().supersededBy()));
    }

    private static List<Attempt> withNotice(List<Attempt> history, String droppedReason) {
        List<Attempt> shown = new ArrayList<>(history);
        Attempt last = shown.remove(shown.size() - 1);
        shown.add(new Attempt(last.endedMs(), last.worker(), JobResult.notice(droppedReason)));
        return shown;
    }

    long recencyMs() {
        return new Job.Times(requireNonNullElse(enqueuedMs, 0L), 0, requireNonNullElse(endedMs, 0L)).recencyMs();
    }

    boolean in(Job.State expected) {
        return state.equals(Texts.label(expected));
    }

    /** Whether it is scheduled, and waits only for time to pass. */
    boolean mayRunNow() {
        return in(Job.State.SCHEDULED)
                && afterBatch == null
                && (waitingFor == null || waitingFor.is(JobStep.Kind.SLEEP));
    }

    /** Returns the end of a sentence about the job's state. */
    String describeState() {
        if (waitingFor != null) {
            return "waits for " + waitingFor.kind() + " " + Failures.quote(waitingFor.name());
        }
        return afterBatch == null ? "is " + state : "waits for batch " + Failures.quote(afterBatch);
    }

    boolean active() {
        return in(Job.State.SCHEDULED) || in(Job.State.PENDING) || in(Job.State.IN_FLIGHT);
    }
}
