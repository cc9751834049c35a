package io.gq.partition.log;

import io.gq.core.io.FileRange;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a read found.
 *
 * @param batches whole record batches end to end; empty where the offset is the high watermark or beyond. The first may
 *     begin before the offset that was asked for. The buffer belongs to the caller. It is not marked read-only, because protobuf and
 *     CRC32C would then copy it
 * @param nextOffset where to go on
 * @param highWatermark and {@code logStartOffset} at the time of the read
 * @param file holds the batches instead of the buffer, if the reader's {@link ReadSpace} allows that
 */
public record Slice(
        ByteBuffer batches,
        long nextOffset,
        long highWatermark,
        long logStartOffset,
        @Nullable FileRange file) {

    public Slice(ByteBuffer batches, long nextOffset, long highWatermark, long logStartOffset) {
        this(batches, nextOffset, highWatermark, logStartOffset, null);
    }

    /** The size of the batches, wherever they are. */
    public int bytes() {
        return file == null ? batches.remaining() : file.bytes();
    }
}
