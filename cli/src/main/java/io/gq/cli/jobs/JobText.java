package io.gq.cli.jobs;

import io.gq.cli.support.Escapes;
import io.gq.cli.support.JsonObject;
import io.gq.cli.support.Table;
import io.gq.client.jobs.JobStatus;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;

/** Formats jobs as JSON and as text. */
final class JobText {

    private static final int PAYLOAD_SHOWN_MAX = 1_000;

    private JobText() {}

    /** Escapes line breaks and other control characters, as tables do. */
    static String oneLine(String text) {
        return Escapes.shown(text).replace("\n", "\\n");
    }

    static String shortened(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max) + "...";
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
                .with("result", job.result().isEmpty() ? null : job.result())
                .with("partition", job.partition())
                .with("offset", job.offset())
                .with("history", job.history().stream().map(JobText::json).toList())
                .with("key", job.key())
                .with("type", job.type().isEmpty() ? null : job.type())
                .with("dead_letter", job.letter().orElse(null))
                .with("priority", job.priority())
                .with("retry_at_ms", job.retryAt().map(Instant::toEpochMilli).orElse(null));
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

    private static JsonObject json(JobStatus.Attempt attempt) {
        return JsonObject.of("ended_ms", attempt.ended().toEpochMilli())
                .with("worker", attempt.worker())
                .with("cause", attempt.cause());
    }

    static String text(JobStatus job) {
        StringBuilder text = new StringBuilder("job " + oneLine(job.id()) + ": " + state(job));
        text.append(job.attempts() == 0 ? "" : ", attempt " + job.attempts());
        text.append(job.worker().isEmpty() ? "" : ", worker " + oneLine(job.worker()));
        text.append(job.progress().isEmpty() ? "" : ": " + oneLine(job.progress()));
        job.due().ifPresent(due -> text.append(", due ").append(due));
        job.letter().ifPresent(letter -> text.append(", dead letter ").append(letter));
        job.retryAt().ifPresent(time -> text.append(", next attempt at ").append(time));
        text.append('\n');
        text.append(job.key().equals(job.id()) ? "" : "key: " + oneLine(job.key()) + "\n");
        text.append(job.type().isEmpty() ? "" : "type: " + oneLine(job.type()) + "\n");
        text.append(job.priority() == 0 ? "" : "priority: " + job.priority() + "\n");
        job.payload()
                .filter(ByteBuffer::hasRemaining)
                .map(payload -> decode(payload).orElse(payload.remaining() + " bytes of binary data"))
                .ifPresent(payload -> text.append("payload: ")
                        .append(oneLine(shortened(payload, PAYLOAD_SHOWN_MAX)))
                        .append('\n'));
        if (!job.history().isEmpty()) {
            Table table = new Table("ENDED", "WORKER", "RESULT OR CAUSE");
            job.history().forEach(one -> table.row(one.ended(), one.worker(), one.cause()));
            text.append(table.text());
        }
        return text.toString();
    }
}
