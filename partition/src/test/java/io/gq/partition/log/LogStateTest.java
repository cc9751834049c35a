package io.gq.partition.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.Invariant;
import io.gq.testing.FaultyFiles;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Entries of one record and 100 bytes each; three fill a segment. Nothing is written. */
class LogStateTest {

    private static final Path DIRECTORY = Path.of("/data/log");
    private static final LogConfig CONFIG = new LogConfig(300, 1_000_000, 0, 0, true);

    private final FaultyFiles files = new FaultyFiles(1);
    private final LogState state;
    private final SegmentedLog log;
    private final List<WriteQueue.Write> work = new ArrayList<>();

    LogStateTest() throws Exception {
        var nothing = new LogRecovery.Recovered(
                LogCheckpoint.NONE,
                List.of(),
                List.of(),
                new Leftovers(),
                List.of(),
                List.of(),
                1,
                0,
                0,
                Optional.empty());
        this.state = new LogState(DIRECTORY, files, nothing);
        this.log = new LogHarness().log;
    }

    private PendingWrite reserve(long index) {
        StoredEntry entry = new StoredEntry(1, index, 0, index, index + 1, 100, 0, 0);
        return state.reserve(log, entry, ByteBuffer.allocate(100), CONFIG, work);
    }

    private void reserve(long from, long to) {
        for (long index = from; index < to; index++) {
            reserve(index);
        }
    }

    @Test
    void shouldBeginASegmentWhereTheLastIsFull() {
        reserve(0, 4);
        assertThat(state.segments()).extracting(s -> s.name().baseOffset()).containsExactly(0L, 3L);
        assertThat(work).as("the full one is trimmed").hasSize(1);
        assertThat(state.endOffset()).isEqualTo(4);
    }

    @Test
    void shouldNeverWriteOverWhatWasCut() {
        reserve(0, 5);
        state.commit(1, 2);
        state.cut(2);
        assertThat(state.endOffset()).isEqualTo(2);
        assertThat(state.segments()).as("the last one is empty").hasSize(1);
        reserve(2);
        assertThat(state.segments()).extracting(s -> s.name().baseOffset()).containsExactly(0L, 2L);
        assertThatThrownBy(() -> state.cut(1)).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void shouldShowWhatIsBothCommittedAndWritten() {
        PendingWrite first = reserve(0);
        PendingWrite second = reserve(1);
        state.commit(1, 2);
        assertThat(state.publish()).isFalse();
        state.written(first);
        assertThat(state.publish()).isTrue();
        assertThat(state.highWatermark()).isEqualTo(1);
        assertThat(state.publish()).isFalse();
        state.written(second);
        assertThat(state.publish()).isTrue();
        assertThat(state.highWatermark()).isEqualTo(2);
    }

    @Test
    void shouldNotShowWhatWasCutWhileItWasBeingWritten() {
        PendingWrite first = reserve(0);
        PendingWrite cut = reserve(1);
        state.written(first);
        state.commit(0, 1);
        state.cut(1);
        state.written(cut);
        reserve(1);
        state.commit(1, 2);
        state.publish();
        assertThat(state.highWatermark()).isEqualTo(1);
    }

    @Test
    void shouldMarkTheCommittedPartOfEachSegment() {
        reserve(0, 7);
        state.commit(3, 4);
        assertThat(state.committedParts().values())
                .containsExactly(
                        new SegmentMark(new SegmentName(0, 1), 3, 300, 3),
                        new SegmentMark(new SegmentName(3, 2), 1, 100, 4));
    }

    @Test
    void shouldTellWritesInOrder() {
        PendingWrite first = reserve(0);
        PendingWrite second = reserve(1);
        assertThat(state.lastPending(w -> true)).isSameAs(second);
        assertThat(state.lastPending(w -> w.row().index() < 1)).isSameAs(first);
        assertThatThrownBy(() -> state.finished(second)).isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void shouldGoOnWithACopy() {
        reserve(0, 4);
        state.commit(1, 2);
        StagedLog connected = new StagedLog(2, state::newSegment, CONFIG);
        state.adopt(connected, 9, 0, 20, work);
        assertThat(state.segments()).as("the copy connects").hasSize(1);
        StagedLog elsewhere = new StagedLog(30, state::newSegment, CONFIG);
        state.adopt(elsewhere, 40, 30, 50, work);
        assertThat(state.segments()).as("the copy begins elsewhere").isEmpty();
        assertThat(state.startOffset()).isEqualTo(30);
        assertThat(state.endOffset()).isEqualTo(50);
        assertThat(state.committedIndex()).isEqualTo(40);
    }
}
