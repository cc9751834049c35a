package io.gq.raft.log;

import io.gq.raft.disk.RaftLogFiles;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto.LogEntryBodyCase;
import org.jspecify.annotations.Nullable;

/**
 * One file of a log. The terms and kinds of its entries always stay in memory; the entries themselves can be evicted once the file is
 * stored. One thread at a time changes it, and any thread may read the entries below {@link #endIndex}.
 */
final class LogFile {
    private static final int INITIAL_CAPACITY = 8;

    private final long startIndex;
    private volatile long[] terms = new long[INITIAL_CAPACITY];
    private volatile LogEntryBodyCase[] kinds = new LogEntryBodyCase[INITIAL_CAPACITY];
    private volatile LogEntryProto @Nullable [] entries = new LogEntryProto[INITIAL_CAPACITY];
    private volatile int count;
    private volatile boolean stored;
    private long bytes = RaftLogFiles.magic().remaining();
    private boolean sealed;

    LogFile(long startIndex) {
        this.startIndex = startIndex;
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

    void add(LogEntryProto entry, int storedBytes) {
        int slot = count;
        LogEntryProto[] held = entries;
        if (sealed || held == null) {
            throw new IllegalStateException("the log file at index " + startIndex + " is sealed");
        }
        if (slot == held.length) {
            terms = Arrays.copyOf(terms, 2 * slot);
            kinds = Arrays.copyOf(kinds, 2 * slot);
            held = Arrays.copyOf(held, 2 * slot);
            entries = held;
        }
        terms[slot] = entry.getTerm();
        kinds[slot] = entry.getLogEntryBodyCase();
        held[slot] = entry;
        bytes += storedBytes;
        count = slot + 1;
    }

    long term(long index) {
        return terms[slot(index)];
    }

    LogEntryBodyCase kind(long index) {
        return kinds[slot(index)];
    }

    /** Returns the entries from {@link #startIndex} on, or null if they are evicted. */
    LogEntryProto @Nullable [] entries() {
        return entries;
    }

    int slot(long index) {
        return (int) (index - startIndex);
    }

    /** Does nothing unless the file is stored. Any thread. */
    void evict() {
        if (stored) {
            entries = null;
        }
    }

    /** Any thread. */
    void reloaded(LogEntryProto[] all) {
        entries = all;
    }
}
