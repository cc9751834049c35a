package io.gq.partition.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps the entries of a snapshot beside a log until the copy is complete, and then makes them part of the log. Thread-safe. */
public final class LogStaging {

    private final SegmentedLog log;
    private final LogState state;
    private final WriteQueue queue;
    private @Nullable StagedLog staged;

    LogStaging(SegmentedLog log, LogState state, WriteQueue queue) {
        this.log = log;
        this.state = state;
        this.queue = queue;
    }

    /** Continues the copy that recovery found, if any. */
    void resume(LogRecovery.Recovered recovered) {
        if (!recovered.staged().isEmpty()) {
            StagedLog copy = stage(recovered.checkpoint().stagedFromOffset());
            copy.compacted(recovered.checkpoint().compacted());
            copy.resume(recovered.staged());
        }
    }

    /** What a snapshot that is not complete has copied so far. */
    public Optional<StagedLog> staged() {
        synchronized (state) {
            return Optional.ofNullable(staged);
        }
    }

    /** A new place beside the log for entries copied from a peer. */
    public StagedLog stage(long fromOffset) {
        synchronized (state) {
            staged = new StagedLog(fromOffset, state::newSegment, log.config());
            return staged;
        }
    }

    /** Deletes what a snapshot copied. */
    public void unstage() throws IOException {
        StagedLog gone;
        synchronized (state) {
            gone = staged;
            staged = null;
        }
        if (gone != null) {
            gone.discard();
        }
    }

    /**
     * Continues with what was staged in place of everything above the high watermark; or of everything, where the copy begins
     * elsewhere. The staged entries are durable and committed up to the index.
     */
    public void adopt(long index, long newStartOffset, long newHighWatermark) {
        List<WriteQueue.Write> work = new ArrayList<>();
        synchronized (state) {
            StagedLog copy = Objects.requireNonNull(staged, "staged");
            staged = null;
            state.adopt(copy, index, newStartOffset, newHighWatermark, work);
        }
        work.forEach(queue::add);
        log.publish();
    }
}
