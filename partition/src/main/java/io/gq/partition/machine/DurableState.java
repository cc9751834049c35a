package io.gq.partition.machine;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.store.StateStore;
import io.gq.partition.log.CleaningProgress;
import io.gq.partition.log.LogCleaner;
import io.gq.partition.log.SegmentedLog;
import io.gq.partition.log.StagedLog;
import io.gq.partition.table.RowTable;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the applied state durable: by checkpoints, each one batch of the state store, written after the segments it refers to are durable;
 * and by the snapshot of another replica, which ends with a checkpoint.
 *
 * <p>A checkpoint captures the state between two entries and writes it while later entries are applied. Lock order: {@code writing}, the
 * monitor of the applied state, the monitor of the rows.
 */
final class DurableState {

    private static final Logger LOG = LoggerFactory.getLogger(DurableState.class);
    /** The backoff after a failed background checkpoint. */
    private static final int RETRY_ENTRIES = 100;

    /** Longer than a checkpoint takes. A snapshot that is being installed holds the lock for much longer. */
    private static final long SWAP_WAIT_S = 5;

    private final GroupId group;
    private final CheckpointStore checkpoints;
    private final AppliedState applied;
    private final PartitionTables tables;
    private final CheckpointScheduler scheduler;
    private final PartitionMetrics metrics;
    private final ReplicaListener listener;
    private final ReentrantLock writing = new ReentrantLock();
    /** Null unless the state is open and consistent. */
    private volatile @Nullable SegmentedLog openLog;

    private volatile LogPosition checkpointed = LogPosition.NONE;
    private volatile long checkpointedOffset;
    private volatile long retryIndex = -1;

    DurableState(
            GroupId group,
            CheckpointStore checkpoints,
            AppliedState applied,
            PartitionTables tables,
            PartitionMetrics metrics,
            ReplicaListener listener) {
        this.group = group;
        this.checkpoints = checkpoints;
        this.applied = applied;
        this.tables = tables;
        this.scheduler = tables.scheduler();
        this.metrics = metrics;
        this.listener = listener;
    }

    /** The replica was opened with the checkpoint at the position. */
    void opened(LogPosition position, SegmentedLog log) {
        checkpointed = position;
        checkpointedOffset = applied.committedOffset();
        openLog = log;
        scheduler.add(this);
        // Also outside apply: a leader that cannot read would otherwise keep leading and fail every request.
        rows().onReadFailure(failure -> scheduler.inBackground(() -> listener.storageFailed(failure)));
    }

    /** Waits for a checkpoint in progress, so that nothing is stored after the group is deleted or opened again. */
    void close() {
        writing.lock();
        try {
            abandon();
        } finally {
            writing.unlock();
        }
    }

    /** From now on the state in memory is neither stored nor copied. */
    private void abandon() {
        openLog = null;
        scheduler.remove(this);
        rows().close();
    }

    RowTable rows() {
        return tables.rows();
    }

    /** How many offsets would be replayed after a crash. */
    long sinceCheckpoint() {
        return applied.committedOffset() - checkpointedOffset;
    }

    long entriesSinceCheckpoint() {
        return applied.position().index() - checkpointed.index();
    }

    boolean backingOff() {
        return applied.position().index() < retryIndex;
    }

    /** The position of the last checkpoint. */
    LogPosition checkpointed() {
        return checkpointed;
    }

    // ---- entries

    /** Applies the entry and commits it in the log, as one step for checkpoints. If it throws, the replica must be opened again. */
    Outcome apply(Entry entry, SegmentedLog log) {
        awaitMemory();
        Outcome outcome;
        synchronized (applied) {
            synchronized (tables.rows()) {
                try {
                    outcome = applied.apply(entry, log);
                } catch (RuntimeException | Error e) {
                    abandon(); // before anyone can read half an entry
                    throw e;
                }
            }
            log.commit(entry.index(), applied.committedOffset());
        }
        scheduler.applied(this);
        return outcome;
    }

    void skip(LogPosition position, SegmentedLog log) {
        synchronized (applied) {
            applied.skip(position);
            log.commit(position.index(), applied.committedOffset());
        }
    }

    /** Whether the next entry has to wait for a checkpoint. */
    boolean awaitsMemory() {
        return scheduler.mustWait(rows());
    }

