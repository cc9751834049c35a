package io.gq.partition.state.delay;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BatchHeaders;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Debounce;
import io.gq.core.record.DecodeGate;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.InvalidRecordsException;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.RecordLimits;
import io.gq.core.record.Repeat;
import io.gq.partition.state.content.RecordIds;
import io.gq.partition.state.producer.AppendedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A producer's batch as the log takes it if some of its records are to be read later. They keep their places, so that the producer's numbers go on; if
 * others of the batch do not wait, it becomes several.
 *
 * @param batches end to end
 * @param delayed of these, with offsets counted from the first record
 * @param ids of the records, except schedules: only their firings are jobs. At most one more than {@link RecordIds#MAX}
 * @param seals whether one of the records is the completion job of a batch of jobs
 */
public record TimedBatch(
        ByteBuffer batches, List<DelayedBatch> delayed, List<RecordIds.Id> ids, Recurring recurring, boolean seals) {

    /** Which schedules the batch creates. */
    public enum Recurring {
        NONE,
        RECORDS,
        /** At least one has an id, which needs feature level 3. */
        JOBS
    }

    public TimedBatch {
        delayed = List.copyOf(delayed);
        ids = List.copyOf(ids);
    }

    public TimedBatch(ByteBuffer batches, List<DelayedBatch> delayed, List<RecordIds.Id> ids, Recurring recurring) {
        this(batches, delayed, ids, recurring, false);
    }

    private static final int REPEATED_MAX = 2_000;

    /** Every run becomes a batch, and all of them share one entry. */
    private static final int RUNS_MAX = BatchLimit.STANDARD.producedBytesMax() / RecordBatch.HEADER_BYTES;

    /** Records that follow each other and all wait, or all do not. */
    private static final class Run {
        private final int from;
        private int to;
        /** Of a record that is to come again: its first time is written into it. */
        private boolean changed;

        private boolean seals;
        private final boolean waits;
        private long dueMs = Long.MAX_VALUE;

        Run(int from, boolean waits) {
            this.from = from;
            this.waits = waits;
        }
    }

    /**
     * Looks at what the records of a checked batch ask for.
     *
     * @param batch position to limit
     * @param now the time by which delays go; empty while no clock is to be believed
     * @param calendar for records that come again and again
     * @return empty if none of them waits
     * @throws BrokerException INVALID_REQUEST where a record asks for what does not exist; NOT_READY where one is to wait and there is no time
     */
    public static Optional<TimedBatch> of(ByteBuffer batch, OptionalLong now, Repeat.Calendar calendar) {
        return DecodeGate.call(() -> split(batch, now, calendar));
    }

    private static Optional<TimedBatch> split(ByteBuffer batch, OptionalLong now, Repeat.Calendar calendar) {
        RecordBatch header = RecordBatch.at(batch, batch.position());
        DecodedBatch records = DecodedBatch.of(header);
        Map<Integer, Long> firstFirings = new HashMap<>();
        List<Run> runs = runs(header, records, firstFirings, now, calendar);
        if (runs.stream().noneMatch(run -> run.waits)) {
            return Optional.empty();
        }
        List<ByteBuffer> parts = new ArrayList<>();
        List<DelayedBatch> delayed = new ArrayList<>();
        List<RecordIds.Id> ids = new ArrayList<>();
        Recurring recurring = runs.stream().anyMatch(run -> run.changed) ? Recurring.RECORDS : Recurring.NONE;
        for (Run run : runs) {
            Stream<Record> ofRun = IntStream.range(run.from, run.to)
                    .mapToObj(i ->
                            firstFirings.containsKey(i) ? dated(records.get(i), firstFirings.get(i)) : records.get(i));
            ByteBuffer part = runs.size() == 1 && !run.changed ? batch : part(header, ofRun, run.from);
            if (run.changed && part.remaining() > Repeat.BYTES_MAX) {
                throw new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "recurring records: " + part.remaining() + " bytes (expected: <= " + Repeat.BYTES_MAX + ")");
            }
            if (run.changed && run.to - run.from > REPEATED_MAX) {
                throw tooManyRecurring(run.to - run.from);
            }
            parts.add(run.waits ? DelayedRecords.wrap(part, now.orElseThrow()) : part);
            if (run.waits) {
                delayed.add(new DelayedBatch(run.dueMs, run.from, run.to - run.from));
            }
            for (int i = run.from; i < run.to; i++) {
                if (firstFirings.containsKey(i)) {
                    recurring =
                            BrokerHeaders.of(records.get(i).headers()).id().isPresent() ? Recurring.JOBS : recurring;
                } else if (ids.size() <= RecordIds.MAX) {
                    RecordIds.add(i, records.get(i), ids);
                }
            }
        }
        return Optional.of(new TimedBatch(
                join(parts), delayed, ids, recurring, runs.stream().anyMatch(run -> run.seals)));
    }

    /** A delayed record must still fit into a batch when the broker has recompressed it. */
    private static void checkDeliverable(RecordBatch batch, Record record, int number) {
        int bytesMax = BatchLimit.fitting(batch.sizeInBytes()).producedBytesMax();
        if (RecordBatchBuilder.recordBytesMax(record.key(), record.value(), record.headers()) > bytesMax) {
            int bytes = part(batch, Stream.of(record), 0).remaining();
            if (bytes > bytesMax) {
                throw new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "delayed record " + number + ": " + bytes + " bytes when recompressed (expected: <= " + bytesMax
                                + ")");
            }
        }
    }

    private static BrokerException tooManyRecurring(int count) {
        return new BrokerException(
                ErrorCode.MESSAGE_TOO_LARGE,
                "recurring records: " + count + " in a batch (expected: <= " + REPEATED_MAX + ")");
    }

    /** @param firstFirings receives the due time of each recurring record, by its index */
    private static List<Run> runs(
            RecordBatch batch,
            List<Record> records,
            Map<Integer, Long> firstFirings,
            OptionalLong now,
            Repeat.Calendar calendar) {
        List<Run> runs = new ArrayList<>();
        int number = 0;
        for (Record record : records) {
            BrokerHeaders asked = asked(record, number);
            boolean seals = seals(record, asked, number);
            long dueMs = asked.delayed() ? dueMs(asked, seals, now, calendar, number) : Long.MIN_VALUE;
            boolean waits = asked.repeat().isPresent() || (asked.delayed() && dueMs > now.orElseThrow());
            if (waits) {
                checkDeliverable(batch, record, number);
            }
            if (runs.isEmpty() || runs.get(runs.size() - 1).waits != waits) {
                runs.add(new Run(number, waits));
            }
            if (runs.size() > RUNS_MAX) {
                throw new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "The batch mixes too many delayed and immediate records; send them in separate batches.");
            }
            Run run = runs.get(runs.size() - 1);
            run.to = number + 1;
            if (asked.repeat().isPresent()) {
                firstFirings.put(number, dueMs);
            }
            if (firstFirings.size() > REPEATED_MAX) {
                throw tooManyRecurring(firstFirings.size());
            }
            run.seals |= seals;
            run.changed |= asked.repeat().isPresent();
            run.dueMs = Math.min(run.dueMs, dueMs);
            number++;
        }
        return runs;
    }

    private static BrokerHeaders asked(Record record, int number) {
        try {
            return BrokerHeaders.of(record.headers());
        } catch (IllegalArgumentException e) {
            throw new InvalidRecordsException(ErrorCode.INVALID_REQUEST, number, String.valueOf(e.getMessage()), e);
        }
    }

    private static boolean seals(Record record, BrokerHeaders asked, int number) {
        try {
            Debounce.check(record, asked);
            return BatchHeaders.check(record, asked);
        } catch (IllegalArgumentException e) {
            throw new InvalidRecordsException(ErrorCode.INVALID_REQUEST, number, String.valueOf(e.getMessage()), e);
        }
    }

    private static Record dated(Record record, long dueMs) {
        return new Record(
                record.offset(),
                record.timestampMs(),
                record.key(),
                record.value(),
                DelayedRecords.until(dueMs, record.headers()));
    }

    private static long dueMs(
            BrokerHeaders asked, boolean seals, OptionalLong now, Repeat.Calendar calendar, int number) {
        if (now.isEmpty()) {
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "record " + number + ", delay: the leader's clock does not agree with a majority of brokers"
                            + " (expected: clocks that are right)");
        }
        long dueMs = firstMs(asked, now.getAsLong(), calendar, number);
        if (!seals && asked.deliverAtMs().isPresent() && dueMs - now.getAsLong() > BrokerHeaders.TIME_MS_MAX) {
            throw new InvalidRecordsException(
                    ErrorCode.INVALID_REQUEST,
                    number,
                    "header " + BrokerHeaders.DELIVER_AT + ": " + dueMs
                            + " (expected: within a year, at most "
                            + (now.getAsLong() + BrokerHeaders.TIME_MS_MAX) + ")",
                    null);
        }
        return dueMs;
    }

    private static long firstMs(BrokerHeaders asked, long nowMs, Repeat.Calendar calendar, int number) {
        boolean dated =
                asked.deliverAtMs().isPresent() || asked.deliverAfterMs().isPresent();
        if (asked.repeat().isEmpty()) {
            return asked.dueMs(nowMs);
        }
        try {
            long firstMs = asked.repeat().get().nextMs(nowMs, nowMs, calendar); // also checks it
            return dated ? asked.repeat().get().firstMs(asked.dueMs(nowMs), nowMs) : firstMs;
        } catch (IllegalArgumentException e) {
            throw new InvalidRecordsException(ErrorCode.INVALID_REQUEST, number, String.valueOf(e.getMessage()), e);
        }
    }

    /** Some of the records as a batch that carries on the producer's numbers. */
    private static ByteBuffer part(RecordBatch whole, Stream<Record> records, int before) {
        RecordBatchBuilder builder = new RecordBatchBuilder(whole.compression(), RecordBatch.HEADER_BYTES);
        RecordLimits limits = RecordLimits.DEFAULT;
        records.forEachOrdered(record -> {
            if (record.headers().size() > RecordHeaders.COUNT_MAX
                    || !builder.hasRoomFor(
                            record.key(), record.value(), record.headers(), limits.decompressedBytesMax())) {
                throw new BrokerException(
                        ErrorCode.MESSAGE_TOO_LARGE,
                        "The batch would be too large to decode after its delay; send smaller records or batches.");
            }
            builder.append(Math.max(0, record.timestampMs()), record.key(), record.value(), record.headers());
        });
        if (whole.hasProducerId()) {
            builder.producer(
                    whole.producerId(),
                    whole.producerEpoch(),
                    AppendedBatch.lastSequence(whole.baseSequence(), before + 1));
        }
        return builder.build();
    }

    private static ByteBuffer join(List<ByteBuffer> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> all.put(part.duplicate()));
        return all.flip();
    }
}
