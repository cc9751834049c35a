package io.gq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.store.format.BackupExtent;
import io.gq.cli.store.format.BackupLayout;
import io.gq.cli.store.format.ObjectRef;
import io.gq.cli.store.format.Page;
import io.gq.core.record.BatchThinning;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each character of a log is one batch: a record with that value, or an empty batch for a dash. */
class CopyTailTest {

    private static final int TERM = 2;

    @Test
    void shouldCompareEveryBatchOfTheLastObject() {
        List<BackupExtent> copy = List.of(object("abcd", 0, 2), object("abcd", 2, 4));

        assertThat(matches(copy, "abcde")).isTrue();
        assertThat(matches(copy, "abxde")).isFalse();
    }

    @Test
    void shouldLookPastObjectsThatHoldOnlyMarkers() {
        List<BackupExtent> copy = List.of(object("a--", 0, 2), object("a--", 2, 3));

        assertThat(matches(copy, "a--b")).isTrue();
        assertThat(matches(copy, "x--b")).isFalse();
        assertThat(matches(List.of(object("--", 0, 2)), "--b")).isTrue();
    }

    @Test
    void shouldNotTrustWhatItCannotCompare() {
        BackupExtent records = object("ab-", 0, 2);
        BackupExtent page = new Page(List.of(records)).storedAs(records.object());

        assertThat(matches(List.of(records), "--c")).as("compacted").isFalse();
        assertThat(matches(List.of(page, object("ab-", 2, 3)), "ab-")).isFalse();
        assertThat(CopyTail.matches(List.of(records), 1, (from, to) -> batch("ab-", (int) from)))
                .as("partly deleted")
                .isFalse();
    }

    private static boolean matches(List<BackupExtent> copy, String log) {
        return CopyTail.matches(copy, 0, (from, to) -> batch(log, (int) from));
    }

    private static BackupExtent object(String log, int from, int to) {
        ByteBuffer content = ByteBuffer.allocate(1000);
        IntStream.range(from, to).forEach(offset -> content.put(batch(log, offset)));
        return BackupExtent.ofRecords(
                ObjectRef.of(BackupLayout.data(1, "ab", from, "records"), content.flip()), from, to, TERM, 0);
    }

    private static ByteBuffer batch(String log, int offset) {
        if (log.charAt(offset) == '-') {
            return BatchThinning.placeholder(offset, 1, TERM);
        }
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 100);
        builder.append(0, null, UTF_8.encode(log.substring(offset, offset + 1)), List.of());
        ByteBuffer batch = builder.build();
        RecordBatch.at(batch, 0).assign(offset, TERM);
        return batch;
    }
}
