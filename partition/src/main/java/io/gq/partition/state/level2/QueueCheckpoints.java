package io.gq.partition.state.level2;

import io.gq.core.GroupId;
import io.gq.core.QueueId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.queue.Attempt;
import io.gq.core.store.StateStore;
import io.gq.partition.state.queue.Delivery;
import io.gq.partition.state.queue.Delivery.State;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Lease;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.QueueHead;
import io.gq.partition.state.queue.QueueImport;
import io.gq.partition.state.queue.QueueTable;
import io.gq.partition.state.queue.QueueView;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import io.gq.partition.table.MemoryRows;
import io.gq.partition.table.PartitionTable;
import io.gq.partition.table.Rows;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps a {@link QueueTable} on the heap, and converts it to and from the checkpoint rows and snapshot frames of feature level 2.
 *
 * <pre>
 *   q queue u128               version u8 = 1, next i64, timeMs i64, acknowledged i64, buried i64, metadataVersion i64
 *   q queue u128, offset i64   version u8 = 1, state u8, suspect u8, attempts i32, token i64, untilMs i64, key i64, priority u8, running i32,
 *                              everyUs i64, tags, progress, worker, call i64, history u8, then each: endedMs i64, worker, text
 * </pre>
 *
 * A frame holds rows, each key and value preceded by its length as i32.
 */
public final class QueueCheckpoints implements PartitionTable {

    private static final byte[] LETTER = {'q'};
    private static final int VERSION = 1;
    private static final int FRAME_BYTES = 512 << 10;

    /** By stored code; 0 is unused, and WAITING is stored as READY. */
    private static final List<State> STATES = List.of(
            State.WAITING, State.READY, State.LEASED, State.DEAD, State.COMPLETED, State.BURIED, State.CANCELLED);

    private static final Lease NO_LEASE = new Lease(0, 0, 0, 0, "", 0, Lease.Kind.TRACKED, "");

    private final GroupId group;
    private final StateStore store;
    private final QueueTable queues;
    private final Object lock;
    private final BooleanSupplier upgraded;
    private long savedChanges;

    /** Whether the store may hold rows. */
    private boolean stored;

    public QueueCheckpoints(GroupId group, StateStore store, QueueTable queues, Object lock, BooleanSupplier upgraded) {
        this.group = group;
        this.store = store;
        this.queues = queues;
        this.lock = lock;
        this.upgraded = upgraded;
    }

    @Override
    public byte letter() {
        return LETTER[0];
    }

    @Override
    public void load() {
        replace(reader -> store.scan(group, LETTER, reader));
        stored = !queues.ids().isEmpty();
        savedChanges = queues.changes();
    }

    @Override
    public void loadEmpty() {
        replace(reader -> {});
        savedChanges = queues.changes();
    }

    @Override
    public void save(StateStore.Batch batch) {
        if (savedChanges != queues.changes()) {
            savedChanges = queues.changes();
            if (stored) {
                batch.deleteRange(LETTER, Rows.after(LETTER));
            }
            export(batch::put);
            stored = !upgraded.getAsBoolean() && !queues.ids().isEmpty();
        }
    }

    @Override
    public void notSaved() {
        savedChanges = -1;
        stored = true;
    }

    @Override
    public Iterator<ByteBuffer> snapshot() {
        Deque<Encoder> frames = new ArrayDeque<>();
        export((key, value) -> {
            if (frames.isEmpty() || frames.getLast().size() >= FRAME_BYTES) {
                frames.add(new Encoder());
            }
            frames.getLast().i32(key.length).raw(key).i32(value.length).raw(value);
        });
        return frames.stream().map(frame -> ByteBuffer.wrap(frame.toArray())).iterator();
    }

    @Override
    public Incoming receive() {
        NavigableMap<byte[], byte[]> received = new TreeMap<>(Arrays::compareUnsigned);
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) throws IOException {
                try {
                    for (Decoder in = new Decoder(body); in.hasRemaining(); ) {
                        received.put(in.raw(in.i32()), in.raw(in.i32()));
                    }
                } catch (BufferUnderflowException | IllegalArgumentException e) {
                    throw new IOException("snapshot frame: corrupt queue rows: " + e, e);
                }
            }

