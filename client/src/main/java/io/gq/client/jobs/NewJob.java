package io.gq.client.jobs;

import io.gq.client.internal.Causes;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.Tags;
import io.gq.core.queue.JobEncoding;
import io.gq.core.queue.JobExtras;
import io.gq.core.queue.JobFormat;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.Debounce;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
 * @param format what the payload is, so that libraries in other languages decode it as it was sent
 * @param backoff the delay after each failure, of which the last one repeats; empty for the queue's
 * @param timeToLive how long after its due time an attempt may still start; zero for no limit
 * @param debounce present if the job {@linkplain #debounce(Duration) supersedes} an earlier one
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
        String batch,
        JobFormat format,
        List<Duration> backoff,
        Duration timeToLive,
        Optional<Debounce> debounce) {

    public NewJob {
        tags = Tags.in(Tags.text(tags));
        JobExtras extras =
                new JobExtras(epochMs(runAt), headers, batch, "", format, backoff, timeToLive, debounce.orElse(null));
        headers = extras.headers();
        backoff = extras.backoff();
        var unused = new JobEncoding(id, key, type, timeout, delay, priority, attemptsMax, tags, false, extras)
                .validated("attempts");
    }

    /** Creates a job that is not debounced. */
    public NewJob(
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
            String batch,
            JobFormat format,
            List<Duration> backoff,
            Duration timeToLive) {
        this(
                id,
                payload,
                type,
                key,
                timeout,
                delay,
                priority,
                attemptsMax,
                tags,
                runAt,
                headers,
                batch,
                format,
                backoff,
                timeToLive,
                Optional.empty());
    }

    /** Creates an unmarked job with the queue's backoff and no expiry. */
    public NewJob(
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
        this(
                id,
                payload,
                type,
                key,
                timeout,
                delay,
                priority,
                attemptsMax,
                tags,
                runAt,
                headers,
                batch,
                JobFormat.UNMARKED,
                List.of(),
                Duration.ZERO);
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

    private static OptionalLong epochMs(Optional<Instant> time) {
        return time.map(present -> OptionalLong.of(present.toEpochMilli())).orElse(OptionalLong.empty());
    }

    /** Creates a job with an unmarked payload, which other libraries decode as JSON if it parses, and else as text or bytes. */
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

    /** Creates a job whose payload arrives as bytes in every language, even if they are valid UTF-8. */
    public static NewJob ofBytes(String id, byte[] payload) {
        return of(id, payload).format(JobFormat.BYTES);
    }

    /**
     * Creates a job whose payload arrives as a string in every language. A text that starts like a JSON object or array stays
     * unmarked, unless you call {@link #format(JobFormat)}.
     *
     * @throws IllegalArgumentException if the text has an unpaired surrogate, which UTF-8 cannot represent
     */
    public static NewJob ofText(String id, String payload) {
        return of(id, utf8(payload)).format(JobFormat.ofText(payload));
    }

    /** Creates a job from JSON source, which other libraries parse. They fail the job if it is not valid. */
    public static NewJob ofJson(String id, String json) {
        return of(id, utf8(json)).format(JobFormat.JSON);
    }

    private static byte[] utf8(String text) {
        if (!Causes.isWellFormed(text)) {
            throw new IllegalArgumentException("The payload has an unpaired surrogate, which UTF-8 cannot represent.");
        }
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public NewJob id(String text) {
        return copy(draft -> draft.id = text);
    }

    public NewJob type(String name) {
        return copy(draft -> draft.type = name);
    }

    public NewJob key(String text) {
        return copy(draft -> draft.key = text);
    }

    public NewJob timeout(Duration time) {
        return copy(draft -> draft.timeout = time);
    }

    public NewJob delay(Duration time) {
        return copy(draft -> draft.delay = time);
    }

    public NewJob priority(int level) {
        return copy(draft -> draft.priority = level);
    }

    public NewJob attemptsMax(int attempts) {
        return copy(draft -> draft.attemptsMax = OptionalInt.of(attempts));
    }

    /** Returns a copy that only workers with all of these tags receive. */
    public NewJob tags(String... names) {
        return copy(draft -> draft.tags = List.of(names));
    }

    /** Returns a copy that does not start before a time, which may be at most a year ahead. */
    public NewJob runAt(Instant time) {
        return copy(draft -> draft.runAt = Optional.of(time));
    }

    /** Returns a copy with one more header, which its handler can read. */
    public NewJob header(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return copy(draft -> draft.headers = more);
    }

    /** Returns a copy that belongs to a {@linkplain JobBatch batch}. Needs feature level 4. */
    public NewJob batch(String name) {
        return copy(draft -> draft.batch = name);
    }

    /** Returns a copy with another mark. The payload's bytes do not change. */
    public NewJob format(JobFormat mark) {
        return copy(draft -> draft.format = mark);
    }

    /** Returns a copy with up to 20 delays, one after each failure, in place of the queue's backoff. The last one repeats. */
    public NewJob backoff(List<Duration> delays) {
        return copy(draft -> draft.backoff = delays);
    }

    /** Works like {@link #backoff(List)}. */
    public NewJob backoff(Duration... delays) {
        return backoff(List.of(delays));
    }

    /** Returns a copy that is dead if an attempt would start more than this long after the job became due, also after a retry or snooze. */
    public NewJob timeToLive(Duration time) {
        return copy(draft -> draft.timeToLive = time);
    }

    /**
     * Returns a copy that waits this long before it starts, and supersedes the job with the same key and type that has not started. Of a
     * burst, only the last job therefore runs. Zero means "unique while waiting". Needs feature level 5.
     *
     * @throws IllegalArgumentException if the job has no {@linkplain #key(String) key} yet, or has a delay or run time
     */
    public NewJob debounce(Duration wait) {
        return debounce(wait, OptionalLong.empty());
    }

    /** Works like {@link #debounce(Duration)}, but the wait ends at the latest {@code max} after the first job of the series. */
    public NewJob debounce(Duration wait, Duration max) {
        return debounce(wait, OptionalLong.of(TimeUnit.MILLISECONDS.convert(max)));
    }

    private NewJob debounce(Duration wait, OptionalLong maxMs) {
        return copy(draft -> draft.debounce = Optional.of(new Debounce(TimeUnit.MILLISECONDS.convert(wait), maxMs)));
    }

    private NewJob copy(Consumer<Draft> change) {
        Draft draft = new Draft();
        change.accept(draft);
        return new NewJob(
                draft.id,
                payload,
                draft.type,
                draft.key,
                draft.timeout,
                draft.delay,
                draft.priority,
                draft.attemptsMax,
                draft.tags,
                draft.runAt,
                draft.headers,
                draft.batch,
                draft.format,
                draft.backoff,
                draft.timeToLive,
                draft.debounce);
    }

    /** The components of a copy, which start with the values of the original. */
    private final class Draft {
        String id = id();
        String type = type();

        @Nullable
        String key = key();

        Duration timeout = timeout();
        Duration delay = delay();
        int priority = priority();
        OptionalInt attemptsMax = attemptsMax();
        List<String> tags = tags();
        Optional<Instant> runAt = runAt();
        Map<String, String> headers = headers();
        String batch = batch();
        JobFormat format = format();
        List<Duration> backoff = backoff();
        Duration timeToLive = timeToLive();
        Optional<Debounce> debounce = debounce();
    }

    ProducerRecord record(String queue, boolean replace) {
        return record(queue, id, replace, "");
    }

    ProducerRecord recurringRecord(String queue) {
        if (debounce.isPresent()) {
            throw new IllegalArgumentException("A recurring job cannot be debounced.");
        }
        return record(queue, false);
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
                        new JobExtras(
                                epochMs(runAt),
                                headers,
                                batch,
                                awaited,
                                format,
                                backoff,
                                timeToLive,
                                debounce.orElse(null)))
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
