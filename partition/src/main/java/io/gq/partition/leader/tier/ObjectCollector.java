package io.gq.partition.leader.tier;

import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Deletes the objects that retention has passed. Thread-safe. */
record ObjectCollector(LeaderContext leader, Executor executor) {

    /** Lets other partitions have a turn, and bounds what a new leader repeats. */
    private static final int EXTENTS_MAX = 100;

    /** Whether an extent ends at or below the offset. May read the disk. */
    boolean hasExtentsBelow(long offset) {
        return !below(offset, 1).isEmpty();
    }

    private List<Extent> below(long offset, int max) {
        return leader.machine().tiers().catalogue().from(0, max).stream()
                .filter(extent -> extent.endOffset() <= offset)
                .toList();
    }

    /** Deletes the first objects that end at or below the offset, which the log start has passed, and then their rows. */
    CompletableFuture<?> deleteExpired(long offset) {
        return CompletableFuture.supplyAsync(
                        () -> {
                            long end = 0;
                            for (Extent extent : below(offset, EXTENTS_MAX)) {
                                leader.machine().tiers().objects().delete(extent.name());
                                end = extent.endOffset();
                            }
                            return new TierCommand.Deleted(end);
                        },
                        executor)
                .thenCompose(deleted -> leader.propose(timeMs -> new PartitionCommand.Tier(timeMs, deleted)));
    }
}
