package io.gq.partition.leader.append;

import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueResult;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A queue that adds its steps to the appender's entries, so that one commit appends a record and leases it. Called without locks. */
public interface AppendCompanion {

    /**
     * The records of an entry that is about to be proposed. Everything before them is applied and stable, and queues skip none of them.
     *
     * @param batches with their offsets assigned; must not be modified
     * @param commandBytes how much of the entry's command is already taken
     */
    record Tail(long baseOffset, long endOffset, ByteBuffer batches, int commandBytes) {}

    /**
     * @param command null if the companion only wants to know when the entry completes
     * @param bytes about the size of the command
     * @param onCompleted called once, with the command's result or the entry's failure; with neither if there is no command
     */
    record Attachment(
            @Nullable QueueCommand command,
            int bytes,
            BiConsumer<@Nullable QueueResult, @Nullable Throwable> onCompleted) {}

    /** Returns null to stay out of the entry. Producers wait for this call, so it must be quick. */
    @Nullable
    Attachment attach(Tail tail);

    /** Called after every entry has completed, once the appender has proposed the batches that were waiting for it. */
    void afterAppend();
}
