package io.gq.partition.leader.tier;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.TieredLog;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import io.gq.partition.tier.Extent;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Decides which records leave the brokers' disks, and proposes that, for one term. Its evictions must not overlap. */
final class Eviction {

    // These limits let other partitions have a turn, and keep the time between a confirmation and its eviction short.
    private static final int EXTENTS_MAX = 32;
    private static final long DOWNLOAD_BYTES_MAX = 32 << 20;

    private final LeaderContext leader;
    private final TierLeader.Outside outside;
    private final LongConsumer relocate;

    Eviction(LeaderContext leader, TierLeader.Outside outside, LongConsumer relocate) {
        this.leader = leader;
        this.outside = outside;
        this.relocate = relocate;
    }

    /** Returns the offset below which the local retention no longer keeps records; at least the local start. */
    long target(RetentionPolicy local, OptionalLong agreedMs) {
        PartitionStateMachine machine = leader.machine();
        long start = machine.localStartOffset();
        long tooOldEnd =
                agreedMs.isPresent() ? machine.appendTimes().endOfExpired(local, start, agreedMs.getAsLong()) : 0;
        return local.newStartOffset(machine.segments(), start, machine.highWatermark(), tooOldEnd)
                .orElse(start);
    }

    /** Evicts as much below the target as is confirmed to be in the store and not held. Returns null if that is not worth an entry. May read the disk. */
    @Nullable
    CompletableFuture<?> evict(long target) {
        PartitionStateMachine machine = leader.machine();
        long uploaded = Math.min(target, machine.tiers().catalogue().uploadedEnd());
        if (uploaded <= machine.localStartOffset()) {
            return null;
        }
        long settled = Math.min(uploaded, machine.evictionHold(false));
        long offset = Math.min(settled, machine.evictionHold(true));
        if (offset < settled && !machine.loading()) {
            relocate.accept(settled);
        }
        long start = machine.localStartOffset();
        // A hold that moves with every acknowledgement must not cause an entry each time.
        if (offset <= start || (offset < uploaded && !freesFiles(offset))) {
            return null;
        }
        return CompletableFuture.supplyAsync(() -> confirm(offset), outside.checks())
                .thenCompose(confirmed -> leader.submit(
                        timeMs -> new PartitionCommand.Tier(timeMs, new TierCommand.Evict(confirmed)),
                        freesFiles(confirmed) ? outside.commandBytes() : 0));
    }

    private boolean freesFiles(long offset) {
        long start = leader.machine().localStartOffset();
        return leader.machine().segments().stream().anyMatch(s -> start < s.endOffset() && s.endOffset() <= offset);
    }

    /** Returns the offset, at most the given one, below which the store has every local record intact. Fails if it lacks the first. */
    private long confirm(long offset) {
        TieredLog log = leader.machine().tiers();
        long start = leader.machine().localStartOffset();
        long confirmed = start;
        long downloadedBytes = 0;
        for (Extent extent : log.catalogue().from(start, EXTENTS_MAX)) {
            if (extent.firstOffset() >= offset || downloadedBytes >= DOWNLOAD_BYTES_MAX) {
                break;
            }
            downloadedBytes += extent.objectBytes();
            Optional<String> damage = damage(log, extent, start, offset);
            if (damage.isPresent()) {
                log.suspect(extent);
                if (confirmed == start) {
                    throw new BrokerException(ErrorCode.STORAGE_ERROR, "Nothing is evicted. " + damage.get());
                }
                break;
            }
            confirmed = extent.endOffset();
        }
        try {
            outside.claim().check();
        } catch (IOException e) {
            throw new BrokerException(ErrorCode.NOT_READY, "Nothing is evicted: " + e.getMessage(), e);
        }
        return Math.min(offset, confirmed);
    }

    /** A suspect is not downloaded again, because its repair does that. */
    private static Optional<String> damage(TieredLog log, Extent extent, long fromOffset, long toOffset) {
        if (log.isSuspect(extent)) {
            return Optional.of("The object " + log.objects().locationOf(extent.name()) + " awaits its repair.");
        }
        return log.objects().damageBetween(extent, fromOffset, toOffset);
    }
}
