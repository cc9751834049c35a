package io.gq.partition.state.tier;

import io.gq.partition.log.SegmentInfo;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentName;
import java.util.ArrayList;
import java.util.List;

/**
 * The catalogue of a partition's extents. Any thread may read; the caller of a changing method holds the monitor of the rows.
 *
 * <pre>
 *   log start          local start        uploaded end      high watermark
 *       |-- store only --|---- store and disks ----|-- disks only --|
 *
 *   E 0                  {@link Head}
 *   E 1 endOffset i64    bytes of all earlier extents i64, {@link Extent}
 * </pre>
 */
public final class ExtentTable {

    private static final long NOTHING_EVICTED = Long.MAX_VALUE;
    private static final byte[] HEAD = RowPrefix.EXTENTS.key(0);
    private static final byte[] EXTENTS = RowPrefix.EXTENTS.key(1);
    private static final byte[] END = Rows.after(EXTENTS);

    /**
     * @param evictedFrom the log start, if that is below the local start
     * @param uploadedBytes of all extents that were ever added
     * @param expiredBytes of those that the log start has passed
     * @param maxTimestampMs of all extents that were ever added
     */
    private record Head(
            long evictedFrom,
            long uploadedEnd,
            long uploadedBytes,
            long expiredBytes,
            long maxTimestampMs,
            int lastTerm) {

        static final Head EMPTY = new Head(NOTHING_EVICTED, 0, 0, 0, Long.MIN_VALUE, 0);

        Head withStart(long from, long expired) {
            return new Head(from, uploadedEnd, uploadedBytes, expired, maxTimestampMs, lastTerm);
        }
    }

    private final Rows rows;
    private volatile Head head = Head.EMPTY;

    public ExtentTable(Rows rows) {
        this.rows = rows;
    }

    /** Rereads the head, after the rows were loaded or replaced. */
    public void reload() {
        byte[] row = rows.get(HEAD);
        if (row == null) {
            head = Head.EMPTY;
        } else {
            Decoder in = new Decoder(row);
            head = new Head(in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.i32());
        }
    }

    private void save(Head next) {
        rows.put(
                HEAD,
                new Encoder()
                        .i64(next.evictedFrom())
                        .i64(next.uploadedEnd())
                        .i64(next.uploadedBytes())
                        .i64(next.expiredBytes())
                        .i64(next.maxTimestampMs())
                        .i32(next.lastTerm())
                        .toArray());
        head = next;
    }

    /** Returns the first offset that can be read. Takes no lock; the local start has to be read before the call. */
    public long logStart(long localStart) {
        return Math.min(localStart, head.evictedFrom());
    }

    /** The end of the last extent that was added; 0 if there never was one. Takes no lock. */
    public long uploadedEnd() {
        return head.uploadedEnd();
    }

    /** The batches in the extents that the log start has not passed. Takes no lock. */
    public long remoteBytes() {
        Head now = head;
        return now.uploadedBytes() - now.expiredBytes();
    }

    /** The {@link #uploadedEnd} if no uploaded batch has a later term; otherwise 0. Takes no lock. */
    public long uploadedEndWithin(int term) {
        Head now = head;
        return now.lastTerm() <= term ? now.uploadedEnd() : 0;
    }

    /** No extent has a later timestamp. Takes no lock. */
    public long maxTimestampMs() {
        return head.maxTimestampMs();
    }

    /** Returns the first extents that end after the offset. May read the disk. */
    public List<Extent> from(long offset, int max) {
        return offset >= uploadedEnd()
                ? List.of()
                : rows.scan(key(offset + 1), END, max).stream()
                        .map(ExtentTable::extentOf)
                        .toList();
    }

    /** May read the disk. */
    public boolean contains(ExtentName name) {
        return from(name.firstOffset(), 1).stream()
                .anyMatch(extent -> extent.name().equals(name));
    }

