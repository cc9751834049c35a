package io.gq.client.schedule;

import io.gq.core.queue.JobEncoding;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A delayed record or a schedule.
 *
 * @param partition the partition that stores it; 0 for a named schedule
 * @param offset the offset from its acknowledgement, which identifies it in that partition
 * @param due the time of the next delivery
 * @param key the key, read-only
 * @param value the first 1,000 bytes of the value, read-only
 * @param cron the cron expression, evaluated in {@code zone}; empty unless this is a cron schedule
 * @param every the interval; zero unless this is a fixed-rate schedule
 * @param name empty unless this is a named schedule
 * @param jobId empty unless this is a job
 * @param jobType empty unless this is a job with a type
 * @param paused whether a named schedule is paused. Its due time is then the end of the year 9999
 * @param skipIfOpen see {@link Schedules.Overlap#SKIP}
 * @param lastFired the due time of a named schedule's last firing; reported from feature level 4 on
 * @param lastSkipped the due time of its last skipped firing
 * @param afterBatch the batch that a completion job waits for, or empty. Its due time is also the end of the year 9999
 */
public record Scheduled(
        int partition,
        long offset,
        Instant due,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        String cron,
        String zone,
        Duration every,
        String name,
        String jobId,
        String jobType,
        boolean paused,
        boolean skipIfOpen,
        Optional<Instant> lastFired,
        Optional<Instant> lastSkipped,
        String afterBatch) {

    /** Describes a record that is not paused and has not fired. */
    public Scheduled(
            int partition,
            long offset,
            Instant due,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            String cron,
            String zone,
            Duration every,
            String name,
            String jobId,
            String jobType) {
        this(
                partition,
                offset,
                due,
                key,
                value,
                cron,
                zone,
                every,
                name,
                jobId,
                jobType,
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                "");
    }

    /** Describes a record that has no name and is not a job. */
    public Scheduled(
            int partition,
            long offset,
            Instant due,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            String cron,
            String zone,
            Duration every) {
        this(partition, offset, due, key, value, cron, zone, every, "", "", "");
    }

    /** Returns the id of the job that the last firing enqueued. */
    public Optional<String> lastJobId() {
        return lastFired.filter(time -> !jobId.isEmpty()).map(time -> JobEncoding.firingId(jobId, time.toEpochMilli()));
    }

    /** Returns the key decoded as UTF-8, or null if there is none. */
    public @Nullable String keyText() {
        return text(key);
    }

    /** Returns the value decoded as UTF-8, or null if there is none. */
    public @Nullable String valueText() {
        return text(value);
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? null
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
