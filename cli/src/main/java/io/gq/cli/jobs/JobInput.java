package io.gq.cli.jobs;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * A stream that retains the bytes of the job being parsed, so that its payload can be copied without re-encoding.
 * Positions count from the start of the stream.
 */
final class JobInput extends InputStream {

    /** Far above any topic's size limit unless the topic compresses. It bounds the memory that one job can take. */
    static final int JOB_BYTES_MAX = 16 << 20;

    private static final int READ_MAX = 64 << 10;

    /** Thrown as soon as more than {@link #JOB_BYTES_MAX} bytes would have to be retained. */
    static final class TooLargeException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private final InputStream in;
    private byte[] window = new byte[2 * READ_MAX];
    private long windowStart;
    private int length;
    private long retainFrom;

    JobInput(InputStream in) {
        this.in = in;
    }

    void retainFrom(long position) {
        retainFrom = position;
    }

    byte at(long position) {
        return window[(int) (position - windowStart)];
    }

    void copy(long from, long to, ByteArrayOutputStream out) {
        out.write(window, (int) (from - windowStart), (int) (to - from));
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int max) throws IOException {
        int obsolete = (int) (retainFrom - windowStart);
        if (obsolete > 0) {
            length -= obsolete;
            System.arraycopy(window, obsolete, window, 0, length);
            windowStart = retainFrom;
        }
        if (length > JOB_BYTES_MAX) {
            throw new TooLargeException();
        }
        if (length + READ_MAX > window.length) {
            window = Arrays.copyOf(window, Math.min(2 * window.length, JOB_BYTES_MAX + READ_MAX));
        }
        int count = in.read(target, offset, Math.min(max, READ_MAX));
        if (count > 0) {
            System.arraycopy(target, offset, window, length, count);
            length += count;
        }
        return count;
    }
}
