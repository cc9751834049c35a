package io.gq.core.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchSummaryTest {
    @Test
    void shouldRewriteTheSummaryAndKeepTheBatchValid() {
        RecordBatch batch = batch(List.of());
        for (boolean brokerHeaders : List.of(true, false)) {
            batch.summarize(9, brokerHeaders);
            batch.validate(Integer.MAX_VALUE);
            assertThat(batch.asks()).isEqualTo(brokerHeaders);
            assertThat(batch.maxTimestamp()).isEqualTo(9);
            assertThat(batch.compressed()).isTrue();
        }
    }

    @Test
    void shouldNotDecodeMoreHeadersThanAnUncompressedBatchCouldHold() {
        RecordBatch batch = batch(Collections.nCopies((1 << 20) + 1, new RecordHeader("", null)));
        assertThatThrownBy(() -> batch.records().iterator().next())
                .isInstanceOf(CorruptBatchException.class)
                .hasMessageContaining("header count");
    }

    private static RecordBatch batch(List<RecordHeader> headers) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.GZIP, 128);
        builder.append(5, null, ByteBuffer.allocate(1000), headers);
        return RecordBatch.at(builder.build(), 0);
    }
}
