package io.gq.partition.machine;

/**
 * Where a partition's records are stored. Without tiering, all of them are pending.
 *
 * @param localStartOffset the first offset on the brokers' disks
 * @param uploadedEndOffset the first offset, from the log start on, that is not in the object store
 * @param remoteBytes of the batches in the object store
 * @param pendingBytes an estimate of the batches that are only on the disks
 */
public record TierStatus(long localStartOffset, long uploadedEndOffset, long remoteBytes, long pendingBytes) {

    /** The size of the partition, with each record counted once. */
    public long totalBytes() {
        return remoteBytes + pendingBytes;
    }
}
