package io.gq.core.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BatchThinningTest {

    @ParameterizedTest
    @EnumSource
    void shouldKeepEverySubsetOfRecordsWithItsOffsetsAndHeaderFields(Compression compression) {
        RecordBatch batch = batch(compression);
        List<Record> all = records(batch);
        for (int subset = 1; subset < 1 << all.size(); subset++) {
            int bits = subset;
            List<Record> wanted = all.stream()
                    .filter(record -> (bits >> (record.offset() - 100) & 1) == 1)
                    .toList();

            RecordBatch thinned =
                    RecordBatch.at(Objects.requireNonNull(BatchThinning.retain(batch, wanted::contains)), 0);

            thinned.validate(Integer.MAX_VALUE);
            assertThat(records(thinned)).isEqualTo(wanted);
            assertThat(thinned.maxTimestamp()).isEqualTo(wanted.get(0).timestampMs());
            assertThat(thinned)
                    .extracting(
                            RecordBatch::baseOffset,
                            RecordBatch::nextOffset,
                            RecordBatch::leaderEpoch,
                            RecordBatch::attributes,
                            RecordBatch::producerId,
                            RecordBatch::baseSequence)
                    .containsExactly(100L, 104L, 9, batch.attributes(), 7L, 30);
        }
        assertThat(BatchThinning.retain(batch, record -> false)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void shouldCutABatchAtAnOffset(Compression compression) {
        RecordBatch batch = batch(compression);

        RecordBatch cut = RecordBatch.at(Objects.requireNonNull(BatchThinning.below(batch, 102)), 0);

        cut.validate(Integer.MAX_VALUE);
        assertThat(cut.nextOffset()).isEqualTo(102);
        assertThat(records(cut)).isEqualTo(records(batch).subList(0, 2));
        assertThat(BatchThinning.below(batch, 100)).isNull();
    }

    @Test
    void shouldKeepTheAppendTime() {
        RecordBatch batch = batch(Compression.NONE).withLogAppendTime(5000);

        ByteBuffer thinned = BatchThinning.retain(batch, record -> record.offset() == 101);

        assertThat(records(RecordBatch.at(Objects.requireNonNull(thinned), 0)))
                .extracting(Record::timestampMs)
                .containsExactly(5000L);
    }

    @Test
    void shouldBuildAValidPlaceholderForTheLargestRange() {
        RecordBatch empty = RecordBatch.at(BatchThinning.placeholder(5, Integer.MAX_VALUE, 3), 0);

        empty.validate(RecordBatch.HEADER_BYTES);
        assertThat(empty.nextOffset()).isEqualTo(5L + Integer.MAX_VALUE);
        assertThat(empty.records()).isEmpty();
    }

    @Test
    void shouldNameTheRecordThatHasNoKey() {
        RecordKeys.require(batch(Compression.GZIP), "table");
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 64);
        builder.append(1, bytes(""), null, List.of());
        builder.append(1, null, bytes("value"), List.of());
        RecordBatch batch = RecordBatch.at(builder.build(), 0);

        assertThatThrownBy(() -> RecordKeys.require(batch, "table"))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.KEY_REQUIRED))
                .hasMessageContaining("record 1 of the batch");
    }

    private static RecordBatch batch(Compression compression) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 64);
        for (int i = 0; i < 4; i++) {
            builder.append(
                    1000 - i, bytes("key" + i), bytes("v".repeat(300)), List.of(new RecordHeader("h", bytes("" + i))));
        }
        RecordBatch batch = RecordBatch.at(builder.producer(7, (short) 1, 30).build(), 0);
        batch.assign(100, 9);
        return batch;
    }

    private static List<Record> records(RecordBatch batch) {
        List<Record> records = new ArrayList<>();
        batch.records().forEach(records::add);
        return records;
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
