package io.gq.partition.state.delay;

import io.gq.partition.state.queue.Mark;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.List;

/**
 * What one entry changes in the {@link DelayTable}, at feature level 3. Encoded in the order of the components; a list
 * starts with its length, i32.
 *
 * @param version of the table on which the leader based these changes
 * @param consumed batches whose records, or the first of them, are now in {@code put} or delivered
 * @param put new, rescheduled and relocated entries
 * @param removed the ids of delivered and cancelled entries
 * @param cancelledJobs the jobs among the cancelled entries
 * @param received the sequence numbers of the firings from partition 0 that the entry appends
 * @param confirmedBelow partition 0 will not retry firings with a lower sequence number
 */
public record DelayChanges(
        long version,
        List<Consumed> consumed,
        List<DelayEntry> put,
        List<Long> removed,
        List<CancelledJob> cancelledJobs,
        List<Long> received,
        long confirmedBelow) {

    static final long ANY_VERSION = -1;

    /** Changes only the version. Once it is applied, every earlier proposal has been applied or never will be. */
    public static final DelayChanges BARRIER =
            new DelayChanges(ANY_VERSION, List.of(), List.of(), List.of(), List.of(), List.of(), 0);

    public DelayChanges {
        consumed = List.copyOf(consumed);
        put = List.copyOf(put);
        removed = List.copyOf(removed);
        cancelledJobs = List.copyOf(cancelledJobs);
        received = List.copyOf(received);
    }

    /**
     * Replaces a batch with its {@code remaining} records, from {@code nextOffset} on.
     *
     * @param uniform whether those are known to be all due at the batch's time
     */
    public record Consumed(DelayedBatch batch, long nextOffset, int remaining, boolean uniform) {

        List<DelayedBatch> rest() {
            return remaining > 0 ? List.of(new DelayedBatch(batch.dueMs(), nextOffset, remaining)) : List.of();
        }
    }

    /** A cancelled job, and what queues record about it. */
    public record CancelledJob(long id, Mark mark) {}

    /** Replaces {@link DelayEntry#UNASSIGNED} with the offset at which the container is appended. */
    public DelayChanges assigned(long offset) {
        return new DelayChanges(
                version,
                consumed,
                put.stream().map(entry -> entry.assigned(offset)).toList(),
                removed,
                cancelledJobs,
                received,
                confirmedBelow);
    }

    public Encoder encode(Encoder out) {
        return out.i64(version)
                .list(
                        consumed,
                        (one, to) -> to.i64(one.batch().dueMs())
                                .i64(one.batch().offset())
                                .i32(one.batch().records())
                                .i64(one.nextOffset())
                                .i32(one.remaining())
                                .flag(one.uniform()))
                .list(put, DelayEntry::encode)
                .list(removed, (id, to) -> to.i64(id))
                .list(cancelledJobs, (job, to) -> job.mark().encode(to.i64(job.id())))
                .list(received, (sequence, to) -> to.i64(sequence))
                .i64(confirmedBelow);
    }

    public static DelayChanges decode(Decoder in) {
        return new DelayChanges(
                in.i64(),
                in.list(one -> new Consumed(
                        new DelayedBatch(one.i64(), one.i64(), one.i32()), one.i64(), one.i32(), one.flag())),
                in.list(DelayEntry::decode),
                in.list(Decoder::i64),
                in.list(one -> new CancelledJob(one.i64(), Mark.decode(one))),
                in.list(Decoder::i64),
                in.i64());
    }
}
