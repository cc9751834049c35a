package io.gq.broker.config;

import io.gq.core.ByteSize;

/**
 * The resources of the cleaner, which compacts one replica at a time.
 *
 * @param bytesPerSecond read and written together; 0 pauses the cleaner
 * @param keyMapBytes the heap for the keys of one pass
 */
public record CompactionConfig(ByteSize bytesPerSecond, ByteSize keyMapBytes) {

    public CompactionConfig {
        new Checks("compaction.")
                .range("bytes_per_second", bytesPerSecond, "0", "16GB")
                .that(
                        bytesPerSecond.bytes() == 0 || bytesPerSecond.bytes() >= 64 << 10,
                        "bytes_per_second",
                        bytesPerSecond,
                        "0 to pause compaction, or at least 64KB")
                .range("key_map_bytes", keyMapBytes, "4KB", "8GB")
                .done();
    }

    /** The key map's share of a heap of the given size. */
    public long keyMapBytes(long heapBytesMax) {
        return Math.min(keyMapBytes.bytes(), heapBytesMax / 4);
    }
}
