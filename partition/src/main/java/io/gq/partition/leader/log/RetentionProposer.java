package io.gq.partition.leader.log;

import io.gq.core.replication.Outcome;
import io.gq.core.time.ClockAgreement;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.log.SegmentInfo;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.PartitionConfig;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/**
 * Notes by when the records were there and, where this node leads, proposes to trim what is too old or too much and to forget silent
 * producers. Called now and then.
 */
public final class RetentionProposer {

    private final PartitionStateMachine machine;
    private final LeaderContext leader;
    private final int commandBytes;
    private final AtomicBoolean inFlight = new AtomicBoolean();

    /**
     * @param commandBytes a trim that lets go of segments is drawn out to so many bytes: near the size of a file of the group's log, it begins
     *     a new file, so that the files with the trimmed entries can be purged and their payload can leave the disk however slowly the log
     *     grows
     */
    public RetentionProposer(LeaderContext leader, int commandBytes) {
        this.leader = leader;
        this.machine = leader.machine();
        this.commandBytes = commandBytes;
    }

    /**
     * Proposes one trim where there is something to trim and none is in flight; the answer is for whoever cares.
     *
     * @param agreed while it tells no time nothing goes by its age
     * @param relocate receives the offset up to which the log could be trimmed but for delayed records
     */
    public Optional<CompletableFuture<Outcome>> run(ClockAgreement agreed, LongConsumer relocate) {
        if (machine.loading()) {
            return Optional.empty(); // no append time is noted either, so ages count from the opening
        }
        long metadataVersion = machine.configVersion();
        PartitionConfig config = machine.config();
        long tooOldEnd = 0;
        long producersBeforeMs = Long.MIN_VALUE;
        OptionalLong now = agreed.nowMs();
        if (now.isPresent()) {
            long nowMs = now.getAsLong();
            noteTime(agreed, nowMs);
            tooOldEnd = machine.appendTimes().endOfExpired(config.retention(), machine.logStartOffset(), nowMs);
            producersBeforeMs =
                    machine.producers().expiryOf(machine.appendTimes().endOfOlder(config.producerExpiryMs(), nowMs));
        }
        if (!leader.leads()) {
            return Optional.empty();
        }
        OptionalLong start = kept(
                config.retention()
                        .newStartOffset(
                                machine.retainedParts(), machine.logStartOffset(), machine.highWatermark(), tooOldEnd),
                relocate);
        if (start.isEmpty() && !machine.producers().anyBefore(producersBeforeMs)) {
            return Optional.empty();
        }
        if (!inFlight.compareAndSet(false, true)) {
            return Optional.empty();
        }
        return Optional.of(trim(start.orElse(machine.logStartOffset()), producersBeforeMs, false, metadataVersion)
                .whenComplete((outcome, failure) -> inFlight.set(false)));
    }

    /** Lets the records age without deleting any. For every replica. */
    public void noteTime(ClockAgreement agreed) {
        if (!machine.loading()) {
            agreed.nowMs().ifPresent(nowMs -> noteTime(agreed, nowMs));
        }
    }

    private void noteTime(ClockAgreement agreed, long nowMs) {
        machine.appendTimes().note(machine.highWatermark(), nowMs, agreed.setForwardMs());
        sealByAge(machine.config().segmentMsMax(), nowMs);
    }

    /** On the leader, logs a trim that deletes nothing, so that replicas reject every later cleanup that was planned under older settings. */
    public void logConfigVersion() {
        long metadataVersion = machine.configVersion();
        if (leader.leads() && !machine.loading() && metadataVersion > machine.loggedConfigVersion()) {
            var unused = trim(0, Long.MIN_VALUE, false, metadataVersion);
        }
    }

    /** Keeps open transactions, what a queue or a route still needs, undecided half messages, and delayed records until they are relocated. */
    private OptionalLong kept(OptionalLong start, LongConsumer relocate) {
        if (start.isEmpty()) {
            return start;
        }
        long stable = Math.min(start.getAsLong(), machine.lastStableOffset());
        long settled = Math.min(stable, machine.holdOffsetWithoutDelays());
        long first = Math.min(settled, machine.delays().firstHeldOffset().orElse(Long.MAX_VALUE));
        if (first < settled) {
            relocate.accept(settled);
        }
        return first > machine.logStartOffset() ? OptionalLong.of(first) : OptionalLong.empty();
    }

    /** By what this replica saw, not by the times in the entries: a leader whose clock was ahead once stamps them all alike from then on. */
    private void sealByAge(long segmentMsMax, long nowMs) {
        List<SegmentInfo> segments = machine.segments();
        if (!segments.isEmpty()) {
            long baseOffset = segments.get(segments.size() - 1).baseOffset();
            if (machine.appendTimes().endOfOlder(segmentMsMax, nowMs) > baseOffset) {
                machine.beginSegment();
            }
        }
    }

    /** Proposes that records below the offset go, whatever their age. */
    public CompletableFuture<Outcome> trimTo(long startOffset) {
        return trim(startOffset, Long.MIN_VALUE, false, PartitionCommand.UNVERSIONED);
    }

    /** Like {@link #trimTo}, but rejected if a feature still holds one of the records. Needs feature level 3. */
    public CompletableFuture<Outcome> deleteRecords(long startOffset) {
        return trim(startOffset, Long.MIN_VALUE, true, PartitionCommand.UNVERSIONED);
    }

    private CompletableFuture<Outcome> trim(
            long startOffset, long producersBeforeMs, boolean guarded, long metadataVersion) {

        boolean segmentsGo = machine.segments().stream().anyMatch(s -> s.endOffset() <= startOffset);
        return leader.submit(
                timestampMs -> new PartitionCommand.Trim(
                        timestampMs, startOffset, producersBeforeMs, guarded, metadataVersion),
                segmentsGo ? commandBytes : 0);
    }
}
