package io.gq.partition.machine.command;

import io.gq.partition.log.StoredEntry;
import io.gq.partition.state.content.IdChanges;
import io.gq.partition.state.content.IdCommand;
import io.gq.partition.state.delay.DelayChanges;
import io.gq.partition.state.delay.Delays;
import io.gq.partition.state.half.HalfCommand;
import io.gq.partition.state.load.LoadRows;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.route.RouteCommand;
import io.gq.partition.state.tier.TierCommand;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an entry of a partition's Raft log says. The leader decides everything in it; replicas only carry it out. */
public sealed interface PartitionCommand {

    /**
     * One constant per command. Whoever tells commands apart switches over them without a {@code default}, so that a new one does not
     * compile before everybody handles it.
     */
    enum Kind {
        APPEND,
        TRIM,
        QUEUE,
        CANCEL,
        ASSIGN,
        DELAY,
        IDS,
        COMPACT,
        LOAD,
        HALF,
        ROUTING,
        TIER
    }

    /** The metadata version of a trim or compaction that does not depend on the topic's settings, or predates feature level 4. */
    long UNVERSIONED = 0;

    Kind kind();

    /** When the leader made the entry; never earlier than the entry before it. */
    long timestampMs();

    /** Whether it needs feature level 3. The first such command upgrades the partition's tables. */
    default boolean level3() {
        return true;
    }

    /**
     * Record batches, whose bytes are the entry's payload.
     *
     * <p>A small payload is part of the command: the Raft log's sync then makes it durable too, and no other is waited for.
     *
     * @param term the batches carry as leader epoch
     * @param baseOffset of the first batch
     * @param endOffset the offset after the last batch
     * @param payloadBytes of all batches together
     * @param payloadCrc CRC32C of the payload, base offsets and leader epochs included
     * @param producersMax how many producers are remembered after this entry
     * @param effects what the entry changes in the tables of features; kept in the order in which they are applied
     * @param payload where the command carries it; null where it is stored beside the Raft log
     */
    record Append(
            long timestampMs,
            long term,
            long baseOffset,
            long endOffset,
            int payloadBytes,
            int payloadCrc,
            int producersMax,
            List<BatchDescriptor> batches,
            List<AppendEffect> effects,
            @Nullable ByteBuffer payload)
            implements PartitionCommand {

        public Append {
            batches = List.copyOf(batches);
            effects = AppendEffect.ordered(effects);
        }

        @Override
        public Kind kind() {
            return Kind.APPEND;
        }

        /** With its payload beside the Raft log, and without effects. */
        public Append(
                long timestampMs,
                long term,
                long baseOffset,
                long endOffset,
                int payloadBytes,
                int payloadCrc,
                int producersMax,
                List<BatchDescriptor> batches) {
            this(
                    timestampMs,
                    term,
                    baseOffset,
                    endOffset,
                    payloadBytes,
                    payloadCrc,
                    producersMax,
                    batches,
                    List.of(),
                    null);
        }

        /** The same with its payload in the command. */
        public Append inline(ByteBuffer bytes) {
            return new Append(
                    timestampMs,
                    term,
                    baseOffset,
                    endOffset,
                    payloadBytes,
                    payloadCrc,
                    producersMax,
                    batches,
                    effects,
                    bytes);
        }

        /** The same with these effects in addition to its own. */
        public Append with(List<? extends AppendEffect> added) {
            if (added.isEmpty()) {
                return this;
            }
            List<AppendEffect> all = new ArrayList<>(effects);
            all.addAll(added);
            return new Append(
                    timestampMs,
                    term,
                    baseOffset,
                    endOffset,
                    payloadBytes,
                    payloadCrc,
                    producersMax,
                    batches,
                    all,
                    payload);
        }

        <T extends AppendEffect> List<T> effects(Class<T> type) {
            List<T> found = new ArrayList<>();
            for (AppendEffect effect : effects) {
                if (type.isInstance(effect)) {
                    found.add(type.cast(effect));
                }
            }
            return found;
        }

        public IdChanges ids() {
            List<AppendEffect.Ids> ids = effects(AppendEffect.Ids.class);
            return ids.isEmpty() ? IdChanges.NONE : ids.get(0).changes();
        }

        @Override
        public boolean level3() {
            for (AppendEffect effect : effects) {
                if (effect.kind().level3()) {
                    return true;
                }
            }
            return transactional();
        }

        boolean transactional() {
            for (BatchDescriptor batch : batches) {
                if (batch.transaction() != null) {
                    return true;
                }
            }
            return false;
        }

        /** What the log keeps of an entry with this command. */
        public StoredEntry stored(long entryTerm, long index) {
            long maxTimestampMs = Long.MIN_VALUE;
            for (BatchDescriptor batch : batches) {
                maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
            }
            return new StoredEntry(
                    entryTerm,
                    index,
                    timestampMs,
                    baseOffset,
                    endOffset,
                    payloadBytes,
                    payloadCrc,
                    maxTimestampMs,
                    payload);
        }
    }

