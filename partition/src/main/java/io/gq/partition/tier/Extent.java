package io.gq.partition.tier;

import io.gq.core.objects.ObjectStore;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;

/**
 * An object that holds consecutive record batches of a partition, followed by an {@link ExtentFooter}.
 *
 * @param endOffset the offset after its last batch, or the one from which another extent has replaced its batches
 * @param lastTerm the leader epoch of its last batch
 * @param batchBytes the size of its batches, which is also the position of the footer
 * @param footerCrc CRC32C of the footer, which in turn has the checksums of all batches
 */
public record Extent(
        ExtentName name,
        long endOffset,
        long maxTimestampMs,
        int lastTerm,
        int batchBytes,
        int footerBytes,
        int footerCrc) {

    public Extent {
        if (name.firstOffset() < 0 || endOffset <= name.firstOffset() || name.term() < 0) {
            throw new IllegalArgumentException(
                    "extent: " + name + " to " + endOffset + " (expected: a range of offsets)");
        }
        if (batchBytes < 1 || footerBytes < 1 || (long) batchBytes + footerBytes > ObjectStore.OBJECT_BYTES_MAX) {
            throw new IllegalArgumentException("extent: " + batchBytes + " and " + footerBytes
                    + " bytes (expected: at most " + ObjectStore.OBJECT_BYTES_MAX + " together)");
        }
    }

    public long firstOffset() {
        return name.firstOffset();
    }

    public int objectBytes() {
        return batchBytes + footerBytes;
    }

    /** The same object, of which only the records below the offset are used. */
    public Extent below(long offset) {
        return new Extent(name, offset, maxTimestampMs, lastTerm, batchBytes, footerBytes, footerCrc);
    }

    public Encoder encode(Encoder out) {
        return name.encode(out)
                .i64(endOffset)
                .i64(maxTimestampMs)
                .i32(lastTerm)
                .i32(batchBytes)
                .i32(footerBytes)
                .i32(footerCrc);
    }

    public static Extent decode(Decoder in) {
        return new Extent(ExtentName.decode(in), in.i64(), in.i64(), in.i32(), in.i32(), in.i32(), in.i32());
    }
}
