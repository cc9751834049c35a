package io.gq.client.jobs;

import io.gq.client.producer.ProducerRecord;
import io.gq.core.Tags;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.record.BatchHeaders;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A job to enqueue. Its identity is its key and id together.
 *
 * @param id 1 to 255 characters
 * @param type selects the worker's handler; empty for none
 * @param key groups jobs for partitioning and per-key limits; null to use the id
 * @param timeout the time after which an attempt fails; zero for the worker's default
 * @param delay the time before the job may start; zero for none
 * @param priority 0 to 9; higher priorities start first
 * @param attemptsMax overrides the attempt limits of the queue and the worker
 * @param tags the capabilities that a worker needs to receive the job
 * @param runAt the time before which the job does not start; excludes a delay
 * @param headers the application's own, whose names must not start with {@code gq-}
 * @param batch the {@linkplain JobBatch batch} that counts the job; empty for none
 */
public record NewJob(
        String id,
        ByteBuffer payload,
        String type,
        @Nullable String key,
        Duration timeout,
        Duration delay,
        int priority,
        OptionalInt attemptsMax,
        List<String> tags,
        Optional<Instant> runAt,
        Map<String, String> headers,
        String batch) {

    public NewJob {
        tags = Tags.in(Tags.text(tags));
        JobExtras extras = extras(runAt, headers, batch, "");
        headers = extras.headers();
        var unused = new JobEncoding(id, key, type, timeout, delay, priority, attemptsMax, tags, false, extras)
                .validated("attempts");
    }

    /** Creates a job without a run time, headers or a batch. */
    public NewJob(
            String id,
            ByteBuffer payload,
            String type,
            @Nullable String key,
            Duration timeout,
            Duration delay,
            int priority,
            OptionalInt attemptsMax,
            List<String> tags) {
        this(id, payload, type, key, timeout, delay, priority, attemptsMax, tags, Optional.empty(), Map.of(), "");
    }

    private static JobExtras extras(
            Optional<Instant> runAt, Map<String, String> headers, String batch, String awaited) {
        return new JobExtras(
                runAt.map(time -> OptionalLong.of(time.toEpochMilli())).orElse(OptionalLong.empty()),
                headers,
                batch,
                awaited);
    }

    public static NewJob of(String id, byte[] payload) {
        return new NewJob(
                id,
                ByteBuffer.wrap(payload),
                "",
                null,
                Duration.ZERO,
                Duration.ZERO,
                0,
                OptionalInt.empty(),
                List.of());
    }

    public static NewJob ofText(String id, String payload) {
        return of(id, payload.getBytes(StandardCharsets.UTF_8));
    }

    public NewJob type(String name) {
        return new NewJob(id, payload, name, key, timeout, delay, priority, attemptsMax, tags, runAt, headers, batch);
    }

    public NewJob key(String text) {
        return new NewJob(id, payload, type, text, timeout, delay, priority, attemptsMax, tags, runAt, headers, batch);
    }

    public NewJob timeout(Duration time) {
        return new NewJob(id, payload, type, key, time, delay, priority, attemptsMax, tags, runAt, headers, batch);
    }

    public NewJob delay(Duration time) {
        return new NewJob(id, payload, type, key, timeout, time, priority, attemptsMax, tags, runAt, headers, batch);
    }

    public NewJob priority(int level) {
        return new NewJob(id, payload, type, key, timeout, delay, level, attemptsMax, tags, runAt, headers, batch);
    }

    public NewJob attemptsMax(int attempts) {
        return new NewJob(
                id,
                payload,
                type,
                key,
                timeout,
                delay,
                priority,
                OptionalInt.of(attempts),
                tags,
                runAt,
                headers,
                batch);
    }

    /** Returns a copy that only workers with all of these tags receive. */
    public NewJob tags(String... names) {
        return new NewJob(
                id, payload, type, key, timeout, delay, priority, attemptsMax, List.of(names), runAt, headers, batch);
    }

    /** Returns a copy that does not start before a time, which may be at most a year ahead. */
    public NewJob runAt(Instant time) {
        return new NewJob(
                id, payload, type, key, timeout, delay, priority, attemptsMax, tags, Optional.of(time), headers, batch);
    }

    /** Returns a copy with one more header, which its handler can read. */
    public NewJob header(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new NewJob(id, payload, type, key, timeout, delay, priority, attemptsMax, tags, runAt, more, batch);
    }

    /** Returns a copy that belongs to a {@linkplain JobBatch batch}. Needs feature level 4. */
    public NewJob batch(String name) {
        return new NewJob(id, payload, type, key, timeout, delay, priority, attemptsMax, tags, runAt, headers, name);
    }

    ProducerRecord record(String queue, boolean replace) {
        return record(queue, id, replace, "");
    }

    ProducerRecord completionRecord(String queue, String awaited) {
        return record(queue, BatchHeaders.completionId(awaited), false, awaited);
    }

    private ProducerRecord record(String queue, String jobId, boolean replace, String awaited) {
        JobEncoding job = new JobEncoding(
                        jobId,
                        key,
                        type,
                        timeout,
                        delay,
                        priority,
                        attemptsMax,
                        tags,
                        replace,
                        extras(runAt, headers, batch, awaited))
                .validated("attempts");
        return new ProducerRecord(
                queue,
                OptionalInt.empty(),
                OptionalLong.empty(),
                job.recordKey(),
                payload,
                job.headers(),
                Optional.empty());
    }
}
