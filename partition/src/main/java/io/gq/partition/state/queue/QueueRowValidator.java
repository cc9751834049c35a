package io.gq.partition.state.queue;

import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Row;
import io.gq.partition.table.RowPrefix;
import io.gq.partition.table.RowValidation;
import io.gq.partition.table.Rows;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Checks loaded rows against {@link QueueKeys}, and against what {@link Transitions} keeps true. */
public final class QueueRowValidator {

    /** Heads and leases are kept on the heap. Both limits are far above what a broker lets a partition reach. */
    private static final int QUEUES_MAX = 20_000;

    private static final long LEASED_MAX = 1_000_000;
    private static final int NUMBER_END = 1 + Integer.BYTES;
    private static final int PREFIX_BYTES = NUMBER_END + 1;
    private static final int UUID_BYTES = 2 * Long.BYTES;
    private static final int LETTER_BYTES = UUID_BYTES + Integer.BYTES + Long.BYTES;

    private final RowValidation validation;
    private final Map<Integer, QueueHead> heads = new HashMap<>();
    // Of the queue that the current row belongs to.
    private int number;
    private QueueKeys keys = new QueueKeys(0);
    private long leased;
    private long leasedTo;
    private long redrivenTo;

    public QueueRowValidator(RowValidation validation) {
        this.validation = validation;
    }

    public void check(Row row) {
        Decoder key = new Decoder(row.key(), 1);
        if (RowPrefix.of(row) == RowPrefix.QUEUE_HEADS) {
            validation.require(row.key().length == 1 + UUID_BYTES, "a queue id");
            head(QueueHead.decode(row.value()));
            return;
        }
        select(key.i32());
        validation.requireOfTable(rows -> heads.containsKey(number), "a queue that the row belongs to");
        Decoder value = new Decoder(row.value());
        int table = key.u8();
        switch (table) {
            case 'd' -> delivery(row, key.constant(State.ALL), key.i64());
            case 'a' -> {
                key.raw(Long.BYTES + Integer.BYTES);
                value.i64();
                value.text();
                value.longText();
            }
            case 'l' -> lease(Lease.decode(row), key.i64());
            case 'r' -> ready(slot(row, key));
            case 'w' -> {
                long timeMs = key.i64();
                requireDelivery(key.i64(), List.of(State.WAITING), waiting -> waiting.timeMs() == timeMs);
            }
            case 'o' -> {
                long ordered = key.i64();
                requireDelivery(
                        key.i64(),
                        State.ACTIVE,
                        open -> ordered != Mark.NO_KEY && open.mark().orderKey() == ordered);
            }
            case 'k' -> lane(key.i64(), KeyLanes.Lane.decode(row.value()));
            case 'n' -> laneRecord(row, key.i64(), slot(row, key));
            case 't' -> timer(key.u8(), key.i64(), key.i64());
            case 'x' -> {
                key.raw(2 * Long.BYTES);
                validation.require(row.value().length % Long.BYTES == 0, "a list of offsets");
            }
            case 'b' -> {
                validation.requireSizes(row, PREFIX_BYTES + LETTER_BYTES, Long.BYTES);
                key.letter();
                balance("dead letters", -1);
            }
            case 'e' -> {
                key.raw(Long.BYTES);
                validation.requireSizes(row, PREFIX_BYTES + Long.BYTES, Long.BYTES);
                redriven(BacklogRanges.decode(row));
            }
            case 's' -> {
                validation.require(key.i64() >= 0, "a time >= 0");
                SettlementJournal.decode(row);
            }
            case 'g' -> JobBatchCounters.check(key.text(), row.value());
            case 'u' -> DetachedLetter.decode(key.letter(), row.value());
            case 'j', 'p', 'm', 'h', 'c', 'y', 'z' -> workflows().check(table, key, row.value());
            default -> {
                return; // nothing reads it
            }
        }
        validation.require(!key.hasRemaining(), "a shorter key");
    }

