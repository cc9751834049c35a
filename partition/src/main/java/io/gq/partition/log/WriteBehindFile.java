package io.gq.partition.log;

import io.gq.core.io.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A file that collects appends in memory, and writes them later in pieces. Reads through this object see them at once; other handles and
 * later processes only after {@link #flush} or {@link #force}. Closing discards them. One thread changes the content, and any thread may do
 * the rest. The monitor is never held while the disk is busy.
 */
final class WriteBehindFile implements StorageFile {
    private static final class Piece {
        final long position;
        byte[] bytes;
        int length;

        /** It takes no more bytes, so they can be written without the monitor. */
        boolean complete;

        Piece(long position, int capacity) {
            this.position = position;
            this.bytes = new byte[capacity];
        }

        long endPosition() {
            return position + length;
        }
    }

    private final StorageFile file;
    private final int pieceBytes;
    private final Object writing = new Object();

    /** Without gaps, oldest first. */
    private final Deque<Piece> pieces = new ArrayDeque<>(2);

    private boolean closed; // guarded by this

    WriteBehindFile(StorageFile file, int pieceBytes) {
        this.file = file;
        this.pieceBytes = pieceBytes;
    }

    /** As {@link #write}, at or beyond the end of what has been written. It waits for the disk only if it leaves a gap. */
    void append(ByteBuffer src, long position) throws IOException {
        if (!tryAppend(src, position)) {
            flush();
            append(src, position);
        }
    }

    private synchronized boolean tryAppend(ByteBuffer src, long position) {
        Piece last = pieces.peekLast();
        if (last != null && last.endPosition() != position) {
            return false;
        }
        for (long next = position; src.hasRemaining(); next = last.endPosition()) {
            if (last == null || last.complete) {
                // Most of a thousand partitions never fill a piece.
                last = new Piece(next, last != null && last.length == pieceBytes ? pieceBytes : 0);
                pieces.add(last);
            }
            int count = Math.min(src.remaining(), pieceBytes - last.length);
            if (last.length + count > last.bytes.length) {
                last.bytes = Arrays.copyOf(last.bytes, Math.min(pieceBytes, 2 * (last.length + count)));
            }
            src.get(last.bytes, last.length, count);
            last.length += count;
            last.complete = last.length == pieceBytes;
        }
        return true;
    }

    /** The file without the collected appends, for reading what lies beyond them. */
    StorageFile written() {
        return file;
    }

    /** Other handles of the file see the appends below this position. */
    synchronized long firstUnwrittenPosition() {
        return pieces.isEmpty() ? Long.MAX_VALUE : pieces.getFirst().position;
    }

    /** Whether {@link #writeCompletePieces} has something to do. */
    boolean hasCompletePiece() {
        return firstIfComplete() != null;
    }

    private synchronized @Nullable Piece firstIfComplete() {
        Piece first = pieces.peekFirst();
        return first != null && first.complete ? first : null;
    }

    /** Hands them to the operating system and frees their memory. After a failure they remain readable. */
    void writeCompletePieces() throws IOException {
        synchronized (writing) {
            for (Piece piece = firstIfComplete(); piece != null; piece = firstIfComplete()) {
                file.write(ByteBuffer.wrap(piece.bytes, 0, piece.length), piece.position);
                synchronized (this) {
                    pieces.remove(piece);
                }
            }
        }
    }

    /** As {@link #writeCompletePieces}, for everything that was appended before the call. */
    void flush() throws IOException {
        synchronized (this) {
            Piece last = pieces.peekLast();
            if (last == null) {
                return;
            }
            last.complete = true;
        }
        writeCompletePieces();
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
        int start = dst.position();
        long end = position + dst.remaining();
        int stored = dst.remaining();
        int buffered = 0;
        synchronized (this) {
            if (closed) {
                throw new ClosedChannelException(); // a short read would look like corruption
            }

            for (Piece piece : pieces) {
                stored = (int) Math.min(stored, Math.max(0, piece.position - position));
                long from = Math.max(position, piece.position);
                long count = Math.min(end, piece.endPosition()) - from;
                if (count > 0) {
                    dst.put(start + (int) (from - position), piece.bytes, (int) (from - piece.position), (int) count);
                    buffered += (int) count;
                }
            }
        }
        int read = stored == 0 ? 0 : file.read(dst.slice(start, stored), position);
        int total = read < stored ? read : stored + buffered;
        dst.position(start + total);
        return total;
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
        flush();
        file.write(src, position);
    }

    @Override
    public void force() throws IOException {
        flush();
        file.force();
    }

    @Override
    public void truncate(long size) throws IOException {
        flush();
        file.truncate(size);
    }

    @Override
    public @Nullable FileChannel openForSending(long unchangedSinceMs) throws IOException {
        return file.openForSending(unchangedSinceMs);
    }

    @Override
    public long size() throws IOException {
        long bufferEnd;
        synchronized (this) {
            bufferEnd = pieces.isEmpty() ? 0 : pieces.getLast().endPosition();
        }
        return Math.max(bufferEnd, file.size());
    }

    @Override
    public void close() throws IOException {
        synchronized (writing) {
            synchronized (this) {
                closed = true;
                pieces.clear();
            }
            file.close();
        }
    }
}
