package io.gq.partition.log;

import io.gq.core.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts one replica's segments up to the offset that its leader has logged, in steps that the caller paces. It holds memory only during
 * a pass. Thread-safe.
 *
 * <p>Tombstones age from the moment this replica removed the values before them. A consumer that has read such a value here therefore has
 * the full retention to reach the tombstone, however far behind its peers this replica was.
 */
public final class LogCleaner {

    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);

    /** The replica that owns the log. */
    public interface Replica {

        /** The replicated offset below which records may be removed. Every transaction below it is decided. */
        long cleanTo();

        /** How long tombstones are kept; empty if they are kept forever. */
        OptionalLong tombstoneRetentionMs();

        /** Whether a batch below {@link #cleanTo} belongs to an aborted transaction. */
        boolean isAborted(RecordBatch batch);

        /**
         * Runs the change while no checkpoint or snapshot is being written, and then stores a checkpoint.
         *
         * @throws Interrupted if the change was not run
         */
        void checkpointAfter(Change change) throws IOException;
    }

    /** A change of the log's segments. */
    public interface Change {
        void run() throws Interrupted;
    }

    /** A snapshot or a verification needs the segments as they are. The pass is repeated later. */
    public static final class Interrupted extends IOException {
        private static final long serialVersionUID = 1L;

        public Interrupted(String message) {
            super(message);
        }
    }

    /**
     * @param mapBytesMax the memory for keys; more keys take more passes
     * @param stepBytes a step ends once it has read and written this much
     */
    public record Limits(long mapBytesMax, int stepBytes) {}

    public enum Status {
        /** There is nothing to do now. */
        IDLE,
        /** Entries to clean are still in the Raft log, or not covered by a checkpoint. */
        NEEDS_PURGE,
        /** A pass is in progress, and holds its memory until the last step or {@link LogCleaner#abandon}. */
        CLEANING,
        /** A pass has completed. Another one may be needed. */
        PASS_COMPLETED
    }

    /** @param bytes read and written */
    public record Step(Status status, long bytes) {}

    private final SegmentedLog log;
    private final Replica replica;

    private @Nullable CleaningPass pass;
    private boolean closed;

    /** Kept until it is reached. Otherwise a replica whose purge lags would chase a moving offset forever. */
    private long target;

    private long postponedMs;

    public LogCleaner(SegmentedLog log, Replica replica) {
        this.log = log;
        this.replica = replica;
    }

    /**
     * Does a bounded amount of work. Waits for the disk.
     *
     * @param nowMs the agreed time; tombstones do not expire without it
     * @throws IOException if the pass failed; the log is intact, and the next step starts a new pass
     */
    public synchronized Step step(OptionalLong nowMs, Limits limits, CleanerMetrics metrics) throws IOException {
        try {
            if (closed || log.compaction().isPinned() || (pass != null && pass.isOvertaken())) {
                abandon();
                return new Step(Status.IDLE, 0);
            }
            return pass == null ? begin(nowMs, limits, metrics) : advance(pass, nowMs, limits);
        } catch (IOException | RuntimeException e) {
            boolean harmless = e instanceof Interrupted || (pass != null && pass.isOvertaken());
            abandon();
            if (harmless) {
                LOG.debug("compaction pass postponed log={} cause={}", log, e.toString());
                return new Step(Status.IDLE, 0);
            }
            metrics.passFailed();
            if (e instanceof DamagedLogException) {
                log.damaged(String.valueOf(e.getMessage()));
            }
            throw e;
        }
    }

    /** Keeps tombstones for longer by the time that the clock has skipped. {@code totalMs} counts since the process started. */
    public synchronized void clockSetForward(long totalMs) {
        if (pass == null && totalMs > postponedMs) {
            log.compaction().postponeAging(totalMs - postponedMs);
            postponedMs = totalMs;
        }
    }

    private Step begin(OptionalLong nowMs, Limits limits, CleanerMetrics metrics) throws IOException {
        nowMs.ifPresent(log.compaction()::startAging);
        CleaningProgress progress = log.cleaning();
        if (target <= progress.cleanedTo()) {
            target = Math.max(replica.cleanTo(), progress.cleanedTo());
        }
        boolean tombstonesExpired = tombstonesExpired(progress, nowMs);
        if (target == progress.cleanedTo() && !tombstonesExpired) {
            return new Step(Status.IDLE, 0);
        }
        if (log.compaction().skipTrimmed(target)) {
            return new Step(Status.PASS_COMPLETED, 0);
        }
        long cleanTo = target;
        List<LogSegment> segments = log.compaction().sealForCleaning(cleanTo);
        if (segments.isEmpty() && tombstonesExpired && progress.cleanedTo() > log.startOffset()) {
            cleanTo = progress.cleanedTo(); // tombstones need not wait for a replica that holds back the purge
            segments = log.compaction().sealForCleaning(cleanTo);
        }
        if (segments.isEmpty()) {
            return new Step(Status.NEEDS_PURGE, 0);
        }
        pass = new CleaningPass(log, replica, metrics, segments, cleanTo, tombstonesExpired, limits.mapBytesMax());
        return new Step(Status.CLEANING, 0);
    }

    private boolean tombstonesExpired(CleaningProgress progress, OptionalLong nowMs) {
        OptionalLong retentionMs = replica.tombstoneRetentionMs();
        return progress.agingSinceMs() != CleaningProgress.NO_TIME
                && nowMs.isPresent()
                && retentionMs.isPresent()
                && nowMs.getAsLong() - progress.agingSinceMs() >= retentionMs.getAsLong();
    }

    private Step advance(CleaningPass running, OptionalLong nowMs, Limits limits) throws IOException {
        long bytes = 0;
        while (bytes < limits.stepBytes() && !running.finished()) {
            bytes += running.advance(nowMs.orElse(CleaningProgress.NO_TIME));
        }
        if (running.finished()) {
            pass = null;
        }
        return new Step(running.finished() ? Status.PASS_COMPLETED : Status.CLEANING, bytes);
    }

    /** Ends the pass in progress, if any, and releases its memory and its unfinished file. */
    public synchronized void abandon() {
        CleaningPass running = pass;
        pass = null;
        if (running != null) {
            try {
                running.abandon();
            } catch (IOException e) {
                LOG.warn("cannot delete the output of a compaction pass log={} cause={}", log, e.toString());
            }
        }
    }

    /** Waits for the step in progress. No file is touched afterwards. */
    public synchronized void close() {
        closed = true;
        abandon();
    }
}
