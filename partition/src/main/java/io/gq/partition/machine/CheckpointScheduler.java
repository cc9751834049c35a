package io.gq.partition.machine;

import io.gq.partition.table.RowTable;
import io.gq.partition.table.TableMemory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Checkpoints a broker's partitions in the background, one at a time and the largest first, to keep their changes within the memory budget and
 * the replay after a crash short. It is driven by applied entries, so it also works during replay and catch-up. Thread-safe.
 */
public final class CheckpointScheduler {

    /** Bounds the size of one write batch, and the time for copying the changes into a frozen view. */
    private static final long PARTITION_BYTES_MAX = 8 << 20;
    /** The row writes that the whole broker repeats after a crash. */
    private static final long REPLAY_WRITES = 200_000;
    /** Added for each partition: replaying this many costs about as much as a checkpoint. */
    private static final long REPLAY_WRITES_PER_PARTITION = 2_000;
    /** Below the default of {@code raft.snapshot_entries}, whose checkpoint makes apply wait. */
    private static final long REPLAY_ENTRIES_MAX = 1_500;

    private final TableMemory memory;
    private final Executor executor;
    private final Set<DurableState> partitions = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean running = new AtomicBoolean();

    /** @param executor runs tasks that wait for the disk; not the executor of the logs' {@link io.gq.partition.log.DiskFlusher} */
    public CheckpointScheduler(TableMemory memory, Executor executor) {
        this.memory = memory;
        this.executor = executor;
    }

    /** Returns a scheduler for a single partition, which checkpoints on the thread that applies entries. */
    public static CheckpointScheduler standalone() {
        return new CheckpointScheduler(TableMemory.standalone(), Runnable::run);
    }

    TableMemory memory() {
        return memory;
    }

    void add(DurableState partition) {
        partitions.add(partition);
    }

    void remove(DurableState partition) {
        partitions.remove(partition);
    }

    /** Whether the background checkpoints have fallen so far behind that the table must be checkpointed before it changes again. */
    boolean mustWait(RowTable rows) {
        long bytes = rows.changedBytes();
        return bytes > 0 && (memory.changedBytes() > memory.changedBytesMax() || bytes > 3 * PARTITION_BYTES_MAX);
    }

    void applied(DurableState partition) {
        if (isCandidate(partition) && (isDue(partition) || pressure() > 1) && running.compareAndSet(false, true)) {
            inBackground(this::run);
        }
    }

    void inBackground(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // the broker is stopping
        }
    }

    /** Relieves pressure down to half, taking each partition once. Otherwise idle partitions would keep the budget from a busy one. */
    private void run() {
        try {
            boolean relieving = pressure() > 1;
            for (DurableState partition : largestFirst()) {
                relieving &= pressure() > 0.5;
                if (isCandidate(partition) && (relieving || isDue(partition))) {
                    partition.tryCheckpoint();
                }
            }
        } finally {
            running.set(false);
        }
    }

    private List<DurableState> largestFirst() {
        Map<DurableState, Double> shares = new HashMap<>(); // sizes must not change during the sort
        for (DurableState partition : partitions) {
            shares.put(
                    partition,
                    share(partition.rows().changedBytes(), partition.rows().unsavedWrites()));
        }
        return shares.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean isCandidate(DurableState partition) {
        return (partition.rows().unsavedWrites() > 0 || isDue(partition)) && !partition.backingOff();
    }

    private static boolean isDue(DurableState partition) {
        return partition.rows().changedBytes() > PARTITION_BYTES_MAX
                || partition.entriesSinceCheckpoint() > REPLAY_ENTRIES_MAX;
    }

    private double pressure() {
        return share(memory.changedBytes(), memory.unsavedWrites());
    }

    /** Returns 1 at the broker's threshold for checkpoints, which for memory is half of the limit. */
    private double share(long bytes, long writes) {
        long writesMax = REPLAY_WRITES + REPLAY_WRITES_PER_PARTITION * partitions.size();
        return Math.max(2.0 * bytes / memory.changedBytesMax(), (double) writes / writesMax);
    }
}
