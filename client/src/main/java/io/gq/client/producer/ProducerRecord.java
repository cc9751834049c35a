package io.gq.client.producer;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record to send. {@link Producer#send} copies the remaining bytes of the key, value and header buffers without
 * changing their positions. Methods that set an option return a new record.
 *
 * @param partition the target partition; if empty, the key's hash selects it, and records without a key are spread over
 *     the partitions batch by batch
 * @param timestampMs the timestamp in epoch milliseconds; if empty, the time of the send
 * @param deliveryTimeout overrides the producer's delivery timeout if present
 */
public record ProducerRecord(
        String topic,
        OptionalInt partition,
        OptionalLong timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers,
        Optional<Duration> deliveryTimeout) {

    private static final List<Duration> LEVELS = Stream.of(
                    Stream.of(1, 5, 10, 30).map(Duration::ofSeconds),
                    IntStream.rangeClosed(1, 10).mapToObj(Duration::ofMinutes),
                    Stream.of(20, 30, 60, 120).map(Duration::ofMinutes))
            .flatMap(steps -> steps)
            .toList();

    public ProducerRecord {
        headers = List.copyOf(headers);
        if (partition.isPresent() && partition.getAsInt() < 0) {
            throw new IllegalArgumentException("partition: " + partition.getAsInt() + " (expected: >= 0)");
        }
        if (timestampMs.isPresent() && timestampMs.getAsLong() < 0) {
            throw new IllegalArgumentException("timestampMs: " + timestampMs.getAsLong() + " (expected: >= 0)");
        }
        if (deliveryTimeout.isPresent()
                && (deliveryTimeout.get().isZero() || deliveryTimeout.get().isNegative())) {
            throw new IllegalArgumentException("deliveryTimeout: " + deliveryTimeout.get() + " (expected: > 0)");
        }
    }

    /** Creates a record without a key. */
    public static ProducerRecord of(String topic, byte[] value) {
        return of(topic, null, ByteBuffer.wrap(value));
    }

    /**
     * Creates a record with an optional key and value.
     *
     * @param value the value, or null for a tombstone, which by convention marks the key as deleted
     */
    public static ProducerRecord of(String topic, byte @Nullable [] key, byte @Nullable [] value) {
        return of(topic, key == null ? null : ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value));
    }

    public static ProducerRecord of(String topic, @Nullable ByteBuffer key, @Nullable ByteBuffer value) {
        return new ProducerRecord(
                topic, OptionalInt.empty(), OptionalLong.empty(), key, value, List.of(), Optional.empty());
    }

    /** Creates a record with a UTF-8 value and no key. */
    public static ProducerRecord ofText(String topic, String value) {
        return of(topic, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates a record with a UTF-8 key and value. */
    public static ProducerRecord ofText(String topic, String key, String value) {
        return of(topic, key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
    }

    public ProducerRecord toPartition(int number) {
        return new ProducerRecord(topic, OptionalInt.of(number), timestampMs, key, value, headers, deliveryTimeout);
    }

    public ProducerRecord at(long newTimestampMs) {
        return new ProducerRecord(
                topic, partition, OptionalLong.of(newTimestampMs), key, value, headers, deliveryTimeout);
    }

    /** Returns a copy with an additional header. */
    public ProducerRecord header(String name, byte[] content) {
        List<RecordHeader> more = new ArrayList<>(headers);
        more.add(new RecordHeader(name, ByteBuffer.wrap(content)));
        return new ProducerRecord(topic, partition, timestampMs, key, value, more, deliveryTimeout);
    }

    /** Returns a copy with an additional header, encoded as UTF-8. */
    public ProducerRecord header(String name, String text) {
        return header(name, text.getBytes(StandardCharsets.UTF_8));
    }

    public ProducerRecord within(Duration timeout) {
        return new ProducerRecord(topic, partition, timestampMs, key, value, headers, Optional.of(timeout));
    }

    /**
     * Delays delivery to consumers and queues until the given time, at most 366 days ahead. A time in the past delivers
     * the record immediately.
     */
    public ProducerRecord deliverAt(Instant time) {
        return asking(BrokerHeaders.DELIVER_AT, time.toEpochMilli());
    }

    /** Delays delivery to consumers and queues by up to 366 days, counted from when the broker receives the record. */
    public ProducerRecord deliverAfter(Duration delay) {
        return asking(BrokerHeaders.DELIVER_AFTER, delay.toMillis());
    }

    /**
     * Like {@link #deliverAfter}, with a predefined delay.
     *
     * @param level 1 to 18: 1 s, 5 s, 10 s, 30 s, 1 to 10 minutes, 20 minutes, 30 minutes, 1 hour, 2 hours
     */
    public ProducerRecord delayLevel(int level) {
        if (level < 1 || level > LEVELS.size()) {
            throw new IllegalArgumentException("level: " + level + " (expected: 1 to " + LEVELS.size() + ")");
        }
        return deliverAfter(LEVELS.get(level - 1));
    }

    /**
     * Delivers the record repeatedly, starting after one period. Missed occurrences are not replayed.
     *
     * @param period the interval, at least one second
     */
    public ProducerRecord every(Duration period) {
        return asking(BrokerHeaders.EVERY, period.toMillis());
    }

    /**
     * Delivers the record repeatedly on a cron schedule. A fixed local time skipped by a daylight saving change fires
     * right after the gap, and one that occurs twice fires once. Missed occurrences are not replayed.
     *
     * @param expression minute, hour, day, month and weekday, such as {@code 0 3 * * 1-5}
     */
    public ProducerRecord cron(String expression, ZoneId zone) {
        return asking(BrokerHeaders.ZONE, zone.getId()).asking(BrokerHeaders.CRON, expression);
    }

    /** Sets a time to live, counted from the record's timestamp. Queues dead-letter the record once it has expired. */
    public ProducerRecord timeToLive(Duration time) {
        return asking(BrokerHeaders.TIME_TO_LIVE, time.toMillis());
    }

    /** Sets the priority, from 0 (the default) to 9. Priority queues deliver higher priorities first. */
    public ProducerRecord priority(int level) {
        return asking(BrokerHeaders.PRIORITY, level);
    }

    /** Overrides the number of failed attempts after which a queue dead-letters this record. */
    public ProducerRecord attemptsMax(int attempts) {
        return asking(BrokerHeaders.ATTEMPTS_MAX, attempts);
    }

    /** Overrides a queue's retry backoff with one delay per failure. The last delay applies to all further failures. */
    public ProducerRecord retryAfter(Duration... delays) {
        return asking(
                BrokerHeaders.RETRY,
                Stream.of(delays).map(delay -> Long.toString(delay.toMillis())).collect(Collectors.joining(",")));
    }

    private ProducerRecord asking(String name, Object value) {
        ProducerRecord asking = header(name, value.toString());
        BrokerHeaders unused = BrokerHeaders.of(asking.headers()); // refuses what no broker takes
        return asking;
    }
}
