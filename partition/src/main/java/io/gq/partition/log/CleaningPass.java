package io.gq.partition.log;

import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over a log, an entry at a time. Segments are swapped oldest first, so wherever the pass stops, a tombstone is gone only if the
 * values before it are. Not thread-safe.
 *
 * <pre>
 *   learn keys --> rewrite segments --> swap --> rewrite segments --> ... --> swap, with the new progress
 * </pre>
 */
final class CleaningPass {

    private static final Logger LOG = LoggerFactory.getLogger(CleaningPass.class);

    private final SegmentedLog log;
    private final LogCleaner.Replica replica;
    private final CleanerMetrics metrics;
    private final List<LogSegment> segments;
    private final long startOffset;
    private final CleaningProgress before;
    private final boolean removesTombstones;
    private final RecordSelection selection;

    private boolean learning = true;
    private int segment;
    private int row;
    private @Nullable SegmentRewrite rewrite;
    private boolean finished;
    private long bytesBefore;
    private long bytesAfter;

    /**
     * @param segments sealed and consecutive, from the first of the log to the one that holds the last offset to clean
     * @param removesTombstones whether the retention of the aging tombstones has passed
     */
    CleaningPass(
            SegmentedLog log,
            LogCleaner.Replica replica,
            CleanerMetrics metrics,
            List<LogSegment> segments,
            long cleanTo,
            boolean removesTombstones,
            long mapBytesMax)
            throws IOException {
        this.log = log;
        this.replica = replica;
        this.metrics = metrics;
        this.segments = segments;
        this.startOffset = log.startOffset();
        this.before = log.cleaning();
        this.removesTombstones = removesTombstones;
        long dirtyFrom = Math.min(cleanTo, Math.max(startOffset, before.cleanedTo()));
        this.selection = new RecordSelection(
                dirtyFrom, cleanTo, removesTombstones ? before.agingTo() : 0, mapBytesMax, replica::isAborted);
        this.segment = LogReader.floor(segments, dirtyFrom);
        this.row = input().index().firstEndingAfter(dirtyFrom, input().rows());
    }

    boolean finished() {
        return finished;
    }

    /** Whether retention or a snapshot has taken away a segment that the pass still has to read or replace. */
    boolean isOvertaken() {
        LogSegment first = rewrite != null ? rewrite.inputs().get(0) : input();
        return !finished && !log.segments().contains(first);
    }

    /**
     * Processes one entry or one swap, and returns the bytes read and written.
     *
     * @param nowMs the agreed time, or {@link CleaningProgress#NO_TIME}
     * @throws LogCleaner.Interrupted if the log cannot be changed now
     */
    long advance(long nowMs) throws IOException {
        return learning ? learn() : rewrite(nowMs);
    }

    private long learn() throws IOException {
        if (row == input().rows() && segment + 1 < segments.size()) {
            segment++;
            row = 0;
        }
        EntryRow entry = row < input().rows() ? input().index().row(row++) : null;
        if (entry == null || entry.baseOffset() >= selection.endOffset()) {
            learning = false;
            moveTo(0);
            return 0;
        }
        RecordBatches.in(read(entry)).forEach(selection::learn);
        return entry.length();
    }

    private long rewrite(long nowMs) throws IOException {
        if (rewrite == null) {
            rewrite = new SegmentRewrite(
                    log.compaction().newRewrite(input().name().baseOffset()));
        }
        SegmentRewrite output = rewrite;
        if (row == 0) {
            output.replaces(input());
        }
        if (row < input().rows()) {
            return thin(input().index().row(row++), output);
        }
        boolean last = segment + 1 == segments.size() || input().endOffset() >= selection.endOffset();
        if (last
                || output.bytes() + segments.get(segment + 1).bytes()
                        > log.config().segmentBytes()) {
            swap(output, last, nowMs);
        } else {
            moveTo(segment + 1);
        }
        return 0;
    }

    /** Leaves the segments that retention is about to delete alone, unless an output has to stay contiguous. */
    private void moveTo(int next) {
        segment = rewrite != null ? next : Math.max(next, LogReader.floor(segments, log.startOffset()));
        row = 0;
    }

    private long thin(EntryRow entry, SegmentRewrite output) throws IOException {
        long written = output.bytes();
        ByteBuffer payload = read(entry);
        if (entry.baseOffset() >= selection.endOffset()) {
            output.copy(entry, payload);
        } else {
            long trimmedTo = Math.min(startOffset, selection.endOffset());
            for (RecordBatch batch : RecordBatches.in(payload)) {
                ByteBuffer kept = batch.nextOffset() <= trimmedTo ? null : selection.select(batch);
                if (kept == null) {
                    output.remove(batch);
                } else {
                    output.keep(kept);
                }
            }
            output.endOf(entry);
        }
        metrics.written(output.bytes() - written);
        return entry.length() + output.bytes() - written;
    }

    private void swap(SegmentRewrite output, boolean last, long nowMs) throws IOException {
        LogSegment replacement = output.finish();
        CleaningProgress progress =
                (last ? completed(nowMs) : before).withTombstonesRemovedTo(selection.tombstonesRemovedTo());
        long replacedBytes =
                output.inputs().stream().mapToLong(LogSegment::bytes).sum();
        replica.checkpointAfter(() -> {
            log.compaction().swap(output.inputs(), replacement, progress);
            rewrite = null; // the log owns the files now, even if the checkpoint fails
            finished = last;
            if (!last) {
                moveTo(segment + 1);
            }
        });
        bytesBefore += replacedBytes;
        bytesAfter += replacement.bytes();
        if (last) {
            metrics.passCompleted(selection.removedRecords());
            LOG.info(
                    "log compacted log={} cleanedTo={} removedRecords={} bytesBefore={} bytesAfter={}",
                    log,
                    selection.endOffset(),
                    selection.removedRecords(),
                    bytesBefore,
                    bytesAfter);
        }
    }

    private CleaningProgress completed(long nowMs) {
        CleaningProgress progress = before.withCleanedTo(selection.endOffset());
        if (!selection.keptTombstone()) {
            return progress.withAging(0, nowMs);
        }
        return removesTombstones || before.agingTo() == 0 ? progress.withAging(selection.endOffset(), nowMs) : progress;
    }

    /** Checks the input, because the output would give corrupt bytes a valid checksum. */
    private ByteBuffer read(EntryRow entry) throws IOException {
        metrics.read(entry.length());
        return log.reader().payload(input(), entry);
    }

    private LogSegment input() {
        return segments.get(segment);
    }

    /** Deletes the unfinished output. What has been swapped stays. */
    void abandon() throws IOException {
        SegmentRewrite output = rewrite;
        rewrite = null;
        if (output != null) {
            output.discard();
        }
    }
}
