package io.gq.broker.letters;

import static io.gq.core.record.RecordHeaders.lastText;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.Letter;
import io.gq.core.queue.LetterId;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BatchLimit;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.CorruptBatchException;
import io.gq.core.record.Debounce;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.core.record.RecordHeaders;
import io.gq.core.record.RecordLimits;
import io.gq.partition.leader.queue.DeadLetter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a dead letter: a batch that holds the original record, with {@code gq-dead-*} headers after its own.
 *
 * <p>Brokers accept batches without decoding them, so a record may be undecodable, or compressed better than the broker can compress it.
 * Its letter then carries the entire original batch as the value, marked by {@code gq-dead-batch}. That always fits.
 */
final class LetterFormat {

    private static final String QUEUE = "gq-dead-queue";
    private static final String TOPIC = "gq-dead-topic";
    private static final String PARTITION = "gq-dead-partition";
    private static final String OFFSET = "gq-dead-offset";
    private static final String ATTEMPTS = "gq-dead-attempts";
    private static final String CAUSE = "gq-dead-cause";
    private static final String HISTORY = "gq-dead-history";
    private static final String BATCH = "gq-dead-batch";

    /** A redriven record is due immediately and must neither expire again nor supersede a newer job. */
    private static final Set<String> DROPPED_ON_REDRIVE = Set.of(
            BrokerHeaders.TIME_TO_LIVE,
            BrokerHeaders.DELIVER_AT,
            BrokerHeaders.DELIVER_AFTER,
            BrokerHeaders.REDRIVEN,
            Debounce.WAIT,
            Debounce.MAX);

    /** For the cause and the history together. At three bytes per character, this leaves room for the other headers in the 32 KB that the appender reserves. */
    private static final int TEXT_CHARS_MAX = 8_500;

    private static final int COMPRESSED_BYTES_MIN = 256 << 10;

    private LetterFormat() {}

    /**
     * @param record null if it cannot be decoded
     * @param original the batch that holds it
     */
    static ByteBuffer encode(LetterSource source, DeadLetter dead, @Nullable Record record, ByteBuffer original) {
        List<Attempt> history = dead.history();
        String cause = history.isEmpty() ? "" : history.get(history.size() - 1).text();
        String lines = history.stream().map(LetterFormat::line).collect(Collectors.joining("\n"));
        List<RecordHeader> added = List.of(
                header(QUEUE, source.queue()),
                header(TOPIC, source.topic()),
                header(PARTITION, Integer.toString(source.partition())),
                header(OFFSET, Long.toString(dead.offset())),
                header(ATTEMPTS, Integer.toString(dead.attempts())),
                header(CAUSE, cause),
                header(
                        HISTORY,
                        lines.substring(Math.max(
                                0,
                                lines.length() - (TEXT_CHARS_MAX - Math.max(Settlement.TEXT_MAX, cause.length()))))));
        ByteBuffer letter = record == null
                ? null
                : batch(
                        record,
                        RecordHeaders.edit(record.headers(), header -> false, added),
                        BatchLimit.fitting(original.remaining()));
        if (letter != null) {
            return letter;
        }
        RecordBatchBuilder wrapper = new RecordBatchBuilder(Compression.NONE, original.remaining());
        wrapper.append(
                Math.max(0, RecordBatch.at(original, 0).maxTimestamp()),
                null,
                original,
                RecordHeaders.edit(added, header -> false, List.of(header(BATCH, "true"))));
        return wrapper.build();
    }

    private static String line(Attempt attempt) {
        return Instant.ofEpochMilli(attempt.endedMs()) + " "
                + (attempt.worker().isEmpty() ? "" : attempt.worker() + ": ") + attempt.text();
    }

    /**
     * A decoded letter.
     *
     * @param original the batch that the letter carries in place of its record, if any
     * @param readable false if the record cannot be decoded; the letter then shows the batch as its value
     * @param limit for the redriven record
     */
    record Decoded(Letter letter, @Nullable ByteBuffer original, boolean readable, BatchLimit limit) {}

