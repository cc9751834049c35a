package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.record.Repeat;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Manages delayed records and schedules in the partitions that this broker leads. Futures fail with a
 * {@link BrokerException}; a retriable code means that nothing was changed. Thread-safe.
 */
public interface ScheduleService {

    /** The partition that stores a topic's named schedules, whichever partitions they fire into. */
    int NAMES_PARTITION = 0;

    /** A record's place in the order of lists. */
    record Position(long dueMs, int partition, long offset) implements Comparable<Position> {

        /** Precedes every record. */
        public static final Position START = new Position(0, -1, 0);

        private static final Comparator<Position> ORDER = Comparator.comparingLong(Position::dueMs)
                .thenComparingInt(Position::partition)
                .thenComparingLong(Position::offset);

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * What a named schedule has besides its rule.
     *
     * @param skipIfOpen whether a firing is skipped while the job of the last one has not ended
     * @param lastFiredMs the due time of the last firing, or 0
     * @param lastSkippedMs the due time of the last firing that was skipped, or 0
     */
    record Status(boolean paused, boolean skipIfOpen, long lastFiredMs, long lastSkippedMs) {

        public static final Status NONE = new Status(false, false, 0, 0);

        public Status paused(boolean value) {
            return new Status(value, skipIfOpen, lastFiredMs, lastSkippedMs);
        }

        public Status skipIfOpen(boolean value) {
            return new Status(paused, value, lastFiredMs, lastSkippedMs);
        }

        public Status after(long dueMs, boolean skipped) {
            return new Status(paused, skipIfOpen, skipped ? lastFiredMs : dueMs, skipped ? dueMs : lastSkippedMs);
        }
    }

    enum Control {
        PAUSE,
        /** Continues with the next regular firing. Those that fell into the pause are not made up for. */
        RESUME,
        /** Adds a firing now, even if the schedule is paused. The regular firings are not affected. */
        FIRE
    }

    /**
     * A delayed record or schedule, with its value truncated. Texts that do not apply are empty.
     *
     * @param afterBatch the batch that a completion job waits for
     */
    record Listed(
            Position position,
            @Nullable ByteBuffer key,
            @Nullable ByteBuffer value,
            Optional<Repeat> repeat,
            String name,
            String jobId,
            String jobType,
            Status status,
            String afterBatch) {

        /** Describes a record that is not paused, has not fired and waits for no batch. */
        public Listed(
                Position position,
                @Nullable ByteBuffer key,
                @Nullable ByteBuffer value,
                Optional<Repeat> repeat,
                String name,
                String jobId,
                String jobType) {
            this(position, key, value, repeat, name, jobId, jobType, Status.NONE, "");
        }
    }

    /** One page of the {@code waiting} records in {@code partitions}. */
    record Page(List<Integer> partitions, long waiting, List<Listed> records, boolean more) {}

    /** The result of searching part of a partition. The search continues at {@code nextOffset} if that is present. */
    record Cancelled(long count, OptionalLong nextOffset) {}

    /** The offset that identifies a named schedule, and its next firing. */
    record Saved(long offset, long dueMs, boolean replaced) {}

    /**
     * A named schedule as {@link #put} took it, except that its batch has no start time.
     *
     * @param startMs the next regular firing if a start time determines it, and otherwise 0
     */
    record Stored(String name, int partition, ByteBuffer batch, boolean skipIfOpen, boolean paused, long startMs) {

        /** Describes a schedule without a start time. */
        public Stored(String name, int partition, ByteBuffer batch, boolean skipIfOpen, boolean paused) {
            this(name, partition, batch, skipIfOpen, paused, 0);
        }
    }

    CompletableFuture<Page> list(Principal principal, TopicSpec topic, Position after, int recordsMax);

    /** Cancels the record or schedule that was acknowledged at the offset. Fails with UNKNOWN_SCHEDULE, also on a retry. */
    CompletableFuture<Void> cancel(Principal principal, TopicSpec topic, int partition, long offset);

    /** Cancels records and schedules with the key. An empty key also matches an absent one. Safe to retry. */
    CompletableFuture<Cancelled> cancelByKey(
            Principal principal, TopicSpec topic, int partition, ByteBuffer key, long fromOffset);

    /** Delivers a delayed record immediately. Fails like {@link #cancel}, and with INVALID_REQUEST for a schedule. */
    CompletableFuture<Void> deliverNow(Principal principal, TopicSpec topic, int partition, long offset);

    /**
     * Creates or replaces a named schedule. Safe to retry.
     *
     * @param partition receives the firings
     * @param batch one uncompressed record with a cron expression or an interval
     * @param skipIfOpen see {@link Status}; needs a job and feature level 4
     */
    CompletableFuture<Saved> put(
            Principal principal, TopicSpec topic, String name, int partition, ByteBuffer batch, boolean skipIfOpen);

    /** Creates or replaces a named schedule that skips no firing. */
    default CompletableFuture<Saved> put(
            Principal principal, TopicSpec topic, String name, int partition, ByteBuffer batch) {
        return put(principal, topic, name, partition, batch, false);
    }

    /** Returns the named schedules from a name on, inclusive, sorted by name. Only the leader of partition 0 serves it. */
    CompletableFuture<List<Listed>> named(Principal principal, TopicSpec topic, String fromName, int max);

    /** Like {@link #named}, with the complete records. The page is empty only if there are no more schedules. */
    CompletableFuture<List<Stored>> stored(Principal principal, TopicSpec topic, String fromName);

    /**
     * Changes a named schedule and returns it. FIRE completes once the firing was appended or skipped, and is not safe to retry after an
     * unknown outcome. Fails with UNKNOWN_SCHEDULE, and with UNSUPPORTED_VERSION below feature level 4.
     */
    CompletableFuture<Listed> control(Principal principal, TopicSpec topic, String name, Control control);

    /** Deletes a named schedule. Fails like {@link #cancel}. */
    CompletableFuture<Void> delete(Principal principal, TopicSpec topic, String name);
}
