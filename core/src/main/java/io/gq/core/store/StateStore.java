package io.gq.core.store;

import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Tables of many groups: ordered byte keys within a group. A {@link Batch} is atomic: after a crash all of it is there or
 * none. Not durable until {@link #flush}. Safe for use by many threads; each row has one
 * writer.
 */
public interface StateStore extends RangeReader, AutoCloseable {

    byte @Nullable [] get(GroupId group, byte[] key);

    /** Calls back for each key of the group that starts with the prefix, in unsigned byte order. */
    void scan(GroupId group, byte[] prefix, BiConsumer<byte[], byte[]> consumer);

    /** Writes the batch atomically. Until it is flushed it may be lost, also without a crash: by a store that fails and recovers. */
    void write(Batch batch) throws IOException;

    /** Makes every batch durable that was written before the call and not lost. */
    void flush() throws IOException;

    /** Writes the batch atomically, durable when it returns. Where it throws, the batch may be there or not. */
    default void commit(Batch batch) throws IOException {
        write(batch);
        flush();
    }

    /** As {@link #commit} for each batch, but they may share one flush. If it throws, any of them may be stored. */
    default void commitAll(List<Batch> batches) throws IOException {
        for (Batch batch : batches) {
            commit(batch);
        }
    }

    /**
     * Makes the group's failed commits durable as far as they can be read. Without this, a reader could build on a batch that the store loses
     * later. Does nothing if no commit failed.
     */
    void resolveFailedCommits(GroupId group) throws IOException;

    /** Returns a view of the store as it is now. */
    View freeze();

    /** Holds disk space until it is closed. Reads fail after that, and after the store has recovered from a failure. Thread-safe. */
    interface View extends RangeReader, AutoCloseable {
        @Override
        void close();
    }

    /** Deletes every key of the group, durably when it returns. */
    void deleteGroup(GroupId group) throws IOException;

    /**
     * Reads about that many bytes of the rows of all groups, to check their checksums.
     *
     * @param from empty for the first row, or the result of the previous call
     * @return where to continue, or null after the last row
     * @throws DamagedReplicaException if the store is corrupt
     */
    default byte @Nullable [] scrub(byte[] from, int bytesMax) throws DamagedReplicaException {
        return null;
    }

    /** The native memory that the store uses. */
    default long memoryBytes() {
        return 0;
    }

    @Override
    void close() throws IOException;

    /** Changes of one group's tables. Not thread-safe. */
    interface Batch {
        Batch put(byte[] key, byte[] value);

        Batch delete(byte[] key);

        /** Deletes the keys from {@code from} (inclusive) to {@code to} (exclusive), including those put earlier in this batch. */
        Batch deleteRange(byte[] from, byte[] to);
    }

    Batch batch(GroupId group);
}
