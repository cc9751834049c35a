package io.gq.partition.machine;

import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.Invariant;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.partition.log.CommittedEntries;
import io.gq.partition.log.HeldLog;
import io.gq.partition.log.LogCompaction;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.machine.command.AppendEffect;
import io.gq.partition.machine.command.BatchDescriptor;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.content.Contents;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfChange;
import io.gq.partition.state.producer.AppendedBatch;
import io.gq.partition.state.producer.ProducerStateTable;
import io.gq.partition.state.queue.QueueResult;
import io.gq.partition.table.FrozenRows;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the applied entries made: how far the log is committed, the time, and the tables. Only entries change it, and snapshots, which stand
 * for entries; it knows no clock. Changed by one thread. Its monitor keeps position, offset, time and tables together for others, who may
 * read each of the first three without it.
 */
final class AppliedState {

    private final GroupId group;
    private final PartitionMetrics metrics;
    private final PartitionTables tables;

    private volatile LogPosition position = LogPosition.NONE;
    private volatile long committedOffset;
    private volatile boolean mayHaveQueues = true;
    private volatile long lastTimestampMs = Long.MIN_VALUE;

    AppliedState(GroupId group, PartitionMetrics metrics, PartitionTables tables) {
        this.group = group;
        this.metrics = metrics;
        this.tables = tables;
    }

    /** Begins with a checkpoint, whose tables are loaded. */
    void load(CheckpointStore.Meta checkpoint) {
        committedOffset = checkpoint.highWatermark();
        lastTimestampMs = checkpoint.timestampMs();
        position = checkpoint.position();
    }

    /** The last position applied or skipped. */
    LogPosition position() {
        return position;
    }

    /** Where the applied entries end. */
    long committedOffset() {
        return committedOffset;
    }

    /** Time of the last applied entry; {@code Long.MIN_VALUE} if there is none. */
    long lastTimestampMs() {
        return lastTimestampMs;
    }

    /** False if the partition had no queue after the last applied command. Unlike the table, it never waits for a reader of rows. */
    boolean mayHaveQueues() {
        return mayHaveQueues;
    }

    synchronized Outcome apply(Entry entry, SegmentedLog log) {
        PartitionCommand command = LoggedCommands.decode(entry);
        Outcome outcome;
        synchronized (tables.rows()) {
            outcome = apply(command, entry.position(), log);
            mayHaveQueues = !tables.queues().isEmpty();
        }
        position = entry.position();
        return outcome;
    }

    private Outcome apply(@Nullable PartitionCommand command, LogPosition at, SegmentedLog log) {
        if (command == null) {
            return Outcome.rejected(ErrorCode.INVALID_REQUEST, "command: malformed");
        }
        lastTimestampMs = Math.max(lastTimestampMs, command.timestampMs());
        if (command.level3() && !tables.upgraded()) {
            tables.upgrade(committedOffset);
        }
        if (tables.loadState().partial() && !TableLoad.allowedMeanwhile(command.kind())) {
            return Outcome.rejected(ErrorCode.TOPIC_LOADING, "The partition's tables are being loaded.");
        }
        long index = at.index();
        long logStart = logStart(log);
        return switch (command.kind()) {
            case APPEND -> append((PartitionCommand.Append) command, index, logStart);
            case TRIM -> trim((PartitionCommand.Trim) command, log);
            case QUEUE -> queue((PartitionCommand.Queue) command, index, logStart);
            case COMPACT -> compact((PartitionCommand.Compact) command);
            case LOAD ->
                new TableLoad(tables, logStart, committedOffset, lastTimestampMs)
                        .apply(((PartitionCommand.Load) command).rows());
            case CANCEL -> cancel((PartitionCommand.Cancel) command);
            case ASSIGN -> {
                tables.assign(((PartitionCommand.Assign) command).assignment());
                yield Outcome.DONE;
            }
            case DELAY -> changeDelays(((PartitionCommand.Delay) command).changes(), logStart);
            case HALF -> Outcome.done(tables.halfMessages().apply(((PartitionCommand.Half) command).command()));
            case ROUTING -> {
                tables.routes().apply(((PartitionCommand.Routing) command).command(), logStart, committedOffset);
                yield Outcome.DONE;
            }
            case TIER ->
                new TierChange(tables, log, committedOffset)
                        .apply(((PartitionCommand.Tier) command).command(), at.term());
            case IDS -> {
                tables.ids().apply(((PartitionCommand.Ids) command).command(), lastTimestampMs, logStart);
                yield Outcome.DONE;
            }
        };
    }

    /** The first offset that can be read, which is below the log's own start if records were evicted. */
    private long logStart(SegmentedLog log) {
        return tables.extents().logStart(log.startOffset());
    }

