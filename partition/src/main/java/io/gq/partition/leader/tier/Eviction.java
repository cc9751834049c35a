package io.gq.partition.leader.tier;

import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.RetentionPolicy;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.tier.TierCommand;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Decides which records leave the brokers' disks, and proposes that. Thread-safe. */
record Eviction(LeaderContext leader, int commandBytes, LongConsumer relocate) {

    /** Returns the offset below which the local retention no longer keeps records; at least the local start. */
    long target(RetentionPolicy local, OptionalLong agreedMs) {
        PartitionStateMachine machine = leader.machine();
        long start = machine.localStartOffset();
        long tooOldEnd =
                agreedMs.isPresent() ? machine.appendTimes().endOfExpired(local, start, agreedMs.getAsLong()) : 0;
        return local.newStartOffset(machine.segments(), start, machine.highWatermark(), tooOldEnd)
                .orElse(start);
    }

    /** Evicts as much below the target as is uploaded and not held. Returns null if that is not worth an entry. May read the disk. */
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
        boolean freesFiles =
                machine.segments().stream().anyMatch(s -> start < s.endOffset() && s.endOffset() <= offset);
        // A hold that moves with every acknowledgement must not cause an entry each time.
        if (offset <= start || (offset < uploaded && !freesFiles)) {
            return null;
        }
        return leader.submit(
                timeMs -> new PartitionCommand.Tier(timeMs, new TierCommand.Evict(offset)),
                freesFiles ? commandBytes : 0);
    }
}
