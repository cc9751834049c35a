package io.gq.core.replication;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Payload of entries, written once, outside the Raft log. The calls come in log order, one at a time, under the log's lock; none
 * may block but {@link #flush} and {@link #syncJournaled}.
 */
public interface PayloadStore {

    /**
     * Stores the payload of the entry at {@code index}; anything stored at or after that index is dropped first.
     *
     * @param command the entry's command, not modified; some carry the payload themselves
     * @param payload owned by the store until the future completes; not modified
     * @return completes when the payload is durable for the group's durability class, which takes a {@link #flush}, or written where the
     *     command carries it and is about to be synced; exceptionally
     *     after an I/O error, which stops this replica for good
     */
    CompletableFuture<Void> write(long term, long index, ByteBuffer command, ByteBuffer payload);

    /**
     * The payload of a stored entry, for a follower that needs it again. Any thread.
     *
     * @return completes exceptionally where the entry is not stored, with {@link DamagedReplicaException} where it is not what was written
     */
    CompletableFuture<ByteBuffer> read(long term, long index);

    /**
     * As {@link #read(long, long)}, for an entry whose command is at hand. If the command carries the payload, nothing is read, and the
     * result is the placeholder that the entry was proposed with.
     */
    default CompletableFuture<ByteBuffer> read(long term, long index, ByteBuffer command) {
        return read(term, index);
    }

    /** Drops everything stored at or after {@code index} (inclusive). */
    void truncate(long index);

    /**
     * Makes every write up to {@code index} (inclusive) durable, in the calling thread. Not under the log's lock.
     *
     * @return complete when that is done
     */
    CompletableFuture<Void> flush(long index);

    /**
     * An alternative to {@link #flush} that does not wait for the disk. It completes all waiting writes without making them durable, and
     * returns them. Before they count as durable, the caller must journal them or call {@link #syncJournaled}. After a crash it must repeat
     * the journaled writes, or pass them to {@link StateMachine#open(LogTail, List)}. Not under the log's lock.
     *
     * @return null if nothing was done, because the writes exceed {@code bytesMax} together or need the disk
     */
    default @Nullable List<FileWrite> journal(int bytesMax) {
        return null;
    }

    /**
     * Makes everything that {@link #journal} has returned durable in the store's own files. Closing the machine does the same, and this
     * method then reports whether that succeeded. Any thread.
     */
    default void syncJournaled() throws IOException {}

    /** The caller keeps its journal, so closing the machine need not sync. {@link #syncJournaled} then fails after that. Must not block. */
    default void leaveJournaled() {}

    /** The Raft log no longer holds entries below {@code index}: payload trimmed from the partition may go from the disk. */
    void purged(long index);
}
