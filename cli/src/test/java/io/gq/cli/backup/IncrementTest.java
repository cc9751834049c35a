package io.gq.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.Manifest;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.store.format.Page;
import io.gq.client.backup.CapturedPartition.State;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IncrementTest {

    private static final int OBJECT_BYTES = 1_000_000;
    private static final int TERM = 3;

    private final List<BackupExtent> saved = List.of(object(0, 10, OBJECT_BYTES), object(10, 20, OBJECT_BYTES));

    @Test
    void shouldReuseTheObjectsThatReachBackToTheLogStart() {
        assertThat(reusable(state(0, 30, 0, 0), IncrementTest::same)).isEqualTo(saved);
        assertThat(reusable(state(9, 30, 0, 0), IncrementTest::same)).isEqualTo(saved);
    }

    @Test
    void shouldTakeARaftPositionForUnchangedOnlyIfItsEntryHasTheSameTime() {
        State now = new State("g", TERM, 1, 500, 0, 20, 20, 0, 0, 0);

        assertThat(Increment.isUnchanged(stored(500), 600, now, false)).isTrue();
        assertThat(Increment.isUnchanged(stored(400), 450, now, false)).isFalse();
        assertThat(Increment.isUnchanged(stored(400), 450, now, true)).isFalse();
        assertThat(Increment.isUnchanged(stored(500), 450, now, false))
                .as("an entry time that was ahead of the clock")
                .isFalse();
        assertThat(Increment.isUnchanged(stored(500), 450, now, true)).isTrue();
    }

    private Manifest.Partition stored(long timestampMs) {
        return new Manifest.Partition(0, 0, 20, timestampMs, new Manifest.Source("g", TERM, 1, 20), saved, List.of());
    }

    @Test
    void shouldNotMergeIntoAPage() {
        List<BackupExtent> small = IntStream.range(0, 2 * Increment.MERGE_OBJECTS)
                .mapToObj(i -> object(i, i + 1, 100))
                .toList();
        BackupExtent page = new Page(small.subList(0, 2)).storedAs(small.get(0).object());
        List<BackupExtent> live =
                Stream.concat(Stream.of(page), small.stream().skip(2)).toList();

        assertThat(Increment.reusable(live, state(0, 30, 0, 0), OBJECT_BYTES, IncrementTest::same))
                .containsExactly(page);
    }

    @Test
    void shouldCopyEverythingAfterARecoveryThatLostRecords() {
        assertThat(reusable(state(0, 19, 0, 0), IncrementTest::same)).isEmpty();
        assertThat(reusable(state(0, 30, 0, 0), offset -> batch(offset, 1, TERM + 1)))
                .isEmpty();
        assertThat(reusable(state(0, 30, 0, 0), offset -> batch(offset - 1, 2, TERM)))
                .as("another CRC")
                .isEmpty();
        assertThat(Increment.reusable(saved.subList(1, 2), state(0, 30, 0, 0), OBJECT_BYTES, IncrementTest::same))
                .isEmpty();
    }

    @Test
    void shouldContinueACompactedPartitionUnlessItLostATombstoneThatTheCopyLacks() {
        LongFunction<RecordBatch> merged = offset -> batch(offset - 5, 10, TERM);

        assertThat(reusable(state(0, 30, 25, 20), merged)).isEqualTo(saved);
        assertThat(reusable(state(0, 30, 25, 21), merged)).isEmpty();
        assertThat(reusable(state(0, 30, 25, 0), offset -> batch(offset, 1, TERM + 1)))
                .isEmpty();
    }

    @Test
    void shouldCopyACompactedPartitionAgainOnceItIsMuchSmallerThanItsCopy() {
        assertThat(reusable(new State("g", TERM, 1, 0, 0, 30, 30, 25, 0, OBJECT_BYTES - 1), IncrementTest::same))
                .isEmpty();
    }

    @Test
    void shouldBoundTheObjectsAndTheRewritesOfFrequentSmallIncrements() {
        List<BackupExtent> objects = new ArrayList<>();
        long written = 0;
        int bytesEach = 100;
        int points = 20_000;
        for (int end = 1; end <= points; end++) {
            objects = new ArrayList<>(
                    Increment.reusable(objects, state(0, end, 0, 0), OBJECT_BYTES, IncrementTest::same));
            long from = objects.isEmpty() ? 0 : objects.get(objects.size() - 1).endOffset();
            objects.add(object(from, end, (int) (end - from) * bytesEach));
            written += (end - from) * bytesEach;
            assertThat(objects.size()).isLessThan(40);
        }
        assertThat(written).isLessThan(12L * points * bytesEach);
    }

    @Test
    void shouldNotMergeObjectsWhoseTombstonesTheBrokerHasRemoved() {
        List<BackupExtent> small = new ArrayList<>(List.of(object(0, 1, OBJECT_BYTES)));
        for (int i = 1; i <= Increment.MERGE_OBJECTS; i++) {
            small.add(object(i, i + 1, 100));
        }

        assertThat(Increment.reusable(small, state(0, 30, 25, 1), OBJECT_BYTES, IncrementTest::same))
                .hasSize(1);
        assertThat(Increment.reusable(small, state(0, 30, 25, 2), OBJECT_BYTES, IncrementTest::same))
                .isEqualTo(small);
    }

    private List<BackupExtent> reusable(State state, LongFunction<RecordBatch> broker) {
        return Increment.reusable(saved, state, OBJECT_BYTES, broker);
    }

    private static State state(long start, long end, long cleanTo, long tombstonesRemovedTo) {
        return new State("g", TERM, 1, 0, start, end, end, cleanTo, tombstonesRemovedTo, 2L * OBJECT_BYTES);
    }

    private static BackupExtent object(long from, long to, int bytes) {
        return BackupExtent.ofRecords(
                new ObjectRef(BackupLayout.data(1, "ab", from, "records"), bytes, 0),
                from,
                to,
                TERM,
                same(to - 1).crc());
    }

    private static RecordBatch same(long offset) {
        return batch(offset, 1, TERM);
    }

    private static RecordBatch batch(long offset, int offsets, int term) {
        return RecordBatch.at(BatchThinning.placeholder(offset, offsets, term), 0);
    }
}
