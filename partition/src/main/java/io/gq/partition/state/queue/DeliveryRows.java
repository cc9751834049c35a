package io.gq.partition.state.queue;

import io.gq.core.queue.Attempt;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.Rows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Stores a queue's {@link Delivery} rows by state and offset, with their attempts. */
@SuppressWarnings("EnumOrdinal")
final class DeliveryRows {

    private static final int ATTEMPTS_KEPT = 10;
    private static final int PAGE = 1_000;

    private final Rows rows;
    private final QueueKeys keys;
    private final QueueHead head;
    private final byte[][] states = new byte[State.ALL.size()][];

    DeliveryRows(Rows rows, QueueKeys keys, QueueHead head) {
        this.rows = rows;
        this.keys = keys;
        this.head = head;
        Arrays.setAll(states, state -> new Encoder(keys.deliveries).u8(state).toArray());
    }

    @Nullable
    Delivery get(long offset, State state) {
        byte[] row = head.count(state) == 0 ? null : rows.get(key(state, offset));
        return row == null ? null : Delivery.decode(state, row);
    }

    @Nullable
    Delivery get(long offset, List<State> candidates) {
        for (State state : candidates) {
            Delivery delivery = get(offset, state);
            if (delivery != null) {
                return delivery;
            }
        }
        return null;
    }

    /** Returns a row that an index or a lease refers to. */
    Delivery require(long offset, State state) {
        return Objects.requireNonNull(
                get(offset, state), () -> "queue table has no " + state + " row at offset " + offset);
    }

    Delivery require(long offset, List<State> candidates) {
        return Objects.requireNonNull(
                get(offset, candidates), () -> "queue table has no " + candidates + " row at offset " + offset);
    }

    NavigableMap<Long, Delivery> scan(List<State> wanted, long from, long to, int max) {
        NavigableMap<Long, Delivery> found = new TreeMap<>();
        for (State state : wanted) {
            long end = found.size() == max ? found.lastKey() : to;
            if (head.count(state) > 0 && from < end) {
                rows.scan(key(state, from), key(state, end), max)
                        .forEach(row -> found.put(Decoder.lastI64(row.key()), Delivery.decode(state, row.value())));
            }
            while (found.size() > max) {
                found.pollLastEntry();
            }
        }
        return found;
    }

    /** Visits rows in offset order. The visitor may change the row that it is given. */
    void forEach(List<State> wanted, long from, long to, BiConsumer<Long, Delivery> visitor) {
        long next = from;
        while (next < to) {
            NavigableMap<Long, Delivery> page = scan(wanted, next, to, PAGE);
            page.forEach(visitor);
            next = page.size() < PAGE ? to : page.lastKey() + 1;
        }
    }

    /** Replaces a row; null stands for none. Leaves the indexes to the caller. */
    void replace(long offset, @Nullable Delivery before, @Nullable Delivery after) {
        if (before != null) {
            rows.delete(key(before.state(), offset));
            head.byState[before.state().ordinal()]--;
        }
        if (after != null) {
            rows.insert(key(after.state(), offset), after.encode());
            head.byState[after.state().ordinal()]++;
        } else if (before != null) {
            for (int n = firstKept(before); n < before.history(); n++) {
                rows.delete(attemptKey(offset, n));
            }
        }
    }

    /** Stores an attempt, and returns the delivery that counts it. */
    Delivery withAttempt(long offset, Delivery delivery, Attempt attempt) {
        if (delivery.history() >= ATTEMPTS_KEPT) {
            rows.delete(attemptKey(offset, firstKept(delivery)));
        }
        rows.insert(
                attemptKey(offset, delivery.history()),
                new Encoder()
                        .i64(attempt.endedMs())
                        .text(attempt.worker())
                        .longText(attempt.text())
                        .toArray());
        return delivery.withHistory(delivery.history() + 1);
    }

    List<Attempt> history(long offset, Delivery delivery) {
        List<Attempt> history = new ArrayList<>();
        for (int n = firstKept(delivery); n < delivery.history(); n++) {
            history.add(attempt(Objects.requireNonNull(rows.get(attemptKey(offset, n)))));
        }
        return history;
    }

    static Attempt attempt(byte[] row) {
        Decoder in = new Decoder(row);
        return new Attempt(in.i64(), in.text(), in.longText());
    }

    /** Whether every attempt that {@link #history} would read is there. */
    boolean hasHistory(long offset, Delivery delivery) {
        return IntStream.range(firstKept(delivery), delivery.history())
                .allMatch(n -> rows.get(attemptKey(offset, n)) != null);
    }

    private static int firstKept(Delivery delivery) {
        return Math.max(0, delivery.history() - ATTEMPTS_KEPT);
    }

    private byte[] attemptKey(long offset, int n) {
        return new Encoder(keys.attempts).i64(offset).i32(n).toArray();
    }

    private byte[] key(State state, long offset) {
        return QueueKeys.of(states[state.ordinal()], offset);
    }
}
