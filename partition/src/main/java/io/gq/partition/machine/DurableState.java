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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private volatile boolean requested;

    private interface Step {
        void run() throws IOException;
    }

    /** @param finish to be run once the batch is durable */
    private record Prepared(StateStore.Batch batch, Step finish) {}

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

    /** Checkpoints the partitions with one flush per store. It skips those that are writing a checkpoint or a snapshot. */
    static void tryCheckpoint(List<DurableState> partitions) {
        List<DurableState> locked = partitions.stream()
                .filter(partition -> partition.writing.tryLock())
                .toList();
        try {
            Map<StateStore, Map<DurableState, Prepared>> byStore = new LinkedHashMap<>();
            for (DurableState partition : locked) {
                partition.attempt(() -> {
                    Prepared prepared = partition.prepare();
                    byStore.computeIfAbsent(partition.checkpoints.store(), store -> new LinkedHashMap<>())
                            .put(partition, prepared);
                });
            }
            byStore.forEach(DurableState::commitAll);
        } finally {
            locked.forEach(partition -> partition.writing.unlock());
        }
    }

    private static void commitAll(StateStore store, Map<DurableState, Prepared> prepared) {
        try {
            store.commitAll(prepared.values().stream().map(Prepared::batch).toList());
        } catch (IOException | RuntimeException e) {
            prepared.keySet().forEach(partition -> {
                partition.notSaved();
                partition.backOff(e);
            });
            return;
        }
        prepared.forEach((partition, checkpoint) -> partition.attempt(checkpoint.finish()));
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (IOException | RuntimeException e) {
            backOff(e);
        }
    }

    private void backOff(Exception cause) {
        retryIndex = applied.position().index() + RETRY_ENTRIES;
        if (openLog != null) {
            LOG.warn("checkpoint failed and will be retried group={} cause={}", group, cause.toString());
        }
    }

    /** Has a checkpoint taken in the background. */
    void requestCheckpoint() {
        requested = true;
        scheduler.wake();
    }

    boolean isCheckpointRequested() {
        return requested;
    }

    LogPosition checkpoint() throws IOException {
        writing.lock();
        try {
            commit(prepare());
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

    private Prepared prepare() throws IOException {
        SegmentedLog log = log();
        return prepare(log, log.staging().staged().orElse(null));
    }

    /** Captures the state and syncs the segments that it refers to. */
    private Prepared prepare(SegmentedLog log, @Nullable StagedLog staged) throws IOException {
        StateStore.Batch batch = checkpoints.batch();
        CleaningProgress cleaning = log.cleaning();
        try {
            CheckpointStore.Meta meta;
            SegmentedLog.PendingSync segments;
            synchronized (applied) {
                segments = log().prepareSync();
                meta = new CheckpointStore.Meta(
                        applied.position(), log.startOffset(), applied.committedOffset(), applied.lastTimestampMs());
                tables.save(batch);
            }
            rows().writeChanges(batch);
            boolean keepStaged = staged != null && staged.isUsefulAt(meta.highWatermark());
            Runnable stored = checkpoints.prepare(batch, meta, segments.sync(), cleaning, keepStaged);
            return new Prepared(batch, () -> {
                stored.run();
                saved(log, meta);
                if (staged != null && !keepStaged) {
                    log.staging().unstage();
                }
                metrics.checkpointed();
            });
        } catch (IOException | RuntimeException e) {
            notSaved();
            throw e;
        }
    }

    private void commit(Prepared checkpoint) throws IOException {
        try {
            checkpoints.store().commit(checkpoint.batch());
        } catch (IOException | RuntimeException e) {
            notSaved();
            throw e;
        }
        checkpoint.finish().run();
    }

    private void saved(SegmentedLog log, CheckpointStore.Meta meta) {
        rows().saved();
        checkpointed = meta.position();
        checkpointedOffset = meta.highWatermark();
        requested = false;
        log.disposal().checkpointed(meta.position().index(), meta.startOffset());
    }

    private void notSaved() {
        synchronized (applied) {
            tables.notSaved();
        }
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
            commit(prepare(log, null));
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
