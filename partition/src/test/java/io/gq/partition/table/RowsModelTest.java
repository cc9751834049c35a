package io.gq.partition.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import io.gq.testing.MemoryStateStore;
import io.gq.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random operations on each kind of {@link Rows}, compared with a TreeMap. */
class RowsModelTest {

    private static final GroupId GROUP = new GroupId(new UUID(0, 1));
    private static final HexFormat HEX = HexFormat.of();

    @Test
    @Tag("slow")
    void shouldMatchTheModelThroughCheckpointsFailuresAndSnapshots() {
        Seeds.check(40, seeds -> new Replica(seeds).run());
    }

    @Test
    void shouldMatchTheModelInADraftAndLeaveItsBaseUnchanged() {
        Seeds.check(30, seeds -> {
            Rows base = new MemoryRows(new Object());
            TreeMap<String, String> model = new TreeMap<>();
            operate(seeds, base, model, 300);
            operate(seeds, new DraftRows(base), new TreeMap<>(model), 300);
            assertThat(contents(base)).isEqualTo(model);
        });
    }

    private static byte[] key(int prefix, int number) {
        return new byte[] {(byte) (0x7e + prefix), (byte) (number >> 8), (byte) number};
    }

    private static byte[] key(Seeds seeds) {
        byte[] key = key(seeds.between(0, 2), seeds.between(0, 600));
        return seeds.oneIn(6) ? Arrays.copyOf(key, seeds.between(1, 4)) : key;
    }

    private static void operate(Seeds seeds, Rows rows, NavigableMap<String, String> model, int count) {
        for (int i = 0; i < count; i++) {
            byte[] key = key(seeds);
            int prefix = seeds.between(0, 2);
            int start = seeds.between(0, 600);
            int length = seeds.oneIn(8) ? seeds.between(1, 200) : 3;
            switch (seeds.between(0, 7)) {
                case 0 -> write(seeds, rows, model, key);
                case 1 ->
                    IntStream.range(0, 2 * length).forEach(n -> write(seeds, rows, model, key(prefix, start + n)));
                case 2 -> checkGet(rows, model, key);
                case 3 -> IntStream.range(0, length).forEach(n -> checkGet(rows, model, key(prefix, start + n)));
                case 4 -> checkScan(rows, model, key, seeds.oneIn(2) ? key(seeds) : Rows.after(key), length);
                case 5 -> {
                    for (Row head : checkScan(rows, model, Arrays.copyOf(key, 1), Keys.END, length)) {
                        rows.delete(head.key());
                        model.remove(HEX.formatHex(head.key()));
                    }
                }
                case 6 -> {
                    rows.delete(key);
                    model.remove(HEX.formatHex(key));
                }
                default -> {
                    byte[] to = seeds.oneIn(12) ? key(seeds) : Keys.next(key);
                    rows.deleteRange(key, to);
                    range(model, key, to).clear();
                }
            }
        }
    }

    private static void write(Seeds seeds, Rows rows, NavigableMap<String, String> model, byte[] key) {
        byte[] value = seeds.bytes(0, seeds.oneIn(3000) ? 90_000 : 4);
        if (model.put(HEX.formatHex(key), HEX.formatHex(value)) == null && !seeds.oneIn(4)) {
            rows.insert(key, value);
        } else {
            rows.put(key, value);
        }
    }

    private static void checkGet(Rows rows, NavigableMap<String, String> model, byte[] key) {
        byte[] value = rows.get(key);
        assertThat(value == null ? null : HEX.formatHex(value)).isEqualTo(model.get(HEX.formatHex(key)));
    }

    private static List<Row> checkScan(Rows rows, NavigableMap<String, String> model, byte[] from, byte[] to, int max) {
        List<Row> found = rows.scan(from, to, max);
        assertThat(found.stream()
                        .map(row -> Map.entry(HEX.formatHex(row.key()), HEX.formatHex(row.value())))
                        .toList())
                .isEqualTo(range(model, from, to).entrySet().stream().limit(max).toList());
        return found;
    }

    private static Map<String, String> range(NavigableMap<String, String> model, byte[] from, byte[] to) {
        return model.subMap(HEX.formatHex(from), HEX.formatHex(Keys.max(from, to)));
    }

