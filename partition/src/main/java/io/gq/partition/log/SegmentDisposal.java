package io.gq.partition.log;

import java.io.IOException;

/** Deletes and shortens a log's files once Raft, the checkpoint and every backup have released them, as {@link Reclaimer} decides. Thread-safe. */
public final class SegmentDisposal {

    private final SegmentedLog log;
    private final LogState state;
    private final WriteQueue queue;

    SegmentDisposal(SegmentedLog log, LogState state, WriteQueue queue) {
        this.log = log;
        this.state = state;
        this.queue = queue;
    }

    /** The Raft log holds nothing below the index any more. */
    public void purged(long index) {
        synchronized (state) {
            state.reclaimer().purged(index);
        }
        reclaim();
    }

    /** The checkpoint at the index is durable: what only the time before it needed may go. */
    public void checkpointed(long index, long startOffsetThen) {
        synchronized (state) {
            state.reclaimer().checkpointed(index, startOffsetThen);
        }
        reclaim();
    }

    /** Keeps the current segments readable until the result is closed. */
    public HeldLog hold() {
        synchronized (state) {
            state.reclaimer().hold();
            return new HeldLog(log, state.segments(), state.cleaning());
        }
    }

    void release() {
        synchronized (state) {
            state.reclaimer().release();
        }
        reclaim();
    }

    void reclaim() {
        synchronized (state) {
            if (log.isClosed() || !state.reclaimer().plan()) {
                return;
            }
        }
        queue.add(new Maintenance("reclaim " + log, this::reclaimNow));
        queue.drainSoon();
    }

    private void reclaimNow() throws IOException {
        Maintenance.Work work;
        synchronized (state) {
            if (log.isStopped()) {
                return;
            }
            work = state.reclaim();
        }
        work.run();
    }
}
