package io.gq.partition.state.producer;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import io.gq.partition.table.PartitionTable;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * The producers' state as a table of the partition. In the state store each producer has a row, {@code p} producerId; in a snapshot's frame
 * they are: count i32, then each: producerId i64, state.
 */
public final class StoredProducers implements PartitionTable {

    /** Older than the frames that are named by their table's letter. */
    public static final byte FRAME_KIND = 2;

    private static final byte LETTER = 'p';
    private static final int PRODUCERS_PER_FRAME = 4096;

    private final GroupId group;
    private final StateStore store;
    private final ProducerStateTable producers;
    private List<Long> saved = List.of();

    public StoredProducers(GroupId group, StateStore store, ProducerStateTable producers) {
        this.group = group;
        this.store = store;
        this.producers = producers;
    }

    @Override
    public byte letter() {
        return LETTER;
    }

    @Override
    public byte frameKind() {
        return FRAME_KIND;
    }

    @Override
    public void load() {
        Map<Long, ProducerState> stored = new HashMap<>();
        store.scan(
                group,
                new byte[] {LETTER},
                (key, value) ->
                        stored.put(ByteBuffer.wrap(key).getLong(1), ProducerStateTable.decode(ByteBuffer.wrap(value))));
        producers.restore(stored);
    }

    @Override
    public void loadEmpty() {}

    @Override
    public void save(StateStore.Batch batch) {
        saved = producers.takeChanges();
        for (long id : saved) {
            ProducerState state = producers.find(id);
            byte[] key =
                    ByteBuffer.allocate(1 + Long.BYTES).put(LETTER).putLong(id).array();
            if (state == null) {
                batch.delete(key);
            } else {
                batch.put(key, ProducerStateTable.encode(state));
            }
        }
    }

    @Override
    public void notSaved() {
        producers.putBack(saved);
        saved = List.of();
    }

    @Override
    public Iterator<ByteBuffer> snapshot() {
        Iterator<Map.Entry<Long, ProducerState>> all =
                producers.all().entrySet().iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return all.hasNext();
            }

            @Override
            public ByteBuffer next() {
                if (!all.hasNext()) {
                    throw new NoSuchElementException();
                }
                Map<Long, ProducerState> part = new LinkedHashMap<>();
                while (all.hasNext() && part.size() < PRODUCERS_PER_FRAME) {
                    Map.Entry<Long, ProducerState> p = all.next();
                    part.put(p.getKey(), p.getValue());
                }
                return encode(part);
            }
        };
    }

    @Override
    public Incoming receive() {
        Map<Long, ProducerState> received = new LinkedHashMap<>();
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) throws IOException {
                received.putAll(decode(body));
            }

            @Override
            public void adopt() {
                producers.restore(received);
            }
        };
    }

    @Override
    public String digest() {
        return "producers=" + producers.all();
    }

    /** The body of a frame. */
    public static ByteBuffer encode(Map<Long, ProducerState> producers) {
        Map<Long, byte[]> states = new LinkedHashMap<>();
        int bytes = Integer.BYTES;
        for (Map.Entry<Long, ProducerState> p : producers.entrySet()) {
            byte[] state = ProducerStateTable.encode(p.getValue());
            states.put(p.getKey(), state);
            bytes += Long.BYTES + state.length;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).putInt(states.size());
        states.forEach((id, state) -> out.putLong(id).put(state));
        return out.flip();
    }

    /** Reads what {@link #encode} wrote, from the buffer's position, which moves behind it. */
    public static Map<Long, ProducerState> decode(ByteBuffer in) throws IOException {
        Map<Long, ProducerState> producers = new LinkedHashMap<>();
        try {
            for (int left = in.getInt(); left > 0; left--) {
                producers.put(in.getLong(), ProducerStateTable.decode(in));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new IOException("snapshot frame: no producers in " + in.limit() + " bytes: " + e, e);
        }
        return producers;
    }
}
