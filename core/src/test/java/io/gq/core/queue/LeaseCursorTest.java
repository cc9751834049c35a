package io.gq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.Compression;
import io.gq.core.record.DecodedBatch;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaseCursorTest {

    private final List<String> events = new ArrayList<>();

    @Test
    void shouldAcknowledgeGapsAndReleaseWhatNoBatchCovers() {
        LeaseCursor cursor = cursor(1, 9);

        read(cursor, batch(0, 2), Long.MAX_VALUE);
        read(cursor, batch(4, 1), Long.MAX_VALUE);
        cursor.read(batch(5, 1), List.of(), record -> true);
        cursor.release();

        assertThat(events).containsExactly("1", "ACKNOWLEDGE 2-4", "4", "ACKNOWLEDGE 5-6", "RELEASE 6-9");
    }

    @Test
    void shouldTouchNothingBeyondTheRange() {
        LeaseCursor cursor = cursor(0, 2);

        read(cursor, batch(1, 4), Long.MAX_VALUE);
        cursor.release();

        assertThat(events).containsExactly("ACKNOWLEDGE 0-1", "1");
    }

    @Test
    void shouldReleaseRecordsThatTheWorkerDoesNotTake() {
        LeaseCursor cursor = cursor(0, 5);

        cursor.fail(cursor.end(batch(0, 2)), "corrupt");
        read(cursor, batch(2, 3), 3);
        cursor.release();

        assertThat(events).containsExactly("RETRY 0-2", "2", "RELEASE 3-5");
    }

    private LeaseCursor cursor(long from, long to) {
        return new LeaseCursor(
                0, from, to, 7, range -> events.add(range.kind() + " " + range.from() + "-" + range.to()));
    }

    private void read(LeaseCursor cursor, RecordBatch batch, long stopOffset) {
        cursor.read(
                batch,
                DecodedBatch.of(batch),
                record -> record.offset() < stopOffset && events.add(Long.toString(record.offset())));
    }

    private static RecordBatch batch(long baseOffset, int records) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
        for (int i = 0; i < records; i++) {
            builder.append(0, null, null, List.of());
        }
        RecordBatch batch = RecordBatch.at(builder.build(), 0);
        batch.assign(baseOffset, 0);
        return batch;
    }
}
