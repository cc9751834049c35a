package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.table.FrozenRows;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartitionExportTest {

    private final CompactedPartition log = new CompactedPartition();

    @Test
    void shouldEmptyAbortedAndOpenTransactionsWhateverHappensLater() {
        log.append("plain=1");
        write(7, 1, 0, "aborted=1");
        log.appender.appendMarker(7, 1, false).join();
        write(8, 1, 0, "earlier=1");
        log.appender.appendMarker(8, 1, true).join();
        write(8, 2, 1, "open=1");
        write(9, 1, 0, "committed=1");
        log.appender.appendMarker(9, 1, true).join();

        try (PartitionExport export = log.machine().export()) {
            log.appender.appendMarker(8, 2, true).join();
            log.append("late=1");

            assertThat(export.state().stableOffset()).isEqualTo(5);
            assertThat(keys(export, 0, 1 << 20)).containsExactly("plain", "earlier", "committed");
            assertThat(keys(export, 0, 1)).containsExactly("plain", "earlier", "committed");
        }
    }

    @Test
    void shouldKeepFilesThatRetentionHasGivenUpUntilItIsClosed() throws IOException {
        log.fill(200);
        int segments = log.segmentFiles();
        PartitionExport export = log.machine().export();

        log.group
                .propose(CommandCodec.encode(new PartitionCommand.Trim(log.clock.millis(), 200, 0)), null)
                .join();
        log.purge();

        assertThat(log.machine().logStartOffset()).isEqualTo(200);
        assertThat(keys(export, 0, 1000)).hasSize(200);
        assertThat(log.segmentFiles()).isEqualTo(segments);
        export.close();
        assertThat(log.segmentFiles()).isLessThan(segments);
        assertThatThrownBy(() -> export.records(0, 1, 1)).hasFieldOrPropertyWithValue("code", ErrorCode.NOT_READY);
    }

    @Test
    void shouldKeepRecordsThatCompactionRemovesMeanwhile() throws IOException {
        log.append("a=1", "b=1");
        try (PartitionExport export = log.machine().export()) {
            log.append("a=2", "b");
            log.compact();
            log.expireTombstones();

            assertThat(log.records().values()).containsExactly("a=2");
            assertThat(keys(export, 0, 1000)).containsExactly("a", "b");
            assertThat(export.state().tombstonesRemovedTo()).isZero();
        }
        try (PartitionExport export = log.machine().export()) {
            assertThat(export.state().tombstonesRemovedTo()).isEqualTo(4);
        }
    }

    @Test
    void shouldStartAtTheRequestedOffsetInsideARunOfCompactedBatches() throws IOException {
        for (int i = 0; i < 5; i++) {
            log.append("a=" + i);
        }
        log.compact();

        try (PartitionExport export = log.machine().export()) {
            assertThat(keys(export, 2, 1000)).containsExactly("a");
            assertThatThrownBy(() -> export.records(2, 6, 1))
                    .hasFieldOrPropertyWithValue("code", ErrorCode.OFFSET_OUT_OF_RANGE);
        }
    }

    @Test
    void shouldPageThroughTheRowsAsTheyWereAtTheExport() throws IOException {
        DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);
        direct.serve(DirectQueue.inOrder(true, false));
        direct.appendKeys("a", "b", "c");
        List<Leased> leased = direct.lease("worker", 3);
        direct.group.machine.checkpoint();

        try (PartitionExport export = direct.group.machine.export()) {
            byte[] before = rows(export, 1 << 20);
            direct.acknowledge(leased);
            direct.group.machine.checkpoint();

            assertThat(rows(export, 1)).isNotEmpty().isEqualTo(before);
            try (PartitionExport later = direct.group.machine.export()) {
                assertThat(rows(later, 1)).isNotEqualTo(before);
            }
        }
    }

    @Test
    void shouldLogNoAcknowledgementDuringAPauseNotEvenWithAnAppend() {
        DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);
        direct.append(1, 1);
        Leased leased = direct.lease("worker", 1).get(0);
        assertThat(direct.pauseGate.pause(topic -> false)).isCompleted();

        CompletableFuture<?> acknowledged = direct.queue.settle(
                List.of(DirectQueue.settlement(
                        Settlement.Kind.ACKNOWLEDGE, DirectQueue.range(leased), leased.token(), "")),
                true);
        direct.append(1, 1);
        direct.queue.flush();
        direct.tickLater();

        assertThat(direct.group.machine.highWatermark()).isEqualTo(2);
        assertThat(direct.queue.depth().acknowledged()).isZero();
        assertThat(direct.queue.letters().resumed()).isNotDone();
        direct.pauseGate.resume();
        assertThat(acknowledged).isCompleted();
        assertThat(direct.queue.depth().acknowledged()).isEqualTo(1);
    }

    @Test
    void shouldWaitForTheMigrationOfLevelTwoQueues() {
        DirectQueue direct = new DirectQueue(2);

        assertThatThrownBy(direct.group.machine::export).hasFieldOrPropertyWithValue("code", ErrorCode.NOT_READY);
        direct.level = Feature.LEVEL_KNOWN;
        direct.tickLater();
        try (PartitionExport export = direct.group.machine.export()) {
            assertThat(rows(export, 1000)).isNotEmpty();
        }
    }

    private void write(long producer, long number, int sequence, String record) {
        ByteBuffer batch = KeyedLog.batch(Compression.NONE, List.of(record));
        RecordBatches.markTransactional(batch);
        RecordBatches.stampProducer(batch, producer, (short) 0, sequence);
        log.appender
                .appendInTransaction(batch, "id-" + producer, () -> CompletableFuture.completedFuture(number))
                .join();
    }

    /** Also checks that the batches are intact and contiguous. */
    private static List<String> keys(PartitionExport export, long from, int bytesMax) {
        List<String> keys = new ArrayList<>();
        long end = export.state().endOffset();
        for (long next = from; next < end; ) {
            for (RecordBatch batch : RecordBatches.in(export.records(next, end, bytesMax))) {
                assertThat(batch.baseOffset()).isEqualTo(next).isLessThan(end);
                assertThat(batch.computeCrc()).isEqualTo(batch.crc());
                batch.records()
                        .forEach(record -> keys.add(
                                StandardCharsets.UTF_8.decode(record.key()).toString()));
                next = batch.nextOffset();
            }
        }
        return keys;
    }

    private static byte[] rows(PartitionExport export, int bytesMax) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] from = {};
        do {
            FrozenRows.Page page = export.rows(from, bytesMax);
            all.write(page.rows().array(), 0, page.rows().limit());
            from = page.nextKey();
        } while (from.length > 0);
        return all.toByteArray();
    }
}
