package io.gq.partition.state.content;

import io.gq.core.QueueId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The identities and batch contents that a partition has accepted, as of its applied state. Thread-safe; may read the disk. */
public interface KnownIds {

    /** The record that holds an identity, and the time of the entry that appended it. */
    record Holder(long offset, long timeMs) {}

    /** Returns the holder even if it has expired. */
    @Nullable
    Holder holder(Content content);

    /** Returns the holder even if it has expired. */
    @Nullable
    Holder holder(RecordIds.Id id);

    /**
     * Returns the holders of an id under any key. A hash collision can add others.
     *
     * @param id from {@link Content#ofId}
     */
    List<Holder> holders(Content id, int max);

    /** Whether the record at the offset is a duplicate. */
    boolean repeats(long offset);

    /** Returns the first offset at or after {@code offset} that the queue does not skip. */
    long nextDelivered(QueueId queue, long offset);

    /** Returns the first offset at or after {@code offset} that the queue may have to skip; {@code Long.MAX_VALUE} if there is none. */
    long nextSkipped(long offset);

    /** Returns how many offsets from {@code offset} on every queue skips. */
    long skippedFrom(long offset);
}
