package io.gq.partition.table;

import io.gq.core.store.StateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;

/**
 * A table that a partition keeps beside its records. It is stored with the partition's checkpoints, travels in snapshots and counts in
 * the digest that replicas are compared by. Replay brings back what was applied after the last checkpoint.
 *
 * <p>{@link #load} comes first and once. {@link #save}, {@link #notSaved}, {@link #snapshot}, {@link #digest} and {@link Incoming#adopt} come
 * from any thread, while no entry is being applied. Entries may be applied between {@link #save} and {@link #notSaved}.
 */
public interface PartitionTable {

    /** Begins every key of the table in the state store. Once shipped it is never given to another table. */
    byte letter();

    /** The kind of the table's frames in snapshots. */
    default byte frameKind() {
        return letter();
    }

    /**
     * Reads what was stored.
     *
     * @throws io.gq.core.UnsupportedVersionException if a newer version wrote a row
     * @throws RuntimeException BufferUnderflowException, IndexOutOfBoundsException or IllegalArgumentException if a row is not whole
     */
    void load();

    /** Takes the place of {@link #load} if the store has no row of the partition, and must have the same effect. */
    default void loadEmpty() {
        load();
    }

    /** Adds what has changed since the last save to the batch of a checkpoint. */
    void save(StateStore.Batch batch);

    /** The batch of the last {@link #save} may not be stored: the next one is to hold its changes as well. */
    void notSaved();

    /**
     * All rows as they are now, whatever changes while they are read.
     *
     * @return the bodies of the snapshot's frames, each at most about 1 MiB; none if the table is empty
     */
    Iterator<ByteBuffer> snapshot();

    /** Begins to receive the table of another replica; this one stays as it is until {@link Incoming#adopt}. */
    Incoming receive();

    /** Name and rows as text, equal on all replicas at equal positions; empty if replicas may differ in it. */
    String digest();

    /** A table as a snapshot brings it. */
    interface Incoming {

        /**
         * Takes the body of one frame.
         *
         * @throws IOException if it is not whole
         */
        void add(ByteBuffer body) throws IOException;

        /** The snapshot is complete: what it brought replaces the table. */
        void adopt();
    }
}
