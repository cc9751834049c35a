package io.gq.partition.tier;

import io.gq.core.record.RecordBatch;
import io.gq.partition.log.Crc;
import io.gq.partition.tier.ExtentFooter.Chunk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Builds the content of one extent in memory. Not thread-safe. */
public final class ExtentWriter {

    /** A chunk is larger only if it is a single batch. */
    static final int CHUNK_BYTES = 1 << 20;

    private final ExtentName name;
    private final int bytesMax;
    private final int chunkBytes;
    private final List<Chunk> chunks = new ArrayList<>();

    private ByteBuffer content;
    private long endOffset;
    private int lastTerm;
    private int chunkPosition;
    private long chunkOffset;
    private long chunkTimestampMs = Long.MIN_VALUE;

    public record Written(Extent extent, ByteBuffer content) {}

    /**
     * @param bytesMax of the batches; it does not limit the first one
     * @param expectedBytes an estimate of what will be added, which sizes the buffer
     */
    public ExtentWriter(ExtentName name, int bytesMax, long expectedBytes) {
        this.name = name;
        this.bytesMax = bytesMax;
        this.chunkBytes = Math.min(CHUNK_BYTES, bytesMax / 4); // small extents take the same paths as large ones
        int capacity = (int) Math.min(bytesMax, expectedBytes);
        this.content = ByteBuffer.allocate(capacity + ExtentFooter.bytesFor(2 * capacity / chunkBytes + 1));
        this.endOffset = name.firstOffset();
        this.chunkOffset = endOffset;
    }

    /** The offset at which the next batch has to start. */
    public long endOffset() {
        return endOffset;
    }

    /** Returns false if the extent has no capacity for the batch. */
    public boolean add(RecordBatch batch) {
        if (batch.baseOffset() != endOffset) {
            throw new IllegalArgumentException("baseOffset: " + batch.baseOffset() + " (expected: " + endOffset + ")");
        }
        int size = batch.sizeInBytes();
        if (content.position() > 0 && content.position() + size > bytesMax) {
            return false;
        }
        if (content.position() - chunkPosition + size > chunkBytes) {
            closeChunk();
        }
        put(batch.bytes());
        endOffset = batch.nextOffset();
        lastTerm = batch.leaderEpoch();
        chunkTimestampMs = Math.max(chunkTimestampMs, batch.maxTimestamp());
        return true;
    }

    private void put(ByteBuffer bytes) {
        if (bytes.remaining() > content.remaining()) {
            int capacity = Math.max(content.position() + bytes.remaining(), Math.min(bytesMax, 2 * content.capacity()));
            content = ByteBuffer.allocate(capacity).put(content.flip());
        }
        content.put(bytes);
    }

    private void closeChunk() {
        int bytes = content.position() - chunkPosition;
        if (bytes > 0) {
            int crc = Crc.of(content.slice(chunkPosition, bytes));
            chunks.add(new Chunk(chunkPosition, bytes, chunkOffset, endOffset, chunkTimestampMs, crc));
            chunkPosition = content.position();
            chunkOffset = endOffset;
            chunkTimestampMs = Long.MIN_VALUE;
        }
    }

    /** Appends the footer. At least one batch must have been added. */
    public Written finish() {
        closeChunk();
        ByteBuffer footer = new ExtentFooter(chunks).encode();
        long maxTimestampMs =
                chunks.stream().mapToLong(Chunk::maxTimestampMs).max().orElseThrow();
        Extent extent = new Extent(
                name, endOffset, maxTimestampMs, lastTerm, content.position(), footer.remaining(), Crc.of(footer));
        put(footer);
        return new Written(extent, content.flip());
    }
}
