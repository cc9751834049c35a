package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DelayedPartition.batch;
import static io.gq.partition.machine.DelayedPartition.delayed;
import static io.gq.partition.machine.DelayedPartition.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.machine.command.PartitionCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Delayed records at feature level 3, and the upgrade to it. */
class DelayIndexTest {

    private final DelayedPartition partition = new DelayedPartition(3);
    private final DirectGroup group = partition.group;

    private static Record job(String id, long delayMs) {
        return record(id, BrokerHeaders.ID, id, BrokerHeaders.DELIVER_AFTER, delayMs);
    }

    private static List<Record> shuffled(int count) {
        List<Record> records = new ArrayList<>(IntStream.range(0, count)
                .mapToObj(i -> delayed(Integer.toString(i), 1 + i))
                .toList());
        Collections.shuffle(records, new Random(1));
        return records;
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ZSTD"})
    @Tag("slow")
    void shouldDeliverHugeShuffledBatchesInDueOrderWithFewSmallCommands(Compression compression) {
        List<Record> records = shuffled(30_000);
        partition.send(batch(compression, records.subList(0, 20_000)));
        partition.send(batch(compression, records.subList(20_000, 30_000)));

        partition.pass(1_000);
        assertThat(partition.values()).isEqualTo(numbers(1_000));
        assertThat(partition.table().firstHeldOffset())
                .as("read from copies, not from the batches")
                .hasValue(30_000);
        partition.pass(29_000);

        assertThat(partition.values()).isEqualTo(numbers(30_000));
        assertThat(group.log)
                .hasSizeLessThan(30)
                .allMatch(entry -> entry.command().remaining() < 256 << 10);
    }

    @Test
    void shouldNeitherIndexNorCopyRecordsThatAreDueTogether() {
        partition.send(batch(
                Compression.ZSTD,
                numbers(5_000).stream().map(value -> delayed(value, 10)).toList()));
        partition.pass(10);

        assertThat(partition.values()).isEqualTo(numbers(5_000));
        assertThat(group.machine.highWatermark()).isEqualTo(10_000);
        assertThat(group.log).allMatch(entry -> entry.command().remaining() < 2_000);
    }

    @Test
    void shouldMergeUniformBatchesWithIndexedRecords() throws IOException {
        partition.deduplicate();
        partition.send(job("b", 20), job("c", 20), job("d", 20));
        partition.send(delayed("e", 20), delayed("a", 10), delayed("h", 40));
        partition.send(delayed("f", 20), delayed("g", 20));
        partition.send(delayed("i", 50), delayed("cancelled", 50));
        partition.pass(0);
        group.machine.checkpoint();
        partition.restart();

        assertThat(partition.listed()).containsExactly(4L, 0L, 1L, 2L, 3L, 6L, 7L, 5L, 8L, 9L);
        assertThat(partition.table().waiting(2)).isTrue();
        assertThat(partition.dispatcher.records().find(2)).isPresent();
        partition.dispatcher.cancel(9).join();
        partition.pass(50);
        assertThat(String.join("", partition.values())).isEqualTo("abcdefghi");
        assertThat(partition.send(record("c", BrokerHeaders.ID, "c")).baseOffset())
                .as("the job has moved")
                .isEqualTo(12);
    }

    @Test
    void shouldRejectABatchThatSplitsIntoMoreThanAnEntryHolds() {
        List<Record> alternating = IntStream.range(0, 20_000)
                .mapToObj(i -> i % 2 == 0 ? record("") : delayed("", 5))
                .toList();

        assertThatThrownBy(() -> partition.send(batch(Compression.NONE, alternating)))
                .hasMessageContaining("separate batches");
    }

    @Test
    void shouldKeepOffsetsAndJobIdentitiesWhenRecordsAreRelocated() throws IOException {
        partition.deduplicate();
        partition.send(job("a", 900), job("b", 900));
        partition.send(record("tick", BrokerHeaders.EVERY, 1_000), record("expired"));
        for (int pass = 0; pass < 2; pass++) {
            long end = group.machine.highWatermark();
            partition.dispatcher.relocateBelow(end);
            partition.pass(100);
            partition.pass(100);
            assertThat(partition.table().firstHeldOffset()).hasValue(end);
            new RetentionProposer(new LeaderContext(group.machine, group, partition.clock), 0)
                    .trimTo(end)
                    .join();
        }
        group.machine.checkpoint();
        partition.restart();

        assertThat(partition.listed()).containsExactly(0L, 1L, 2L);
        assertThat(partition.send(job("a", 5)).known()).containsExactly(0);
        partition.dispatcher.cancel(1).join();
        partition.pass(600);
        assertThat(partition.values()).containsExactly("a", "tick");
    }

    @Test
    void shouldNotDeleteADelayedRecordUntilItIsDelivered() {
        partition.send(delayed("later", 500));
        RetentionProposer retention =
                new RetentionProposer(new LeaderContext(group.machine, group, partition.clock), 0);

        assertThat(retention.deleteRecords(1).join().error()).isEqualTo(ErrorCode.RECORDS_IN_USE);
        partition.pass(600);
        assertThat(retention.deleteRecords(1).join().error()).isNull();
        assertThat(partition.values()).containsExactly("later");
    }

    @Test
    void shouldPaceTheRelocationOfALargeBacklog() {
        partition.send(delayed("x".repeat(250_000), 60_000));
        for (int second = 0; second < 10; second++) {
            partition.dispatcher.relocateBelow(group.machine.highWatermark());
            partition.pass(1_000);
        }

        assertThat(group.machine.highWatermark())
                .as("the record and two copies")
                .isEqualTo(3);
    }

    @Test
    void shouldNeitherCountNorDeliverDelayedDuplicatesOfKnownJobs() throws IOException {
        partition.deduplicate();
        partition.send(job("a", 50));

        assertThat(partition
                        .send(job("b", 10), job("a", 10), job("c", 10), job("c", 10))
                        .known())
                .containsExactly(1, 3);
        assertThat(partition.table().records()).isEqualTo(3);
        assertThat(LongStream.range(0, 6).filter(partition.table()::waiting)).containsExactly(0L, 1L, 3L);
        partition.pass(50);
        assertThat(partition.values()).containsExactly("b", "c", "a");
    }

    @Test
    void shouldDeduplicateDelayedRecordsByContentButNotSchedules() throws IOException {
        partition.deduplicate();
        partition.send(delayed("once", 10));
        Appended again = partition.send(delayed("once", 10));
        Record schedule = record("tick", BrokerHeaders.EVERY, 1_000);
        partition.dispatcher.cancel(partition.send(schedule).baseOffset()).join();
        partition.send(schedule);
        partition.pass(1_000);
        partition.pass(1_000);

        assertThat(again.baseOffset()).isZero();
        assertThat(partition.values()).containsExactly("once", "tick", "tick");
    }

    @Test
    void shouldNotDeliverARecordWhoseCancellationIsInDoubt() {
        partition.send(delayed("cancelled", 9), delayed("kept", 10));
        partition.pass(0);
        group.applyAtOnce = false;
        group.loseNextAnswer = ErrorCode.OUTCOME_UNKNOWN;
        assertFails(partition.dispatcher.cancel(0), ErrorCode.OUTCOME_UNKNOWN);

        partition.pass(10);
        while (!group.unapplied.isEmpty()) {
            group.applyNext();
        }

        assertThat(partition.values()).containsExactly("kept");
    }

    @Test
    void shouldDeliverARecordEarlyOnRequestAndOnlyOnce() {
        partition.send(delayed("now", 500), record("tick", BrokerHeaders.EVERY, 1_000));

        partition.dispatcher.deliverNow(0).join();
        assertThat(partition.records()).extracting(Record::timestampMs).containsExactly(partition.clock.millis());
        assertFails(partition.dispatcher.deliverNow(0), ErrorCode.UNKNOWN_SCHEDULE);
        assertFails(partition.dispatcher.deliverNow(1), ErrorCode.INVALID_REQUEST);
        partition.pass(500);
        assertThat(partition.values()).containsExactly("now");
    }

    @Test
    void shouldCancelAllDelayedRecordsButNoSchedule() {
        partition.send(record("tick", BrokerHeaders.EVERY, 1_000));
        partition.send(batch(
                Compression.NONE, numbers(7_000).stream().map(id -> job(id, 10)).toList()));

        assertThat(partition.dispatcher.cancelAll()).isCompletedWithValue(7_000L);
        assertThat(partition.listed()).containsExactly(0L);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "2, false", "3, true", "4, false"})
    void shouldMigrateLevel2StateThroughACrash(int entriesBeforeCrash, boolean checkpoint) throws IOException {
        partition.level = 2;
        partition.deduplicate();
        List<Record> records = shuffled(7_000);
        partition.send(batch(Compression.ZSTD, records));
        partition.send(job("job", 8_000), job("job", 8_000), record("tick", BrokerHeaders.EVERY, 9_000));
        partition.dispatcher.cancel(records.indexOf(delayed("6999", 7_000))).join();
        partition.pass(100);
        assertFails(partition.dispatcher.deliverNow(0), ErrorCode.UNSUPPORTED_VERSION);
        assertThat(group.proposed).noneMatch(PartitionCommand::level3);
        group.machine.checkpoint();

        partition.level = 3;
        group.applyAtOnce = false;
        partition.pass(0);
        for (int i = 0; i < entriesBeforeCrash; i++) {
            assertThat(partition.table().migrating()).isTrue();
            group.applyNext();
        }
        if (checkpoint) {
            group.machine.checkpoint();
        }
        group.follow();
        group.cutUnapplied();
        group.applyAtOnce = true;
        partition.restart();
        partition.pass(0);

        assertThat(partition.table().migrating()).isFalse();
        assertThat(partition.table().records()).isEqualTo(6_899 + 2);
        partition.pass(9_000);
        assertThat(partition.values())
                .isEqualTo(Stream.concat(numbers(6_999).stream(), Stream.of("job", "tick"))
                        .toList());
        assertThat(partition.listed()).containsExactly(7_002L);
    }
}
