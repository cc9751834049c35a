package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.NO_CALENDAR;
import static io.gq.partition.machine.DelayedPartition.bytes;
import static io.gq.partition.machine.DelayedPartition.delayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.delay.WaitingRecords;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.delay.TimedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What delayed records do at both feature levels. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
class PartitionDelayTest {

    private static final int AT_ONCE = -1;

    private final DelayedPartition partition;
    private final DirectGroup group;

    PartitionDelayTest(int level) {
        partition = new DelayedPartition(level);
        group = partition.group;
    }

    /** @param delays of each record, in milliseconds; {@link #AT_ONCE}: none */
    private static ByteBuffer batch(Compression compression, int sequence, long... delays) {
        RecordBatchBuilder builder = new RecordBatchBuilder(compression, 500);
        for (int i = 0; i < delays.length; i++) {
            List<RecordHeader> headers = new ArrayList<>(List.of(new RecordHeader("trace", bytes("t" + i))));
            if (delays[i] != AT_ONCE) {
                headers.add(new RecordHeader(BrokerHeaders.DELIVER_AFTER, bytes(Long.toString(delays[i]))));
            }
            builder.append(7, bytes("key"), bytes("s" + (sequence + i)), headers);
        }
        return builder.producer(9, (short) 0, sequence).build();
    }

    /** Offset and value of each record that a reader sees, and what it sees beside them. */
    private Map<Long, String> read() {
        Map<Long, String> seen = new LinkedHashMap<>();
        for (Record record : partition.records()) {
            assertThat(record.headers()).extracting(RecordHeader::key).containsExactly("trace");
            seen.put(record.offset(), BrokerHeaders.text(record.value()));
        }
        return seen;
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ZSTD"})
    void shouldGiveRecordsToReadersWhenTheyAreDueAndNotBefore(Compression compression) {
        assertThat(partition.send(batch(compression, 0, 100, 50, 100)).baseOffset())
                .isZero();
        assertThat(group.machine.delays().records()).isEqualTo(3);

        partition.pass(49);
        assertThat(read()).isEmpty();
        partition.pass(1);
        assertThat(read()).containsExactly(Map.entry(3L, "s1"));
        partition.pass(50);
        assertThat(read()).containsExactly(Map.entry(3L, "s1"), Map.entry(4L, "s0"), Map.entry(5L, "s2"));

        partition.pass(1_000);
        assertThat(read()).hasSize(3);
        assertThat(group.machine.delays().records()).isZero();
    }

    @Test
    void shouldKeepTheirPlacesToRecordsOfOneBatchThatDoNotWaitAlike() {
        assertThat(partition
                        .send(batch(Compression.NONE, 0, AT_ONCE, 80, 80, AT_ONCE, 10))
                        .baseOffset())
                .isZero();

        assertThat(read()).containsExactly(Map.entry(0L, "s0"), Map.entry(3L, "s3"));
        partition.pass(100);
        assertThat(read().values()).containsExactly("s0", "s3", "s4", "s1", "s2");
        assertThat(partition.send(batch(Compression.NONE, 5, AT_ONCE)).baseOffset())
                .as("the producer's numbers go on")
                .isEqualTo(8);
    }

    /** An entry takes no more than the largest batch. */
    @Test
    void shouldDeliverLargeBatchesOneByOne() {
        String large = "x".repeat(400_000);
        for (int i = 0; i < 4; i++) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 500_000);
            builder.append(
                    7,
                    null,
                    bytes(i + large),
                    List.of(
                            new RecordHeader("trace", bytes("t")),
                            new RecordHeader(BrokerHeaders.DELIVER_AFTER, bytes("10"))));
            partition.send(builder.build());
        }
        partition.pass(0);
        group.proposed.clear();
        partition.pass(10);

