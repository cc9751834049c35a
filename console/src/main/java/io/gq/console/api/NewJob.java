package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.core.Feature;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import io.gq.core.service.QueueService;
import io.gq.gateway.cluster.Cluster;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.records.RecordDraft;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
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
        @Nullable Integer maxRetry,
        @Nullable List<String> tags,
        boolean replace,
        @Nullable Long runAtMs,
        @Nullable Map<String, String> headers,
        @Nullable String batch,
        @Nullable List<Long> backoffMs,
        long ttlMs,
        @Nullable Long debounceMs,
        @Nullable Long debounceMaxMs) {

    /** @param strings the format of a payload that is a JSON string */
    RecordDraft draft(Cluster cluster, QueueService.Queue queue, String jobId, JobFormat strings) {
        return draft(cluster, queue, jobId, "", strings);
    }

    RecordDraft completionDraft(Cluster cluster, QueueService.Queue queue, String awaited, JobFormat strings) {
        Inputs.check(id == null, "A completion job can have no id. Its id is BATCH@completion.");
        return draft(cluster, queue, BatchHeaders.completionId(awaited), awaited, strings);
    }

    QueueService.KnownJob known(String jobId) {
        return new QueueService.KnownJob(jobId, requireNonNullElse(key, jobId), requireNonNullElse(type, ""));
    }

    private RecordDraft draft(
            Cluster cluster, QueueService.Queue queue, String jobId, String awaited, JobFormat strings) {
        if (!queue.policy().jobs()) {
            throw Failures.conflict("Queue " + queue.name()
                    + " is not a job queue. Write records to its topic, or convert it with: gq-admin alter-queue "
                    + queue.name() + " --jobs");
        }
        if (!queue.policy().priorities()) {
            Inputs.range("priority", priority, 0, 0);
        }
        if (replace) {
            cluster.require(Feature.STORED_TABLES, "Replacing a cancelled job");
        }
        JobExtras extras = Failures.parsed(() -> new JobExtras(
                runAtMs == null ? OptionalLong.empty() : OptionalLong.of(runAtMs),
                requireNonNullElse(headers, Map.of()),
                batch == null ? "" : BatchHeaders.checkName(batch),
                awaited,
                format(strings),
                backoffMs == null
                        ? List.of()
                        : backoffMs.stream().map(Duration::ofMillis).toList(),
                Duration.ofMillis(ttlMs),
                debounce(cluster)));
        if (extras.usesBatches()) {
            cluster.require(Feature.JOB_BATCHES, "A batch of jobs");
        }
        long latestMs = cluster.backend().clock().millis() + BrokerHeaders.TIME_MS_MAX;
        if (runAtMs != null && runAtMs > latestMs) {
            throw Failures.invalid("run_at_ms", runAtMs, "milliseconds since 1970, at most a year ahead");
        }
        JobEncoding job = new JobEncoding(
                jobId,
                key,
                requireNonNullElse(type, ""),
                Duration.ofMillis(timeoutMs),
                Duration.ofMillis(delayMs),
                priority,
                attempts(),
                requireNonNullElse(tags, List.of()),
                replace,
                extras);
        ByteBuffer value = requireNonNullElse(
                Inputs.bytes("payload", Payload.textOf(payload), payloadBase64), ByteBuffer.allocate(0));
        return new RecordDraft(
                null,
                job.recordKey(),
                value,
                Failures.parsed(() -> job.validated("max_attempts").headers()));
    }

    private @Nullable Debounce debounce(Cluster cluster) {
        if (debounceMs == null) {
            Inputs.check(debounceMaxMs == null, "The field debounce_max_ms requires debounce_ms.");
            return null;
        }
        cluster.require(Feature.WORKFLOWS, "Debouncing");
        return new Debounce(debounceMs, debounceMaxMs == null ? OptionalLong.empty() : OptionalLong.of(debounceMaxMs));
    }

    private JobFormat format(JobFormat strings) {
        if (payload == null) {
            return payloadBase64 == null ? JobFormat.UNMARKED : JobFormat.BYTES;
        }
        return payload.isString() ? strings : JobFormat.JSON;
    }

    private OptionalInt attempts() {
        if (maxRetry == null) {
            return maxAttempts == null ? OptionalInt.empty() : OptionalInt.of(maxAttempts);
        }
        Inputs.check(maxAttempts == null, "A job can have either max_attempts or max_retry.");
        return OptionalInt.of(1 + (int) Inputs.range("max_retry", maxRetry, 0, BrokerHeaders.ATTEMPTS_MAX_MAX - 1));
    }
}
