package io.gq.broker.data;

import java.io.IOException;
import java.util.function.LongSupplier;

/** A disk of which record batches may take no more than a quota: as if it were that small. */
public final class QuotaDisk implements DiskGuard.Disk {

    private final DiskGuard.Disk disk;
    private final LongSupplier quotaBytes;
    private final LongSupplier storedBytes;

    /**
     * The disk with a quota.
     *
     * @param quotaBytes 0: none, the disk as it is
     * @param storedBytes what record batches take now
     */
    public static DiskGuard.Disk of(DiskGuard.Disk disk, LongSupplier quotaBytes, LongSupplier storedBytes) {
        return new QuotaDisk(disk, quotaBytes, storedBytes);
    }

    private QuotaDisk(DiskGuard.Disk disk, LongSupplier quotaBytes, LongSupplier storedBytes) {
        this.disk = disk;
        this.quotaBytes = quotaBytes;
        this.storedBytes = storedBytes;
    }

    @Override
    public long freeBytes() throws IOException {
        long quota = quotaBytes.getAsLong();
        return quota == 0 ? disk.freeBytes() : Math.min(disk.freeBytes(), Math.max(0, quota - storedBytes.getAsLong()));
    }

    @Override
    public void probe() throws IOException {
        disk.probe();
    }
}