            @Override
            public void adopt() {
                replace(received::forEach);
            }
        };
    }

    @Override
    public String digest() {
        long[] hash = {0};
        export((key, value) -> hash[0] = hash[0] * 1_000_003 + 31L * Arrays.hashCode(key) + Arrays.hashCode(value));
        return hash[0] == 0 ? "" : "queues=" + Long.toHexString(hash[0]);
    }

    /** @param source supplies the rows in key order */
    private void replace(Consumer<BiConsumer<byte[], byte[]>> source) {
        queues.reset(new MemoryRows(lock), QueueWindows::new);
        Map<QueueId, QueueImport> imports = new HashMap<>();
        source.accept((key, value) -> {
            Decoder name = new Decoder(key, LETTER.length);
            QueueId id = new QueueId(name.uuid());
            Decoder in = new Decoder(value);
            if (in.u8() != VERSION) {
                throw new UnsupportedVersionException(
                        "queue row of version " + value[0] + " (expected: " + VERSION + ")");
            }
            if (!name.hasRemaining()) {
                QueueImport queue = queues.create(id, in.i64(), in.i64(), Decoder.lastI64(value));
                queue.counters(in.i64(), in.i64());
                imports.put(id, queue);
            } else if (imports.containsKey(id)) {
                read(name.i64(), in, imports.get(id));
            } else {
                throw new IllegalArgumentException("queue " + id + " has deliveries but no head");
            }
        });
        imports.values().forEach(QueueImport::finish);
    }

    private static void read(long offset, Decoder in, QueueImport queue) {
        State state = in.constant(STATES);
        int suspicion = in.flag() ? Delivery.SUSPECT : 0;
        int attempts = in.i32();
        long token = in.i64();
        long untilMs = in.i64();
        long key = in.i64();
        int priority = in.u8();
        KeyLimits limits = new KeyLimits(in.i32(), in.i64());
        Mark mark = QueueCommands.mark(key, priority, limits, in.text());
        String progress = in.text();
        Lease lease = new Lease(offset, offset + 1, token, untilMs, in.text(), in.i64(), Lease.Kind.TRACKED, progress);
        List<Attempt> history = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            history.add(new Attempt(in.i64(), in.text(), in.text()));
        }
        queue.add(
                offset,
                new Delivery(state, untilMs, attempts, suspicion, 0, mark, null),
                limits,
                history,
                state == State.LEASED ? lease : null);
    }

    private void export(BiConsumer<byte[], byte[]> out) {
        if (upgraded.getAsBoolean()) {
            return;
        }
        queues.forEach((id, queue) -> {
            QueueHead head = queue.head();
            byte[] name = new Encoder(LETTER).uuid(id.value()).toArray();
            out.accept(
                    name,
                    new Encoder()
                            .u8(VERSION)
                            .i64(head.next())
                            .i64(head.timeMs())
                            .i64(head.acknowledged())
                            .i64(head.buried())
                            .i64(head.metadataVersion())
                            .toArray());
            queue.forEachDelivery((offset, delivery) ->
                    out.accept(new Encoder(name).i64(offset).toArray(), row(queue, offset, delivery)));
        });
    }

    private static byte[] row(QueueView queue, long offset, Delivery delivery) {
        boolean unleased = State.UNLEASED.contains(delivery.state());
        Lease lease = Objects.requireNonNullElse(queue.lease(offset), NO_LEASE);
        Mark mark = delivery.mark();
        KeyLimits limits = mark.limited() ? queue.head().layout().keys() : KeyLimits.NONE;
        List<Attempt> history = queue.history(offset, delivery);
        Encoder out = new Encoder().u8(VERSION).u8(STATES.indexOf(unleased ? State.READY : delivery.state()));
        out.flag(delivery.isSuspect()).i32(delivery.attempts());
        out.i64(lease.token()).i64(unleased ? delivery.timeMs() : lease.untilMs());
        out.i64(mark.key()).u8(mark.priority()).i32(limits.running()).i64(limits.everyUs());
        out.text(mark.tags()).text(lease.progress()).text(lease.worker());
        out.i64(lease.call()).u8(history.size());
        history.forEach(
                attempt -> out.i64(attempt.endedMs()).text(attempt.worker()).text(attempt.text()));
        return out.toArray();
    }
}
