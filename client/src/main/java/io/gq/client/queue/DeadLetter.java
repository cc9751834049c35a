package io.gq.client.queue;

import io.gq.core.TopicPartition;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A record that a queue has given up on.
 *
 * @param timestampMs the record's timestamp
 * @param source the partition in which the record died
 * @param offset the record's offset in that partition
 * @param cause the cause of the last failure
 * @param history the most recent failures, oldest first, each starting a line
 * @param jobId empty if the record is not a job
 * @param value null if the record has none or payloads were not requested
 * @param truncated whether the key and value were cut short to fit a response; the dead-letter topic has them in full
 */
public record DeadLetter(
        Id id,
        long timestampMs,
        TopicPartition source,
        long offset,
        int attempts,
        String cause,
        String history,
        String jobId,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers,
        boolean truncated) {

    /** A position in the dead-letter topic, written as {@code PARTITION-OFFSET}. */
    public record Id(int partition, long offset) implements Comparable<Id> {

        private static final Pattern TEXT = Pattern.compile("([0-9]{1,9})-([0-9]{1,18})");

        /** @throws IllegalArgumentException if the text is not of the form {@code PARTITION-OFFSET} */
        public static Id parse(String text) {
            Matcher match = TEXT.matcher(text);
            if (!match.matches()) {
                throw new IllegalArgumentException("ID: " + text + " (expected: PARTITION-OFFSET, such as 0-17)");
            }
            return new Id(Integer.parseInt(match.group(1)), Long.parseLong(match.group(2)));
        }

        @Override
        public int compareTo(Id other) {
            return partition == other.partition
                    ? Long.compare(offset, other.offset)
                    : Integer.compare(partition, other.partition);
        }

        @Override
        public String toString() {
            return partition + "-" + offset;
        }
    }

    public DeadLetter {
        headers = List.copyOf(headers);
    }

    /** Returns the key decoded as UTF-8, or the empty string. */
    public String keyText() {
        return text(key);
    }

    /** Returns the value decoded as UTF-8, or the empty string. */
    public String valueText() {
        return text(value);
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? ""
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }
}