    private void select(int queue) {
        if (queue != number) {
            number = queue;
            keys = new QueueKeys(queue);
            leased = 0;
            leasedTo = 0;
            redrivenTo = 0;
        }
    }

    private void head(QueueHead head) {
        select(head.number);
        validation.require(number >= 0 && number < Integer.MAX_VALUE / 2, "a small queue number");
        validation.require(heads.put(number, head) == null, "a queue number that no other queue has");
        validation.require(heads.size() <= QUEUES_MAX, "at most " + QUEUES_MAX + " queues");
        validation.requireOffsets(0, head.next);
        if (head.hasEnd()) {
            validation.requireOffsets(0, head.end);
        }
        validation.require(head.redriven == 0 || head.next < head.end, "a backlog before the redriven records");
        balance("redriven records", head.redriven);
        head.reindexing().ifPresent(offsets -> validation.requireOffsets(offsets.from(), offsets.to()));
        validation.require(
                head.layout.keys().running() >= 0 && head.layout.keys().everyUs() >= 0, "limits >= 0");
        State.ALL.forEach(state -> balance(state + " records", head.count(state)));
        for (int priority = 0; priority < head.readyByPriority.length; priority++) {
            balance("priority " + priority, head.readyByPriority[priority]);
        }
        balance("dead letters", head.letters);
        workflows().checkHead(head);
    }

    private void delivery(Row row, State state, long offset) {
        Delivery delivery = Delivery.decode(state, row.value());
        Mark mark = delivery.mark();
        validation.requireOffsets(offset, offset + 1);
        validation.require(delivery.attempts() >= 0 && delivery.history() >= 0, "attempts >= 0");
        validation.requireOfTable(
                rows -> !State.OPEN.contains(state) || offset < head().next, "a record before the backlog");
        validation.requireOfTable(rows -> deliveries(rows).hasHistory(offset, delivery), "a row for each attempt");
        balance(state + " records", -1);
        workflows().checkJob(offset, delivery);
        if (mark.orderKey() != Mark.NO_KEY && State.ACTIVE.contains(state)) {
            requireIndexed(QueueKeys.of(keys.ordered, mark.orderKey(), offset));
        }
        if (state == State.WAITING) {
            requireIndexed(QueueKeys.of(keys.backoffs, delivery.timeMs(), offset));
        } else if (state == State.LEASED) {
            balance("leased records", -1);
            balance("running records by key", mark.hasLimitedKey() ? -weight(mark.key()) : 0);
        } else if (state == State.READY) {
            byte[] index = mark.hasLimitedKey() ? QueueKeys.of(keys.laneRecords, mark.key()) : keys.ready;
            validation.requireOfTable(
                    rows -> (rows.get(QueueKeys.join(index, Category.slot(offset, delivery))) != null)
                            == (mark.orderKey() == Mark.NO_KEY
                                    || isFirst(rows, QueueKeys.of(keys.ordered, mark.orderKey()), offset)),
                    "a ready record in its index unless it waits for its key");
        }
    }

    private void lease(Lease lease, long from) {
        validation.requireOffsets(from, lease.to());
        validation.require(from >= leasedTo && lease.size() > 0, "a lease that overlaps no other");
        leasedTo = lease.to();
        leased += lease.size();
        validation.require(leased <= LEASED_MAX, "at most " + LEASED_MAX + " leased records");
        validation.requireOfTable(rows -> lease.to() <= head().next, "a lease before the backlog");
        if (lease.kind() == Lease.Kind.FRESH) {
            validation.requireOfTable(
                    rows -> deliveries(rows)
                            .scan(State.OPEN, from, lease.to(), 1)
                            .isEmpty(),
                    "no rows for records that were leased from the log");
        } else {
            LongStream.range(from, lease.to())
                    .forEach(offset -> requireDelivery(offset, List.of(State.LEASED), any -> true));
            balance("leased records", lease.size());
        }
    }

