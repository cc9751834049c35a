package io.gq.partition.tier;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The chunks that were loaded last. A replay that keeps up with its read-ahead is served from here and writes nothing to the disk, which it
 * would share with the write-ahead log. Thread-safe.
 */
final class HeapChunks {

    /** Its chunks are slices of one array, so they leave the heap together. */
    private record Request(List<CachedChunk> chunks, int bytes) {

        boolean isReplayed() {
            return chunks.stream().allMatch(CachedChunk::isReplayed);
        }
    }

    private final long bytesMax;
    private final List<Request> requests = new ArrayList<>(); // guarded by this; the oldest first
    private long bytes; // guarded by this

    HeapChunks(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the chunks of one request, and evicts earlier ones to stay within the limit. May write to the disk. */
    void add(List<CachedChunk> chunks) throws IOException {
        List<CachedChunk> evicted = new ArrayList<>();
        // Small chunks count as larger ones, which bounds the length of the list.
        Request added = new Request(chunks, (int) Math.max(
                bytesMax / 1_024, chunks.stream().mapToInt(CachedChunk::bytes).sum()));
        synchronized (this) {
            bytes += added.bytes();
            while (bytes > bytesMax && !requests.isEmpty()) {
                Request next = requests.stream()
                        .filter(Request::isReplayed)
                        .findFirst()
                        .orElse(requests.get(0));
                requests.remove(next);
                bytes -= next.bytes();
                evicted.addAll(next.chunks());
            }
            requests.add(added);
        }
        try {
            for (CachedChunk chunk : evicted) {
                chunk.spill();
            }
        } finally {
            evicted.forEach(CachedChunk::leaveHeap);
        }
    }
}
