package io.gq.partition.log;

import java.nio.ByteBuffer;

/**
 * What a read found.
 *
 * @param batches whole record batches end to end; empty where the offset is the high watermark or beyond. The first may
 *     begin before the offset that was asked for. The buffer belongs to the caller. It is not marked read-only, because protobuf and
 *     CRC32C would then copy it
 * @param nextOffset where to go on
 * @param highWatermark and {@code logStartOffset} at the time of the read
 */
public record Slice(ByteBuffer batches, long nextOffset, long highWatermark, long logStartOffset) {}
