package io.gq.client.transaction;

/**
 * A transaction that is open in a partition.
 *
 * @param startOffset the offset of its first record there, at which read-committed consumers stop
 */
public record PartitionTransaction(String transactionalId, long producerId, long startOffset) {}
