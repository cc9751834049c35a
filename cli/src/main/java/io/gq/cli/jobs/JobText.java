package io.gq.cli.jobs;

import io.gq.cli.support.Escapes;
import io.gq.cli.support.FailureText;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.core.record.Debounce;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats jobs as JSON and as text. */
final class JobText {

    private static final int PAYLOAD_SHOWN_MAX = 1_000;
    private static final int RESULT_SHOWN_MAX = 4_000;
    private static final int RESULT_IN_TABLE_MAX = 120;
    private static final long HOUR_MS = 3_600_000;

    private JobText() {}

    /** Escapes line breaks and other control characters, as tables do. */
    static String oneLine(String text) {
        return Escapes.shown(text).replace("\n", "\\n");
    }

    static String shortened(String text, int max) {
        return FailureText.shortened(text, max);
    }

    static String jobs(long count) {
        return count + (count == 1 ? " job" : " jobs");
    }

    /** Returns the payload as text, or nothing if it is not valid UTF-8. */
    private static Optional<String> decode(ByteBuffer payload) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(payload.duplicate())
                    .toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    static String state(JobStatus job) {
        return job.state().name().toLowerCase(Locale.ROOT);
    }

    static JsonObject json(JobStatus job) {
        JsonObject json = JsonObject.of("id", job.id())
                .with("state", state(job))
                .with("attempts", job.attempts())
                .with("worker", job.worker().isEmpty() ? null : job.worker())
                .with(
                        "due_ms",
                        job.due().map(due -> (Object) due.toEpochMilli()).orElse(null))
                .with("progress", job.progress().isEmpty() ? null : job.progress())
                .with("result", job.result().isEmpty() || job.resultDropped() ? null : job.result())
                .with("partition", job.partition())
                .with("offset", job.offset())
                .with(
                        "history",
                        job.history().stream()
                                .map(attempt -> json(job, attempt))
                                .toList())
                .with("key", job.key())
                .with("type", job.type().isEmpty() ? null : job.type())
                .with("dead_letter", job.letter().orElse(null))
                .with("priority", job.priority())
                .with("retry_at_ms", job.retryAt().map(Instant::toEpochMilli).orElse(null))
                .with("enqueued_ms", job.enqueued().map(Instant::toEpochMilli).orElse(null))
                .with("started_ms", job.started().map(Instant::toEpochMilli).orElse(null))
                .with("ended_ms", job.ended().map(Instant::toEpochMilli).orElse(null))
                .with("batch", job.batch().isEmpty() ? null : job.batch())
                .with("after_batch", job.afterBatch().isEmpty() ? null : job.afterBatch())
                .with("result_dropped", job.resultDropped())
                .with("result_dropped_reason", job.resultDropped() ? job.droppedReason() : null)
                .with("result_format", job.resultFormat() == JobFormat.TEXT ? JobFormat.TEXT.label() : null)
                .with("waiting_for", job.waitingFor().map(StepText::json).orElse(null))
                .with("superseded_by", job.supersededBy().isEmpty() ? null : job.supersededBy());
        if (!job.steps().isEmpty()) {
            json.put("steps", job.steps().stream().map(StepText::json).toList());
        }
        options(job.options()).forEach(json::put);
        job.payload()
                .ifPresent(payload -> decode(payload)
                        .ifPresentOrElse(
                                text -> json.put("payload", text),
                                () -> json.put(
                                        "payload_base64",
                                        StandardCharsets.US_ASCII
                                                .decode(Base64.getEncoder().encode(payload.duplicate()))
                                                .toString())));
        return json;
    }

    /** Returns those that are set, under their names in the REST API. */
    private static Map<String, Object> options(JobOptions options) {
        Map<String, Object> set = new LinkedHashMap<>();
        set.put("payload_format", options.format().label());
        set.put("tags", options.tags());
        set.put("headers", options.headers());
        set.put("timeout_ms", options.timeout().toMillis());
        set.put("max_attempts", (long) options.attemptsMax().orElse(0));
        set.put("backoff_ms", options.backoff().stream().map(Duration::toMillis).toList());
        set.put("ttl_ms", options.timeToLive().toMillis());
        set.values().removeIf(List.of("", 0L, List.of(), Map.of())::contains);
        Debounce debounce = options.debounce();
        if (debounce != null) {
            set.put("debounce_ms", debounce.waitMs());
            debounce.maxMs().ifPresent(maxMs -> set.put("debounce_max_ms", maxMs));
        }
        return set;
    }

    private static JsonObject json(JobStatus job, JobStatus.Attempt attempt) {
        return JsonObject.of("ended_ms", attempt.ended().toEpochMilli())
                .with("worker", attempt.worker())
                .with("cause", outcome(job, attempt));
    }

