package io.gq.partition.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdCompressCtx;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.DelayedRecords;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.core.record.RecordBatches;
import io.gq.core.record.RecordHeader;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.DelayedBatch;
import io.gq.partition.state.delay.TimedBatch;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Delayed batches that were stored at feature level 2, and that cannot be delivered as they are. */
class StoredDelaysTest {

    private static final int PAYLOAD_BYTES_MAX = 2 << 20;
    private static final int BATCH_LENGTH_AT = 8;
    private static final int ATTRIBUTES_AT = 21;

    private final DelayedPartition partition = new DelayedPartition(2);

    StoredDelaysTest() {
        partition.group.config =
                new ConfigBuilder(partition.group.config).batchBytesMax(1 << 20).build();
        partition.group.machine.reconfigure(partition.group.config);
    }

    @Test
    void shouldSpreadALargeBatchOverEntriesInTheOrderOfItsDueTimes() {
        List<Record> records = IntStream.range(0, 12_000)
                .mapToObj(i -> DelayedPartition.delayed(String.valueOf(i), 12_000 - i / 2))
                .toList();
        partition.send(DelayedPartition.batch(Compression.ZSTD, records));
        partition.group.proposed.clear();

        partition.pass(12_000);

        assertThat(partition.values())
                .isEqualTo(IntStream.range(0, 12_000)
                        .mapToObj(i -> String.valueOf((11_999 - i) ^ 1))
                        .toList());
        assertThat(partition.group.proposed).hasSize(3);
        assertThat(partition.table().records()).isZero();
    }

    @Test
    void shouldNotRecompressALargeBatchWithTheCodecOfAnother() {
        String value = noise(100_000);
        partition.send(DelayedPartition.batch(Compression.GZIP, List.of(DelayedPartition.delayed("first", 5))));
        partition.send(
                DelayedPartition.batch(Compression.ZSTD, Collections.nCopies(30, DelayedPartition.delayed(value, 5))));

        partition.pass(5);

        assertThat(partition.values()).hasSize(31).startsWith("first").endsWith(value);
        assertPayloadsFit();
    }

    @Test
    void shouldKeepSchedulesThatOnlyCompressTogether() {
        Record schedule = DelayedPartition.record(noise(10_000), BrokerHeaders.EVERY, 1_000);
        partition.send(DelayedPartition.batch(Compression.ZSTD, Collections.nCopies(300, schedule)));

        partition.pass(1_000);
        partition.pass(1_000);

        assertThat(partition.records()).hasSize(600);
        assertThat(partition.table().records()).isEqualTo(300);
        assertPayloadsFit();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldKeepTheDueTimeOfARecordWithHeadersThatAreNoLongerAccepted(int level) {
        Record padded = DelayedPartition.record("late", BrokerHeaders.DELIVER_AFTER, "0".repeat(70_000) + 20);
        store(DelayedPartition.batch(Compression.ZSTD, List.of(padded, DelayedPartition.delayed("early", 10))), 10, 2);
        partition.level = level;

        partition.pass(10);
        assertThat(partition.values()).containsExactly("early");
        partition.pass(10);
        assertThat(partition.values()).containsExactly("early", "late");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldDeliverAnUndecodableBatchOfWhichARecordWasCancelled(int level) {
        Record any = DelayedPartition.delayed("any", 10);
        ByteBuffer garbage = DelayedPartition.batch(Compression.GZIP, List.of(any, any, any));
        garbage.put(RecordBatch.HEADER_BYTES, (byte) 0);
        store(sealed(garbage), 10, 3);
        partition.dispatcher.cancel(2).join();
        partition.level = level;

        partition.pass(10);

        assertThat(partition.records()).map(Record::value).containsExactly(null, garbage);
        assertThat(partition.table().records()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"2, 6", "2, 1", "3, 1"})
    void shouldDeliverTheBatchItselfIfItsRecordsCannotBeRecompressed(int level, int records) {
        ByteBuffer produced = compressedBeyondTheBroker(records);
        store(produced, 10, records);
        partition.send(DelayedPartition.delayed("next", 10));
        partition.level = level;

        partition.pass(10);

        List<Record> delivered = partition.records();
        assertThat(delivered).map(Record::value).containsExactly(produced, DelayedPartition.bytes("next"));
        assertThat(delivered.get(0).headers()).map(RecordHeader::key).containsExactly("gq-undecodable");
    }

    /** Repeats its noise at a distance beyond the window that the broker compresses with. */
    private static ByteBuffer compressedBeyondTheBroker(int records) {
        byte[] value = new byte[(18 << 20) / records];
        byte[] noise = new byte[400 << 10];
        new Random(1).nextBytes(noise);
        for (int at = 0; at < value.length; at += 3 << 20) {
            System.arraycopy(noise, 0, value, at, noise.length);
        }
        List<RecordHeader> headers = DelayedPartition.delayed("", 10).headers();
        ByteBuffer plain = DelayedPartition.batch(
                Compression.NONE,
                Collections.nCopies(records, new Record(0, 7, null, ByteBuffer.wrap(value), headers)));
        byte[] raw = new byte[plain.remaining() - RecordBatch.HEADER_BYTES];
        plain.get(RecordBatch.HEADER_BYTES, raw);
        byte[] packed;
        try (ZstdCompressCtx zstd = new ZstdCompressCtx()) {
            packed = zstd.setLong(24).compress(raw);
        }
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + packed.length)
                .put(plain.limit(RecordBatch.HEADER_BYTES))
                .put(packed)
                .flip();
        batch.putInt(BATCH_LENGTH_AT, batch.remaining() - RecordBatch.LENGTH_PREFIX_BYTES);
        batch.putShort(ATTRIBUTES_AT, (short) (batch.getShort(ATTRIBUTES_AT) | Compression.ZSTD.id()));
        return sealed(batch);
    }

    private static ByteBuffer sealed(ByteBuffer batch) {
        RecordBatches.stampProducer(
                batch, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH, RecordBatch.NO_SEQUENCE);
        return batch;
    }

    /** Appends a delayed batch without the checks on arrival. */
    private void store(ByteBuffer batch, long delayMs, int records) {
        long nowMs = partition.clock.millis();
        TimedBatch stored = new TimedBatch(
                DelayedRecords.wrap(batch, nowMs),
                List.of(new DelayedBatch(nowMs + delayMs, 0, records)),
                List.of(),
                TimedBatch.Recurring.NONE);
        partition.appender.append(stored, batch).join();
    }

    private void assertPayloadsFit() {
        assertThat(partition.group.proposed)
                .allMatch(command -> !(command instanceof PartitionCommand.Append append)
                        || append.payloadBytes() < PAYLOAD_BYTES_MAX);
    }

    private static String noise(int characters) {
        byte[] bytes = new byte[characters / 2];
        new Random(1).nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
