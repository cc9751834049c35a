package io.gq.cli.jobs;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Keeps the end of a program's output in bounded memory. Thread-safe. */
final class OutputTail extends ByteArrayOutputStream {

    private final int capacity;

    OutputTail(int capacity) {
        this.capacity = capacity;
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        super.write(bytes, offset, length);
        if (count > 2 * capacity) {
            System.arraycopy(buf, count - capacity, buf, 0, capacity);
            count = capacity;
        }
    }

    /** Returns the end of the output as text of at most {@code bytesMax} in UTF-8, without surrounding whitespace. */
    synchronized String text(int bytesMax) {
        // An invalid byte becomes a replacement character of three bytes, so the decoded text is cut again.
        byte[] valid = last(buf, count, bytesMax).getBytes(StandardCharsets.UTF_8);
        return last(valid, valid.length, bytesMax).strip();
    }

    /** Skips the remainder of a character whose first byte was cut off. */
    private static String last(byte[] bytes, int end, int max) {
        int from = Math.max(0, end - max);
        while (from < end && (bytes[from] & 0xc0) == 0x80) {
            from++;
        }
        return new String(bytes, from, end - from, StandardCharsets.UTF_8);
    }
}
