package io.gq.core.service;

/**
 * The memory that requests and answers may take in this process. All front doors charge the same budgets, so that one more door does not
 * raise what the process may take.
 *
 * @param produce record batches received and not answered yet
 * @param partitions the same bytes, by the partition they are for
 * @param fetch answers made and not written out yet
 */
public record ProcessBudgets(ByteBudget produce, PartitionBudgets partitions, ByteBudget fetch) {

    /** @param partitionBytesMax of each partition's produce bytes */
    public static ProcessBudgets limited(long produceBytesMax, long partitionBytesMax, long fetchBytesMax) {
        return new ProcessBudgets(
                new ByteBudget(produceBytesMax),
                new PartitionBudgets(partitionBytesMax),
                new ByteBudget(fetchBytesMax));
    }
}
