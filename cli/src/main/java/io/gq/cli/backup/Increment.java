package io.gq.cli.backup;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.Manifest;
import io.gq.client.backup.CapturedPartition;
import io.gq.core.record.RecordBatch;
import java.util.List;
import java.util.function.LongFunction;

/** Decides which of a partition's stored objects a new restore point reuses. Everything after them is copied from the broker. */
final class Increment {

    /** This many small objects at the end are copied again as one, so that frequent backups do not inflate the manifest. */
    static final int MERGE_OBJECTS = 8;

    private Increment() {}

    /**
     * Returns whether a partition whose Raft position is that of the previous restore point also has the same records and rows. Positions
     * repeat after a return to copied disks, but the entries then have later times. Entry times never decrease, so they prove nothing if
     * they were ahead of the clock.
     *
     * @param followsBase whether the cluster is known to have continued from the previous restore point
     */
    static boolean isUnchanged(
            Manifest.Partition before, long capturedMs, CapturedPartition.State now, boolean followsBase) {
        return before.timestampMs() == now.timestampMs() && (followsBase || before.timestampMs() < capturedMs);
    }

    /**
     * @param live contiguous extents above the log start and below the last stable offset of their restore point; the last holds data
     * @param batchAt reads the broker's batch that contains an offset
     * @return contiguous extents from the log start on; none if the partition needs a full copy
     */
    static List<BackupExtent> reusable(
            List<BackupExtent> live, CapturedPartition.State now, int objectBytes, LongFunction<RecordBatch> batchAt) {
        if (live.isEmpty()) {
            return live;
        }
        BackupExtent last = live.get(live.size() - 1);
        boolean continues = live.get(0).firstOffset() <= now.startOffset()
                && last.endOffset() <= now.stableOffset()
                && last.endOffset() >= now.tombstonesRemovedTo()
                && !isMostlySuperseded(live, now)
                && endsWithSameBatch(last, batchAt.apply(last.endOffset() - 1), now);
        return continues ? live.subList(0, mergeFrom(live, now, objectBytes)) : List.of();
    }

    /** Increments keep what compaction removes, so the copy of a compacted partition would grow without limit. */
    private static boolean isMostlySuperseded(List<BackupExtent> live, CapturedPartition.State now) {
        return now.cleanTo() > 0 && BackupExtent.dataBytes(live) > 2 * now.storedBytes();
    }

    /** A recovery that loses records reuses their offsets in a later term. Compaction keeps a batch's term, but not its CRC. */
    private static boolean endsWithSameBatch(BackupExtent last, RecordBatch batch, CapturedPartition.State now) {
        boolean mayBeCompacted = batch.baseOffset() < now.cleanTo();
        boolean ends = batch.nextOffset() == last.endOffset()
                || (mayBeCompacted && batch.sizeInBytes() == RecordBatch.HEADER_BYTES);
        return ends && batch.leaderEpoch() == last.lastTerm() && (mayBeCompacted || batch.crc() == last.lastCrc());
    }

    /** An object joins a merge only if that grows it by half, so a byte is copied again only a few times. */
    private static int mergeFrom(List<BackupExtent> live, CapturedPartition.State now, int objectBytes) {
        int best = live.size();
        long bytes = 0;
        long largest = 0;
        for (int from = live.size() - 1; from >= 0 && !live.get(from).holdsPage(); from--) {
            BackupExtent object = live.get(from);
            bytes += object.dataBytes();
            largest = Math.max(largest, object.dataBytes());
            boolean keepsTombstones = from == 0 || object.firstOffset() >= now.tombstonesRemovedTo();
            if (bytes > objectBytes || !keepsTombstones) {
                break;
            }
            if (live.size() - from >= MERGE_OBJECTS && 2 * bytes >= 3 * largest) {
                best = from;
            }
        }
        return best;
    }
}
