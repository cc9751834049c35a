package io.gq.core.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A named schedule in a document or in a cluster. Callers must not move the positions of its buffers.
 *
 * @param key of a job, its id if it has no other
 * @param headers without those of the timing, and with a job's id and type first
 * @param partition receives the firings; null for the partition of the key, or else of the name
 * @param paused null to leave it as it is
 * @param startMs no firing is earlier, and intervals are counted from it; 0 if there is none
 */
public record ScheduleEntry(
        String topic,
        String name,
        Repeat repeat,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers,
        @Nullable Integer partition,
        boolean skipIfOpen,
        @Nullable Boolean paused,
        long startMs) {

    static final Set<String> TIMING_HEADERS = Set.of(
            BrokerHeaders.CRON,
            BrokerHeaders.ZONE,
            BrokerHeaders.EVERY,
            BrokerHeaders.DELIVER_AT,
            BrokerHeaders.DELIVER_AFTER);

    static final Set<String> JOB_HEADERS = Set.of(BrokerHeaders.ID, BrokerHeaders.JOB_TYPE);

    /** Gives equivalent schedules one form, so that they compare as equal. */
    public ScheduleEntry {
        repeat = repeat.everyMs() == 0 ? repeat : new Repeat("", "UTC", repeat.everyMs());
        String jobId = RecordHeaders.lastText(headers, BrokerHeaders.ID);
        List<RecordHeader> ordered =
                new ArrayList<>(jobHeaders(jobId, RecordHeaders.lastText(headers, BrokerHeaders.JOB_TYPE)));
        headers.stream()
                .filter(header -> !TIMING_HEADERS.contains(header.key()) && !JOB_HEADERS.contains(header.key()))
                .forEach(ordered::add);
        headers = List.copyOf(ordered);
        key = key == null && !jobId.isEmpty() ? UTF_8.encode(jobId) : key;
    }

    /** Describes a schedule without a start. */
    public ScheduleEntry(
            String topic,
            String name,
            Repeat repeat,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            List<RecordHeader> headers,
            @Nullable Integer partition,
            boolean skipIfOpen,
            @Nullable Boolean paused) {
        this(topic, name, repeat, key, value, headers, partition, skipIfOpen, paused, 0);
    }

    /** Describes a schedule that exists. */
    public static ScheduleEntry existing(String topic, ScheduleService.Stored stored) {
        Record record = RecordBatch.at(stored.batch(), stored.batch().position())
                .records()
                .iterator()
                .next();
        return new ScheduleEntry(
                topic,
                stored.name(),
                BrokerHeaders.of(record.headers()).repeat().orElseThrow(),
                record.key(),
                record.value(),
                record.headers(),
                stored.partition(),
                stored.skipIfOpen(),
                stored.paused(),
                stored.startMs());
    }

    /** Returns the headers for those of the two texts that are not empty. */
    static List<RecordHeader> jobHeaders(String jobId, String jobType) {
        List<RecordHeader> headers = new ArrayList<>();
        if (!jobId.isEmpty()) {
            headers.add(header(BrokerHeaders.ID, jobId));
        }
        if (!jobType.isEmpty()) {
            headers.add(header(BrokerHeaders.JOB_TYPE, jobType));
        }
        return headers;
    }

    private static RecordHeader header(String name, String text) {
        return new RecordHeader(name, UTF_8.encode(text));
    }

    /** Names are unique only within a topic. */
    String id() {
        return topic + "/" + name;
    }

    String jobId() {
        return RecordHeaders.lastText(headers, BrokerHeaders.ID);
    }

    String jobType() {
        return RecordHeaders.lastText(headers, BrokerHeaders.JOB_TYPE);
    }

    /** Returns the headers of the record that defines this schedule. */
    public List<RecordHeader> headersWithTiming() {
        List<RecordHeader> all = new ArrayList<>(headers);
        if (repeat.everyMs() == 0) {
            all.add(header(BrokerHeaders.ZONE, repeat.zone()));
            all.add(header(BrokerHeaders.CRON, repeat.cron()));
        } else {
            all.add(header(BrokerHeaders.EVERY, Long.toString(repeat.everyMs())));
        }
        if (startMs != 0) {
            all.add(header(BrokerHeaders.DELIVER_AT, Long.toString(startMs)));
        }
        return all;
    }

    /** Returns the record that defines this schedule, as {@link io.gq.core.service.ScheduleService#put} takes it. */
    public ByteBuffer batch() {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
        batch.append(0, key, value, headersWithTiming());
        return batch.build();
    }

    /** Returns the partition that receives the firings in a topic with this many partitions. */
    public int partitionIn(int partitions) {
        return partition != null
                ? partition
                : Murmur2.partition(Objects.requireNonNullElse(key, UTF_8.encode(name)), partitions);
    }

    ScheduleEntry withPartition(@Nullable Integer number) {
        return new ScheduleEntry(topic, name, repeat, key, value, headers, number, skipIfOpen, paused, startMs);
    }

    ScheduleEntry withPaused(@Nullable Boolean state) {
        return new ScheduleEntry(topic, name, repeat, key, value, headers, partition, skipIfOpen, state, startMs);
    }

    ScheduleEntry withStart(long timeMs) {
        return new ScheduleEntry(topic, name, repeat, key, value, headers, partition, skipIfOpen, paused, timeMs);
    }

    /** Returns the equivalent schedule whose start, if any, is in the future. A broker would fire one with a past start immediately. */
    ScheduleEntry after(Instant now) {
        long nowMs = now.toEpochMilli();
        if (startMs == 0 || startMs > nowMs) {
            return this;
        }
        return withStart(repeat.everyMs() == 0 ? 0 : repeat.firstMs(startMs, nowMs) + repeat.everyMs());
    }
}
