package io.gq.partition.table;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The rows of one partition, stored with its checkpoints. Keys do not start with 0xff. */
public final class RowTable implements Rows, PartitionTable {

    private static final byte LETTER = 'r';
    private static final byte[] START = {};
    private static final byte[] END = {(byte) 0xff};

    private final GroupId group;
    private final StateStore store;
    private final MemoryRows rows = new MemoryRows(this);
    private TreeSet<byte[]> changed = new TreeSet<>(Keys.ORDER);
    private TreeSet<byte[]> saving = new TreeSet<>(Keys.ORDER);

    public RowTable(GroupId group, StateStore store) {
        this.group = group;
        this.store = store;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return rows.get(key);
    }

    @Override
    public List<Row> scan(byte[] from, byte[] to, int max) {
        return rows.scan(from, to, max);
    }

    @Override
    public synchronized void put(byte[] key, byte[] value) {
        rows.put(key, value);
        changed.add(key);
    }

    @Override
    public void insert(byte[] key, byte[] value) {
        put(key, value);
    }

    @Override
    public synchronized void delete(byte[] key) {
        rows.delete(key);
        changed.add(key);
    }

    @Override
    public synchronized void deleteRange(byte[] from, byte[] to) {
        scan(from, to, Integer.MAX_VALUE).forEach(row -> delete(row.key()));
    }

    @Override
    public byte letter() {
        return LETTER;
    }

    @Override
    public void load() {
        store.scan(
                group, new byte[] {LETTER, 0}, (key, value) -> rows.put(Arrays.copyOfRange(key, 2, key.length), value));
    }

    @Override
    public synchronized void save(StateStore.Batch batch) {
        saving = changed;
        changed = new TreeSet<>(Keys.ORDER);
        for (byte[] key : saving) {
            byte[] stored = ByteBuffer.allocate(2 + key.length)
                    .put(LETTER)
                    .put((byte) 0)
                    .put(key)
                    .array();
            byte[] value = rows.get(key);
            if (value == null) {
                batch.delete(stored);
            } else {
                batch.put(stored, value);
            }
        }
    }

    @Override
    public synchronized void notSaved() {
        changed.addAll(saving);
    }

    @Override
    public Iterator<ByteBuffer> snapshot() {
        return scan(START, END, Integer.MAX_VALUE).stream()
                .map(row -> ByteBuffer.allocate(Integer.BYTES + row.key().length + row.value().length)
                        .putInt(row.key().length)
                        .put(row.key())
                        .put(row.value())
                        .flip())
                .iterator();
    }

    @Override
    public Incoming receive() {
        MemoryRows received = new MemoryRows(this);
        return new Incoming() {
            @Override
            public void add(ByteBuffer body) {
                byte[] key = new byte[body.getInt()];
                byte[] value = new byte[body.get(key).remaining()];
                body.get(value);
                received.put(key, value);
            }

            @Override
            public void adopt() {
                synchronized (RowTable.this) {
                    deleteRange(START, END);
                    received.scan(START, END, Integer.MAX_VALUE).forEach(row -> put(row.key(), row.value()));
                }
            }
        };
    }

    @Override
    public String digest() {
        CRC32C crc = new CRC32C();
        snapshot().forEachRemaining(crc::update);
        return first(START, END) == null ? "" : "rows=" + crc.getValue();
    }
}
