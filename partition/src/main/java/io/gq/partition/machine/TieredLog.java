package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.ReadSpace;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.log.Slice;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.state.tier.ExtentTable;
import io.gq.partition.state.tier.RemoteReader;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentCache;
import io.gq.partition.tier.PartitionObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A partition's committed records from the log start on: below the local start in the object store, and from there in the segments.
 * Reads never wait for the store; they throw a {@link NotLocalException} instead. Thread-safe.
 */
public final class TieredLog {

    /** Bounds one round of retention by size. */
    private static final int EXTENTS_LISTED_MAX = 1_000;

    private final SegmentedLog local;
    private final ExtentTable catalogue;
    private final @Nullable RemoteReader remote;
    private final NavigableSet<Extent> suspects =
            new ConcurrentSkipListSet<>(Comparator.comparingLong(Extent::endOffset));

    /** @param remote null if this replica has no access to an object store */
    TieredLog(SegmentedLog local, ExtentTable catalogue, @Nullable RemoteReader remote) {
        this.local = local;
        this.catalogue = catalogue;
        this.remote = remote;
    }

    long startOffset() {
        return catalogue.logStart(local.startOffset());
    }

    public ExtentTable catalogue() {
        return catalogue;
    }

    public PartitionObjects objects() {
        return remote().objects();
    }

    /**
     * Records that an object seems to be missing, corrupt or archived. While this replica leads, it then keeps the extent's local records, and
     * uploads them again.
     *
     * @return false if none of its records is local
     */
    public boolean suspect(Extent extent) {
        boolean repairable = extent.endOffset() > local.startOffset();
        if (repairable) {
            suspects.add(extent);
        }
        return repairable;
    }

    /** The first extent that was reported to {@link #suspect} and is not cleared yet. */
    public Optional<Extent> firstSuspect() {
        return suspects.stream().findFirst();
    }

    public boolean isSuspect(Extent extent) {
        return suspects.contains(extent);
    }

    public void clearSuspect(Extent extent) {
        suspects.remove(extent);
    }

    /** As {@link ExtentCache#recentFailure}. */
    public Optional<String> readFailure() {
        return remote == null ? Optional.empty() : remote.cache().recentFailure(remote.objects());
    }

    RemoteReader remote() {
        if (remote == null) {
            throw new BrokerException(ErrorCode.STORAGE_ERROR, "This replica has no access to the object store.");
        }
        return remote;
    }

    /** As {@link PartitionView#read}. Only batches below {@code inPlaceEnd} may stay in their file. */
    Slice read(long offset, int bytesMax, ReadSpace space, long inPlaceEnd) {
        return either(
                offset,
                () -> {
                    Slice slice = local.reader().read(offset, bytesMax, space, inPlaceEnd);
                    long start = catalogue.logStart(slice.logStartOffset());
                    return new Slice(slice.batches(), slice.nextOffset(), slice.highWatermark(), start, slice.file());
                },
                () -> readRemote(offset, bytesMax));
    }

    private Slice readRemote(long offset, int bytesMax) {
        ByteBuffer batches = remote().read(offset, local.startOffset(), bytesMax);
        long nextOffset = offset;
        for (RecordBatch batch : RecordBatches.in(batches)) {
            nextOffset = batch.nextOffset();
        }
        return new Slice(batches, nextOffset, local.highWatermark(), startOffset());
    }

    /** As {@link PartitionView#readNested}. */
    RecordBatch readNested(long offset, int position, int length) {
        return either(
                offset,
                () -> local.reader().readNested(offset, position, length),
                () -> RecordBatch.at(remote().read(offset, offset + 1, 1).slice(position, length), 0));
    }

    private <T> T either(long offset, Supplier<T> fromDisk, Supplier<T> fromStore) {
        if (offset >= local.startOffset()) {
            try {
                return fromDisk.get();
            } catch (BrokerException e) {
                if (offset >= local.startOffset()) { // otherwise it was evicted or deleted meanwhile
                    throw e;
                }
            }
        }
        checkStart(offset);
        try {
            return fromStore.get();
        } finally {
            checkStart(offset); // an object that retention has deleted is not missing
        }
    }

    private void checkStart(long offset) {
        long start = startOffset();
        if (offset < start) {
            throw new BrokerException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "offset: " + offset + " (expected: " + start + " to " + local.endOffset() + ")");
        }
    }

    /** As {@link PartitionView#offsetForTimestamp}. */
    Optional<TimestampOffset> find(long timestampMs) {
        while (true) {
            long localStart = local.startOffset();
            long start = catalogue.logStart(localStart);
            Optional<TimestampOffset> found =
                    start < localStart ? remote().find(timestampMs, start, localStart) : Optional.empty();
            if (found.isPresent()) {
                return found;
            }
            found = local.reader().find(timestampMs);
            if (local.startOffset() == localStart) { // otherwise an eviction may have hidden an earlier match
                return found;
            }
        }
    }

    TierStatus status() {
        long localStart = local.startOffset();
        long uploadedEnd = Math.max(catalogue.uploadedEnd(), catalogue.logStart(localStart));
        long remoteBytes = catalogue.remoteBytes();
        return new TierStatus(
                localStart,
                uploadedEnd,
                remoteBytes,
                remoteBytes == 0 ? local.bytes() : estimateBytes(uploadedEnd, Long.MAX_VALUE));
    }

    /** Estimates the size of a range of local offsets, without reading the disk. It is 0 only if the range is empty. */
    public long estimateBytes(long from, long to) {
        long bytes = 0;
        for (SegmentInfo segment : local.infos()) {
            long overlap = Math.min(to, segment.endOffset()) - Math.max(from, segment.baseOffset());
            if (overlap > 0) {
                bytes += (long)
                        Math.ceil((double) segment.bytes() * overlap / (segment.endOffset() - segment.baseOffset()));
            }
        }
        return bytes;
    }

    /**
     * Returns the parts in which retention by size deletes: the extents, and then the rest of the segments. Each record is counted once.
     * The caller holds the monitor of the rows. May read the disk.
     */
    List<SegmentInfo> retainedParts() {
        List<SegmentInfo> segments = local.infos();
        long unlistedBytes = catalogue.remoteBytes();
        if (unlistedBytes == 0) {
            return segments;
        }
        List<SegmentInfo> parts = new ArrayList<>(catalogue.sizes(startOffset(), EXTENTS_LISTED_MAX));
        unlistedBytes -= parts.stream().mapToLong(SegmentInfo::bytes).sum();
        long end = catalogue.uploadedEnd();
        if (unlistedBytes > 0) { // marked as active, so that this round stops there
            parts.add(new SegmentInfo(parts.get(parts.size() - 1).endOffset(), end, unlistedBytes, true));
        }
        long uploadedBytes = local.reader().bytesBelow(end);
        for (SegmentInfo segment : segments) {
            long bytes = segment.bytes() - Math.min(uploadedBytes, segment.bytes());
            uploadedBytes -= segment.bytes() - bytes;
            if (segment.endOffset() > end) {
                parts.add(new SegmentInfo(
                        Math.max(end, segment.baseOffset()), segment.endOffset(), bytes, segment.active()));
            }
        }
        return parts;
    }
}
