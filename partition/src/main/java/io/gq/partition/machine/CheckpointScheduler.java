package io.gq.partition.machine;

import io.gq.partition.table.RowTable;
import io.gq.partition.table.TableMemory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Checkpoints a broker's partitions in the background, the largest first, to keep their changes within the memory budget and the replay after
 * a crash short. Both limits hold for the broker as a whole. It is driven by applied entries, so it also works during replay and catch-up.
 * Thread-safe.
 */
public final class CheckpointScheduler {

    /** Bounds the size of one write batch, and the time for copying the changes into a frozen view. */
    private static final long PARTITION_BYTES_MAX = 8 << 20;
    /** The row writes that the whole broker repeats after a crash. */
    private static final long REPLAY_WRITES = 200_000;
    /** Added for each partition: replaying this many costs about as much as a checkpoint. */
    private static final long REPLAY_WRITES_PER_PARTITION = 2_000;
    /** The entries that the whole broker applies again after a crash. */
    static final long REPLAY_ENTRIES = 30_000;
    /** Or this many for each partition, if that is more. Otherwise each of thousands would take a checkpoint after a few records. */
    static final long REPLAY_ENTRIES_PER_PARTITION = 30;

    /** These share a flush of the store, and none of them can be closed until all have synced their segments. */
    private static final int PARTITIONS_PER_FLUSH_MAX = 32;

    private final TableMemory memory;
    private final Executor executor;
    private final Set<DurableState> partitions = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean running = new AtomicBoolean();

    /** At least the entries since the partitions' checkpoints. Each run corrects it. */
    private final AtomicLong unsavedEntries = new AtomicLong();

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
        unsavedEntries.incrementAndGet();
        if (!partition.backingOff() && (isDue(partition) || pressure() > 1)) {
            wake();
        }
    }

    void wake() {
        if (running.compareAndSet(false, true)) {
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
            countEntries();
            Load remaining = load();
            boolean relieving = share(remaining) > 1;
            List<DurableState> together = new ArrayList<>();
            long bytes = 0;
            for (Map.Entry<DurableState, Load> next : largestFirst()) {
                DurableState partition = next.getKey();
                Load load = next.getValue();
                relieving &= share(remaining) > 0.5;
                if (partition.backingOff() || !(isDue(partition) || (relieving && share(load) > 0))) {
                    continue;
                }
                together.add(partition);
                remaining = remaining.minus(load);
                bytes += load.bytes();
                if (together.size() == PARTITIONS_PER_FLUSH_MAX || bytes > PARTITION_BYTES_MAX) {
                    DurableState.tryCheckpoint(together);
                    together.clear();
                    bytes = 0;
                }
            }
            DurableState.tryCheckpoint(together);
            countEntries();
        } finally {
            running.set(false);
        }
    }

    private void countEntries() {
        long counted = unsavedEntries.get();
        long actual = partitions.stream()
                .mapToLong(DurableState::entriesSinceCheckpoint)
                .sum();
        unsavedEntries.addAndGet(actual - counted);
    }

    private List<Map.Entry<DurableState, Load>> largestFirst() {
        Map<DurableState, Load> loads = new HashMap<>(); // they must not change during the sort
        for (DurableState partition : partitions) {
            RowTable rows = partition.rows();
            loads.put(
                    partition, new Load(rows.changedBytes(), rows.unsavedWrites(), partition.entriesSinceCheckpoint()));
        }
        int count = partitions.size();
        return loads.entrySet().stream()
                .sorted(Comparator.comparingDouble(load -> -share(load.getValue(), count)))
                .toList();
    }

    private static boolean isDue(DurableState partition) {
        return partition.isCheckpointRequested() || partition.rows().changedBytes() > PARTITION_BYTES_MAX;
    }

    private double pressure() {
        return share(load());
    }

    private Load load() {
        return new Load(memory.changedBytes(), memory.unsavedWrites(), unsavedEntries.get());
    }

    private double share(Load load) {
        return share(load, partitions.size());
    }

    /** Returns 1 at the broker's threshold for checkpoints, which for memory is half of the limit. */
    private double share(Load load, int count) {
        long writesMax = REPLAY_WRITES + REPLAY_WRITES_PER_PARTITION * count;
        long entriesMax = Math.max(REPLAY_ENTRIES, REPLAY_ENTRIES_PER_PARTITION * count);
        return Math.max(
                2.0 * load.bytes() / memory.changedBytesMax(),
                Math.max((double) load.writes() / writesMax, (double) load.entries() / entriesMax));
    }

    /** What a checkpoint would store, or a crash would repeat. */
    private record Load(long bytes, long writes, long entries) {
        Load minus(Load part) {
            return new Load(bytes - part.bytes, writes - part.writes, entries - part.entries);
        }
    }
}
