package io.gq.amqp.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The properties of a message, in the bytes that its publisher sent, so that consumers see the same field types. Immutable. */
public final class MessageProperties {

    private static final int FIELDS = 14;
    private static final int HEADERS = 2;
    private static final int DELIVERY_MODE = 3;
    private static final int PRIORITY = 4;
    private static final int REPLY_TO = 6;
    private static final int EXPIRATION = 7;
    private static final int TIMESTAMP = 9;
    private static final int USER_ID = 11;

    /** Has only the delivery mode. */
    public static final MessageProperties PERSISTENT =
            parse(new byte[Short.BYTES]).with(DELIVERY_MODE, new byte[] {2});

    private final byte[] bytes;

    /** Where each field starts, and where the last one ends. An absent field is empty. */
    private final int[] positions;

    private final Map<String, ByteBuffer> headers;

    private MessageProperties(byte[] bytes, int[] positions, Map<String, ByteBuffer> headers) {
        this.bytes = bytes;
        this.positions = positions;
        this.headers = headers;
    }

    /**
     * @param bytes the flags and the fields, which must not be modified afterwards
     * @throws AmqpException FRAME_ERROR
     */
    public static MessageProperties parse(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int flags = Short.toUnsignedInt(Tables.take(in, Short.BYTES).getShort());
        int[] positions = new int[FIELDS + 1];
        Map<String, ByteBuffer> headers = new LinkedHashMap<>();
        for (int field = 0; field < FIELDS; field++) {
            positions[field] = in.position();
            if ((flags & flag(field)) == 0) {
                continue;
            }
            switch (field) {
                case HEADERS -> Tables.forEachEntry(in, headers::putIfAbsent);
                case DELIVERY_MODE, PRIORITY -> Tables.take(in, Byte.BYTES);
                case TIMESTAMP -> Tables.take(in, Long.BYTES);
                default -> Tables.take(in, Tables.octet(in));
            }
        }
        positions[FIELDS] = in.position();
        if (in.hasRemaining() || (flags & (flag(FIELDS - 1) - 1)) != 0) {
            throw ReplyCode.FRAME_ERROR.because("a content header has unknown properties");
        }
        return new MessageProperties(bytes, positions, headers);
    }

    private static int flag(int field) {
        return 0x8000 >> field;
    }

    public ByteBuffer bytes() {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** Returns 0 if there is none. */
    public int priority() {
        return has(PRIORITY) ? Byte.toUnsignedInt(bytes[positions[PRIORITY]]) : 0;
    }

    public @Nullable String replyTo() {
        return text(REPLY_TO);
    }

    public @Nullable String expiration() {
        return text(EXPIRATION);
    }

    public @Nullable String userId() {
        return text(USER_ID);
    }

    public boolean hasHeader(String name) {
        return headers.containsKey(name);
    }

    /** Returns null if the header is absent or void. */
    public @Nullable Object header(String name) {
        ByteBuffer entry = headers.get(name);
        return entry == null
                ? null
                : Tables.decode(Tables.of(List.of(entry))).values().iterator().next();
    }

    /** @param address of at most 255 bytes */
    public MessageProperties withReplyTo(String address) {
        byte[] text = address.getBytes(UTF_8);
        return with(
                REPLY_TO,
                ByteBuffer.allocate(1 + text.length)
                        .put((byte) text.length)
                        .put(text)
                        .array());
    }

    public MessageProperties withoutExpiration() {
        return with(EXPIRATION, new byte[0]);
    }

    /** Adds or replaces some headers, and removes others. */
    public MessageProperties withHeaders(Map<String, ?> set, Set<String> removed) {
        Map<String, ByteBuffer> entries = new LinkedHashMap<>(headers);
        entries.keySet().removeAll(removed);
        Tables.forEachEntry(ByteBuffer.wrap(Tables.encode(set)), entries::put);
        return with(HEADERS, Tables.of(List.copyOf(entries.values())));
    }

    private MessageProperties with(int field, byte[] value) {
        int from = positions[field];
        int to = positions[field + 1];
        ByteBuffer out = ByteBuffer.allocate(bytes.length - (to - from) + value.length)
                .put(bytes, 0, from)
                .put(value)
                .put(bytes, to, bytes.length - to);
        int flags = out.getShort(0) & ~flag(field);
        return parse(out.putShort(0, (short) (value.length == 0 ? flags : flags | flag(field)))
                .array());
    }

    private boolean has(int field) {
        return positions[field] < positions[field + 1];
    }

    private @Nullable String text(int field) {
        return has(field)
                ? new String(bytes, positions[field] + 1, positions[field + 1] - positions[field] - 1, UTF_8)
                : null;
    }
}