    private static Map<String, String> contents(Rows rows) {
        Map<String, String> all = new TreeMap<>();
        rows.scan(Keys.START, Keys.END, Integer.MAX_VALUE)
                .forEach(row -> all.put(HEX.formatHex(row.key()), HEX.formatHex(row.value())));
        return all;
    }

    private static final class Replica {
        private static final byte[] CHECKPOINT = {'c'};

        private final Seeds seeds;
        private final int budgetBytes;
        private final TableMemory memory;
        /** The expected rows of each checkpoint attempted; its batch holds its number. */
        private final List<Map<String, String>> checkpoints = new ArrayList<>();

        private MemoryStateStore store = new MemoryStateStore();
        private RowTable table;
        private TreeMap<String, String> model = new TreeMap<>();

        Replica(Seeds seeds) {
            this.seeds = seeds;
            budgetBytes = seeds.pick(2, 20_000, 100_000, 10_000_000);
            memory = new TableMemory(budgetBytes, () -> {});
            table = new RowTable(GROUP, store, memory);
            table.load();
        }

        void run() throws IOException {
            for (int round = 0; round < 40; round++) {
                work();
                switch (seeds.between(0, 7)) {
                    case 0 -> restart();
                    case 1 -> copySnapshot();
                    case 2 -> store.loseUnflushed();
                    default -> checkpoint(seeds.oneIn(2));
                }
            }
            checkpoint(true);
            restart();
            assertThat(contents(table)).isEqualTo(model);
            List<byte[]> stored = new ArrayList<>();
            store.scan(GROUP, new byte[] {'r', 0}, new byte[] {'s'}, (key, value) -> stored.add(key));
            assertThat(stored).as("no leftovers of snapshots").hasSize(model.size());
            work();
            table.close();
            assertThat(List.of(
                            memory.cachedBytes(), memory.changedBytes(), memory.frozenBytes(), memory.unsavedWrites()))
                    .containsOnly(0L);
        }

        private void work() {
            operate(seeds, table, model, seeds.between(0, 40));
            assertThat(memory.cachedBytes()).isBetween(0L, budgetBytes / 2L);
        }

        private void checkpoint(boolean succeeds) throws IOException {
            StateStore.Batch batch = store.batch(GROUP).put(CHECKPOINT, new byte[] {(byte) checkpoints.size()});
            checkpoints.add(new TreeMap<>(model));
            table.save(batch);
            work();
            table.writeChanges(batch);
            if (succeeds || seeds.oneIn(3)) {
                store.commit(batch);
            } else if (seeds.oneIn(2)) {
                store.failFlushes(true);
                assertThatThrownBy(() -> store.commit(batch)).isInstanceOf(IOException.class);
                store.failFlushes(false);
            }
            work();
            if (succeeds) {
                table.saved();
            } else {
                table.notSaved();
            }
        }

        private void restart() throws IOException {
            table.close();
            if (seeds.oneIn(2)) {
                store = store.crash(seeds.random());
            }
            store.resolveFailedCommits(GROUP);
            byte[] number = store.get(GROUP, CHECKPOINT);
            model = new TreeMap<>(number == null ? Map.of() : checkpoints.get(number[0]));
            table = new RowTable(GROUP, store, memory);
            table.load();
        }

        /** The table receives its own earlier state, or that of an empty table. */
        private void copySnapshot() throws IOException {
            boolean empty = seeds.oneIn(6);
            TreeMap<String, String> sent = empty ? new TreeMap<>() : new TreeMap<>(model);
            PartitionTable.Incoming incoming;
            try (Frames frames = table.snapshot()) {
                checkpoint(seeds.oneIn(2));
                incoming = table.receive();
                while (!empty && frames.hasNext()) {
                    incoming.add(frames.next());
                }
            }
            assertThat(store.openViews()).isZero();
            if (seeds.oneIn(3)) {
                return; // the copy of the log failed
            }
            incoming.adopt();
            model = sent;
            boolean stored = seeds.oneIn(2);
            checkpoint(stored);
            if (!stored) {
                restart();
            }
        }
    }
}