    /** Returns null if the batch is not a dead letter; any producer may write to the topic. */
    static @Nullable Decoded decode(LetterId id, ByteString batch) {
        Record stored = find(batch.asReadOnlyByteBuffer().slice(), id.offset());
        if (stored == null) {
            return null;
        }
        List<RecordHeader> headers = stored.headers();
        // A record from a queue over a dead-letter topic has several sets of these headers.
        int own = RecordHeaders.lastIndex(headers, QUEUE);
        if (own < 0) {
            return null;
        }
        List<RecordHeader> added = headers.subList(own, headers.size());
        try {
            long offset = Long.parseLong(lastText(added, OFFSET));
            ByteBuffer original = lastText(added, BATCH).isEmpty() || stored.value() == null
                    ? null
                    : stored.value().slice();
            Record unwrapped = original == null ? null : find(original, offset);
            Record record = unwrapped != null
                    ? unwrapped
                    : new Record(offset, stored.timestampMs(), stored.key(), stored.value(), headers.subList(0, own));
            Letter letter = new Letter(
                    id,
                    lastText(added, QUEUE),
                    lastText(added, TOPIC),
                    Integer.parseInt(lastText(added, PARTITION)),
                    record,
                    lastText(record.headers(), BrokerHeaders.ID),
                    Integer.parseInt(lastText(added, ATTEMPTS)),
                    lastText(added, CAUSE),
                    lastText(added, HISTORY),
                    false);
            return offset < 0
                    ? null
                    : new Decoded(
                            letter, original, original == null || unwrapped != null, BatchLimit.fitting(batch.size()));
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static @Nullable Record find(ByteBuffer batch, long offset) {
        if (batch.remaining() < RecordBatch.HEADER_BYTES) {
            return null;
        }
        try {
            for (Record record : RecordBatch.at(batch, 0).records()) {
                if (record.offset() == offset) {
                    return record;
                }
            }
            return null;
        } catch (CorruptBatchException e) {
            return null;
        }
    }

    /**
     * The batch that returns a letter to its queue.
     *
     * @throws BrokerException CORRUPT_BATCH or MESSAGE_TOO_LARGE if the letter cannot be redriven
     */
    static ByteBuffer redriven(Decoded decoded, String deadLetterTopic) {
        Letter letter = decoded.letter();
        String id = letter.id().partition() + "-" + letter.id().offset();
        if (!decoded.readable()) {
            throw new BrokerException(
                    ErrorCode.CORRUPT_BATCH,
                    "Dead letter " + id + " holds a record that cannot be decoded; discard it.");
        }
        ByteBuffer batch = batch(
                letter.record(),
                RecordHeaders.edit(
                        letter.record().headers(),
                        header -> DROPPED_ON_REDRIVE.contains(header.key()),
                        List.of(header(BrokerHeaders.REDRIVEN, deadLetterTopic + " " + id))),
                decoded.limit());
        if (batch != null) {
            return batch;
        }
        ByteBuffer original = decoded.original();
        if (original == null || RecordBatch.at(original, 0).lastOffsetDelta() != 0) {
            throw new BrokerException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "Dead letter " + id + " is too large to redrive; read it from topic '" + deadLetterTopic + "'.");
        }
        ByteBuffer copy = copy(original, original.remaining());
        RecordBatch.at(copy, 0).assign(0, RecordBatch.NO_LEADER_EPOCH);
        RecordBatches.stampProducer(
                copy, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return copy;
    }

    /** Returns null if the batch would be too large to append or to decode. */
    private static @Nullable ByteBuffer batch(Record record, List<RecordHeader> headers, BatchLimit limit) {
        long bytes =
                RecordBatch.HEADER_BYTES + RecordBatchBuilder.recordBytesMax(record.key(), record.value(), headers);
        if (bytes > RecordLimits.DEFAULT.decompressedBytesMax() || headers.size() > RecordHeaders.COUNT_MAX) {
            return null;
        }
        RecordBatchBuilder builder =
                new RecordBatchBuilder(bytes < COMPRESSED_BYTES_MIN ? Compression.NONE : Compression.ZSTD, (int) bytes);
        builder.append(Math.max(0, record.timestampMs()), record.key(), record.value(), headers);
        ByteBuffer batch = builder.build();
        if (batch.remaining() > limit.storedBytesMax()) {
            return null;
        }
        // A compressed batch still occupies an array of the uncompressed size.
        return bytes < COMPRESSED_BYTES_MIN ? batch : copy(batch, batch.remaining());
    }

    /** Copies the first bytes, so that the result does not retain a larger buffer. */
    static ByteBuffer copy(ByteBuffer bytes, int max) {
        byte[] copy = new byte[Math.min(bytes.remaining(), max)];
        bytes.get(bytes.position(), copy);
        return ByteBuffer.wrap(copy);
    }

    private static RecordHeader header(String key, String value) {
        return new RecordHeader(key, ByteBuffer.wrap(value.getBytes(UTF_8)));
    }
}
