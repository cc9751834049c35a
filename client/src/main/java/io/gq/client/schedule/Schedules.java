package io.gq.client.schedule;

import com.google.protobuf.ByteString;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.Pages;
import io.gq.client.internal.QueueCalls;
import io.gq.client.internal.ScheduleCalls;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.record.Compression;
import io.gq.core.record.Murmur2;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService;
import io.gq.proto.v1.CancelByKeyRequest;
import io.gq.proto.v1.CancelByKeyResponse;
import io.gq.proto.v1.CancelScheduledRequest;
import io.gq.proto.v1.ControlScheduleRequest;
import io.gq.proto.v1.DeleteScheduleRequest;
import io.gq.proto.v1.DeliverNowRequest;
import io.gq.proto.v1.ListNamedSchedulesRequest;
import io.gq.proto.v1.ListScheduledRequest;
import io.gq.proto.v1.PutScheduleRequest;
import io.gq.proto.v1.PutScheduleResponse;
import io.gq.proto.v1.ReadNamedSchedulesRequest;
import io.gq.proto.v1.ScheduleControl;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Manages delayed records and schedules. Thread-safe. Calls block, and retry through leader changes for 20 seconds by
 * default. {@link #put}, {@link #delete} and {@link #deliverNow} fail with UNSUPPORTED_VERSION below feature level 3.
 */
public final class Schedules {

    /** The largest page that {@link #list} returns. */
    public static final int PAGE_MAX = 1_000;

    private final ScheduleCalls calls;

    /** Use {@link io.gq.client.GqClient#schedules()} instead. */
    public Schedules(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(20));
    }

    private Schedules(ClientRuntime runtime, Duration timeout) {
        calls = new ScheduleCalls(runtime, timeout);
    }

    /** Returns a copy with another timeout for each request. */
    public Schedules within(Duration limit) {
        return new Schedules(calls.runtime(), limit);
    }

    /**
     * The records that are due next.
     *
     * @param waiting the total number of delayed records and schedules in the topic
     */
    public record Waiting(long waiting, List<Scheduled> next) {}

    /**
     * One page of a list.
     *
     * @param waiting the total number of delayed records and schedules in the topic
     * @param cursor selects the next page; empty if this is the last one
     */
    public record Page(long waiting, List<Scheduled> records, String cursor) {}

    /**
     * A named schedule that was saved. Its partition and offset identify it as in {@link Scheduled}.
     *
     * @param due the time of the next firing
     * @param replaced whether the name already existed, if only from an earlier attempt of the same call
     */
    public record Saved(int partition, long offset, Instant due, boolean replaced) {}

    /** What a schedule of jobs does if the job of its last firing has not ended. */
    public enum Overlap {
        ALLOW,
        /** Skips the firing. Needs feature level 4. */
        SKIP
    }

    /** Returns the first page of {@link #list}. */
    public Waiting next(String topic, int max) {
        Page page = list(topic, "", max);
        return new Waiting(page.waiting(), page.records());
    }

    /**
     * Lists delayed records and schedules by due time. A schedule that fires between two pages can appear on both.
     *
     * @param cursor empty for the first page, then the cursor of the previous page
     * @param max 1 to {@value #PAGE_MAX}; a page of large records may be shorter
     * @throws GqException UNKNOWN_TOPIC
     */
    public Page list(String topic, String cursor, int max) {
        ListScheduledRequest.Builder builder =
                ListScheduledRequest.newBuilder().setTopic(topic).setRecordsMax(max);
        if (!cursor.isEmpty()) {
            builder.setAfter(SchedulePages.position(cursor));
        }
        ListScheduledRequest request = builder.build();
        return SchedulePages.merge(request, calls.list(request));
    }

    /**
     * Creates a named schedule, or atomically replaces the topic's schedule of that name. If the timing is unchanged, so
     * is the next firing, which makes it safe to call this at every deployment.
     *
     * <p>Firings go to the record's partition, else to the current partition of its key, else to one chosen by the name.
     *
     * @param name 1 to 200 characters
     * @param record a record with {@link ProducerRecord#every} or {@link ProducerRecord#cron}, and optionally with
     *     {@link ProducerRecord#deliverAt} for the first firing
     */
    public Saved put(String name, ProducerRecord record) {
        return put(name, record, Overlap.ALLOW);
    }

    /** Works like {@link #put(String, ProducerRecord)}, for a job whose firings may have to wait for each other. */
    public Saved put(String name, ProducerRecord record, Overlap overlap) {
        if (overlap == Overlap.SKIP) {
            // An earlier broker would ignore it.
            new QueueCalls(calls.runtime()).require(Feature.SCHEDULE_STATUS, "Skipping a firing", calls.timeout());
        }

        ByteBuffer placement = Objects.requireNonNullElse(record.key(), StandardCharsets.UTF_8.encode(name));
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE, RecordBatch.HEADER_BYTES);
        batch.append(0, record.key(), record.value(), record.headers());
        if (batch.sizeInBytes() > Repeat.BYTES_MAX) {
            throw new GqException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "schedule: " + batch.sizeInBytes() + " bytes (expected: <= " + Repeat.BYTES_MAX + ")");
        }
        PutScheduleResponse response = calls.put(PutScheduleRequest.newBuilder()
                .setTopic(record.topic())
                .setName(name)
                .setPartition(record.partition()
                        .orElseGet(() -> Murmur2.partition(placement, calls.partitions(record.topic()))))
                .setBatch(ByteString.copyFrom(batch.build()))
                .setSkipIfOpen(overlap == Overlap.SKIP)
                .build());
        return new Saved(
                ScheduleCalls.NAMES_PARTITION,
                response.getOffset(),
                Instant.ofEpochMilli(response.getDueMs()),
                response.getReplaced());
    }

    /** Returns the named schedules of a topic, sorted by name. Pages are fetched as the stream is consumed. Needs brokers of version 0.4.0. */
    public Stream<Scheduled> named(String topic) {
        return new Pages<Scheduled, String>("", from -> {
                    List<Scheduled> page = named(topic, from, PAGE_MAX);
                    return new Pages.Page<>(
                            page,
                            page.size() < PAGE_MAX
                                    ? null
                                    : page.get(PAGE_MAX - 1).name() + '\0');
                })
                .stream();
    }

    /** Like {@link #named}, with the complete record and the partition of each schedule. Needs permission to read the topic. */
    public Stream<ScheduleService.Stored> stored(String topic) {
        return new Pages<ScheduleService.Stored, String>("", from -> storedPage(topic, from)).stream();
    }

    private Pages.Page<ScheduleService.Stored, String> storedPage(String topic, String fromName) {
        ReadNamedSchedulesRequest request = ReadNamedSchedulesRequest.newBuilder()
                .setTopic(topic)
                .setFromName(fromName)
                .build();
        List<ScheduleService.Stored> page = calls.stored(request).getSchedulesList().stream()
                .map(one -> new ScheduleService.Stored(
                        one.getName(),
                        one.getPartition(),
                        ByteBuffer.wrap(one.getBatch().toByteArray()),
                        one.getSkipIfOpen(),
                        one.getPaused(),
                        one.getStartMs()))
                .toList();
        return new Pages.Page<>(
                page, page.isEmpty() ? null : page.get(page.size() - 1).name() + '\0');
    }

    /** Returns a named schedule with its last run, or nothing. Needs brokers of version 0.4.0. */
    public Optional<Scheduled> find(String topic, String name) {
        return named(topic, name, 1).stream()
                .filter(schedule -> schedule.name().equals(name))
                .findFirst();
    }

    private List<Scheduled> named(String topic, String fromName, int max) {
        ListNamedSchedulesRequest request = ListNamedSchedulesRequest.newBuilder()
                .setTopic(topic)
                .setFromName(fromName)
                .setRecordsMax(max)
                .build();
        return calls.named(request).getRecordsList().stream()
                .map(SchedulePages::scheduled)
                .toList();
    }

    /**
     * Stops a named schedule from firing until it is resumed, even if it is replaced meanwhile. A firing that was already due may still arrive.
     * Safe to retry.
     *
     * @throws GqException UNKNOWN_SCHEDULE; UNSUPPORTED_VERSION below feature level 4
     */
    public Scheduled pause(String topic, String name) {
        return control(topic, name, ScheduleControl.SCHEDULE_CONTROL_PAUSE);
    }

    /** Continues with the next regular firing; those that fell into the pause are not made up for. Fails like {@link #pause}. */
    public Scheduled resume(String topic, String name) {
        return control(topic, name, ScheduleControl.SCHEDULE_CONTROL_RESUME);
    }

    /**
     * Fires a named schedule now, even if it is paused, without affecting its regular firings. Returns once the firing was appended or
     * {@linkplain Overlap#SKIP skipped}. Fails like {@link #pause}. After an unknown outcome, check {@link #find} before you retry.
     */
    public Scheduled fire(String topic, String name) {
        return control(topic, name, ScheduleControl.SCHEDULE_CONTROL_FIRE);
    }

    private Scheduled control(String topic, String name, ScheduleControl control) {
        ControlScheduleRequest request = ControlScheduleRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setControl(control)
                .build();
        return SchedulePages.scheduled(calls.control(request).getSchedule());
    }

    /**
     * Deletes a named schedule. A firing that was already due may still arrive.
     *
     * @throws GqException UNKNOWN_SCHEDULE if the topic has no schedule of that name
     */
    public void delete(String topic, String name) {
        calls.delete(
                DeleteScheduleRequest.newBuilder().setTopic(topic).setName(name).build());
    }

    /**
     * Cancels a delayed record or deletes a schedule.
     *
     * @param offset the offset from its acknowledgement or from {@link #list}
     * @throws GqException UNKNOWN_SCHEDULE if it is not waiting
     */
    public void cancel(String topic, int partition, long offset) {
        calls.cancel(CancelScheduledRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(offset)
                .build());
    }

    /**
     * Cancels every delayed record and schedule that has the key, and returns their number. The brokers read all
     * waiting records of the topic to find them. Not atomic, but safe to repeat.
     *
     * @param key an empty key also matches records without a key
     */
    public long cancelByKey(String topic, byte[] key) {
        long cancelled = 0;
        int partitions = calls.partitions(topic);
        try {
            for (int partition = 0; partition < partitions; partition++) {
                CancelByKeyRequest.Builder request = CancelByKeyRequest.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition)
                        .setKey(ByteString.copyFrom(key));
                CancelByKeyResponse response;
                do {
                    response = calls.cancelByKey(request.build());
                    cancelled += response.getCancelled();
                    request.setFromOffset(response.getNextOffset());
                } while (response.hasNextOffset());
            }
            return cancelled;
        } catch (GqException e) {
            if (e.code() != ErrorCode.UNSUPPORTED_VERSION) {
                throw e;
            }
            return cancelled + cancelListed(topic, ByteBuffer.wrap(key));
        }
    }

    /** Brokers of version 0.2 can neither search nor page. */
    private long cancelListed(String topic, ByteBuffer key) {
        Waiting listed = next(topic, PAGE_MAX);
        List<Scheduled> matching = listed.next().stream()
                .filter(record -> record.key() == null ? !key.hasRemaining() : key.equals(record.key()))
                .toList();
        matching.forEach(record -> cancel(topic, record.partition(), record.offset()));
        if (listed.waiting() > listed.next().size()) {
            throw new GqException(
                    ErrorCode.UNSUPPORTED_VERSION,
                    "Cancelled " + matching.size() + " of the next "
                            + listed.next().size() + " records; upgrade the brokers to search all " + listed.waiting()
                            + ".");
        }
        return matching.size();
    }

    /**
     * Delivers a delayed record immediately, and returns once that is committed.
     *
     * @param offset the offset from its acknowledgement or from {@link #list}
     * @throws GqException UNKNOWN_SCHEDULE if it is not waiting; INVALID_REQUEST if it is a schedule
     */
    public void deliverNow(String topic, int partition, long offset) {
        calls.deliverNow(DeliverNowRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(offset)
                .build());
    }
}
