package io.gq.partition.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The changes that {@link LogCleaner} makes to a log, and the pins that postpone them. Thread-safe. */
public final class LogCompaction {

    private final SegmentedLog log;
    private final LogState state;
    private final WriteQueue queue;
    private int pins;

    LogCompaction(SegmentedLog log, LogState state, WriteQueue queue) {
        this.log = log;
        this.state = state;
        this.queue = queue;
    }

    /** Keeps the cleaner from replacing segments until it is closed, which may be done repeatedly. */
    public interface Pin extends AutoCloseable {
        @Override
        void close();
    }

    /** For reading many segments as they were at one moment. */
    public Pin pin() {
        synchronized (state) {
            pins++;
        }
        AtomicBoolean held = new AtomicBoolean(true);
        return () -> {
            if (held.getAndSet(false)) {
                synchronized (state) {
                    pins--;
                }
            }
        };
    }

    boolean isPinned() {
        synchronized (state) {
            return pins > 0;
        }
    }

    /** Starts the retention of tombstones that were found while there was no agreed time, or while the clock was ahead. */
    void startAging(long nowMs) {
        synchronized (state) {
            CleaningProgress progress = state.cleaning();
            if (progress.agingSinceMs() == CleaningProgress.NO_TIME || progress.agingSinceMs() > nowMs) {
                state.cleaning(progress.withAging(progress.agingTo(), nowMs));
            }
        }
    }

    void postponeAging(long byMs) {
        synchronized (state) {
            CleaningProgress progress = state.cleaning();
            if (progress.agingSinceMs() != CleaningProgress.NO_TIME) {
                state.cleaning(progress.withAging(progress.agingTo(), progress.agingSinceMs() + byMs));
            }
        }
    }

    /** Counts the log as compacted up to the offset if retention has already deleted that much. */
    boolean skipTrimmed(long cleanTo) {
        synchronized (state) {
            CleaningProgress progress = state.cleaning();
            if (cleanTo > state.startOffset() || cleanTo < progress.cleanedTo()) {
                return false;
            }
            state.cleaning(progress.withCleanedTo(cleanTo).withAging(0, CleaningProgress.NO_TIME));
            return true;
        }
    }

    /**
     * Seals the segments with offsets below {@code cleanTo} and returns them. Returns none while Raft may still ask for one of those
     * entries, or recovery may still look behind the end of a segment.
     */
    List<LogSegment> sealForCleaning(long cleanTo) throws IOException {
        List<WriteQueue.Write> work = new ArrayList<>();
        List<LogSegment> below;
        boolean settled;
        long purgedIndex;
        synchronized (state) {
            log.checkWritable();
            below = state.segments().stream()
                    .filter(s -> s.name().baseOffset() < cleanTo)
                    .toList();
            if (below.size() == state.segments().size()) {
                state.sealLast(work);
            }
            settled = !below.isEmpty()
                    && cleanTo <= state.highWatermark()
                    && below.stream().allMatch(state.reclaimer()::isSettled);
            purgedIndex = state.reclaimer().purgedIndex();
        }
        work.forEach(queue::add);
        log.disposal().reclaim();
        if (!settled) {
            return List.of();
        }
        LogSegment last = below.get(below.size() - 1);
        EntryRow newest = last.index().row(last.index().firstEndingAfter(cleanTo - 1, last.rows()));
        return newest.index() < purgedIndex ? below : List.of();
    }

    /** A place for one segment of any size. */
    StagedLog newRewrite(long baseOffset) {
        return new StagedLog(baseOffset, state::newSegment, new LogConfig(Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, true));
    }

    /**
     * Continues with the durable output in place of the inputs, which are deleted after the next checkpoint. No checkpoint may be in
     * progress.
     */
    void swap(List<LogSegment> inputs, LogSegment output, CleaningProgress progress) throws LogCleaner.Interrupted {
        synchronized (state) {
            if (log.isStopped() || pins > 0 || !state.swap(inputs, output, progress)) {
                throw new LogCleaner.Interrupted("The segments " + inputs + " cannot be replaced now.");
            }
        }
    }
}
