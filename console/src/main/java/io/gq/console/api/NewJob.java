package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Failures;
import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.core.queue.JobEncoding;
import io.gq.core.service.QueueService;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** A job to enqueue. */
record NewJob(
        @Nullable String id,
        @Nullable String type,
        @Nullable String key,
        @Nullable Payload payload,
        @Nullable String payloadBase64,
        int priority,
        long delayMs,
        long timeoutMs,
        @Nullable Integer maxAttempts,
        @Nullable List<String> tags,
        boolean replace) {

    RecordDraft draft(QueueService.Queue queue, String jobId) {
        if (!queue.policy().jobs()) {
            throw Failures.conflict("Queue " + queue.name()
                    + " is not a job queue. Write records to its topic, or convert it with: gq-admin alter-queue "
                    + queue.name() + " --jobs");
        }
        if (!queue.policy().priorities()) {
            Inputs.range("priority", priority, 0, 0);
        }
        JobEncoding job = new JobEncoding(
                jobId,
                key,
                requireNonNullElse(type, ""),
                Duration.ofMillis(timeoutMs),
                Duration.ofMillis(delayMs),
                priority,
                maxAttempts == null ? OptionalInt.empty() : OptionalInt.of(maxAttempts),
                requireNonNullElse(tags, List.of()),
                replace);
        ByteBuffer value = requireNonNullElse(
                Inputs.bytes("payload", Payload.textOf(payload), payloadBase64), ByteBuffer.allocate(0));
        return new RecordDraft(
                null,
                job.recordKey(),
                value,
                Inputs.parsed(() -> job.validated("max_attempts").headers()));
    }
}
