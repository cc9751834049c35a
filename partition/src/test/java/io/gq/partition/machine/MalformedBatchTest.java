package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.command.CommandCodec;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueStep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches that are in the log although their header is false, their records cannot be decoded, or most of their offsets are gaps. */
class MalformedBatchTest {

    private static final int LAST_OFFSET_DELTA_AT = 23;
    private static final int RECORDS_COUNT_AT = 57;
    private static final int BILLIONS = 2_000_000_000;

    @ParameterizedTest
    @CsvSource({"2, false", "2, true", "3, false", "3, true"})
    void shouldMakeOneDeadLetterOfABatchWithAFalseCount(int level, boolean indexed) throws IOException {
        DirectQueue direct = new DirectQueue(level);
        direct.serve(DirectQueue.inOrder(false, indexed));
        direct.appendKeys("a");
        direct.append(appender -> appender.append(claiming(BILLIONS, BILLIONS)));
        direct.appendKeys("b");
        direct.restart();
        direct.queue.refreshOldest();
        assertThat(direct.queue.depth().ready()).isLessThanOrEqualTo(3);

        assertThat(offsets(direct.lease("w", 100))).containsExactly(0L, BILLIONS + 1L);

        assertThat(direct.queue.depth().ready()).isZero();
        assertThat(direct.queue.depth().deadLetters()).isOne();
    }

    @Test
    void shouldDiscardTheRowsThatAnEarlierLeaderMadeForAFalseCount() {
        DirectQueue direct = new DirectQueue(3);
        direct.serve(DirectQueue.inOrder(false, true));
        direct.append(appender -> appender.append(claiming(BILLIONS, BILLIONS)));
        direct.appendKeys("a");
        QueueStep rows =
                new QueueStep.Enter(new OffsetRange(0, 5_000), Collections.nCopies(5_000, Mark.NONE), KeyLimits.NONE);
        QueueCommand command = new QueueCommand(DirectQueue.ID, 0, List.of(rows));
        direct.group
                .propose(CommandCodec.encode(new PartitionCommand.Queue(direct.clock.millis(), command, true)), null)
                .join();

        List<Long> delivered = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            delivered.addAll(offsets(direct.lease("w", 100)));
        }

        assertThat(delivered).containsExactly((long) BILLIONS);
        assertThat(direct.queue.depth().ready()).isZero();
        assertThat(direct.queue.depth().deadLetters()).isOne();
    }

    @Test
    void shouldNeitherCountNorWalkTheGapsOfALoadedLog() {
        long far = 1L << 40;
        LoadedPartition partition = new LoadedPartition();
        partition
                .load(0, far + 1, claiming(1, BILLIONS), LoadedPartition.at(far, "k=v"))
                .join();
        partition.open();
        partition.configure(new ConfigBuilder(partition.group.config)
                .deduplicationMs(60_000)
                .build());
        QueueLeader queue = partition.queue(DirectQueue.POLICY);
        queue.open(0, 1).join();

        queue.refreshOldest();

        assertThat(queue.depth().ready()).isEqualTo(2);
        assertThat(queue.jobs().list(null, 0, 10)).isEmpty();
        assertThat(queue.purge().join()).isEqualTo(2);
    }

    @Test
    void shouldSkipTheRightOffsetsOfDelayedRecordsThatAreLoadedBehindALongGap() {
        long far = 1L << 36;
        ByteBuffer delayed = DelayedRecords.wrap(claiming(1, 1), 1);
        RecordBatch.at(delayed, 0).assign(far, 0);
        LoadedPartition partition = new LoadedPartition();
        partition.group.applyAtOnce = false;

        var loaded = partition.load(0, far + 1, delayed);
        while (!partition.group.unapplied.isEmpty()) {
            partition.group.applyNext();
        }

        assertThat(loaded).isCompleted();
        assertThat(partition.machine().contents().nextSkipped(0)).isEqualTo(far);
    }

    @Test
    void shouldFindAnUndecodableBatchByItsTimestamp() {
        DirectQueue direct = new DirectQueue(3);
        direct.append(appender -> appender.append(claiming(100, 100)));

        assertThat(direct.group.machine.offsetForTimestamp(0))
                .hasValueSatisfying(found -> assertThat(found.offset()).isZero());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldDeliverTheDelayedRecordsBehindAnUndecodableOne(int level) {
        DelayedPartition partition = new DelayedPartition(level);
        long nowMs = partition.clock.millis();
        ByteBuffer garbage = claiming(2, 2);
        TimedBatch stored = new TimedBatch(
                DelayedRecords.wrap(garbage, nowMs),
                List.of(new DelayedBatch(nowMs + 5, 0, 2)),
                List.of(),
                TimedBatch.Recurring.NONE);
        partition.appender.append(stored, garbage).join();
        partition.send(DelayedPartition.delayed("next", 10));

        partition.pass(10);

        List<Record> delivered = partition.records();
        assertThat(delivered).hasSize(3);
        assertThat(delivered.get(1).value()).isEqualTo(garbage);
        assertThat(delivered.get(1).headers()).map(RecordHeader::key).containsExactly("gq-undecodable");
        assertThat(BrokerHeaders.text(delivered.get(2).value())).isEqualTo("next");
    }

    @Test
    void shouldFireAScheduleThatRepeatsItsIdHeader() {
        DelayedPartition partition = new DelayedPartition(3);
        List<RecordHeader> headers =
                new ArrayList<>(Collections.nCopies(70_000, new RecordHeader(BrokerHeaders.ID, null)));
        headers.addAll(DelayedPartition.record("", BrokerHeaders.ID, "job", BrokerHeaders.EVERY, 1_000)
                .headers());
        partition.send(new Record(0, 7, null, null, headers));

        partition.pass(1_000);

        assertThat(partition.records())
                .singleElement()
                .satisfies(firing -> assertThat(
                                BrokerHeaders.of(firing.headers()).id().orElseThrow())
                        .startsWith("job@"));
    }

    /** One record, under a header that claims a number of records and offsets. */
    private static ByteBuffer claiming(int records, int offsets) {
        ByteBuffer batch = DelayedPartition.batch(Compression.ZSTD, List.of(DelayedPartition.record("x".repeat(500))));
        batch.putInt(LAST_OFFSET_DELTA_AT, offsets - 1).putInt(RECORDS_COUNT_AT, records);
        RecordBatches.stampProducer(
                batch, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return batch;
    }
}
