package io.gq.core.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class HalfMessageBatchesTest {

    @Test
    void shouldWrapTheProducersBytesInOneOffsetThatReadersSkip() {
        ByteBuffer produced = ByteBuffer.wrap(new byte[] {9, 1, 2, 3}).position(1);

        ByteBuffer prepared = HalfMessageBatches.prepared(produced);

        RecordBatch wrapper = RecordBatch.at(prepared, 0);
        assertThat(wrapper.control()).isTrue();
        assertThat(wrapper.nextOffset()).isEqualTo(1);
        assertThat(wrapper.crc()).isEqualTo(wrapper.computeCrc());
        assertThat(prepared.position(HalfMessageBatches.PAYLOAD_POSITION)).isEqualTo(produced);
    }

    @Test
    void shouldRollBackWithAHeaderAlone() {
        assertThat(RecordBatch.at(HalfMessageBatches.rollback(), 0).sizeInBytes())
                .isEqualTo(RecordBatch.HEADER_BYTES);
    }
}
