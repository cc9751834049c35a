package io.gq.partition.table;

import io.gq.core.TopicId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.queue.LetterId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;

/**
 * Reads what an {@link Encoder} wrote. Truncated input causes a {@link BufferUnderflowException}, invalid input an
 * {@link IllegalArgumentException}.
 */
public final class Decoder {

    private final ByteBuffer in;

    /** Reads from the buffer's position and advances it. */
    public Decoder(ByteBuffer in) {
        this.in = in;
    }

    public Decoder(byte[] bytes) {
        this(bytes, 0);
    }

    public Decoder(byte[] bytes, int from) {
        this(ByteBuffer.wrap(bytes, from, bytes.length - from));
    }

    /** Returns the i64 with which a key ends. */
    public static long lastI64(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    public int u8() {
        return Byte.toUnsignedInt(in.get());
    }

    public boolean flag() {
        return in.get() != 0;
    }

    public int i32() {
        return in.getInt();
    }

    public long i64() {
        return in.getLong();
    }

    public UUID uuid() {
        return new UUID(in.getLong(), in.getLong());
    }

    public LetterId letter() {
        return new LetterId(new TopicId(uuid()), i32(), i64());
    }

    public String text() {
        int length = Short.toUnsignedInt(in.getShort());
        return length == 0 ? "" : new String(raw(length), StandardCharsets.UTF_8);
    }

    public String longText() {
        int length = Short.toUnsignedInt(in.getShort());
        return new String(raw(length == 0xffff ? i32() : length), StandardCharsets.UTF_8);
    }

    public byte[] raw(int length) {
        byte[] bytes = new byte[checked(length)];
        in.get(bytes);
        return bytes;
    }

    /** Reads a constant that was written as its ordinal, in one byte. */
    public <T> T constant(List<T> constants) {
        int ordinal = u8();
        if (ordinal >= constants.size()) {
            throw new UnsupportedVersionException("constant: " + ordinal + " (expected: one of " + constants + ")");
        }
        return constants.get(ordinal);
    }

    public <T> List<T> list(Function<Decoder, T> reader) {
        List<T> elements = new ArrayList<>();
        for (int left = checked(in.getInt()); left > 0; left--) {
            elements.add(reader.apply(this));
        }
        return elements;
    }

    public boolean hasRemaining() {
        return in.hasRemaining();
    }

    private int checked(int count) {
        if (count < 0 || count > in.remaining()) {
            throw new IllegalArgumentException("length: " + count + " (expected: 0 to " + in.remaining() + ")");
        }
        return count;
    }
}
