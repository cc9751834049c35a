package io.gq.partition.leader.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.DelayedRecords.Delayed;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.Repeat;
import io.gq.core.service.ScheduleService.Status;
import io.gq.partition.state.delay.DelayEntry;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.table.Encoder;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A validated request to create or replace a named schedule. */
record ScheduleDefinition(DelayEntry.Named named, Delayed first) {

    private static final int NAME_MAX = 200;
    private static final long NOT_SET = -1;
    private static final long CRON_STEP_MS = 60_000;

    /** @throws BrokerException INVALID_REQUEST or MESSAGE_TOO_LARGE; NOT_READY if the brokers agree on no time */
    static ScheduleDefinition of(
            String name, int partition, ByteBuffer batch, boolean skipIfOpen, DelayedDispatcher.Outside outside) {
        checkName(name);
        RecordBatches.checkProduced(batch, Repeat.BYTES_MAX);
        RecordBatch header = RecordBatch.at(batch, batch.position());
        if (header.recordsCount() != 1 || header.compression() != Compression.NONE) {
            throw new BrokerException(ErrorCode.INVALID_REQUEST, "A schedule must be one uncompressed record.");
        }
        Delayed first = TimedBatch.of(batch, outside.now().get(), outside.calendar())
                .map(timed ->
                        DelayedRecords.in(RecordBatch.at(timed.batches(), 0)).get(0))
                .filter(delayed -> delayed.repeat().isPresent())
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_REQUEST, "A schedule needs a cron expression or an interval."));
        Repeat repeat = first.repeat().orElseThrow();
        BrokerHeaders options =
                BrokerHeaders.of(header.records().iterator().next().headers());
        if (skipIfOpen && options.id().isEmpty()) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "Only a schedule of jobs can skip a firing while the last job is open.");
        }
        UUID timing = timing(
                repeat,
                options.deliverAtMs().orElse(NOT_SET),
                options.deliverAfterMs().orElse(NOT_SET));
        return new ScheduleDefinition(
                new DelayEntry.Named(name, partition, timing, 0, 0, Status.NONE.skipIfOpen(skipIfOpen), 0), first);
    }

    private static UUID timing(Repeat repeat, long deliverAtMs, long deliverAfterMs) {
        return UUID.nameUUIDFromBytes(new Encoder()
                .text(repeat.cron())
                .text(repeat.everyMs() == 0 ? repeat.zone() : "")
                .i64(repeat.everyMs())
                .i64(deliverAtMs)
                .i64(deliverAfterMs)
                .toArray());
    }

    /**
     * Returns the next regular firing if the schedule's start determines it, and otherwise 0. Only a hash of the start is stored. It sets
     * the phase of an interval for ever, but only the first firing of a cron expression.
     */
    static long startMs(DelayEntry entry, DelayEntry.Named named, Repeat repeat) {
        if (named.timing().equals(timing(repeat, NOT_SET, NOT_SET))) {
            return 0;
        }
        // While a firing awaits its confirmation, the entry's due time is that of the next attempt.
        long dueMs = named.sequence() != 0 ? named.firingMs() : entry.dueMs();
        long regularMs = named.regularMs() != 0 ? named.regularMs() : dueMs;
        boolean followsCron = repeat.everyMs() == 0
                && regularMs % CRON_STEP_MS == 0
                && !named.timing().equals(timing(repeat, regularMs, NOT_SET));
        return followsCron ? 0 : regularMs;
    }

    static void checkName(String name) {
        if (name.isBlank() || name.length() > NAME_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "A schedule's name must have 1 to " + NAME_MAX + " printable characters.");
        }
    }

    /** Whether another definition's record has the same job id and key, or is no job either. */
    boolean hasJobOf(Record other) {
        String id = RecordHeaders.lastText(first.record().headers(), BrokerHeaders.ID);
        return id.equals(RecordHeaders.lastText(other.headers(), BrokerHeaders.ID))
                && (id.isEmpty() || Objects.equals(first.record().key(), other.key()));
    }

    /**
     * Returns the schedule's entry. A replacement keeps the id and a pause, and also the next firing if the timing is the same.
     *
     * @param sameJob whether the last firing is kept too, from which the id of the last job is derived
     */
    DelayEntry entry(@Nullable DelayEntry replaced, boolean sameJob) {
        DelayEntry entry = new DelayEntry(
                replaced == null ? DelayEntry.UNASSIGNED : replaced.id(),
                first.dueMs(),
                DelayDraft.bytesOf(first.record()),
                Compression.NONE,
                true,
                null,
                named);
        DelayEntry.Named before = replaced == null ? null : replaced.named();
        if (replaced == null || before == null) {
            return entry;
        }
        Status status = sameJob
                ? before.status().skipIfOpen(named.status().skipIfOpen())
                : named.status().paused(before.status().paused());
        if (!before.timing().equals(named.timing())) {
            if (before.sequence() != 0 && status.skipIfOpen()) {
                // Without the outcome of that firing, the next one would not know which job to wait for.
                throw new BrokerException(ErrorCode.NOT_READY, "The schedule is firing; try again.");
            }
            return ScheduleTiming.waiting(entry, named, status, first.dueMs());
        }
        if (before.sequence() != 0 && before.partition() != named.partition()) {
            // Only the old partition knows whether that firing has arrived.
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "The schedule is firing into partition " + before.partition() + "; try again.");
        }
        return entry.rescheduled(
                replaced.dueMs(),
                named.firing(before.sequence(), before.firingMs()).with(status, before.regularMs()));
    }
}
