package io.gq.partition.table;

import java.nio.ByteBuffer;
import java.util.Iterator;

/** Snapshot frames that are read on demand from resources which must be released. */
public interface Frames extends Iterator<ByteBuffer>, AutoCloseable {

    /** May be called repeatedly, and from any thread. */
    @Override
    void close();
}