    /** Like {@link #from}, with the bytes that each extent adds to {@link #remoteBytes}. A replaced batch counts only in its new extent. */
    public List<SegmentInfo> sizes(long offset, int max) {
        List<Row> page = rows.scan(key(offset + 1), END, max + 1);
        List<SegmentInfo> sizes = new ArrayList<>();
        for (int i = 0; i < Math.min(max, page.size()); i++) {
            Extent extent = extentOf(page.get(i));
            long next = i + 1 < page.size() ? bytesBefore(page.get(i + 1)) : head.uploadedBytes();
            sizes.add(
                    new SegmentInfo(extent.firstOffset(), extent.endOffset(), next - bytesBefore(page.get(i)), false));
        }
        return sizes;
    }

    /** Whether the extent holds the first offset that is neither uploaded nor deleted, and overlaps no other. */
    public boolean isContinuedBy(Extent extent, long logStart) {
        long next = Math.max(uploadedEnd(), logStart);
        return uploadedEnd() <= extent.firstOffset() && extent.firstOffset() <= next && next < extent.endOffset();
    }

    public void add(Extent extent) {
        Head now = head;
        rows.insert(key(extent.endOffset()), value(now.uploadedBytes(), extent));
        save(new Head(
                now.evictedFrom(),
                extent.endOffset(),
                now.uploadedBytes() + extent.batchBytes(),
                now.expiredBytes(),
                Math.max(now.maxTimestampMs(), extent.maxTimestampMs()),
                extent.lastTerm()));
    }

    /**
     * Lets an extent take over the end of a damaged one. The earlier records keep their row, so that they can be read again if the
     * object is restored.
     *
     * @return false if the catalogue has no such extent that ends with those records
     */
    public boolean replace(ExtentName damaged, Extent extent, long logStart) {
        byte[] value = rows.get(key(extent.endOffset()));
        if (value == null) {
            return false;
        }
        Decoder in = new Decoder(value);
        long bytesBefore = in.i64();
        Extent old = Extent.decode(in);
        if (!old.name().equals(damaged)
                || extent.firstOffset() < old.firstOffset()
                || extent.batchBytes() > old.batchBytes()) {
            return false;
        }
        if (extent.firstOffset() > old.firstOffset()) {
            rows.insert(key(extent.firstOffset()), value(bytesBefore, old.below(extent.firstOffset())));
            bytesBefore += old.batchBytes() - extent.batchBytes();
        }
        rows.put(key(extent.endOffset()), value(bytesBefore, extent));
        save(head.withStart(head.evictedFrom(), bytesBelow(logStart)));
        return true;
    }

    /** Keeps the log start in its place. Call it before the local start moves, or a reader would take the records for deleted. */
    public void beforeEviction(long logStart) {
        if (head.evictedFrom() == NOTHING_EVICTED) {
            save(head.withStart(logStart, head.expiredBytes()));
        }
    }

    /** Moves the log start, which must not pass the local start. The extents stay until their objects are deleted. */
    public void trim(long logStart, long localStart) {
        if (remoteBytes() > 0) {
            save(head.withStart(logStart < localStart ? logStart : NOTHING_EVICTED, bytesBelow(logStart)));
        }
    }

    /** The bytes of all extents that end at or below the offset. */
    private long bytesBelow(long offset) {
        Row first = rows.first(key(offset + 1), END);
        return first == null ? head.uploadedBytes() : bytesBefore(first);
    }

    /** Drops the extents that end at or below the offset. */
    public void drop(long offset) {
        if (offset > 0) {
            rows.deleteRange(EXTENTS, key(offset + 1));
        }
    }

    private static byte[] value(long bytesBefore, Extent extent) {
        return extent.encode(new Encoder().i64(bytesBefore)).toArray();
    }

    private static long bytesBefore(Row row) {
        return new Decoder(row.value()).i64();
    }

    private static Extent extentOf(Row row) {
        return Extent.decode(new Decoder(row.value(), Long.BYTES));
    }

    private static byte[] key(long endOffset) {
        return new Encoder(EXTENTS).i64(endOffset).toArray();
    }
}
