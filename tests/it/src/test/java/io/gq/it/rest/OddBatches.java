package io.gq.it.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.testing.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Batches with a valid checksum that are small on the wire, and expensive or impossible to decode. */
final class OddBatches {

    /** No batch of {@link #next} really has more. */
    static final int RECORDS_MAX = 8;

    private static final int ATTRIBUTES_AT = 21;
    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int RECORDS_COUNT_AT = 57;

    private enum Shape {
        MANY_HEADERS,
        FALSE_COUNT,
        LARGE_VALUE,
        FLIPPED_BYTE,
        LONG_BROKER_HEADER,
        LONG_HEADER_NAME,
        ODD_TIMESTAMP
    }

    private OddBatches() {}

    /** Consecutive seeds take each shape in turn. */
    static ByteBuffer next(Seeds seeds, boolean delayed) {
        Shape shape = Shape.values()[Math.floorMod(seeds.seed(), Shape.values().length)];
        boolean expands = shape != Shape.FALSE_COUNT && shape != Shape.FLIPPED_BYTE && shape != Shape.ODD_TIMESTAMP;
        RecordBatchBuilder builder = new RecordBatchBuilder(
                expands ? seeds.pick(Compression.ZSTD, Compression.LZ4) : seeds.pick(Compression.values()), 256);
        for (int left = expands ? 3 : seeds.between(1, RECORDS_MAX); left > 0; left--) {
            List<RecordHeader> headers = headers(shape, seeds);
            if (delayed && (left == 1 || !seeds.oneIn(3))) {
                headers.add(new RecordHeader(BrokerHeaders.DELIVER_AFTER, UTF_8.encode(left + "0")));
            }
            builder.append(
                    shape == Shape.ODD_TIMESTAMP ? seeds.pick(0L, Long.MAX_VALUE) : 1,
                    UTF_8.encode("key" + seeds.between(0, 2)),
                    ByteBuffer.allocate(shape == Shape.LARGE_VALUE ? seeds.between(1, 6) << 20 : 300),
                    headers);
        }
        ByteBuffer batch = builder.build();
        if (shape == Shape.FALSE_COUNT) {
            int count = seeds.pick(batch.remaining() / 8, batch.remaining() / 2, 1_000_000, Integer.MAX_VALUE);
            batch.putInt(LAST_OFFSET_DELTA_AT, count - 1).putInt(RECORDS_COUNT_AT, count);
        } else if (shape == Shape.FLIPPED_BYTE) {
            batch.put(seeds.between(RecordBatch.HEADER_BYTES, RecordBatch.HEADER_BYTES + 8), (byte)
                    seeds.between(0, 255));
        } else if (shape == Shape.LONG_BROKER_HEADER && !delayed) {
            // Without the flag for broker headers, nothing reads them before they are stored.
            batch.putShort(ATTRIBUTES_AT, (short)
                    RecordBatch.at(batch, 0).compression().id());
        }
        RecordBatches.stampProducer(
                batch, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return batch;
    }

    private static List<RecordHeader> headers(Shape shape, Seeds seeds) {
        return new ArrayList<>(
                switch (shape) {
                    case MANY_HEADERS ->
                        Collections.nCopies(
                                (1 << 20) - seeds.between(1, 9), new RecordHeader("", ByteBuffer.allocate(0)));
                    case LONG_BROKER_HEADER ->
                        List.of(new RecordHeader(
                                seeds.pick(BrokerHeaders.TAGS, BrokerHeaders.RETRY),
                                UTF_8.encode("1,".repeat(3 << 20))));
                    case LONG_HEADER_NAME -> List.of(new RecordHeader("€".repeat(seeds.between(1, 1 << 20)), null));
                    default -> List.<RecordHeader>of();
                });
    }

    /** Records of zeros that share one key. */
    static ByteBuffer zeros(int records, int valueBytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.ZSTD, 256);
        ByteBuffer value = ByteBuffer.allocate(valueBytes);
        IntStream.range(0, records).forEach(i -> builder.append(1, value.slice(0, 1), value, List.of()));
        return builder.build();
    }
}
