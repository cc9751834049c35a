package io.gq.core.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LoadedBatchesTest {

    private static final int SIZE_MAX = 1 << 10;

    @Test
    void shouldReturnContiguousBatchesWithoutCopyingAndWithoutTheirProducer() {
        ByteBuffer batch = batch(5, 2, RecordBatch.TRANSACTIONAL_BIT | 1 << 6);

        assertThat(LoadedBatches.contiguous(batch, 5, 7, SIZE_MAX)).isSameAs(batch);

        RecordBatch loaded = RecordBatches.checkProduced(batch, SIZE_MAX);
        assertThat(loaded.hasProducerId()).isFalse();
        assertThat(loaded.attributes()).isZero();
    }

    @Test
    void shouldFillGapsAndReplaceKafkasMarkers() {
        long far = 3L << 30;
        ByteBuffer batches = ByteBuffer.allocate(SIZE_MAX)
                .put(batch(far, 2, 0))
                .put(batch(far + 2, 1, RecordBatch.CONTROL_BIT))
                .flip();

        ByteBuffer loaded = LoadedBatches.contiguous(batches, 0, far + 9, SIZE_MAX);

        assertThat(RecordBatches.validBytes(loaded, SIZE_MAX)).isEqualTo(loaded.remaining());
        assertThat(RecordBatches.in(loaded))
                .extracting(batch -> batch.baseOffset() + "+" + batch.recordsCount() + ".." + batch.nextOffset())
                .containsExactly(
                        "0+0..2147483647",
                        "2147483647+0.." + far,
                        far + "+2.." + (far + 2),
                        (far + 2) + "+0.." + (far + 9));
    }

    @Test
    void shouldRejectBatchesThatDoNotFit() {
        ByteBuffer corrupt = batch(0, 1, 0).put(RecordBatch.HEADER_BYTES, (byte) 99);
        ByteBuffer none = ByteBuffer.allocate(0);

        assertRejected(batch(4, 2, 0), 5, 7, "baseOffset: 4");
        assertRejected(batch(6, 2, 0), 5, 7, "baseOffset: 6");
        assertRejected(batch(Long.MAX_VALUE, 2, 0), 5, 7, "baseOffset");
        assertRejected(batch(0, 1, 1 << 9), 0, 1, "attributes");
        assertRejected(batch(0, 2, 0).limit(RecordBatch.HEADER_BYTES + 1), 0, 2, "truncated");
        assertRejected(batch(0, 500, 0), 0, 500, "batchBytes");
        assertRejected(corrupt, 0, 1, "crc");
        assertRejected(none, -1, 1, "expected_end");
        assertRejected(none, 1, 1, "end_offset");
        assertRejected(none, 0, LoadedBatches.SPAN_MAX + 1, "end_offset");
        assertRejected(none, LoadedBatches.OFFSET_MAX - 1, LoadedBatches.OFFSET_MAX + 1, "end_offset");
    }

    @Test
    void shouldCutACompactedBatchAndKeepTheOffsetsOfItsRecords() {
        ByteBuffer thinned = Objects.requireNonNull(
                BatchThinning.retain(RecordBatch.at(batch(10, 6, 0), 0), record -> record.offset() != 13));

        List<String> records = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.in(LoadedBatches.from(RecordBatch.at(thinned, 0), 12))) {
            batch.records().forEach(record -> records.add(record.offset() + "@" + record.timestampMs()));
        }

        assertThat(records).containsExactly("12@102", "14@104", "15@105");
        assertThatThrownBy(() -> LoadedBatches.from(RecordBatch.at(DelayedRecords.wrap(batch(0, 2, 0), 1), 0), 1))
                .hasMessageContaining("delayed records");
    }

    private static void assertRejected(ByteBuffer batches, long from, long to, String reason) {
        assertThatThrownBy(() -> LoadedBatches.contiguous(batches, from, to, SIZE_MAX))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining(reason);
    }

    private static ByteBuffer batch(long offset, int records, int attributes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        for (int i = 0; i < records; i++) {
            builder.append(100 + i, null, null, List.of());
        }
        ByteBuffer batch = builder.build().putShort(RecordBatch.ATTRIBUTES_AT, (short) attributes);
        RecordBatches.stampProducer(batch, 7, (short) 1, 2);
        RecordBatch.at(batch, 0).assign(offset, 9);
        return batch;
    }
}
