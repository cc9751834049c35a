package io.gq.partition.table;

import io.gq.core.queue.LetterId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Builds a key, a row or a command. Fixed-width numbers are big-endian, so keys sort by them if they are not negative. */
public final class Encoder {

    private byte[] bytes;
    private int size;

    public Encoder() {
        bytes = new byte[48];
    }

    /** Starts with a copy of the prefix. */
    public Encoder(byte[] prefix) {
        bytes = Arrays.copyOf(prefix, prefix.length + 24);
        size = prefix.length;
    }

    public Encoder u8(int value) {
        reserve(1);
        bytes[size++] = (byte) value;
        return this;
    }

    public Encoder flag(boolean value) {
        return u8(value ? 1 : 0);
    }

    public Encoder i32(int value) {
        return fixed(value, Integer.BYTES);
    }

    public Encoder i64(long value) {
        return fixed(value, Long.BYTES);
    }

    public Encoder uuid(UUID value) {
        return i64(value.getMostSignificantBits()).i64(value.getLeastSignificantBits());
    }

    public Encoder letter(LetterId id) {
        return uuid(id.topic().value()).i32(id.partition()).i64(id.offset());
    }

    /** Writes the length as u16, then UTF-8. */
    public Encoder text(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > 0xffff) {
            throw new IllegalArgumentException("text: " + utf8.length + " bytes (expected: <= 65535)");
        }
        return fixed(utf8.length, Short.BYTES).raw(utf8);
    }

    /** Like {@link #text}, without its limit: from 65,535 bytes on, that length is followed by the real one as i32. */
    public Encoder longText(String value) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        return (utf8.length < 0xffff
                        ? fixed(utf8.length, Short.BYTES)
                        : fixed(0xffff, Short.BYTES).i32(utf8.length))
                .raw(utf8);
    }

    public Encoder raw(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
        return this;
    }

    /** Writes the number of elements as i32, then each of them. */
    public <T> Encoder list(Collection<T> elements, BiConsumer<T, Encoder> writer) {
        i32(elements.size());
        elements.forEach(element -> writer.accept(element, this));
        return this;
    }

    public int size() {
        return size;
    }

    public byte[] toArray() {
        return Arrays.copyOf(bytes, size);
    }

    private Encoder fixed(long value, int width) {
        reserve(width);
        for (int shift = (width - 1) * Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    private void reserve(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
        }
    }
}
