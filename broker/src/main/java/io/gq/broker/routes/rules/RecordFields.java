package io.gq.broker.routes.rules;

import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The fields of one record. Its value is parsed at most once, and only if a condition needs it. Not thread-safe. */
final class RecordFields {
    private final Record record;
    private final JsonFields json;
    private @Nullable Map<String, Value> parsed;
    private boolean unparsable;

    RecordFields(Record record, JsonFields json) {
        this.record = record;
        this.json = json;
    }

    /** Returns null if the field is absent. */
    @Nullable
    Value get(Condition.Field field) {
        return switch (field.kind()) {
            case KEY -> record.key() == null ? null : new Value(Value.Type.BYTES, record.key());
            case HEADER -> header(field.name());
            case JSON -> parsed().get(field.name());
        };
    }

    /** Whether the value was needed and is not valid JSON. */
    boolean unparsable() {
        return unparsable;
    }

    /** As in Kafka's clients, the last header with a name counts. */
    private @Nullable Value header(String name) {
        for (int i = record.headers().size() - 1; i >= 0; i--) {
            RecordHeader header = record.headers().get(i);
            if (header.key().equals(name)) {
                return header.value() == null ? Value.NULL : new Value(Value.Type.BYTES, header.value());
            }
        }
        return null;
    }

    private Map<String, Value> parsed() {
        if (parsed == null) {
            Optional<Map<String, Value>> fields =
                    record.value() == null ? Optional.of(Map.of()) : json.read(record.value());
            unparsable = fields.isEmpty();
            parsed = fields.orElse(Map.of());
        }
        return parsed;
    }
}
