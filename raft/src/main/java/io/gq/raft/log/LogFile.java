package io.gq.raft.log;

import io.gq.raft.disk.RaftLogFiles;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.jspecify.annotations.Nullable;

/**
 * One file of a log. The terms and kinds of its entries always stay in memory; the entries themselves can be evicted, oldest first, once
 * they are on the disk. One thread at a time changes it, and any thread may read the entries below {@link #endIndex}.
 */
final class LogFile {
    private static final int INITIAL_CAPACITY = 8;

    /** What a decoded entry takes beyond its stored bytes: its messages, byte strings and arrays. */
    private static final int ENTRY_OBJECT_BYTES = 256;

    /** The entries that were never evicted. */
    private static final class Newest {
        final long startIndex;
        final LogEntryProto[] entries;

        Newest(long startIndex, LogEntryProto[] entries) {
            this.startIndex = startIndex;
            this.entries = entries;
        }
    }

    private static final LogEntryProto[] NONE = {};

    private final long startIndex;
    private final EntryRuns runs = new EntryRuns();
    private volatile Newest newest;
    private volatile LogEntryProto[] reloaded = NONE;
    private volatile int count;
    private volatile boolean sealed;
    private volatile boolean stored;
    private long bytes = RaftLogFiles.magic().remaining();

    LogFile(long startIndex) {
        this.startIndex = startIndex;
        this.newest = new Newest(startIndex, NONE);
    }

    /** An estimate of the heap that so many entries take. */
    static long heapBytes(int entries, long storedBytes) {
        return (long) entries * ENTRY_OBJECT_BYTES + storedBytes;
    }

    long startIndex() {
        return startIndex;
    }

    /** Exclusive. */
    long endIndex() {
        return startIndex + count;
    }

    long bytes() {
        return bytes;
    }

    boolean isSealed() {
        return sealed;
    }

    /** It takes no more entries. */
    void seal() {
        sealed = true;
    }

    /** All entries can be read from the file under its final name. Any thread. */
    void markStored() {
        stored = true;
    }

    boolean isStored() {
        return stored;
    }

    void add(LogEntryProto entry, int storedBytes) {
        if (sealed) {
            throw new IllegalStateException("the log file at index " + startIndex + " is sealed");
        }
        int added = count;
        Newest held = newest;
        int slot = (int) (startIndex + added - held.startIndex);
        if (slot == held.entries.length) {
            held = new Newest(held.startIndex, Arrays.copyOf(held.entries, Math.max(INITIAL_CAPACITY, 2 * slot)));
            newest = held;
        }
        runs.add(entry);
        held.entries[slot] = entry;
        bytes += storedBytes;
        count = added + 1;
    }

    long term(long index) {
        return runs.of(index).term();
    }

    LogEntryBodyCase kind(long index) {
        return runs.of(index).kind();
    }

    /** Returns null if the entry is evicted. */
    @Nullable
    LogEntryProto cached(long index) {
        Newest held = newest;
        if (index >= held.startIndex) {
            return held.entries[(int) (index - held.startIndex)];
        }
        LogEntryProto[] oldest = reloaded;
        return slot(index) < oldest.length ? oldest[slot(index)] : null;
    }

    int slot(long index) {
        return (int) (index - startIndex);
    }

    /** The entries below this index have been evicted, so the disk has them. */
    long evictedEndIndex() {
        return newest.startIndex;
    }

    /** Not while the file is being changed. */
    long cachedBytes() {
        int cached = (int) (endIndex() - evictedEndIndex()) + reloaded.length;
        return heapBytes(cached, bytes * cached / Math.max(1, count));
    }

    /** Evicts the entries below the index. Counts as a change of the file. */
    void evict(long index) {
        Newest held = newest;
        long end = Math.min(index, endIndex());
        if (end > held.startIndex) {
            int from = (int) (end - held.startIndex);
            newest = new Newest(end, Arrays.copyOfRange(held.entries, from, from + (int) (endIndex() - end)));
        }
    }

    /** Any thread. */
    void reloaded(LogEntryProto[] oldest) {
        reloaded = oldest;
    }

    /** Any thread. */
    void evictReloaded() {
        reloaded = NONE;
    }
}