    private void redriven(OffsetRange range) {
        validation.requireOffsets(range.from(), range.to());
        validation.require(range.from() > redrivenTo && range.size() > 0, "a range that touches no other");
        redrivenTo = range.to();
        validation.requireOfTable(rows -> range.from() > head().end, "a range beyond the queue's end");
        balance("redriven records", -range.size());
    }

    /** Reads the rest of a key as a slot. */
    private byte[] slot(Row row, Decoder key) {
        int bytes = Category.decode(key).encode(new Encoder()).size() + Category.RANK_BYTES;
        key.raw(Category.RANK_BYTES);
        return Arrays.copyOfRange(row.key(), row.key().length - bytes, row.key().length);
    }

    private void ready(byte[] slot) {
        requireReadyDelivery(slot, mark -> true);
        balance("priority " + Category.priority(slot), -1);
    }

    private void lane(long key, KeyLanes.Lane lane) {
        validation.require(lane.waiting() >= 0 && lane.running() >= 0, "counts >= 0");
        balance("ready records by key", lane.waiting() * weight(key));
        balance("running records by key", lane.running() * weight(key));
        validation.require(
                lane.open() || lane.running() > 0 || lane.timer() == KeyLanes.THROTTLED, "a key that reopens");
        if (lane.timer() != KeyLanes.NO_TIMER) {
            requireIndexed(
                    QueueKeys.of(new Encoder(keys.laneTimers).u8(lane.timer()).toArray(), lane.paidUs(), key));
        }
    }

    private void laneRecord(Row row, long key, byte[] slot) {
        requireReadyDelivery(slot, mark -> mark.hasLimitedKey() && mark.key() == key);
        validation.requireOfTable(
                rows -> isReady(rows, slot)
                        == (lane(rows, key).open() && isFirst(rows, Category.prefix(row.key()), Decoder.lastI64(slot))),
                "a record in the ready index unless it waits for its key");
        balance("ready records by key", -weight(key));
    }

    private void timer(int timer, long paidUs, long key) {
        validation.requireOfTable(
                rows -> lane(rows, key).timer() == timer && lane(rows, key).paidUs() == paidUs,
                "a key that waits for the timer");
    }

    private void requireReadyDelivery(byte[] slot, Predicate<Mark> matches) {
        long offset = Decoder.lastI64(slot);
        requireDelivery(
                offset,
                List.of(State.READY),
                ready -> Arrays.equals(Category.slot(offset, ready), slot) && matches.test(ready.mark()));
    }

    private void requireDelivery(long offset, List<State> states, Predicate<Delivery> matches) {
        validation.requireOfTable(
                rows -> {
                    Delivery delivery = deliveries(rows).get(offset, states);
                    return delivery != null && matches.test(delivery);
                },
                "a matching row of the record");
    }

    private void requireIndexed(byte[] key) {
        validation.requireOfTable(rows -> rows.get(key) != null, "a matching row in an index");
    }

    private boolean isReady(Rows rows, byte[] slot) {
        return rows.get(QueueKeys.join(keys.ready, slot)) != null;
    }

    private static boolean isFirst(Rows rows, byte[] prefix, long offset) {
        Row first = rows.first(prefix);
        return first != null && Decoder.lastI64(first.key()) == offset;
    }

    private KeyLanes.Lane lane(Rows rows, long key) {
        return KeyLanes.Lane.decode(rows.get(QueueKeys.of(keys.lanes, key)));
    }

    private WorkflowRowValidator workflows() {
        return new WorkflowRowValidator(validation, keys, this::head, this::balance);
    }

    private DeliveryRows deliveries(Rows rows) {
        return new DeliveryRows(rows, keys, head());
    }

    private QueueHead head() {
        return Objects.requireNonNull(heads.get(number));
    }

    /** Keys are hashes, so one weighted sum checks the counters of all of them. */
    private static long weight(long key) {
        return key | 1;
    }

    private void balance(String counter, long change) {
        if (change != 0) {
            validation.balance(counter + " in queue " + number, change);
        }
    }
}
