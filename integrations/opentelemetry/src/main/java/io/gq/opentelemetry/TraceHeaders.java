package io.gq.opentelemetry;

import io.gq.client.producer.ProducerRecord;
import io.gq.core.record.RecordHeader;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes W3C trace context. The format is fixed because deduplication ignores exactly these headers. */
final class TraceHeaders implements TextMapGetter<List<RecordHeader>> {

    private static final TextMapPropagator W3C = W3CTraceContextPropagator.getInstance();
    private static final TraceHeaders GETTER = new TraceHeaders();

    private TraceHeaders() {}

    static Context extract(Context base, List<RecordHeader> headers) {
        return W3C.extract(base, headers, GETTER);
    }

    /** Replaces any context that was copied from a consumed record. */
    static ProducerRecord inject(Context context, ProducerRecord record) {
        List<RecordHeader> headers = new ArrayList<>(record.headers());
        headers.removeIf(header -> W3C.fields().contains(header.key()));
        W3C.inject(
                context,
                headers,
                (carrier, key, value) ->
                        headers.add(new RecordHeader(key, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)))));
        return new ProducerRecord(
                record.topic(),
                record.partition(),
                record.timestampMs(),
                record.key(),
                record.value(),
                headers,
                record.deliveryTimeout());
    }

    static @Nullable String last(List<RecordHeader> headers, String key) {
        ByteBuffer value = null;
        for (RecordHeader header : headers) {
            if (header.key().equals(key)) {
                value = header.value();
            }
        }
        return value == null
                ? null
                : StandardCharsets.UTF_8.decode(value.duplicate()).toString();
    }

    @Override
    public Iterable<String> keys(List<RecordHeader> headers) {
        return headers.stream().map(RecordHeader::key).toList();
    }

    @Override
    public @Nullable String get(@Nullable List<RecordHeader> headers, String key) {
        return headers == null ? null : last(headers, key);
    }
}
