package io.gq.partition.leader.log;

import io.gq.core.replication.Outcome;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.CompactionPolicy;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** Decides on the leader when a compacted partition is cleaned, and up to which offset. Thread-safe. */
public final class CompactionProposer {

    /** More than a Raft log file has left after a padded command. */
    private static final int FILLER_BYTES = 1 << 10;

    private final PartitionStateMachine machine;
    private final LeaderContext leader;
    private final int commandBytes;
    private final LastRecord lastRecord;
    private final AtomicBoolean inFlight = new AtomicBoolean();
    private final Waiting dirty = new Waiting();
    private final Waiting active = new Waiting();

    /** @param commandBytes the command is padded to this size, for the reason given at {@link RetentionProposer} */
    public CompactionProposer(LeaderContext leader, int commandBytes) {
        this.leader = leader;
        this.machine = leader.machine();
        this.commandBytes = commandBytes;
        this.lastRecord = new LastRecord(machine);
    }

    /**
     * Proposes a compaction if this replica leads, has finished the previous one, and the policy calls for another.
     *
     * @param nowMs the agreed time; without it, no record is past the minimum lag
     * @param relocate receives the offset up to which the log could be compacted but for delayed records
     */
    public Optional<CompletableFuture<Outcome>> run(OptionalLong nowMs, LongConsumer relocate) {
        long metadataVersion = machine.configVersion();
        CompactionPolicy policy = machine.config().compaction();
        if (policy == null
                || machine.loading()
                || !leader.leads()
                || !machine.level3()
                || machine.cleaning().cleanedTo() < machine.cleanTo()) {
            return Optional.empty();
        }
        long dirtyFrom = Math.max(machine.cleanTo(), machine.logStartOffset());
        long overdueEnd = dirty.endOfOlder(dirtyFrom, policy.lagMsMax(), nowMs);
        boolean overdue = overdueEnd > dirtyFrom;
        long wanted = Math.min(
                Math.min(overdue ? machine.highWatermark() : closedEnd(nowMs), oldEnough(policy, nowMs)),
                machine.queues().firstHeldOffset().orElse(Long.MAX_VALUE));
        if (wanted > overdueEnd) {
            // Some programs are ready only once they have read the last record, which may be a tombstone.
            wanted = Math.min(wanted, Math.max(overdueEnd, lastRecord.compactionLimit(dirtyFrom)));
        }
        if (!isDue(policy, overdue, dirtyFrom, wanted)) {
            return Optional.empty();
        }
        if (machine.delays().firstHeldOffset().orElse(Long.MAX_VALUE) < wanted) {
            relocate.accept(wanted);
        }
        long cleanTo = Math.min(wanted, machine.holdOffset());
        if (!isDue(policy, overdue, dirtyFrom, cleanTo) || !inFlight.compareAndSet(false, true)) {
            return Optional.empty();
        }
        return Optional.of(compactTo(cleanTo, metadataVersion).whenComplete((outcome, failure) -> inFlight.set(false)));
    }

    /** Proposes to compact below the offset, whatever the policy. Replicas stop at the hold offset. */
    public CompletableFuture<Outcome> compactTo(long cleanTo) {
        return compactTo(cleanTo, PartitionCommand.UNVERSIONED);
    }

    private CompletableFuture<Outcome> compactTo(long cleanTo, long metadataVersion) {
        LongFunction<PartitionCommand> command =
                timestampMs -> new PartitionCommand.Compact(timestampMs, cleanTo, metadataVersion);
        CompletableFuture<Outcome> logged = leader.submit(command, commandBytes);
        // The command still fits into a file with very few records, which then stays open and cannot be purged.
        return commandBytes == 0 ? logged : logged.thenCompose(outcome -> leader.submit(command, FILLER_BYTES));
    }

    private boolean isDue(CompactionPolicy policy, boolean overdue, long dirtyFrom, long cleanTo) {
        if (cleanTo <= dirtyFrom) {
            return false;
        }
        long totalBytes = machine.bytesBelow(cleanTo);
        return overdue || totalBytes - machine.bytesBelow(dirtyFrom) >= policy.dirtyRatioMin() * totalBytes;
    }

    /** As in Kafka, the active segment is spared, so consumers that keep up receive every record. */
    private long closedEnd(OptionalLong nowMs) {
        long highWatermark = machine.highWatermark();
        List<SegmentInfo> segments = machine.segments();
        if (segments.isEmpty()) {
            return highWatermark;
        }
        long cleanTo = machine.cleanTo();
        long activeFrom = Math.max(segments.get(segments.size() - 1).baseOffset(), cleanTo);
        // The record that the previous compaction kept may be much older than the ones after it.
        long agesFrom = cleanTo > 0 && activeFrom == cleanTo ? lastRecord.next(cleanTo) : activeFrom;
        boolean aged = active.endOfOlder(agesFrom, machine.config().log().segmentMs(), nowMs) > agesFrom;
        return aged ? highWatermark : Math.min(activeFrom, highWatermark);
    }

    private long oldEnough(CompactionPolicy policy, OptionalLong nowMs) {
        return policy.lagMsMin() == 0 ? Long.MAX_VALUE : endOfOlder(policy.lagMsMin(), nowMs);
    }

    private long endOfOlder(long ageMs, OptionalLong nowMs) {
        return nowMs.isPresent() ? machine.appendTimes().endOfOlder(ageMs, nowMs.getAsLong()) : 0;
    }

    /**
     * How long the records from an offset on have waited. Compacting early does no harm, so this broker's own clock also counts: a lone broker
     * has no agreed time for its first minutes.
     */
    private final class Waiting {
        private long offset = -1;
        private long sinceMs;
        private long endOffset;

        /** Returns the end of the records that are older than that; {@code first} if there are none. */
        synchronized long endOfOlder(long first, long ageMs, OptionalLong nowMs) {
            long highWatermark = machine.highWatermark();
            if (first >= highWatermark) {
                return first;
            }
            if (first != offset) {
                offset = first;
                endOffset = highWatermark;
                sinceMs = leader.clock().millis();
            }
            long byOwnClock = leader.clock().millis() - sinceMs > ageMs ? endOffset : first;
            return Math.max(byOwnClock, CompactionProposer.this.endOfOlder(ageMs, nowMs));
        }
    }
}