    private Outcome append(PartitionCommand.Append append, long index, long logStart) {
        Invariant.check(
                append.baseOffset() == committedOffset,
                "group %s: entry at offset %d (expected: the high watermark %d)",
                group,
                append.baseOffset(),
                committedOffset);
        ProducerStateTable producers = tables.producers();
        long offset = append.baseOffset();
        for (BatchDescriptor batch : append.batches()) {
            if (batch.idempotent()) {
                int lastSequence = AppendedBatch.lastSequence(batch.baseSequence(), batch.offsets());
                producers.append(
                        batch.producerId(),
                        batch.producerEpoch(),
                        new AppendedBatch(batch.baseSequence(), lastSequence, offset, lastTimestampMs));
            }
            if (batch.transaction() != null) {
                tables.transactions()
                        .apply(batch.transaction(), batch.producerEpoch(), offset, batch.offsets(), logStart);
            }
            offset += batch.offsets();
        }
        producers.limit(append.producersMax());
        committedOffset = append.endOffset();
        metrics.committed(append.batches().size(), append.endOffset() - append.baseOffset(), append.payloadBytes());
        return append.effects().isEmpty() ? Outcome.DONE : applyEffects(append, index, logStart);
    }

    private Outcome applyEffects(PartitionCommand.Append append, long index, long logStart) {
        long entryMs = append.timestampMs();
        List<QueueResult> results = new ArrayList<>();
        for (AppendEffect effect : append.effects()) {
            // An expression, so that a new kind does not compile until it is handled.
            Runnable change = switch (effect.kind()) {
                case DELAY -> () -> tables.delays().apply(((AppendEffect.Delay) effect).changes(), logStart);
                case WAITS -> () -> delay(((AppendEffect.Waits) effect).delays(), append);
                case HALF -> () -> changeHalfMessage(((AppendEffect.Half) effect).change());
                case ROUTE -> () -> tables.routes().apply(((AppendEffect.Route) effect).mark());
                case CONTENTS -> () -> remember(((AppendEffect.Level2Contents) effect).contents(), entryMs);
                case IDS ->
                    () -> tables.ids().apply(((AppendEffect.Ids) effect).changes(), append.baseOffset(), entryMs);
                case QUEUE ->
                    () -> results.add(tables.queues()
                            .apply(((AppendEffect.Queue) effect).command(), index, entryMs, logStart, committedOffset));
            };
            change.run();
        }
        return results.isEmpty() ? Outcome.DONE : Outcome.done(QueueResult.encodeAll(results));
    }

    private void remember(Contents contents, long entryMs) {
        if (tables.upgraded()) {
            tables.ids().adopt(contents.batches(), entryMs); // in flight during the upgrade
        } else {
            tables.level2Contents().apply(contents, entryMs);
        }
    }

    private void delay(Delays delays, PartitionCommand.Append append) {
        // A level-2 delivery that was planned before the upgrade can arrive in the form of level 3.
        if (append.level3() && delays.ended().isEmpty()) {
            tables.delays().appended(delays.begun(), append.ids(), append.baseOffset());
        } else {
            tables.level2Delays().apply(delays);
        }
        for (DelayedBatch batch : delays.begun()) {
            if (batch.offset() >= append.baseOffset()) { // new in the log: so far each of its records waits
                tables.queues().passed(batch.offset(), batch.offset() + batch.records());
            }
        }
    }

    private void changeHalfMessage(HalfChange change) {
        tables.halfMessages().apply(change, lastTimestampMs);
        if (!change.appendsRecords()) {
            tables.queues().passed(change.offset(), change.offset() + 1);
        }
    }

    private Outcome trim(PartitionCommand.Trim trim, SegmentedLog log) {
        if (isOutdated(trim.metadataVersion())) {
            return outdated(trim.metadataVersion());
        }
        tables.raiseMetadataVersion(trim.metadataVersion());
        if (trim.guarded() && trim.startOffset() > holdOffset()) {
            return Outcome.rejected(
                    ErrorCode.RECORDS_IN_USE,
                    "A queue, a route, an open transaction, a delayed delivery or a half message still needs the record at offset "
                            + holdOffset() + ".");
        }
        long before = logStart(log);
        log.trim(trim.startOffset());
        long logStart = Math.max(before, Math.min(trim.startOffset(), log.startOffset()));
        tables.extents().trim(logStart, log.startOffset());
        tables.producers().expire(trim.producersBeforeMs());
        tables.trimmed(logStart, lastTimestampMs);
        return Outcome.done(ByteBuffer.allocate(Long.BYTES).putLong(0, logStart));
    }

