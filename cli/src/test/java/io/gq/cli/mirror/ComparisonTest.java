package io.gq.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.TopicPartition;
import io.gq.core.record.Record;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log is written as {@code offset:key=value ...}; a missing value is a tombstone. */
class ComparisonTest {

    private static final int KEYS_MAX = 4;

    @ParameterizedTest
    @CsvSource({
        "0:a=1 2:b=2, 0:a=1 2:b=3, offset 2 of t-0 differs",
        "0:a=1 2:b=2, 0:a=1 2:b=, offset 2 of t-0 differs",
        "0:a=1 2:b=2, 0:a=1, offset 2 of t-0 is missing in the copy",
        "0:a=1 2:b=2, 0:a=1 3:b=2, offset 2 of t-0 is missing in the copy",
        "0:a=1 2:b=2, 0:a=1 1:x=1 2:b=2, offset 1 of t-0 is in the copy"
    })
    void shouldNameTheFirstDifference(String source, String copy, String message) {
        assertThatThrownBy(() -> compare(log(0, source), log(0, copy), false)).hasMessageContaining(message);
    }

    @Test
    void shouldIgnoreWhatRetentionHasDeletedOnEitherSide() {
        assertThat(compare(log(2, "2:b=2"), log(0, "0:a=1 2:b=2"), false)).isEqualTo(new Comparison.Result(1, false));
        assertThat(compare(log(0, "0:a=1 2:b=2"), log(1, "2:b=2"), false)).isEqualTo(new Comparison.Result(1, false));
        assertThat(compare(log(2, "2:b=2"), log(0, "0:a=1 2:b=2"), true)).isEqualTo(new Comparison.Result(1, false));
    }

    @ParameterizedTest
    @CsvSource({
        "1:b=1 2:a=2, 0:a=1 1:b=1 2:a=2, false",
        "1:b=1, 0:a=1 1:b=1 2:a=, false",
        "1:b=1 2000:a=2, 0:a=1 1:b=1, false",
        "1:b=1, 0:a=1 1:b=1, true",
        "1:b=1, 0:a= 1:b=1 2:a=3, true"
    })
    void shouldAcceptACompactedRecordOnlyIfALaterOneHasItsKey(String source, String copy, boolean missed) {
        assertThat(compare(log(0, source), log(0, copy), true).missedTombstone())
                .isEqualTo(missed);
    }

    @Test
    void shouldFindAnyMissedTombstoneAmongMoreKeysThanFitInMemory() {
        int keys = 10 * KEYS_MAX;
        String old = IntStream.range(0, keys)
                .mapToObj(key -> key + ":k" + key + "=old ")
                .collect(Collectors.joining());
        for (int deleted = -1; deleted < keys; deleted++) {
            int missing = deleted;
            String latest = IntStream.range(0, keys)
                    .filter(key -> key != missing)
                    .mapToObj(key -> (keys + key) + ":k" + key + "=new")
                    .collect(Collectors.joining(" "));

            assertThat(compare(log(0, latest), log(0, old + latest), true).missedTombstone())
                    .isEqualTo(deleted >= 0);
        }
    }

    private static Comparison.Result compare(Comparison.Log source, Comparison.Log copy, boolean compacted) {
        return new Comparison(new TopicPartition("t", 0), source, copy, KEYS_MAX).run(0, 1000, compacted, true);
    }

    private static Comparison.Log log(long start, String text) {
        return new ListLog(
                start,
                Stream.of(text.split(" ", -1))
                        .map(record -> record.split("[:=]", -1))
                        .map(parts ->
                                new Record(Long.parseLong(parts[0]), 0, bytes(parts[1]), bytes(parts[2]), List.of()))
                        .toList());
    }

    private static @Nullable ByteBuffer bytes(String text) {
        return text.isEmpty() ? null : StandardCharsets.UTF_8.encode(text);
    }

    private record ListLog(long start, List<Record> records) implements Comparison.Log {
        @Override
        public Supplier<@Nullable Record> read(long from, long to) {
            Iterator<Record> range = records.stream()
                    .filter(record -> record.offset() >= from && record.offset() < to)
                    .iterator();
            return () -> range.hasNext() ? range.next() : null;
        }

        @Override
        public long end() {
            return records.get(records.size() - 1).offset() + 1;
        }
    }
}
