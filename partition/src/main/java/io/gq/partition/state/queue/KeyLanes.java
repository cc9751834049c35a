package io.gq.partition.state.queue;

import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the limits of keys. Each key has a lane that holds its ready records. While the lane is open, its first record of each category is
 * in the {@link ReadyIndex}; while it is closed none is, so a blocked key costs other keys nothing, however many records it has.
 */
record KeyLanes(Rows rows, QueueKeys keys, QueueHead head, ReadyIndex ready) {

    /** Deliveries may catch up by this much, because leases are granted at intervals. */
    private static final long BURST_US = 200_000;

    static final int NO_TIMER = 0;

    /** The lane is closed until its rate allows the next delivery. */
    static final int THROTTLED = 1;

    /** The lane is empty, and is deleted once its last delivery no longer counts against the rate. */
    private static final int IDLE = 2;

    private static final long NEVER_PAID = -1;

    /** @param paidUs the log time to which the last delivery was charged. It does not depend on the rate, so a new rate applies at once */
    record Lane(long waiting, int running, long paidUs, boolean open, int timer) {

        static final Lane ABSENT = new Lane(0, 0, NEVER_PAID, true, NO_TIMER);

        static Lane decode(byte @Nullable [] row) {
            if (row == null) {
                return ABSENT;
            }
            Decoder in = new Decoder(row);
            return new Lane(in.i64(), in.i32(), in.i64(), in.flag(), in.u8());
        }

        boolean isAbsent() {
            return waiting == 0 && running == 0 && timer == NO_TIMER;
        }
    }

    void add(long key, byte[] slot) {
        Lane lane = lane(key);
        byte[] row = QueueKeys.join(QueueKeys.of(keys.laneRecords, key), slot);
        if (lane.open()) {
            Row first = lane.waiting() == 0 ? null : rows.first(Category.prefix(row));
            if (first == null) {
                ready.add(slot);
            } else if (Arrays.compareUnsigned(row, first.key()) < 0) {
                ready.remove(slotOf(first.key()));
                ready.add(slot);
            }
        }
        rows.insert(row, QueueKeys.PRESENT);
        update(key, lane, 1, 0, lane.paidUs());
    }

    void remove(long key, byte[] slot) {
        Lane lane = lane(key);
        byte[] row = QueueKeys.join(QueueKeys.of(keys.laneRecords, key), slot);
        rows.delete(row);
        if (lane.open() && ready.contains(slot)) {
            ready.remove(slot);
            Row next = lane.waiting() == 1 ? null : rows.first(row, Rows.after(Category.prefix(row)));
            if (next != null) {
                ready.add(slotOf(next.key()));
            }
        }
        update(key, lane, -1, 0, lane.paidUs());
    }

    void started(long key) {
        Lane lane = lane(key);
        update(
                key,
                lane,
                0,
                1,
                lane.paidUs() == NEVER_PAID ? nowUs() : Math.max(nowUs(), lane.paidUs() + limits().everyUs()));
    }

    void stopped(long key) {
        Lane lane = lane(key);
        update(key, lane, 0, -1, lane.paidUs());
    }

    /** Opens or closes a lane after time has passed or the limits have changed. */
    void refresh(long key) {
        Lane lane = lane(key);
        update(key, lane, 0, 0, lane.paidUs());
    }

    boolean mayStart(long key) {
        return hasCapacity(lane(key).running());
    }

    long waiting(long key) {
        return lane(key).waiting();
    }

    List<Category> categories(long key, int max) {
        byte[] lane = QueueKeys.of(keys.laneRecords, key);
        List<Category> categories = new ArrayList<>();
        Category.forEachHead(rows, lane, max, row -> categories.add(Category.decode(new Decoder(row, lane.length))));
        return categories;
    }

    boolean has(long key, Category category) {
        return rows.first(category.encode(new Encoder(QueueKeys.of(keys.laneRecords, key)))
                        .toArray())
                != null;
    }

    /** Refreshes up to {@code max} lanes of each timer that is due. */
    void advance(int max) {
        for (int timer = THROTTLED; timer <= IDLE; timer++) {
            for (int i = 0; i < max; i++) {
                Row first = rows.first(timers(timer));
                if (first == null || dueUs(timer, paidUs(first)) > nowUs()) {
                    break;
                }
                refresh(Decoder.lastI64(first.key()));
            }
        }
    }

    /** The log time at which {@link #advance} next has work. */
    long nextDueMs() {
        long dueMs = Long.MAX_VALUE;
        for (int timer = THROTTLED; timer <= IDLE; timer++) {
            Row first = rows.first(timers(timer));
            dueMs = first == null ? dueMs : Math.min(dueMs, (dueUs(timer, paidUs(first)) + 999) / 1_000);
        }
        return dueMs;
    }

    private void update(long key, Lane before, int moreWaiting, int moreRunning, long paidUs) {
        long waiting = before.waiting() + moreWaiting;
        int running = before.running() + moreRunning;
        int timer = NO_TIMER;
        if (paidUs != NEVER_PAID && dueUs(THROTTLED, paidUs) > nowUs()) {
            timer = THROTTLED;
        } else if (paidUs != NEVER_PAID && waiting == 0 && running == 0 && dueUs(IDLE, paidUs) > nowUs()) {
            timer = IDLE;
        }
        Lane after = new Lane(waiting, running, paidUs, timer != THROTTLED && hasCapacity(running), timer);
        if (after.open() != before.open() && waiting > 0) {
            Consumer<byte[]> change = after.open() ? ready::add : ready::remove;
            Category.forEachHead(
                    rows, QueueKeys.of(keys.laneRecords, key), Integer.MAX_VALUE, row -> change.accept(slotOf(row)));
        }
        if (before.timer() != timer || before.paidUs() != paidUs) {
            if (before.timer() != NO_TIMER) {
                rows.delete(QueueKeys.of(timers(before.timer()), before.paidUs(), key));
            }
            if (timer != NO_TIMER) {
                rows.insert(QueueKeys.of(timers(timer), paidUs, key), QueueKeys.PRESENT);
            }
        }
        save(QueueKeys.of(keys.lanes, key), before, after);
    }

    private void save(byte[] key, Lane before, Lane after) {
        if (after.isAbsent()) {
            rows.delete(key);
            return;
        }
        byte[] row = new Encoder()
                .i64(after.waiting())
                .i32(after.running())
                .i64(after.paidUs())
                .flag(after.open())
                .u8(after.timer())
                .toArray();
        if (before.isAbsent()) {
            rows.insert(key, row);
        } else {
            rows.put(key, row);
        }
    }

    private Lane lane(long key) {
        return Lane.decode(rows.get(QueueKeys.of(keys.lanes, key)));
    }

    private boolean hasCapacity(int running) {
        return limits().running() == 0 || running < limits().running();
    }

    private long dueUs(int timer, long paidUs) {
        return paidUs + limits().everyUs() - (timer == THROTTLED ? BURST_US : 0);
    }

    private long paidUs(Row timer) {
        return new Decoder(timer.key(), keys.laneTimers.length + 1).i64();
    }

    private byte[] timers(int timer) {
        return new Encoder(keys.laneTimers).u8(timer).toArray();
    }

    private byte[] slotOf(byte[] laneRecord) {
        return Arrays.copyOfRange(laneRecord, keys.laneRecords.length + Long.BYTES, laneRecord.length);
    }

    private KeyLimits limits() {
        return head.layout.keys();
    }

    private long nowUs() {
        return head.timeMs * 1_000;
    }
}
