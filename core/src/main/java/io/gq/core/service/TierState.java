package io.gq.core.service;

import org.jspecify.annotations.Nullable;

/**
 * Where the records of a tiered partition are stored, as one replica reports it.
 *
 * @param localStartOffset the first offset on the brokers' disks; earlier records are only in the object store
 * @param uploadedEndOffset the first retained offset that is not in the object store
 * @param remoteBytes the size of the records in the object store
 * @param uploadLagBytes an estimate of the records that are not uploaded yet; 0 after tiering was turned off
 * @param totalBytes the size of the partition, with each record counted once
 * @param hold the oldest record that cannot be evicted, or null if all can
 * @param failure why the replica uploads or deletes nothing, or why a read failed within the last minute; otherwise empty
 */
public record TierState(
        long localStartOffset,
        long uploadedEndOffset,
        long remoteBytes,
        long uploadLagBytes,
        long totalBytes,
        @Nullable Hold hold,
        String failure) {

    /**
     * Keeps the records from an offset on from being evicted.
     *
     * @param kind queue, route, transaction, half_message or delayed_record
     */
    public record Hold(String kind, long offset) {}
}
