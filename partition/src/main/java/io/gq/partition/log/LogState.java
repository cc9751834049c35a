package io.gq.partition.log;

import io.gq.core.Invariant;
import io.gq.core.io.StorageFiles;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Where a log stands: its segments, which entries have room in them, what of that is written and what is committed. Decides and counts; it
 * touches no file. Guarded by its own monitor, the log's lock, except that readers may ask for {@link #segments}, {@link #startOffset}, {@link #highWatermark}
 * and {@link #endOffset} without it.
 */
final class LogState {

    private final Path directory;
    private final StorageFiles files;
    private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
    private final ArrayDeque<PendingWrite> pending = new ArrayDeque<>();
    private final Reclaimer reclaimer;
    private int nextGeneration;
    private long committedIndex;
    private long committedOffset;
    private long writtenOffset;

    private volatile List<LogSegment> segments;
    private volatile long startOffset;
    private volatile long highWatermark;
    private volatile long endOffset;
    private volatile CleaningProgress cleaning;
    private volatile int rewrites;

    LogState(Path directory, StorageFiles files, LogRecovery.Recovered recovered) {
        this.directory = directory;
        this.files = files;
        this.segments = List.copyOf(recovered.segments());
        this.uncommitted.addAll(recovered.uncommitted());
        this.nextGeneration = recovered.nextGeneration();
        this.committedIndex = recovered.checkpoint().index();
        this.committedOffset = recovered.checkpoint().highWatermark();
        this.startOffset = recovered.checkpoint().startOffset();
        this.highWatermark = committedOffset;
        this.endOffset = recovered.endOffset();
        this.writtenOffset = endOffset;
        this.cleaning = recovered.checkpoint().cleaning();
        this.reclaimer = new Reclaimer(recovered.leftovers(), recovered.purgedIndex(), committedIndex, startOffset);
    }

    List<LogSegment> segments() {
        return segments;
    }

    long startOffset() {
        return startOffset;
    }

    long highWatermark() {
        return highWatermark;
    }

    long endOffset() {
        return endOffset;
    }

    CleaningProgress cleaning() {
        return cleaning;
    }

    void cleaning(CleaningProgress progress) {
        cleaning = progress;
    }

    /** Rises after committed segments were replaced or removed, and before the old ones become unreadable. Needs no lock. */
    int rewrites() {
        return rewrites;
    }

    long committedIndex() {
        return committedIndex;
    }

    Reclaimer reclaimer() {
        return reclaimer;
    }

    // ---- writing

    /**
     * Gives the entry its room.
     *
     * @param work to be done before the write
     */
    PendingWrite reserve(
            SegmentedLog log, StoredEntry entry, ByteBuffer payload, LogConfig config, List<WriteQueue.Write> work) {
        LogSegment segment = segmentFor(entry, config, work);
        long maxTimestampBefore = segment.maxTimestampMs();
        EntryRow row = segment.reserve(entry);
        uncommitted.addLast(new Uncommitted(segment, row, maxTimestampBefore));
        log.checked().add(segment, row.position(), payload, entry.timestampMs());
        PendingWrite write = new PendingWrite(log, segment, row, payload, entry.logged() == null);
        pending.addLast(write);
        endOffset = entry.endOffset();
        return write;
    }

    private LogSegment segmentFor(StoredEntry entry, LogConfig config, List<WriteQueue.Write> work) {
        LogSegment last = lastSegment();
        if (last != null && !last.sealed() && !last.fullFor(entry, config)) {
            return last;
        }
        sealLast(work);
        LogSegment next = newSegment(entry.baseOffset());
        append(next);
        return next;
    }

    /** A segment that is not yet a part of the log. Takes the lock. */
    synchronized LogSegment newSegment(long baseOffset) {
        return new LogSegment(new SegmentName(baseOffset, nextGeneration++), directory, files);
    }

    private void append(LogSegment segment) {
        List<LogSegment> live = new ArrayList<>(segments);
        live.add(segment);
        segments = List.copyOf(live);
    }

    void sealLast(List<WriteQueue.Write> work) {
        LogSegment last = lastSegment();
        if (last != null && !last.sealed()) {
            last.seal();
            long bytes = last.reservedBytes();
            work.add(new Maintenance("seal " + last, () -> last.trimFile(bytes)));
        }
    }

    @Nullable
    LogSegment lastSegment() {
        return segments.isEmpty() ? null : segments.get(segments.size() - 1);
    }

    /** Drops everything at or after the index. */
    void cut(long index) {
        Invariant.check(
                index > committedIndex, "cut at index %d (expected: above the applied %d)", index, committedIndex);
        Uncommitted last = uncommitted.peekLast();
        if (last == null || last.row().index() < index) {
            return;
        }
        List<LogSegment> live = new ArrayList<>(segments);
        while (last != null && last.row().index() >= index) {
            uncommitted.removeLast();
            last.segment().cut(last.row(), last.maxTimestampBefore());
            reclaimer.leftovers().add(last.segment(), last.row().index());
            endOffset = last.row().baseOffset();
            last = uncommitted.peekLast();
        }
        live.removeIf(s -> s.reservedRows() == 0 && reclaimer.leftovers().in(s));
        segments = List.copyOf(live);
        pending.stream().filter(w -> w.row().index() >= index).forEach(PendingWrite::cut);
        writtenOffset = Math.min(writtenOffset, endOffset);
    }

    /** The newest of the writes under way that is wanted; null if there is none. */
    @Nullable
    PendingWrite lastPending(Predicate<PendingWrite> wanted) {
        for (Iterator<PendingWrite> i = pending.descendingIterator(); i.hasNext(); ) {
            PendingWrite write = i.next();
            if (wanted.test(write)) {
                return write;
            }
        }
        return null;
    }

    /** The bytes are in the file, though not yet durable. */
    void written(PendingWrite write) {
        if (!write.isCut()) {
            writtenOffset = write.row().endOffset();
        }
    }

    /** The write is durable, or failed. */
    void finished(PendingWrite write) {
        PendingWrite first = pending.pollFirst();
        Invariant.check(first == write, "writes finished out of order: %s", write.row());
    }

    // ---- committing

    /** Everything up to the index is committed, and with it the records below the offset. */
    void commit(long index, long offset) {
        Invariant.check(
                offset >= committedOffset && offset <= endOffset,
                "commit up to offset %d (expected: %d to the log end %d)",
                offset,
                committedOffset,
                endOffset);
        while (!uncommitted.isEmpty() && uncommitted.peekFirst().row().index() <= index) {
            uncommitted.removeFirst();
        }
        committedIndex = index;
        committedOffset = offset;
    }

    /** Shows readers what is committed and written; false if that is nothing new. */
    boolean publish() {
        long now = Math.min(committedOffset, writtenOffset);
        if (now <= highWatermark) {
            return false;
        }
        highWatermark = now;
        return true;
    }

    void trim(long offset) {
        startOffset = Math.max(startOffset, Math.min(offset, committedOffset));
    }

    /** How far each segment is committed; segments of which nothing is are left out. */
    Map<LogSegment, SegmentMark> committedParts() {
        Map<LogSegment, SegmentMark> marks = new LinkedHashMap<>();
        for (LogSegment segment : segments) {
            SegmentMark mark = committedPart(segment);
            if (mark.rows() > 0) {
                marks.put(segment, mark);
            }
        }
        return marks;
    }

    private SegmentMark committedPart(LogSegment segment) {
        int rows = segment.reservedRows();
        long bytes = segment.reservedBytes();
        long end = segment.endOffset();
        for (Iterator<Uncommitted> i = uncommitted.descendingIterator(); i.hasNext(); ) {
            Uncommitted u = i.next();
            if (u.segment() == segment) {
                rows--;
                bytes = u.row().position();
                end = u.row().baseOffset();
            }
        }
        return new SegmentMark(segment.name(), rows, bytes, end);
    }

    /** Lets go of the segments that nothing needs any more. The answer is to be run without the lock. */
    Maintenance.Work reclaim() {
        List<LogSegment> live = new ArrayList<>(segments);
        Maintenance.Work work = reclaimer.take(live);
        if (live.size() < segments.size()) {
            replaceSegments(live);
        }
        return work;
    }

    /** Puts one segment in the place of consecutive ones. Returns false if they are no longer part of the log. */
    boolean swap(List<LogSegment> inputs, LogSegment output, CleaningProgress progress) {
        int at = Collections.indexOfSubList(segments, inputs);
        if (at < 0) {
            return false;
        }
        Invariant.check(
                output.endOffset() == inputs.get(inputs.size() - 1).endOffset(),
                "segment %s ends at offset %d (expected: where %s end)",
                output,
                output.endOffset(),
                inputs);
        List<LogSegment> live = new ArrayList<>(segments);
        live.subList(at, at + inputs.size()).clear();
        live.add(at, output);
        replaceSegments(live);
        cleaning = progress;
        reclaimer.replaced(inputs);
        return true;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // written only under the log's lock
    private void replaceSegments(List<LogSegment> live) {
        segments = List.copyOf(live);
        rewrites++;
    }

    /**
     * Continues with a copy in place of everything above the high watermark; or of everything, if the copy {@link StagedLog#isReplacing is replacing} or
     * begins elsewhere.
     *
     * @param work to be done by the writer
     */
    void adopt(StagedLog copy, long index, long newStartOffset, long newHighWatermark, List<WriteQueue.Write> work) {
        cut(committedIndex + 1);

        List<LogSegment> live = new ArrayList<>(segments);
        List<LogSegment> dropped = new ArrayList<>();
        if (copy.isReplacing() || copy.fromOffset() != committedOffset) {
            dropped.addAll(live);
            live.clear();
        } else {
            sealLast(work);
        }
        copy.seal();
        live.addAll(copy.segments());
        startOffset = Math.max(startOffset, newStartOffset);
        replaceSegments(live);
        dropped.forEach(s -> reclaimer.leftovers().add(s, index));
        dropped.forEach(LogSegment::abandon);
        if (copy.isReplacing()) {
            cleaning = Objects.requireNonNull(copy.compacted()).cleaning();
        }
        reclaimer.purged(index + 1); // Raft drops its log with the snapshot, and does not report that as a purge
        endOffset = newHighWatermark;
        writtenOffset = newHighWatermark;
        committedOffset = newHighWatermark;
        committedIndex = index;
    }
}
