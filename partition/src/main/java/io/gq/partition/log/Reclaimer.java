package io.gq.partition.log;

import java.util.ArrayList;
import java.util.List;

/** Decides which files may go, or may be cut. Guarded by the log's lock. */
final class Reclaimer {

    private final Leftovers leftovers;
    /** Replaced by the cleaner, but possibly still named by the stored checkpoint. */
    private final List<LogSegment> replaced = new ArrayList<>();

    private final List<LogSegment> deletable = new ArrayList<>();
    private long purgedIndex;
    private long durableIndex;
    private long durableStartOffset;
    private boolean planned;
    private int holds;

    Reclaimer(Leftovers leftovers, long purgedIndex, long durableIndex, long durableStartOffset) {
        this.leftovers = leftovers;
        this.purgedIndex = purgedIndex;
        this.durableIndex = durableIndex;
        this.durableStartOffset = durableStartOffset;
    }

    Leftovers leftovers() {
        return leftovers;
    }

    /** The Raft log holds nothing below the index any more. */
    void purged(long index) {
        purgedIndex = Math.max(purgedIndex, index);
    }

    long purgedIndex() {
        return purgedIndex;
    }

    /** Whether a checkpoint covers the segment, and nothing follows its last entry. */
    boolean isSettled(LogSegment segment) {
        return segment.lastIndex() <= durableIndex && !leftovers.in(segment);
    }

    /** No checkpoint is being written, so the next one that becomes durable does not name these segments. */
    void replaced(List<LogSegment> segments) {
        replaced.addAll(segments);
    }

    /** The segments that have left the log and are still open. */
    List<LogSegment> retired() {
        List<LogSegment> retired = new ArrayList<>(leftovers.segments());
        retired.addAll(replaced);
        retired.addAll(deletable);
        return retired;
    }

    /** A checkpoint is durable. */
    void checkpointed(long index, long startOffset) {
        deletable.addAll(replaced);
        replaced.clear();
        durableIndex = Math.max(durableIndex, index);
        durableStartOffset = Math.max(durableStartOffset, startOffset);
    }

    /** No file goes until {@link #release}. */
    void hold() {
        holds++;
    }

    void release() {
        holds--;
    }

    /** True where the caller is to see to it that {@link #take} comes; false where somebody does already. */
    boolean plan() {
        boolean first = !planned;
        planned = true;
        return first;
    }

    /** Takes out of {@code live} the segments that may go. The answer is to be run without the lock. */
    Maintenance.Work take(List<LogSegment> live) {
        planned = false;
        if (holds > 0) {
            return () -> {};
        }
        List<LogSegment> gone = new ArrayList<>(deletable);
        deletable.clear();
        List<Maintenance.Work> cuts = new ArrayList<>();
        for (LogSegment segment : leftovers.coveredBy(durableIndex)) {
            int rows = segment.reservedRows();
            long bytes = segment.reservedBytes();
            if (rows == 0) {
                gone.add(segment);
            } else {
                cuts.add(() -> {
                    segment.trimFile(bytes);
                    segment.trimIndex(rows);
                });
            }
        }
        while (!live.isEmpty() && reclaimable(live.get(0))) {
            gone.add(live.remove(0));
        }
        return () -> {
            for (Maintenance.Work cut : cuts) {
                cut.run();
            }
            for (LogSegment segment : gone) {
                segment.delete();
            }
        };
    }

    private boolean reclaimable(LogSegment segment) {
        return segment.reservedRows() > 0
                && segment.endOffset() <= durableStartOffset
                && segment.lastIndex() < purgedIndex
                && isSettled(segment);
    }
}
