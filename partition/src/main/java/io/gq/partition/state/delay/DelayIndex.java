package io.gq.partition.state.delay;

import io.gq.core.queue.BatchTally;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.OrderedRows;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.Rows;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One {@link DelayEntry} per waiting record or schedule. Readers use it within {@link DelayTable#read}.
 *
 * <pre>
 *   D 0                       version i64, entries i64, schedules i64, lastSequence i64
 *   w id i64                  the entry
 *   d dueMs i64, id i64       the entry
 *   e storedAt i64, id i64    empty
 *   n 0 name text             id i64
 *   n 1 sequence i64          empty; a firing that is not yet confirmed
 *   n 4 batch text            its delayed jobs i64, the completion jobs that wait for it i64
 * </pre>
 */
public final class DelayIndex {

    // The second byte of a key.
    static final int NAME_ROW = 0;
    static final int UNCONFIRMED_ROW = 1;
    static final int JOB_BATCH_ROW = 4;

    private static final byte[] HEAD = RowPrefix.DELAY_BATCHES.key(0);
    private static final byte[] NAMES = RowPrefix.SCHEDULES.key(NAME_ROW);
    private static final byte[] BATCHES = RowPrefix.SCHEDULES.key(JOB_BATCH_ROW);
    private static final byte[] EMPTY = {};

    private final Rows rows;
    private final OrderedRows byId;
    private final OrderedRows byDue;
    private final OrderedRows byLocation;
    private final OrderedRows unconfirmed;
    private long version;
    private long entries;
    private long schedules;
    private long lastSequence;

    DelayIndex(Rows rows) {
        this.rows = rows;
        byId = new OrderedRows(rows, RowPrefix.DELAYS_BY_ID.key());
        byDue = new OrderedRows(rows, RowPrefix.DELAYS_BY_DUE.key());
        byLocation = new OrderedRows(rows, RowPrefix.DELAYS_BY_LOCATION.key());
        unconfirmed = new OrderedRows(rows, RowPrefix.SCHEDULES.key(UNCONFIRMED_ROW));
    }

    void reload() {
        List.of(byId, byDue, byLocation, unconfirmed).forEach(OrderedRows::reload);
        Decoder head = new Decoder(Objects.requireNonNullElse(rows.get(HEAD), new byte[4 * Long.BYTES]));
        version = head.i64();
        entries = head.i64();
        schedules = head.i64();
        lastSequence = head.i64();
    }

    /** Adds an entry whose id is not in the index. */
    void add(DelayEntry entry) {
        byte[] row = entry.encode(new Encoder()).toArray();
        byId.insert(byId.key().i64(entry.id()), row);
        byDue.insert(byDue.key().i64(entry.dueMs()).i64(entry.id()), row);
        byLocation.insert(byLocation.key().i64(entry.storedAt()).i64(entry.id()), EMPTY);
        DelayEntry.Named named = entry.named();
        if (named != null) {
            rows.put(nameKey(named.name()), new Encoder().i64(entry.id()).toArray());
            if (named.sequence() != 0) {
                unconfirmed.insert(unconfirmed.key().i64(named.sequence()), EMPTY);
                lastSequence = Math.max(lastSequence, named.sequence());
            }
        }
        count(entry.batches(), 1);
        entries++;
        schedules += entry.recurring() ? 1 : 0;
    }

    void remove(long id) {
        DelayEntry entry = find(id);
        if (entry == null) {
            return;
        }
        byId.delete(byId.key().i64(id));
        byDue.delete(byDue.key().i64(entry.dueMs()).i64(id));
        byLocation.delete(byLocation.key().i64(entry.storedAt()).i64(id));
        DelayEntry.Named named = entry.named();
        if (named != null) {
            rows.delete(nameKey(named.name()));
            unconfirmed.delete(unconfirmed.key().i64(named.sequence()));
        }
        count(entry.batches(), -1);
        entries--;
        schedules -= entry.recurring() ? 1 : 0;
    }

    private void count(DelayEntry.Batches batches, int change) {
        count(batches.member(), change, 0);
        count(batches.awaited(), 0, change);
    }

    private void count(String batch, int open, int waiting) {
        if (batch.isEmpty()) {
            return;
        }
        BatchTally tally = batch(batch);
        if (tally.open() + open == 0 && tally.waiting() + waiting == 0) {
            rows.delete(batchKey(batch));
        } else {
            rows.put(
                    batchKey(batch),
                    new Encoder()
                            .i64(tally.open() + open)
                            .i64(tally.waiting() + waiting)
                            .toArray());
        }
    }

    /** Ends the changes of one entry. */
    void advanceVersion() {
        rows.put(
                HEAD,
                new Encoder()
                        .i64(++version)
                        .i64(entries)
                        .i64(schedules)
                        .i64(lastSequence)
                        .toArray());
    }

    long version() {
        return version;
    }

    long entries() {
        return entries;
    }

    long schedules() {
        return schedules;
    }

    long nextDueMs() {
        return byDue.first();
    }

    long firstOffset() {
        return byLocation.first();
    }

    /** The highest sequence number that a firing has had. */
    public long lastSequence() {
        return lastSequence;
    }

    /** The sequence number below which every firing is confirmed or abandoned. */
    public long confirmedBelow() {
        return Math.min(unconfirmed.first(), lastSequence + 1);
    }

    public @Nullable DelayEntry find(long id) {
        byte[] row = entries == 0 ? null : byId.get(byId.key().i64(id));
        return row == null ? null : DelayEntry.decode(new Decoder(row));
    }

    public @Nullable DelayEntry named(String name) {
        byte[] id = rows.get(nameKey(name));
        return id == null ? null : find(Decoder.lastI64(id));
    }

    /** Returns the names of schedules that follow one, or the first for the empty name, in the order of their rows. */
    public List<String> names(String after, int max) {
        return rows.scan(Rows.after(nameKey(after)), Rows.after(NAMES), max).stream()
                .map(row -> new Decoder(row.key(), NAMES.length).text())
                .toList();
    }

    /** Counts the delayed jobs of a batch, and the completion jobs that wait for it. */
    public BatchTally batch(String name) {
        byte[] row = entries == 0 ? null : rows.get(batchKey(name));
        if (row == null) {
            return BatchTally.NONE;
        }
        Decoder in = new Decoder(row);
        return new BatchTally(in.i64(), 0, 0, 0, in.i64(), 0, 0);
    }

    /** Returns the first entries in id order, starting at the given id. */
    public List<DelayEntry> byId(long id, int max) {
        return decode(byId.scan(byId.key().i64(id), max));
    }

    /** Returns the first entries in due order, starting at the given due time and id. */
    public List<DelayEntry> byDue(long dueMs, long id, int max) {
        return decode(byDue.scan(byDue.key().i64(dueMs).i64(id), max));
    }

    /** Returns the first entries that are due at the given time. */
    public List<DelayEntry> due(long nowMs, int max) {
        return decode(byDue.below(nowMs + 1, max));
    }

    /** Returns the first entries whose payloads are stored below the offset. */
    public List<DelayEntry> storedBelow(long offset, int max) {
        return byLocation.below(offset, max).stream()
                .map(row -> Objects.requireNonNull(find(Decoder.lastI64(row.key()))))
                .toList();
    }

    private static List<DelayEntry> decode(List<Row> found) {
        return found.stream()
                .map(row -> DelayEntry.decode(new Decoder(row.value())))
                .toList();
    }

    private static byte[] batchKey(String batch) {
        return new Encoder(BATCHES).text(batch).toArray();
    }

    private static byte[] nameKey(String name) {
        return new Encoder(NAMES).text(name).toArray();
    }
}
