package io.gq.broker.config;

import io.gq.core.ByteSize;
import java.time.Duration;

/**
 * The node's disk.
 *
 * @param preallocateBytes segments grow on disk in steps of at most this
 * @param syncsMax of files, under way at a time
 * @param flusherThreads that delete files, and sync those nobody waits for, for all partitions
 * @param tableMemoryBytes the budget for all tables, half on the heap and half in the state store
 * @param writeCacheBytes the part of the state store's memory for changes that are not flushed yet
 * @param readCacheBytes replaces the state store's half of the budget, unless it is 0
 * @param cleanupInterval how often retention is looked at
 * @param replicasMax of partitions on this node; 0: see {@link ReplicaBudget}
 * @param storedBytesMax what record batches may take on this node, of which the reserve stays free too; 0: no limit
 * @param diskReserveBytes produce is refused with DISK_FULL while less than this is free
 * @param diskCheckInterval how often free space is looked at
 */
public record StorageConfig(
        ByteSize preallocateBytes,
        int syncsMax,
        int flusherThreads,
        ByteSize tableMemoryBytes,
        ByteSize writeCacheBytes,
        ByteSize readCacheBytes,
        Duration cleanupInterval,
        int replicasMax,
        ByteSize storedBytesMax,
        ByteSize diskReserveBytes,
        Duration diskCheckInterval) {

    public StorageConfig {
        new Checks("storage.")
                .range("preallocate_bytes", preallocateBytes, "4KB", "1GB")
                .range("syncs_max", syncsMax, 1, 4096)
                .range("flusher_threads", flusherThreads, 1, 256)
                .range("table_memory_bytes", tableMemoryBytes, "2MB", "128GB")
                .range("write_cache_bytes", writeCacheBytes, "1MB", "64GB")
                .range("read_cache_bytes", readCacheBytes, "0", "64GB")
                .that(
                        readCacheBytes.bytes() == 0 || readCacheBytes.bytes() >= writeCacheBytes.bytes(),
                        "read_cache_bytes",
                        readCacheBytes,
                        "0, or at least storage.write_cache_bytes: " + writeCacheBytes)
                .range("cleanup_interval", cleanupInterval, "100ms", "1d")
                .range("replicas_max", replicasMax, 0, 1_000_000)
                .range("stored_bytes_max", storedBytesMax, "0", "1024TB")
                .that(
                        storedBytesMax.bytes() == 0 || storedBytesMax.bytes() >= 2 * diskReserveBytes.bytes(),
                        "stored_bytes_max",
                        storedBytesMax,
                        "0, or at least twice storage.disk_reserve_bytes: " + diskReserveBytes)
                .range("disk_reserve_bytes", diskReserveBytes, "0", "1024TB")
                .range("disk_check_interval", diskCheckInterval, "50ms", "10m")
                .done();
    }

    /** The tables' share of a heap of the given size. */
    public long tableHeapBytes(long heapBytesMax) {
        return Math.min(tableMemoryBytes.bytes() / 2, heapBytesMax / 4);
    }

    /** The state store's native memory, including the write cache. */
    public ByteSize storeBytes() {
        return readCacheBytes.bytes() > 0
                ? readCacheBytes
                : new ByteSize(Math.max(tableMemoryBytes.bytes() / 2, writeCacheBytes.bytes()));
    }
}
