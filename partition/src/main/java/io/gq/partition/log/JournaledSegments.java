package io.gq.partition.log;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The segments with payloads that are durable only in the host's journal. Thread-safe. */
final class JournaledSegments {

    private final Set<LogSegment> segments = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean writeDue = new AtomicBoolean();
    private volatile boolean skipsLastSync;
    private @Nullable IOException failure;

    /**
     * Called after each such write. Does not wait for a sync in progress.
     *
     * @return whether the caller has to arrange a call of {@link #writeCompletePieces}
     */
    boolean add(LogSegment segment) {
        segments.add(segment);
        return segment.hasCompletePiece() && writeDue.compareAndSet(false, true);
    }

    /** Frees memory, but makes nothing durable. */
    void writeCompletePieces() throws IOException {
        writeDue.set(false);
        for (LogSegment segment : segments) {
            segment.writeCompletePieces();
        }
    }

    /** Makes those payloads durable in their segments. After a failure, every call fails, so that the journal keeps them. */
    synchronized void sync() throws IOException {
        if (failure != null) {
            throw new IOException("an earlier sync of journaled payloads failed: " + failure.getMessage(), failure);
        }
        try {
            for (LogSegment segment : List.copyOf(segments)) {
                segments.remove(segment);
                segment.syncLog();
                segment.flush();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            failure = e instanceof IOException io ? io : new IOException(e);
            throw failure;
        }
    }

    void skipLastSync() {
        skipsLastSync = true;
    }

    /** Must precede closing the segments, whose syncs then do nothing. */
    synchronized void close() throws IOException {
        if (skipsLastSync && failure == null) {
            failure = new IOException("the log has closed without syncing them");
        }
        sync();
    }
}
