package io.gq.cli.records;

import io.gq.cli.support.DataOutput;
import io.gq.cli.support.Escapes;
import io.gq.cli.support.UsageException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.core.record.RecordHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How {@code gq consume} writes a record: text with {@code %p} partition, {@code %o} offset, {@code %k} key, {@code %v} value, {@code %t}
 * timestamp in milliseconds, {@code %h} headers as {@code name=value,...}, {@code %%}, and the escapes \n \t \r \0 \\. Each has a name
 * too, as {@code %{key}}; by name alone go {@code %{topic}} and a single header, {@code %{header.trace}}.
 */
final class RecordFormat {

    static final String DEFAULT = "%v\\n";

    private static final String HEADER = "header.";
    private static final Pattern FIELD = Pattern.compile("%(?:\\{(?<name>[^}]*)}|.?)", Pattern.DOTALL);

    private final List<Part> parts;

    private interface Part {
        void write(ConsumedRecord record, DataOutput out) throws IOException;
    }

    private RecordFormat(List<Part> parts) {
        this.parts = List.copyOf(parts);
    }

    static RecordFormat parse(String format) {
        List<Part> parts = new ArrayList<>();
        Matcher field = FIELD.matcher(format);
        int end = 0;
        while (field.find()) {
            parts.add(literal(format, format.substring(end, field.start())));
            String name = field.group("name");
            parts.add(field(format, field.group(), name == null ? field.group().substring(1) : name));
            end = field.end();
        }
        parts.add(literal(format, format.substring(end)));
        return new RecordFormat(parts);
    }

    void write(ConsumedRecord record, DataOutput out) throws IOException {
        for (Part part : parts) {
            part.write(record, out);
        }
    }

    private static Part literal(String format, String text) {
        String read = Escapes.read(text, key -> {
            throw unknown(format, "\\" + key);
        });
        byte[] bytes = read.getBytes(StandardCharsets.UTF_8);
        return (record, out) -> out.bytes(bytes);
    }

    private static Part field(String format, String written, String name) {
        return switch (name) {
            case "%" -> (record, out) -> out.text("%");
            case "p", "partition" -> (record, out) -> out.text(Integer.toString(record.partition()));
            case "o", "offset" -> (record, out) -> out.text(Long.toString(record.offset()));
            case "t", "timestamp" -> (record, out) -> out.text(Long.toString(record.timestampMs()));
            case "k", "key" -> (record, out) -> bytes(record.key(), out);
            case "v", "value" -> (record, out) -> bytes(record.value(), out);
            case "h", "headers" -> RecordFormat::headers;
            case "topic" -> (record, out) -> out.text(record.topic());
            default -> {
                if (!name.startsWith(HEADER)) {
                    throw unknown(format, written);
                }
                String header = name.substring(HEADER.length());
                yield (record, out) -> bytes(last(record.headers(), header), out);
            }
        };
    }

    private static void headers(ConsumedRecord record, DataOutput out) throws IOException {
        String separator = "";
        for (RecordHeader header : record.headers()) {
            out.text(separator + header.key() + "=");
            bytes(header.value(), out);
            separator = ",";
        }
    }

    /** Of several headers with one name the last counts, as it was added last. */
    private static @Nullable ByteBuffer last(List<RecordHeader> headers, String name) {
        ByteBuffer value = null;
        for (RecordHeader header : headers) {
            value = header.key().equals(name) ? header.value() : value;
        }
        return value;
    }

    private static void bytes(@Nullable ByteBuffer bytes, DataOutput out) throws IOException {
        if (bytes != null) {
            out.bytes(bytes);
        }
    }

    private static UsageException unknown(String format, String what) {
        return new UsageException("--format: '" + format + "': " + what
                + " (expected: %p %o %k %v %t %h %% %{topic} %{header.NAME} and \\n \\t \\r \\0 \\\\)");
    }
}
