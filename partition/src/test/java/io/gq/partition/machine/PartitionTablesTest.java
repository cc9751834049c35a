package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.GroupId;
import io.gq.core.UnsupportedVersionException;
import io.gq.core.replication.LogPosition;
import io.gq.core.store.StateStore;
import io.gq.partition.leader.append.AppenderConfig;
import io.gq.partition.leader.append.PartitionAppender;
import io.gq.partition.table.PartitionTable;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A table beside those that every partition has: all it takes is to name it to {@link PartitionTables}. */
class PartitionTablesTest {

    private final DirectGroup source = new DirectGroup(Marks::new);
    private final DirectGroup target = new DirectGroup(Marks::new);

    PartitionTablesTest() {
        source.lead();
        append(source);
    }

    private static void append(DirectGroup group) {
        try (PartitionAppender appender = new PartitionAppender(
                group.machine, group, AppenderConfig.DEFAULT, new ManualClock(), PartitionMetrics.NONE)) {
            appender.append(PartitionWorkload.batch(1, 1000, -1, -1)).join();
        }
    }

    private static Marks marks(DirectGroup group) {
        return (Marks) group.moreTables.get(0);
    }

    @Test
    void shouldComeBackFromACheckpoint() throws Exception {
        marks(source).put(1, 10);
        marks(source).put(2, 20);
        source.machine.checkpoint();
        source.restart();
        assertThat(source.machine.tablesDigest()).endsWith(" marks={1=10, 2=20}");

        marks(source).remove(1);
        source.store.fail(new IOException("store"));
        assertThatThrownBy(source.machine::checkpoint).isInstanceOf(IOException.class);
        source.store.fail(null);
        source.machine.checkpoint();
        source.restart();
        assertThat(source.machine.tablesDigest()).endsWith(" marks={2=20}");
    }

    @Test
    void shouldTravelInASnapshot() throws Exception {
        marks(source).put(1, 10);
        marks(source).put(2, 20);
        marks(target).put(3, 30);
        LogPosition position = target.machine.install(source.machine.snapshot(target.machine.held()));
        assertThat(position).isEqualTo(source.machine.applied());
        assertThat(target.machine.stateDigest()).isEqualTo(source.machine.stateDigest());

        target.log.addAll(source.log);
        target.restart();
        assertThat(target.machine.stateDigest()).isEqualTo(source.machine.stateDigest());
        assertThat(target.machine.tablesDigest()).endsWith(" marks={1=10, 2=20}");
    }

    @Test
    void shouldStayAsItIsIfASnapshotIsNotWhole() throws Exception {
        marks(source).put(1, 10);
        marks(source).broken = true;
        marks(target).put(3, 30);
        assertThatThrownBy(() -> target.machine.install(source.machine.snapshot(target.machine.held())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("mark");
        assertThat(target.machine.tablesDigest()).endsWith(" marks={3=30}");
    }

    @Test
    void shouldStopAtATableOfANewerVersion() throws Exception {
        marks(source).put(1, 10);
        DirectGroup older = new DirectGroup();
        assertThatThrownBy(() -> older.machine.install(source.machine.snapshot(older.machine.held())))
                .isInstanceOf(UnsupportedVersionException.class)
                .hasMessageContaining("kind " + (int) 'm');
        assertThat(older.machine.applied()).isEqualTo(LogPosition.NONE);
    }

    @Test
    void shouldRefuseALetterThatIsTaken() {
        MemoryStateStore store = new MemoryStateStore();
        GroupId group = PartitionWorkload.GROUP;
        Marks marks = new Marks(group, store);
        assertThatThrownBy(() -> new PartitionTables(group, store, marks, new Marks(group, store)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("letter of a table: m");
    }

    /** Numbers by number, each in a row of its own and in a frame of its own. */
    private static final class Marks implements PartitionTable {

        private static final byte LETTER = 'm';

        private final GroupId group;
        private final StateStore store;
        private final TreeMap<Byte, Byte> marks = new TreeMap<>();
        private final TreeMap<Byte, Byte> stored = new TreeMap<>();
        boolean broken;

        Marks(GroupId group, StateStore store) {
            this.group = group;
            this.store = store;
        }

        void put(int key, int value) {
            marks.put((byte) key, (byte) value);
        }

        void remove(int key) {
            marks.remove((byte) key);
        }

        @Override
        public byte letter() {
            return LETTER;
        }

        @Override
        public void load() {
            store.scan(group, new byte[] {LETTER}, (key, value) -> marks.put(key[1], value[0]));
            stored.putAll(marks);
        }

        @Override
        public void save(StateStore.Batch batch) {
            stored.keySet().forEach(key -> batch.delete(new byte[] {LETTER, key}));
            marks.forEach((key, value) -> batch.put(new byte[] {LETTER, key}, new byte[] {value}));
            stored.putAll(marks);
        }

        /** Nothing: each save writes all rows, and deletes all that were ever written. */
        @Override
        public void notSaved() {}

        @Override
        public Iterator<ByteBuffer> snapshot() {
            return new TreeMap<>(marks)
                    .entrySet().stream()
                            .map(mark -> ByteBuffer.allocate(broken ? 1 : 2)
                                    .put(mark.getKey())
                                    .put(broken ? new byte[0] : new byte[] {mark.getValue()})
                                    .flip())
                            .iterator();
        }

        @Override
        public Incoming receive() {
            TreeMap<Byte, Byte> received = new TreeMap<>();
            return new Incoming() {
                @Override
                public void add(ByteBuffer body) throws IOException {
                    if (body.remaining() != 2) {
                        throw new IOException("mark of " + body.remaining() + " bytes (expected: 2)");
                    }
                    received.put(body.get(), body.get());
                }

                @Override
                public void adopt() {
                    marks.clear();
                    marks.putAll(received);
                }
            };
        }

        @Override
        public String digest() {
            return "marks=" + marks;
        }
    }
}
