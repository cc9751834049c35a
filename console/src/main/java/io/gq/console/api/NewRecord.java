package io.gq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Inputs;
import io.gq.console.http.Payload;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.RecordHeader;
import io.gq.gateway.records.RecordDraft;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record to write. */
record NewRecord(
        @Nullable Integer partition,
        @Nullable String key,
        @Nullable String keyBase64,
        @Nullable Payload value,
        @Nullable String valueBase64,
        @Nullable List<Header> headers,
        long delayMs) {

    record Header(
            @Nullable String name,
            @Nullable String value,
            @Nullable String valueBase64) {}

    RecordDraft draft() {
        List<RecordHeader> decoded = requireNonNullElse(headers, List.<Header>of()).stream()
                .map(header -> new RecordHeader(
                        Inputs.required("headers.name", header.name()),
                        Inputs.bytes("headers.value", header.value(), header.valueBase64())))
                .toList();
        RecordDraft draft = new RecordDraft(
                partition,
                Inputs.bytes("key", key, keyBase64),
                Inputs.bytes("value", Payload.textOf(value), valueBase64),
                decoded);
        return Inputs.range("delay_ms", delayMs, 0, BrokerHeaders.TIME_MS_MAX) == 0
                ? draft
                : draft.withHeader(BrokerHeaders.DELIVER_AFTER, delayMs);
    }
}
