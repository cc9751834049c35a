package io.gq.client.jobs;

import io.gq.client.producer.ProducerRecord;
import io.gq.core.Tags;
import io.gq.core.queue.JobEncoding;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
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
        List<String> tags) {

    public NewJob {
        tags = Tags.in(Tags.text(tags));
        var unused = new JobEncoding(id, key, type, timeout, delay, priority, attemptsMax, tags, false)
                .validated("attempts");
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
        return new NewJob(id, payload, name, key, timeout, delay, priority, attemptsMax, tags);
    }

    public NewJob key(String text) {
        return new NewJob(id, payload, type, text, timeout, delay, priority, attemptsMax, tags);
    }

    public NewJob timeout(Duration time) {
        return new NewJob(id, payload, type, key, time, delay, priority, attemptsMax, tags);
    }

    public NewJob delay(Duration time) {
        return new NewJob(id, payload, type, key, timeout, time, priority, attemptsMax, tags);
    }

    public NewJob priority(int level) {
        return new NewJob(id, payload, type, key, timeout, delay, level, attemptsMax, tags);
    }

    public NewJob attemptsMax(int attempts) {
        return new NewJob(id, payload, type, key, timeout, delay, priority, OptionalInt.of(attempts), tags);
    }

    /** Returns a copy that only workers with all of these tags receive. */
    public NewJob tags(String... names) {
        return new NewJob(id, payload, type, key, timeout, delay, priority, attemptsMax, List.of(names));
    }

    ProducerRecord record(String queue, boolean replace) {
        JobEncoding job = new JobEncoding(id, key, type, timeout, delay, priority, attemptsMax, tags, replace);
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