    /**
     * Moves the log start and forgets silent producers.
     *
     * @param startOffset the first offset that stays; beyond the high watermark it counts as the high watermark
     * @param producersBeforeMs producers whose last batch is older are forgotten
     * @param guarded whether it is rejected if it would delete a record that a queue or a delayed delivery still needs
     * @param metadataVersion of the settings that it was planned under; it is rejected if the partition has seen a higher one
     */
    record Trim(long timestampMs, long startOffset, long producersBeforeMs, boolean guarded, long metadataVersion)
            implements PartitionCommand {

        public Trim(long timestampMs, long startOffset, long producersBeforeMs, boolean guarded) {
            this(timestampMs, startOffset, producersBeforeMs, guarded, UNVERSIONED);
        }

        public Trim(long timestampMs, long startOffset, long producersBeforeMs) {
            this(timestampMs, startOffset, producersBeforeMs, false);
        }

        @Override
        public boolean level3() {
            return guarded || metadataVersion != UNVERSIONED;
        }

        @Override
        public Kind kind() {
            return Kind.TRIM;
        }
    }

    /**
     * A record that waits is never to be delivered.
     *
     * @param offset of the record
     * @param delays the batch it waits in, as it stands now and as it is without the record; it fits only then
     */
    record Cancel(long timestampMs, long offset, Delays delays) implements PartitionCommand {

        @Override
        public Kind kind() {
            return Kind.CANCEL;
        }

        @Override
        public boolean level3() {
            return false;
        }
    }

    /** Gives out, settles and takes back records of a queue. */
    record Queue(long timestampMs, QueueCommand command, boolean level3) implements PartitionCommand {

        @Override
        public Kind kind() {
            return Kind.QUEUE;
        }
    }

    /** Records the partition's assignment. Ignored unless its epoch is higher than the recorded one. */
    record Assign(long timestampMs, LoggedAssignment assignment) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.ASSIGN;
        }
    }

    /**
     * Lets every replica compact its segments.
     *
     * @param cleanTo records below it may be removed; beyond the hold offset or the high watermark it counts as the lower of them
     * @param metadataVersion as for {@link Trim}
     */
    record Compact(long timestampMs, long cleanTo, long metadataVersion) implements PartitionCommand {

        public Compact(long timestampMs, long cleanTo) {
            this(timestampMs, cleanTo, UNVERSIONED);
        }

        @Override
        public Kind kind() {
            return Kind.COMPACT;
        }
    }

    /** Stores table rows of a partition that is being restored. Rejected unless they continue the rows that it has. */
    record Load(long timestampMs, LoadRows rows) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.LOAD;
        }
    }

    /** Sweeps or migrates the table of identities. */
    record Ids(long timestampMs, IdCommand command) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.IDS;
        }
    }

    /** Schedules the checks of half messages, or forgets old decisions. */
    record Half(long timestampMs, HalfCommand command) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.HALF;
        }
    }

    /** Changes the delay index without appending. Rejected unless the index still has the version that the leader saw. */
    record Delay(long timestampMs, DelayChanges changes) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.DELAY;
        }
    }

    /** Changes the cursor or the versions of a route that reads this partition, or drops a deleted route. */
    record Routing(long timestampMs, RouteCommand command) implements PartitionCommand {
        @Override
        public Kind kind() {
            return Kind.ROUTING;
        }
    }

    /** Changes the catalogue of extents, or the local start. */
    record Tier(long timestampMs, TierCommand command) implements PartitionCommand {

        @Override
        public Kind kind() {
            return Kind.TIER;
        }
    }
}
