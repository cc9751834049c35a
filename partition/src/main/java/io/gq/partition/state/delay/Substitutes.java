package io.gq.partition.state.delay;

import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;

/** Empty records, by their index, that take the places of delayed ones which cannot be delivered. The last has the batch as its value. */
public final class Substitutes implements IntFunction<Record> {

    /** Says why a delivered record is a substitute. */
    private static final String HEADER = "gq-undecodable";

    private final RecordBatch batch;
    private final int count;
    private final List<RecordHeader> headers;

    public Substitutes(RecordBatch batch, int count, String reason) {
        this.batch = batch;
        this.count = count;
        this.headers = List.of(new RecordHeader(HEADER, StandardCharsets.UTF_8.encode(reason)));
    }

    @Override
    public Record apply(int index) {
        return new Record(index, batch.maxTimestamp(), null, index == count - 1 ? batch.bytes() : null, headers);
    }
}
