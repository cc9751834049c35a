package io.gq.partition.table;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.atomic.AtomicBoolean;

/** All rows of a table as they were at one moment, read once, in order, past the table's cache and without its monitor. */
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