    private void awaitMemory() {
        if (!awaitsMemory()) {
            return;
        }
        metrics.waitedForCheckpoint();
        writing.lock();
        try {
            if (scheduler.mustWait(rows())) {
                checkpoint();
            }
        } catch (IOException e) {
            abandon();
            throw new BrokerException(
                    ErrorCode.STORAGE_ERROR,
                    "The tables of group " + group + " exceed their memory budget and cannot be stored: "
                            + e.getMessage(),
                    e);
        } finally {
            writing.unlock();
        }
    }

    // ---- checkpoints

    /** Takes a checkpoint, unless another one or a snapshot is being written. */
    void tryCheckpoint() {
        if (!writing.tryLock()) {
            return;
        }
        try {
            checkpoint();
        } catch (IOException | RuntimeException e) {
            retryIndex = applied.position().index() + RETRY_ENTRIES;
            if (openLog != null) {
                LOG.warn("checkpoint failed and will be retried group={} cause={}", group, e.toString());
            }
        } finally {
            writing.unlock();
        }
    }

    LogPosition checkpoint() throws IOException {
        writing.lock();
        try {
            SegmentedLog log = log();
            StagedLog staged = log.staging().staged().orElse(null);
            boolean keepStaged = save(log, staged);
            if (staged != null && !keepStaged) {
                log.staging().unstage();
            }
            metrics.checkpointed();
            return checkpointed;
        } finally {
            writing.unlock();
        }
    }

    /** As {@link LogCleaner.Replica#checkpointAfter}. */
    void checkpointAfter(LogCleaner.Change change) throws IOException {
        try {
            if (!writing.tryLock(SWAP_WAIT_S, TimeUnit.SECONDS)) {
                throw new LogCleaner.Interrupted("A checkpoint or a snapshot is being written.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogCleaner.Interrupted("The broker is stopping.");
        }
        try {
            change.run();
            checkpoint();
        } finally {
            writing.unlock();
        }
    }

    /** Returns whether the checkpoint keeps the incomplete copy. */
    private boolean save(SegmentedLog log, @Nullable StagedLog staged) throws IOException {
        StateStore.Batch batch = checkpoints.batch();
        CleaningProgress cleaning = log.cleaning();
        CheckpointStore.Meta meta;
        boolean keepStaged;
        try {
            SegmentedLog.PendingSync segments;
            synchronized (applied) {
                segments = log().prepareSync();
                meta = new CheckpointStore.Meta(
                        applied.position(), log.startOffset(), applied.committedOffset(), applied.lastTimestampMs());
                tables.save(batch);
            }
            rows().writeChanges(batch);
            keepStaged = staged != null && staged.isUsefulAt(meta.highWatermark());
            checkpoints.save(batch, meta, segments.sync(), cleaning, keepStaged);
        } catch (IOException | RuntimeException e) {
            synchronized (applied) {
                tables.notSaved();
            }
            throw e;
        }
        rows().saved();
        checkpointed = meta.position();
        checkpointedOffset = meta.highWatermark();
        log.disposal().checkpointed(meta.position().index(), meta.startOffset());
        return keepStaged;
    }

    private SegmentedLog log() throws IOException {
        SegmentedLog log = openLog;
        if (log == null) {
            throw new IOException("This replica of group " + group + " has stopped.");
        }
        return log;
    }

    // ---- snapshots

    /** As {@link io.gq.core.replication.StateMachine#install}. */
    LogPosition install(SnapshotReader snapshot) throws IOException {
        writing.lock();
        try {
            if (snapshot.position().index() <= applied.position().index()) {
                return checkpoint();
            }
            if (rows().unsavedWrites() > 0) {
                checkpoint(); // nothing could free their memory during the copy
            }
            return copy(log(), snapshot);
        } finally {
            writing.unlock();
        }
    }

    private LogPosition copy(SegmentedLog log, SnapshotReader snapshot) throws IOException {
        SnapshotInstaller installer = new SnapshotInstaller(log, checkpoints, tables, snapshot);
        SnapshotFrames.Manifest manifest;
        try {
            manifest = installer.copy();
        } catch (IOException e) {
            if (installer.storageFailed()) {
                listener.storageFailed(e);
            }
            throw e;
        }
        try {
            applied.adopt(manifest, installer.tables());
            log.staging().adopt(manifest.position().index(), manifest.startOffset(), manifest.highWatermark());
            save(log, null);
        } catch (IOException | RuntimeException e) {
            abandon();
            listener.storageFailed(e); // it is ahead of what Raft knows
            throw e;
        }
        LOG.info(
                "snapshot installed group={} position={} logStart={} highWatermark={}",
                group,
                manifest.position(),
                manifest.startOffset(),
                manifest.highWatermark());
        return manifest.position();
    }
}
