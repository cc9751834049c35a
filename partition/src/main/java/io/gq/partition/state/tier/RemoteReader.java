package io.gq.partition.state.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.log.TimestampOffset;
import io.gq.partition.tier.Extent;
import io.gq.partition.tier.ExtentCache;
import io.gq.partition.tier.ExtentFooter;
import io.gq.partition.tier.ExtentFooter.Chunk;
import io.gq.partition.tier.PartitionObjects;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads a partition's extents through the broker's cache. Every method fails as those of {@link ExtentCache} do, and may read the disk.
 * Thread-safe.
 */
public record RemoteReader(ExtentTable catalogue, PartitionObjects objects, ExtentCache cache) {

    private static final int PAGE = 256;

    /**
     * Reads whole batches, starting with the one that contains the offset.
     *
     * @param toOffset no batch starts at or above it, and nothing beyond it is loaded ahead
     * @param bytesMax does not limit the first batch
     * @throws BrokerException NOT_READY if the catalogue no longer has the offset
     */
    public ByteBuffer read(long offset, long toOffset, int bytesMax) {
        Extent extent = catalogue.from(offset, 1).stream()
                .filter(first -> first.firstOffset() <= offset)
                .findFirst()
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NOT_READY, "The record at offset " + offset + " was deleted during the read."));
        Chunk chunk = cache.footer(objects, extent).from(offset).get(0);
        return cache.read(
                objects,
                extent,
                chunk,
                offset,
                toOffset,
                bytesMax,
                chunks -> readAhead(chunk.endOffset(), toOffset, chunks, chunks));
    }

    private void readAhead(long offset, long toOffset, int chunksLeft, int window) {
        if (chunksLeft <= 0 || offset >= toOffset) {
            return;
        }
        for (Extent extent : catalogue.from(offset, 1)) {
            ExtentFooter footer =
                    cache.prefetchFooter(objects, extent, () -> readAhead(offset, toOffset, chunksLeft, window));
            if (footer != null) {
                List<Chunk> chunks = footer.from(offset).stream()
                        .filter(chunk -> chunk.firstOffset() < toOffset)
                        .toList();
                cache.prefetch(objects, extent, chunks, chunksLeft, window);
                readAhead(extent.endOffset(), toOffset, chunksLeft - chunks.size(), window);
            }
        }
    }

    /** Returns the first record from {@code fromOffset} on with at least that timestamp, among the chunks that start below {@code toOffset}. */
    public Optional<TimestampOffset> find(long timestampMs, long fromOffset, long toOffset) {
        if (timestampMs > catalogue.maxTimestampMs()) {
            return Optional.empty();
        }
        for (long offset = fromOffset; offset < toOffset; ) {
            List<Extent> page = catalogue.from(offset, PAGE);
            Optional<TimestampOffset> found = page.stream()
                    .filter(extent -> extent.maxTimestampMs() >= timestampMs && extent.firstOffset() < toOffset)
                    .flatMap(extent -> find(extent, timestampMs, fromOffset, toOffset).stream())
                    .findFirst();
            if (found.isPresent() || page.size() < PAGE) {
                return found;
            }
            offset = page.get(PAGE - 1).endOffset();
        }
        return Optional.empty();
    }

    private Optional<TimestampOffset> find(Extent extent, long timestampMs, long fromOffset, long toOffset) {
        for (Chunk chunk : cache.footer(objects, extent).from(fromOffset)) {
            if (chunk.maxTimestampMs() < timestampMs || chunk.firstOffset() >= toOffset) {
                continue;
            }
            long first = Math.max(fromOffset, chunk.firstOffset());
            for (RecordBatch batch : RecordBatches.in(
                    cache.read(objects, extent, chunk, first, chunk.endOffset(), chunk.bytes(), chunks -> {}))) {
                Optional<TimestampOffset> found = TimestampOffset.firstIn(batch, timestampMs, fromOffset);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }
}
