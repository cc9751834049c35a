package io.gq.partition.table;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** All rows of a table as they were at one moment, read past the table's cache and without its monitor. As an iterator, it is read once. */
public final class FrozenRows implements Iterator<Row>, AutoCloseable {

    private static final int CHUNK_ROWS = 1024;

    private final RowSource source;
    private final Runnable release;
    private final AtomicBoolean closed = new AtomicBoolean();
    private Iterator<Row> chunk = Collections.emptyIterator();
    private byte[] position = Keys.START;

    FrozenRows(RowSource source, Runnable release) {
        this.source = source;
        this.release = release;
    }

    @Override
    public boolean hasNext() {
        while (!chunk.hasNext() && Keys.below(position, Keys.END)) {
            Chunk read = source.read(position, Keys.END, CHUNK_ROWS);
            chunk = read.rows().iterator();
            position = read.end();
        }
        return chunk.hasNext();
    }

    @Override
    public Row next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return chunk.next();
    }

    /**
     * @param rows as in the body of a snapshot frame
     * @param nextKey where to continue; empty at the end
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Page(ByteBuffer rows, byte[] nextKey) {}

    /** Reads the wanted rows from a key on, until they reach {@code bytesMax}. Does not move the iterator. */
    public Page page(byte[] from, int bytesMax, Predicate<Row> wanted) {
        FrozenRows rest = new FrozenRows(source, () -> {});
        rest.position = from;
        List<Row> rows = new ArrayList<>();
        int bytes = 0;
        while (bytes < bytesMax && rest.hasNext()) {
            Row row = rest.next();
            if (wanted.test(row)) {
                rows.add(row);
                bytes += RowFrames.sizeOf(row);
            }
        }
        return new Page(
                RowFrames.encode(rows, bytes), rest.hasNext() ? rest.next().key() : Keys.START);
    }

    /** Returns a view for lookups, which rejects writes. */
    public Rows readOnly() {
        return new ReadOnlyRows(source);
    }

    /** Returns the hexadecimal SHA-256 of the given bytes and the remaining rows. */
    public String sha256(ByteBuffer preamble) {
        MessageDigest sha;
        try {
            sha = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        sha.update(preamble);
        new RowFrames(this).forEachRemaining(sha::update);
        return HexFormat.of().formatHex(sha.digest());
    }

    /** May be called repeatedly, and from any thread. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            release.run();
        }
    }
}
