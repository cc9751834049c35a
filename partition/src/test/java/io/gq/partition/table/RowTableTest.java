package io.gq.partition.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.store.StateStore;
import io.gq.testing.MemoryStateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the table's access patterns cost, counted in reads of the store, and what it stores. */
class RowTableTest {

    private static final GroupId GROUP = new GroupId(new UUID(0, 1));
    private static final byte[] QUEUE = {'q'};
    private static final byte[] VALUE = {7};
    private static final int ROWS = 10_000;

    private final MemoryStateStore store = new MemoryStateStore();
    private final AtomicInteger reads = new AtomicInteger();
    private final TableMemory memory = new TableMemory(128 << 10, reads::incrementAndGet);
    private final RowTable table = new RowTable(GROUP, store, memory);

    RowTableTest() {
        table.load();
    }

    private static byte[] key(long offset) {
        return new Encoder(QUEUE).i64(offset).toArray();
    }

    private void fill() throws IOException {
        IntStream.range(0, ROWS).forEach(offset -> table.insert(key(offset), VALUE));
        checkpoint();
    }

    private void checkpoint() throws IOException {
        StateStore.Batch batch = store.batch(GROUP);
        table.save(batch);
        table.writeChanges(batch);
        store.commit(batch);
        table.saved();
    }

    private List<String> stored() {
        List<String> rows = new ArrayList<>();
        store.scan(
                GROUP,
                new byte[0],
                (key, value) -> rows.add(
                        HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value)));
        return rows;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDrainAQueueLargerThanTheCacheWithOneReadPerPage(boolean draft) throws IOException {
        fill();
        Rows rows = draft ? new DraftRows(table) : table;
        for (int offset = 0; offset < ROWS; offset++) {
            assertThat(rows.first(QUEUE).key()).isEqualTo(key(offset));
            rows.delete(key(offset));
        }
        for (int poll = 0; poll < ROWS; poll++) {
            assertThat(rows.first(QUEUE)).isNull();
        }
        assertThat(reads).hasValueBetween(100, ROWS / 50);
    }

    @Test
    void shouldReportThatItIsCachedOnlyWhileNoReadNeedsTheStore() throws IOException {
        table.insert(key(-1), VALUE);
        checkpoint();
        RowTable reopened = new RowTable(GROUP, store, memory);
        reopened.load();
        int before = reads.get();

        assertThat(reopened.isCached()).isTrue();
        assertThat(reopened.scan(QUEUE, ROWS)).hasSize(1);
        assertThat(reopened.get(key(5))).isNull();
        assertThat(reads).hasValue(before);

        fill();
        assertThat(table.isCached()).as("it has outgrown the cache").isFalse();
    }

    @Test
    void shouldReadAheadOfAscendingLookups() throws IOException {
        fill();
        IntStream.range(0, ROWS)
                .forEach(offset -> assertThat(table.get(key(offset))).isEqualTo(VALUE));
        assertThat(reads).hasValueBetween(50, ROWS / 50);
    }

    @Test
    void shouldStoreAndSendNothingWhileEmpty() throws IOException {
        table.insert(key(1), VALUE);
        table.delete(key(1));
        table.receive().adopt();
        assertThat(table.changedBytes()).isZero();
        checkpoint();

        assertThat(stored()).isEmpty();
        assertThat(table.snapshot().hasNext()).isFalse();
    }

    @Test
    void shouldKeepItsStoredAndSentFormats() throws IOException {
        table.put(QUEUE, VALUE);
        checkpoint();
        assertThat(stored()).containsExactly("720071=07");

        ByteBuffer frame = table.snapshot().next();
        assertThat(frame).isEqualTo(ByteBuffer.wrap(HexFormat.of().parseHex("00000001710000000107")));
        PartitionTable.Incoming incoming = table.receive();
        incoming.add(frame);
        incoming.adopt();
        checkpoint();
        assertThat(stored()).containsExactly("72=0101", "720171=07");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00",
                "7fffffff71",
                "ffffffff",
                "0000000171",
                "00000001ff00000000",
                "000000017100000000000000017000000000"
            })
    void shouldRejectAMalformedFrame(String body) {
        assertThatThrownBy(
                        () -> table.receive().add(ByteBuffer.wrap(HexFormat.of().parseHex(body))))
                .isInstanceOf(IOException.class);
        assertThat(stored()).isEmpty();
    }

    @Test
    void shouldNotTakeAFailedReadForAnAbsentRow() throws IOException {
        fill();
        store.failReads(true);
        assertThatThrownBy(() -> table.get(key(0))).isInstanceOf(BrokerException.class);
        assertThatThrownBy(() -> table.first(QUEUE)).isInstanceOf(BrokerException.class);
        store.failReads(false);
        assertThat(table.first(QUEUE).key()).isEqualTo(key(0));
    }

    @Test
    void shouldLimitTheMemoryOfFrozenViews() {
        table.put(QUEUE, new byte[20_000]);
        FrozenRows first = table.freeze();
        assertThatThrownBy(table::freeze).hasMessageContaining("Too many snapshots");
        first.close();
        table.freeze().close();
        assertThat(memory.frozenBytes()).isZero();
    }
}
