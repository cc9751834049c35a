package io.gq.amqp.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.LongStringHelper;
import com.rabbitmq.client.impl.ValueReader;
import com.rabbitmq.client.impl.ValueWriter;
import io.gq.core.amqp.Arguments;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads and writes field tables. An encoded table starts with its length. */
public final class Tables {

    /** The library's limit. */
    private static final int DEPTH_MAX = 32;

    private Tables() {}

    /** @throws AmqpException FRAME_ERROR */
    public static Map<String, @Nullable Object> decode(byte[] table) {
        try {
            return new ValueReader(new DataInputStream(new ByteArrayInputStream(table))).readTable();
        } catch (IOException e) {
            throw malformed();
        }
    }

    /** Equal tables have equal bytes. */
    public static byte[] encode(Map<String, ? extends @Nullable Object> table) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new ValueWriter(new DataOutputStream(bytes)).writeTable(new TreeMap<>(table));
        } catch (IOException | IllegalArgumentException e) {
            throw ReplyCode.PRECONDITION_FAILED.because("invalid table: " + e.getMessage());
        }
        return bytes.toByteArray();
    }

    /** Returns null unless the value is a string. */
    public static @Nullable String text(@Nullable Object value) {
        return value instanceof LongString || value instanceof String ? value.toString() : null;
    }

    /** Returns a string value, whose bytes need not be UTF-8. */
    public static Object string(byte[] bytes) {
        return LongStringHelper.asLongString(bytes);
    }

    /** Returns a value in the form of {@link Arguments}. */
    public static String argument(@Nullable Object value) {
        boolean isText = value instanceof LongString string
                && Arrays.equals(string.getBytes(), string.toString().getBytes(UTF_8));
        return Arguments.text(isText ? text(value) : value)
                .orElseGet(() -> Arguments.ENCODED
                        + Base64.getEncoder().encodeToString(encode(Collections.singletonMap("", value))));
    }

    /**
     * Passes on the name and the bytes of each entry, and advances past the table. Entries are copied in this form, because the library
     * changes the type of unsigned integers.
     *
     * @throws AmqpException FRAME_ERROR
     */
    static void forEachEntry(ByteBuffer in, BiConsumer<String, ByteBuffer> visitor) {
        ByteBuffer entries = sized(in);
        while (entries.hasRemaining()) {
            int start = entries.position();
            String name = UTF_8.decode(take(entries, octet(entries))).toString();
            skipValue(entries, 1);
            visitor.accept(name, entries.slice(start, entries.position() - start));
        }
    }

    /** Joins encoded entries. */
    static byte[] of(List<ByteBuffer> entries) {
        int length = entries.stream().mapToInt(ByteBuffer::remaining).sum();
        ByteBuffer table = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        entries.forEach(entry -> table.put(entry.duplicate()));
        return table.array();
    }

    private static void skipValue(ByteBuffer in, int depth) {
        int type = octet(in);
        ByteBuffer value = switch (type) {
            case 'V' -> take(in, 0);
            case 't', 'b', 'B' -> take(in, Byte.BYTES);
            case 's', 'u' -> take(in, Short.BYTES);
            case 'I', 'i', 'f' -> take(in, Integer.BYTES);
            case 'D' -> take(in, Byte.BYTES + Integer.BYTES);
            case 'l', 'd', 'T' -> take(in, Long.BYTES);
            case 'S', 'x', 'A', 'F' -> sized(in);
            default -> throw malformed();
        };
        if (type == 'A' || type == 'F') {
            if (depth > DEPTH_MAX) {
                throw ReplyCode.FRAME_ERROR.because("a table is nested more than " + DEPTH_MAX + " levels deep");
            }
            while (value.hasRemaining()) {
                var unusedName = take(value, type == 'F' ? octet(value) : 0);
                skipValue(value, depth + 1);
            }
        }
    }

    static int octet(ByteBuffer in) {
        return Byte.toUnsignedInt(take(in, 1).get());
    }

    private static ByteBuffer sized(ByteBuffer in) {
        return take(in, take(in, Integer.BYTES).getInt());
    }

    static ByteBuffer take(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw malformed();
        }
        ByteBuffer part = in.slice(in.position(), length);
        in.position(in.position() + length);
        return part;
    }

    private static AmqpException malformed() {
        return ReplyCode.FRAME_ERROR.because("malformed properties or field table");
    }
}
