package io.gq.raft.wal;

import io.gq.core.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The records that wait for a block of the write-ahead log, and whether a task is scheduled to write them. Thread-safe. */
final class WalQueue {
    private static final int BLOCK_BYTES_MAX = 1 << 20;

    /** Records of one group, which are stored in the same block. */
    record Pending(
            List<WalRecord> records, WriteAheadLog.Member member, boolean copy, CompletableFuture<Boolean> logged) {
        WalRecord first() {
            return records.get(0);
        }
    }

    private final Deque<Pending> queue = new ArrayDeque<>();
    private boolean writeScheduled;

    synchronized Pending add(List<WalRecord> records, WriteAheadLog.Member member, boolean copy) {
        Pending pending = new Pending(records, member, copy, new CompletableFuture<>());
        queue.add(pending);
        return pending;
    }

    /** Returns whether the caller has to schedule a write. */
    synchronized boolean claimWrite() {
        boolean needed = !writeScheduled && !queue.isEmpty();
        writeScheduled |= needed;
        return needed;
    }

    /** The scheduled write has finished. Returns whether the caller has to schedule another. */
    synchronized boolean finishWrite() {
        writeScheduled = !queue.isEmpty();
        return writeScheduled;
    }

    synchronized List<Pending> takeBlock() {
        List<Pending> block = new ArrayList<>();
        for (int bytes = 0; bytes < BLOCK_BYTES_MAX && !queue.isEmpty(); ) {
            Pending next = queue.remove();
            block.add(next);
            for (WalRecord record : next.records()) {
                bytes += record.sizeBytes();
            }
        }
        return block;
    }

    synchronized boolean contains(GroupId group) {
        return queue.stream().anyMatch(pending -> pending.first().group().equals(group));
    }
}