        assertThat(group.proposed)
                .hasSize(4)
                .allSatisfy(command -> assertThat(((PartitionCommand.Append) command).payloadBytes())
                        .isLessThan(500_000));
        assertThat(read().values()).extracting(value -> value.charAt(0)).containsExactly('0', '1', '2', '3');
    }

    @Test
    void shouldKnowARepeatedBatchFromTheFirst() {
        Appended first = partition.send(batch(Compression.NONE, 0, AT_ONCE, 80));
        partition.pass(100);
        Appended again = partition.send(batch(Compression.NONE, 0, AT_ONCE, 80));
        partition.pass(100);

        assertThat(again.duplicate()).isTrue();
        assertThat(again.baseOffset()).isEqualTo(first.baseOffset());
        assertThat(read().values()).containsExactly("s0", "s1");
    }

    @Test
    void shouldDeliverOnceWhateverBecomesOfTheAnswer() throws Exception {
        partition.send(batch(Compression.NONE, 0, 10, 20));
        partition.pass(0);
        group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        group.applyAtOnce = false;
        partition.pass(100);
        partition.pass(100); // in doubt
        assertThat(read()).isEmpty();
        while (!group.unapplied.isEmpty()) {
            group.applyNext();
        }
        group.applyAtOnce = true;
        partition.pass(100);
        assertThat(read().values()).containsExactly("s0", "s1");

        group.machine.checkpoint();
        partition.send(batch(Compression.NONE, 2, 10));
        partition.restart();
        partition.pass(100);
        assertThat(read().values()).containsExactly("s0", "s1", "s2");
    }

    @Test
    void shouldOutliveRestartsWithAndWithoutACheckpoint() throws Exception {
        for (int i = 0; i < 600; i++) {
            partition.send(batch(Compression.NONE, i, 1_000 + i % 7));
            if (i == 300) {
                group.machine.checkpoint();
                partition.pass(800); // nothing is due
            }
        }
        String before = group.machine.stateDigest();
        partition.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        for (int i = 0; i < 10; i++) {
            partition.pass(300);
        }
        assertThat(read()).hasSize(600);
        assertThat(read().values()).doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepInTheLogWhatWaits() {
        partition.send(batch(Compression.NONE, 0, 60_000));

        assertThat(group.machine.delays().firstHeldOffset()).hasValue(0);
        partition.pass(60_000);
        assertThat(group.machine.delays().firstHeldOffset()).isEmpty();
    }

    @Test
    void shouldNotDeliverWhatWasCancelled() throws Exception {
        partition.send(batch(Compression.NONE, 0, 50, 60, 70));
        partition.dispatcher.cancel(1).join();
        assertThatThrownBy(() -> partition.dispatcher.cancel(1).join())
                .hasRootCauseInstanceOf(BrokerException.class)
                .hasMessageContaining("No record is waiting");
        assertThat(partition.listed()).containsExactly(0L, 2L);
        group.machine.checkpoint();
        String before = group.machine.stateDigest();
        partition.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        partition.pass(50);
        assertThatThrownBy(() -> partition.dispatcher.cancel(0).join()).hasMessageContaining("No record is waiting");
        partition.pass(1_000);

        assertThat(read().values()).containsExactly("s0", "s2");
        partition.send(batch(Compression.NONE, 3, 50));
        partition.dispatcher.cancel(5).join();
        partition.pass(1_000);
        assertThat(read().values()).hasSize(2);
        assertThat(group.machine.delays().records()).isZero();
    }

    @Test
    void shouldDeliverARepeatedRecordAgainAndAgainWithoutMakingUpForWhatWasMissed() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 500);
        builder.append(
                7,
                null,
                bytes("tick"),
                List.of(new RecordHeader("trace", bytes("t")), new RecordHeader(BrokerHeaders.EVERY, bytes("1000"))));
        partition.send(builder.build());

        partition.pass(999);
        assertThat(read()).isEmpty();
        partition.pass(1);
        assertThat(read().values()).containsExactly("tick");
        partition.pass(5_500);
        assertThat(read().values()).containsExactly("tick", "tick");
        partition.pass(499);
        assertThat(read().values()).hasSize(2);
        partition.pass(1);
        assertThat(read().values()).hasSize(3);
        partition.dispatcher.cancel(partition.listed().get(0)).join();
        partition.pass(10_000);
        assertThat(read().values()).hasSize(3);
    }

    @Test
    void shouldRefuseWhatNoRecordCanAskFor() {
        ByteBuffer year = batch(Compression.NONE, 0, AT_ONCE, 400L * 24 * 3600 * 1000);
        assertThatThrownBy(() -> TimedBatch.of(year, partition.now(), NO_CALENDAR))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_REQUEST))
                .hasMessageContaining("record 1, header gq-deliver-after");
        assertThatThrownBy(() -> TimedBatch.of(batch(Compression.NONE, 0, 5), OptionalLong.empty(), NO_CALENDAR))
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_READY));
    }

    @Test
    void shouldQueueCancellationsBehindADeliveryInFlight() {
        partition.send(delayed("due", 10), delayed("later", 50));
        partition.pass(0);
        group.applyAtOnce = false;
        partition.pass(10);
        CompletableFuture<Void> tooLate = partition.dispatcher.cancel(0);
        CompletableFuture<Void> inTime = partition.dispatcher.cancel(1);
        while (!group.unapplied.isEmpty()) {
            group.applyNext();
        }

        DelayedPartition.assertFails(tooLate, ErrorCode.UNKNOWN_SCHEDULE);
        assertThat(inTime).isCompleted();
        assertThat(partition.table().records()).isZero();
    }

    @Test
    void shouldKeepFiringAScheduleThatStartedInThePast() {
        long nowMs = partition.clock.millis();
        partition.send(
                DelayedPartition.record("tick", BrokerHeaders.EVERY, 2_000, BrokerHeaders.DELIVER_AT, nowMs - 5_000));
        partition.pass(0);
        partition.pass(1_000);

        assertThat(partition.records()).extracting(Record::timestampMs).containsExactly(nowMs - 1_000, nowMs + 1_000);
    }

    @Test
    void shouldFindAndPageThroughIndexedAndUnindexedRecords() {
        partition.send(delayed("a", 50), delayed("b", 5), delayed("c", 30));
        partition.pass(5);
        partition.send(delayed("d", 25), delayed("e", 1), delayed("f", 25));
        WaitingRecords records = partition.dispatcher.records();

        assertThat(partition.listed()).containsExactly(5L, 2L, 4L, 6L, 0L);
        assertThat(LongStream.range(-1, 9).filter(offset -> records.find(offset).isPresent()))
                .containsExactly(0L, 2L, 4L, 5L, 6L);
        assertThat(records.between(1, Long.MAX_VALUE, 3))
                .extracting(found -> found.record().offset())
                .containsExactly(2L, 4L, 5L);
    }

    @Test
    void shouldCancelByKeyBehindThousandsOfOtherRecords() {
        partition.send(IntStream.rangeClosed(0, 8_000)
                .mapToObj(i -> delayed(i % 4_000 == 0 ? "wanted" : "other", 10))
                .toArray(Record[]::new));

        OptionalLong next = OptionalLong.of(0);
        while (next.isPresent()) {
            next = partition
                    .dispatcher
                    .cancelByKey(bytes("wanted"), next.getAsLong())
                    .join()
                    .nextOffset();
        }
        partition.pass(10);

        assertThat(partition.values()).hasSize(7_998).doesNotContain("wanted");
    }
}
