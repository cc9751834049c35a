package io.gq.partition.tier;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The end of an extent, which divides its batches into the chunks that are read at a time. Big-endian:
 *
 * <pre>
 *   for each chunk: position i32, bytes i32, firstOffset i64, endOffset i64, maxTimestampMs i64, crc i32
 *   chunks i32, version u8 = 1, "GQXT"
 * </pre>
 */
public record ExtentFooter(List<Chunk> chunks) {

    private static final byte VERSION = 1;
    private static final int MAGIC = 0x47515854;
    private static final int CHUNK_BYTES = 3 * Integer.BYTES + 3 * Long.BYTES;
    private static final int TRAILER_BYTES = 2 * Integer.BYTES + 1;

    /**
     * Whole batches.
     *
     * @param crc CRC32C of their bytes. Unlike the checksum of a batch, it covers the base offset
     */
    public record Chunk(int position, int bytes, long firstOffset, long endOffset, long maxTimestampMs, int crc) {}

    public ExtentFooter {
        chunks = List.copyOf(chunks);
    }

    static int bytesFor(int chunks) {
        return chunks * CHUNK_BYTES + TRAILER_BYTES;
    }

    ByteBuffer encode() {
        ByteBuffer out = ByteBuffer.allocate(bytesFor(chunks.size()));
        for (Chunk chunk : chunks) {
            out.putInt(chunk.position())
                    .putInt(chunk.bytes())
                    .putLong(chunk.firstOffset())
                    .putLong(chunk.endOffset())
                    .putLong(chunk.maxTimestampMs())
                    .putInt(chunk.crc());
        }
        return out.putInt(chunks.size()).put(VERSION).putInt(MAGIC).flip();
    }

    /** @throws IllegalArgumentException if the bytes are not a footer of this version */
    public static ExtentFooter decode(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int trailer = bytes.length - TRAILER_BYTES;
        if (trailer < 0 || in.getInt(trailer + Integer.BYTES + 1) != MAGIC) {
            throw new IllegalArgumentException("it does not end with a footer");
        }
        byte version = in.get(trailer + Integer.BYTES);
        if (version != VERSION) {
            throw new IllegalArgumentException("format version: " + version + " (expected: " + VERSION + ")");
        }
        if (trailer == 0 || (long) in.getInt(trailer) * CHUNK_BYTES != trailer) {
            throw new IllegalArgumentException("its footer has the wrong size");
        }
        List<Chunk> chunks = new ArrayList<>();
        while (in.position() < trailer) {
            chunks.add(new Chunk(in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getInt()));
        }
        return new ExtentFooter(chunks);
    }

    /** Returns the chunks that end after the offset. */
    public List<Chunk> from(long offset) {
        int first = 0;
        while (first < chunks.size() && chunks.get(first).endOffset() <= offset) {
            first++;
        }
        return chunks.subList(first, chunks.size());
    }
}
