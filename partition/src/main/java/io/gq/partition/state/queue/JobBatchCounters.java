package io.gq.partition.state.queue;

import io.gq.core.queue.BatchTally;
import io.gq.core.record.BatchHeaders;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Counts the jobs of each batch by state. The counts outlive the rows of the jobs, which may be swept while other jobs of the batch are open.
 * A row holds open, completed, dead, cancelled, changes and endedMs, each as i64.
 */
record JobBatchCounters(Rows rows, QueueKeys keys) {

    /** Follows the replacement of a record's row; null stands for none. */
    void moved(@Nullable Delivery before, @Nullable Delivery after) {
        String was = before == null ? "" : before.mark().batch();
        if (after == null) {
            if (!was.isEmpty() && before != null && State.OPEN.contains(before.state())) {
                change(was, before.state(), State.CANCELLED, 0); // its record was deleted
            }
            return;
        }
        String batch = after.mark().batch();
        State from = before == null || was.isEmpty() ? null : before.state();
        boolean ended = State.ENDED.contains(after.state());
        if (!batch.isEmpty() && (from == null || (ended && from != after.state()))) {
            change(batch, from, after.state(), ended ? after.timeMs() : 0);
        }
    }

    /** Takes a dead job out of the counts, because it will be entered again at a new offset. */
    void redriven(@Nullable Delivery job) {
        if (job != null && job.state() == State.BURIED && !job.mark().batch().isEmpty()) {
            change(job.mark().batch(), State.BURIED, null, 0);
        }
    }

    private void change(String batch, @Nullable State from, @Nullable State to, long endedMs) {
        BatchTally tally = get(batch).plus(one(from, -1));
        if (isValid(tally)) { // otherwise the batch was forgotten after the job had ended
            BatchTally changed = tally.plus(one(to, 1)).plus(new BatchTally(0, 0, 0, 0, 0, 1, endedMs));
            rows.put(key(batch), encode(changed));
        }
    }

    private static BatchTally one(@Nullable State state, int sign) {
        return new BatchTally(
                state != null && State.OPEN.contains(state) ? sign : 0,
                state == State.COMPLETED ? sign : 0,
                state == State.BURIED ? sign : 0,
                state == State.CANCELLED ? sign : 0,
                0,
                0,
                0);
    }

    /** Deletes the counts, unless they have changed since the leader read them. */
    void forget(String batch, long changes) {
        BatchTally tally = get(batch);
        if (changes > 0 && tally.changes() == changes && tally.open() == 0) {
            rows.delete(key(batch));
        }
    }

    BatchTally get(String batch) {
        byte[] row = rows.get(key(batch));
        return row == null ? BatchTally.NONE : decode(row);
    }

    Map<String, BatchTally> after(String batch, int max) {
        Map<String, BatchTally> found = new LinkedHashMap<>();
        for (Row row : rows.scan(Rows.after(key(batch)), Rows.after(keys.batches), max)) {
            found.put(new Decoder(row.key(), keys.batches.length).text(), decode(row.value()));
        }
        return found;
    }

    /** @throws IllegalArgumentException unless it is a row that this class could have written */
    static void check(String batch, byte[] row) {
        BatchHeaders.checkName(batch);
        if (!isValid(decode(row))) {
            throw new IllegalArgumentException("A batch of jobs has a negative count.");
        }
    }

    private static boolean isValid(BatchTally tally) {
        return tally.open() >= 0 && tally.completed() >= 0 && tally.dead() >= 0 && tally.cancelled() >= 0;
    }

    private byte[] key(String batch) {
        return new Encoder(keys.batches).text(batch).toArray();
    }

    private static byte[] encode(BatchTally tally) {
        Encoder out = new Encoder().i64(tally.open()).i64(tally.completed()).i64(tally.dead());
        return out.i64(tally.cancelled())
                .i64(tally.changes())
                .i64(tally.endedMs())
                .toArray();
    }

    private static BatchTally decode(byte[] row) {
        Decoder in = new Decoder(row);
        return new BatchTally(in.i64(), in.i64(), in.i64(), in.i64(), 0, in.i64(), in.i64());
    }
}
