package io.gq.partition.state.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.core.BrokerException;
import io.gq.core.Feature;
import io.gq.core.TopicId;
import io.gq.core.queue.LetterId;
import io.gq.core.record.Compression;
import io.gq.core.record.LoadedBatches;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.fuzz.Bounded;
import io.gq.fuzz.Input;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The batches and table rows that a loader sends. */
public final class LoadFuzzTest {

    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final long END_OFFSET = 1L << 33;

    public static Map<String, byte[]> seeds() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100).producer(1, (short) 2, 3);
        builder.append(4, null, ByteBuffer.allocate(5), List.of());
        Encoder rows = new Encoder();
        LoadRows.encode(new Row(new Encoder().u8('Q').uuid(TOPIC.value()).toArray(), new byte[16]), rows);
        LoadRows.encode(
                new Row(
                        new Encoder()
                                .u8('q')
                                .i32(0)
                                .u8('b')
                                .letter(new LetterId(TOPIC, 1, 2))
                                .toArray(),
                        new byte[8]),
                rows);
        LoadRows.encode(new Row(new Encoder().u8('g').i64(1).toArray(), new byte[33]), rows);
        return Map.of("batches/one", Input.array(builder.build()), "rows/queue", rows.toArray());
    }

    @FuzzTest
    void batches(byte[] data) {
        ByteBuffer batches = ByteBuffer.wrap(data.clone());
        if (data.length >= RecordBatch.HEADER_BYTES) {
            RecordBatch first = RecordBatch.at(batches, 0);
            if (first.sizeInBytes() >= RecordBatch.HEADER_BYTES && first.sizeInBytes() <= data.length) {
                // Sets the CRC, which the fuzzer would not find.
                RecordBatches.stampProducer(batches, first.producerId(), first.producerEpoch(), first.baseSequence());
            }
        }
        ByteBuffer loaded;
        try {
            loaded = LoadedBatches.contiguous(batches, 0, END_OFFSET, 1 << 20);
        } catch (BrokerException rejected) {
            return;
        }
        long offset = 0;
        for (RecordBatch batch : RecordBatches.in(loaded)) {
            batch.validate(1 << 20);
            assertThat(batch.baseOffset()).isEqualTo(offset);
            assertThat(batch.hasProducerId() || batch.transactional()).isFalse();
            offset = batch.nextOffset();
        }
        assertThat(offset).isEqualTo(END_OFFSET);
    }

    @FuzzTest
    void rows(byte[] data) throws Exception {
        Bounded.check((1 << 20) + 256L * data.length, () -> {
            LoadRows rows;
            try {
                rows = RowTranslation.translate(
                        new RowTranslation.SourceRows(1, 2, ByteBuffer.wrap(data), true, Map.of()),
                        TOPIC,
                        () -> Feature.LEVEL_KNOWN - data.length % 2);
            } catch (BrokerException rejected) {
                return;
            }
            assertThat(LoadRows.decode(new Decoder(rows.encode(new Encoder()).toArray())))
                    .isEqualTo(rows);
        });
    }
}