    private Outcome compact(PartitionCommand.Compact compact) {
        if (isOutdated(compact.metadataVersion())) {
            return outdated(compact.metadataVersion());
        }
        if (tables.extents().remoteBytes() > 0) {
            return Outcome.rejected(
                    ErrorCode.INVALID_CONFIG, "A partition with records in the object store cannot be compacted.");
        }
        tables.raiseMetadataVersion(compact.metadataVersion());
        tables.raiseCleanTo(Math.min(compact.cleanTo(), Math.min(holdOffset(), committedOffset)));
        return Outcome.DONE;
    }

    private boolean isOutdated(long metadataVersion) {
        return metadataVersion != PartitionCommand.UNVERSIONED && metadataVersion < tables.metadataVersion();
    }

    private Outcome outdated(long metadataVersion) {
        return Outcome.rejected(
                ErrorCode.NOT_READY,
                "The cleanup was planned under metadata version " + metadataVersion
                        + ", but the partition has already seen version " + tables.metadataVersion() + ".");
    }

    /** Returns the first offset that any table holds. */
    synchronized long holdOffset() {
        return tables.firstHeldOffset(table -> true);
    }

    private Outcome changeDelays(DelayChanges changes, long logStart) {
        if (!tables.delays().isCurrent(changes) || !tables.delays().apply(changes, logStart)) {
            return Outcome.rejected(ErrorCode.NOT_READY, "The delayed records have changed; try again.");
        }
        changes.cancelledJobs().forEach(job -> tables.queues().delayedCancelled(job.id(), job.mark(), lastTimestampMs));
        return Outcome.DONE;
    }

    private Outcome cancel(PartitionCommand.Cancel cancel) {
        return tables.level2Delays().cancel(cancel.offset(), cancel.delays())
                ? Outcome.DONE
                : Outcome.rejected(
                        ErrorCode.UNKNOWN_SCHEDULE,
                        "offset " + cancel.offset() + ": waits no longer (expected: a record that waits)");
    }

    private Outcome queue(PartitionCommand.Queue queue, long index, long logStart) {
        if (tables.upgraded() && !queue.level3()) {
            return Outcome.rejected(
                    ErrorCode.NOT_READY, "The partition was upgraded while the request was in flight; retry it.");
        }
        long startMin = queue.level3() ? logStart : 0;
        return Outcome.done(tables.queues()
                .apply(queue.command(), index, queue.timestampMs(), startMin, committedOffset)
                .encode());
    }

    synchronized void skip(LogPosition skipped) {
        position = skipped;
    }

    /** A snapshot of this state and of the log's committed entries that the receiver lacks. */
    synchronized PartitionSnapshot snapshot(SegmentedLog log, SnapshotProgress receiver) {
        LogCompaction.Pin pin = log.compaction().pin(); // the progress must describe the segments that are sent
        try (pin) {
            SnapshotFrames.Manifest whole = new SnapshotFrames.Manifest(
                    position, log.startOffset(), committedOffset, lastTimestampMs, 0, tables.cleanTo(), log.cleaning());
            long fromOffset = receiver.copyFrom(whole);
            return new PartitionSnapshot(
                    whole.from(fromOffset), tables.snapshot(), new CommittedEntries(log, fromOffset, committedOffset));
        }
    }

    /** Freezes this state and the log for a backup. Reads no disk. */
    synchronized PartitionExport export(SegmentedLog log, TieredLog tiers) {
        FrozenRows rows = tables.rows().freeze();
        HeldLog held = log.disposal().hold();
        long start = logStart(log);
        long stable =
                Math.max(start, Math.min(committedOffset, tables.transactions().firstOpenOffset()));
        return new PartitionExport(
                new PartitionExport.State(
                        position,
                        lastTimestampMs,
                        start,
                        stable,
                        committedOffset,
                        tables.cleanTo(),
                        held.cleaning().tombstonesRemovedTo(),
                        tiers.status().totalBytes()),
                rows,
                held,
                log.startOffset(),
                tiers);
    }

    /** Goes on from what a snapshot brought. */
    synchronized void adopt(SnapshotFrames.Manifest manifest, PartitionTables.Incoming incoming) {
        committedOffset = manifest.highWatermark();
        lastTimestampMs = manifest.timestampMs();
        synchronized (tables.rows()) {
            incoming.adopt();
            tables.reload();
        }
        position = manifest.position();
    }

    /** As text; equal on all replicas at equal positions. */
    synchronized String digest(SegmentedLog log) {
        return "applied=" + position.index() + " logStart=" + log.startOffset() + " committed=" + committedOffset
                + " time=" + lastTimestampMs + " " + tables.digest();
    }
}
