package io.gq.cli.records;

import io.gq.cli.support.UsageException;
import io.gq.client.consumer.Consumer;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Where {@code gq consume} begins, in each partition. */
@FunctionalInterface
interface Start {

    Pattern NUMBER = Pattern.compile("-?\\d{1,18}");

    /** Goes there. Ends of partitions are looked up at the level. */
    void seek(Consumer consumer, List<TopicPartition> partitions, ReadLevel level);

    /** Where the consumer begins by itself. */
    static Start asConsumer() {
        return (consumer, partitions, level) -> {};
    }

    static Start atTime(long timeMs) {
        return (consumer, partitions, level) -> consumer.seekToTime(partitions, timeMs);
    }

    /** @param text an offset, or with a minus sign how many records from the end */
    static Start at(String text) {
        if (!NUMBER.matcher(text).matches()) {
            throw new UsageException(
                    "--offset: '" + text + "' (expected: a number, -N for the last N records, start or end)");
        }
        long offset = Long.parseLong(text);
        return text.startsWith("-")
                ? (consumer, partitions, level) -> seekToLast(-offset, consumer, partitions, level)
                : (consumer, partitions, level) -> seekTo(offset, consumer, partitions, level);
    }

    private static void seekToLast(long records, Consumer consumer, List<TopicPartition> partitions, ReadLevel level) {
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
        consumer.endOffsets(partitions, level)
                .forEach((tp, end) -> consumer.seek(tp, Math.max(starts.getOrDefault(tp, 0L), end - records)));
    }

    /** An offset that no partition has reached is a slip; retention may have passed any. */
    private static void seekTo(long offset, Consumer consumer, List<TopicPartition> partitions, ReadLevel level) {
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, level);
        long last = Collections.max(ends.values());
        if (offset > last) {
            long first = Collections.min(consumer.beginningOffsets(partitions).values());
            throw new UsageException("--offset: " + offset + " (expected: " + first + " to " + last + ")");
        }
        ends.forEach((tp, end) -> consumer.seek(tp, Math.min(offset, end)));
    }
}