    static String text(JobStatus job) {
        StringBuilder text = new StringBuilder("job " + oneLine(job.id()) + ": " + state(job));
        text.append(job.attempts() == 0 ? "" : ", attempt " + job.attempts());
        text.append(job.worker().isEmpty() ? "" : ", worker " + oneLine(job.worker()));
        text.append(job.progress().isEmpty() ? "" : ": " + oneLine(job.progress()));
        waitsFor(job).ifPresent(condition -> text.append(", ").append(condition));
        job.letter().ifPresent(letter -> text.append(", dead letter ").append(letter));
        job.retryAt()
                .filter(time -> job.waitingFor().isEmpty())
                .ifPresent(time -> text.append(", next attempt at ").append(time));
        text.append(job.supersededBy().isEmpty() ? "" : ", superseded by " + oneLine(job.supersededBy()));
        text.append('\n');
        text.append(job.key().equals(job.id()) ? "" : "key: " + oneLine(job.key()) + "\n");
        text.append(job.type().isEmpty() ? "" : "type: " + oneLine(job.type()) + "\n");
        text.append(job.priority() == 0 ? "" : "priority: " + job.priority() + "\n");
        text.append(job.batch().isEmpty() ? "" : "batch: " + job.batch() + "\n");
        options(job.options())
                .forEach((name, value) -> text.append(name)
                        .append(": ")
                        .append(oneLine(shortened(value.toString(), PAYLOAD_SHOWN_MAX)))
                        .append('\n'));
        job.enqueued().ifPresent(time -> text.append("enqueued: ").append(time).append('\n'));
        job.started().ifPresent(time -> text.append("started: ").append(time).append('\n'));
        job.ended().ifPresent(time -> text.append("ended: ").append(time).append('\n'));
        duration(job).ifPresent(time -> text.append("duration: ").append(time).append('\n'));
        job.payload()
                .filter(ByteBuffer::hasRemaining)
                .map(payload -> decode(payload).orElse(payload.remaining() + " bytes of binary data"))
                .ifPresent(payload -> text.append("payload: ")
                        .append(oneLine(shortened(payload, PAYLOAD_SHOWN_MAX)))
                        .append('\n'));
        if (!job.steps().isEmpty()) {
            text.append("steps:\n").append(StepText.table(job.steps()).indent(2));
        }
        if (!job.history().isEmpty()) {
            Table table = new Table("ENDED", "WORKER", "RESULT OR CAUSE");
            for (JobStatus.Attempt attempt : job.history()) {
                table.row(attempt.ended(), attempt.worker(), summary(job, attempt));
            }
            text.append(table.text()).append(completeOutcomes(job));
        }
        return text.toString();
    }

    /** The due time of a completion job is only a placeholder. */
    private static Optional<String> waitsFor(JobStatus job) {
        return job.afterBatch().isEmpty()
                ? job.waitingFor().map(StepText::waitsFor).or(() -> job.due().map(due -> "due " + due))
                : Optional.of("waits for batch " + job.afterBatch());
    }

    /** Returns how long the last attempt took. A cancelled job may have ended long after its last attempt. */
    static Optional<String> duration(JobStatus job) {
        if (job.state() == JobState.CANCELLED
                || job.started().isEmpty()
                || job.ended().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(duration(
                Duration.between(job.started().get(), job.ended().get()).toMillis()));
    }

    static String duration(long ms) {
        if (ms >= HOUR_MS) {
            return ms / HOUR_MS + "h" + ms % HOUR_MS / 60_000 + "m";
        }
        return ms < 1_000 ? Math.max(0, ms) + "ms" : String.format(Locale.ROOT, "%.1fs", ms / 1_000.0);
    }

    static String seconds(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns one short line: the step that the job waits for, the outcome of its last attempt, or when it is due. */
    static String summary(JobStatus job) {
        return job.history().isEmpty() || job.waitingFor().isPresent()
                ? waitsFor(job)
                        .or(() -> job.retryAt().map(time -> "due " + time))
                        .orElse("")
                : summary(job, job.history().get(job.history().size() - 1));
    }

    private static String summary(JobStatus job, JobStatus.Attempt attempt) {
        return isResult(job, attempt)
                ? shortened(outcome(job, attempt), RESULT_IN_TABLE_MAX)
                : FailureText.summary(attempt.cause());
    }

    private static String outcome(JobStatus job, JobStatus.Attempt attempt) {
        return job.resultDropped() && isResult(job, attempt) ? JobResult.notice(job.droppedReason()) : attempt.cause();
    }

    private static boolean isResult(JobStatus job, JobStatus.Attempt attempt) {
        return job.state() == JobState.COMPLETED
                && attempt.equals(job.history().get(job.history().size() - 1));
    }

    /** Returns the results and causes that a table cell cannot hold, each only once. */
    private static String completeOutcomes(JobStatus job) {
        Map<String, String> titles = new LinkedHashMap<>();
        for (JobStatus.Attempt attempt : job.history()) {
            String outcome = outcome(job, attempt);
            if (outcome.contains("\n") || !summary(job, attempt).equals(outcome)) {
                titles.put(outcome, isResult(job, attempt) ? "result" : "failure at " + attempt.ended());
            }
        }
        StringBuilder text = new StringBuilder();
        titles.forEach((outcome, title) -> text.append('\n')
                .append(title)
                .append(outcome.length() > RESULT_SHOWN_MAX ? " (gq jobs wait prints all of it):\n" : ":\n")
                .append(FailureText.readable(shortened(outcome, RESULT_SHOWN_MAX))
                        .indent(2)));
        return text.toString();
    }
}
