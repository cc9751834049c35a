package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DelayedPartition.batch;
import static io.gq.partition.machine.DelayedPartition.delayed;
import static io.gq.partition.machine.DelayedPartition.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Record;
import io.gq.core.service.ScheduleService;
import io.gq.partition.leader.delay.Firings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartitionScheduleTest {

    private final DelayedPartition partition = new DelayedPartition(3);
    private final DelayedPartition other = new DelayedPartition(3);

    private CompletableFuture<ScheduleService.Saved> put(String name, int target, Record record) {
        return partition.dispatcher.put(name, target, batch(Compression.NONE, List.of(record)), false);
    }

    private static Record every(String value, long ms) {
        return record(value, BrokerHeaders.EVERY, ms);
    }

    @Test
    void shouldKeepTheOffsetOfAnUnnamedScheduleAcrossFirings() {
        long offset = partition.send(every("tick", 1_000)).baseOffset();
        partition.pass(1_000);
        partition.pass(1_000);
        partition.dispatcher.cancel(offset).join();
        partition.pass(1_000);

        assertThat(partition.values()).containsExactly("tick", "tick");
    }

    @Test
    void shouldReplaceByNameAndRestartOnlyIfTheTimingChanges() throws IOException {
        ScheduleService.Saved created = put("n", 0, every("v1", 1_000)).join();
        partition.pass(900);
        partition.restart();

        assertThat(put("n", 0, every("v2", 1_000)))
                .isCompletedWithValue(new ScheduleService.Saved(created.offset(), created.dueMs(), true));
        partition.pass(100);
        assertThat(put("n", 0, every("v3", 5_000)).join().dueMs()).isEqualTo(partition.clock.millis() + 5_000);
        partition.pass(5_000);
        partition.dispatcher.delete("n", any -> {}).join();
        partition.pass(5_000);

        assertThat(partition.values()).containsExactly("v2", "v3");
        assertFails(partition.dispatcher.delete("n", any -> {}), ErrorCode.UNKNOWN_SCHEDULE);
    }

    @Test
    void shouldCheckTheScheduleThatTheDeletionWouldRemove() {
        long seen = put("n", 0, every("v1", 1_000)).join().offset();
        CompletableFuture<?> replaced =
                CompletableFuture.allOf(partition.dispatcher.delete("n", any -> {}), put("n", 0, every("v2", 1_000)));

        assertFails(
                partition.dispatcher.delete("n", offset -> {
                    if (offset != seen) {
                        throw new BrokerException(ErrorCode.CONFLICT, "Another schedule has the name.");
                    }
                }),
                ErrorCode.CONFLICT);

        assertThat(replaced).isCompleted();
        assertThat(partition.dispatcher.records().named("n")).isPresent();
    }

    /** The SDK repeats a put whose response was lost. */
    @Test
    void shouldNotRepeatAFiringThatFellBetweenTwoAttemptsOfAPut() {
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
        Record dueNow = record("tick", BrokerHeaders.EVERY, 10_000, BrokerHeaders.DELIVER_AT, partition.clock.millis());

        for (int attempt = 0; attempt < 3; attempt++) {
            put("here", 0, dueNow).join();
            put("there", 1, dueNow).join();
            partition.pass(1_000);
        }

        assertThat(partition.values()).containsExactly("tick");
        assertThat(other.values()).containsExactly("tick");
    }

    @Test
    void shouldReportNothingAsAbsentThatANewLeaderMayHave() {
        partition.group.barrier = CompletableFuture.failedFuture(new BrokerException(ErrorCode.TIMEOUT, "no majority"));

        assertFails(partition.dispatcher.delete("n", any -> {}), ErrorCode.LEADER_NOT_AVAILABLE);
        assertFails(partition.dispatcher.cancel(7), ErrorCode.LEADER_NOT_AVAILABLE);
        assertFails(partition.dispatcher.cancelByKey(ByteBuffer.allocate(1), 0), ErrorCode.LEADER_NOT_AVAILABLE);
        assertFails(partition.dispatcher.cancelAll(), ErrorCode.LEADER_NOT_AVAILABLE);
        assertFails(partition.dispatcher.deliverNow(7), ErrorCode.LEADER_NOT_AVAILABLE);
    }

    @Test
    void shouldFireIntoAnotherPartitionOnceThroughLostResponsesAndRestarts() throws IOException {
        List<Firings> sent = new ArrayList<>();
        long dueMs = put("n", 1, every("tick", 10_000)).join().dueMs();
        partition.pass(10_000);
        partition.sender = (source, target, firings) -> {
            sent.add(firings);
            return other.dispatcher
                    .receive(firings)
                    .thenCompose(lost -> DelayedPartition.UNREACHABLE.send(source, target, firings));
        };
        partition.pass(1_000);
        assertFails(put("n", 2, every("tick", 10_000)), ErrorCode.NOT_READY);
        partition.restart();
        other.restart();
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
        partition.pass(1_000);
        partition.pass(8_000);
        other.dispatcher.receive(sent.get(0)).join(); // from a deposed leader

        assertThat(other.records()).extracting(Record::timestampMs).containsExactly(dueMs, dueMs + 10_000);
        assertThat(partition.values()).isEmpty();
    }

    @Test
    void shouldPostponeFiringsButNotDelayedRecordsWhileOverTheLimit() {
        long dueMs = put("remote", 1, every("remote", 1_000)).join().dueMs();
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
        // More schedules than one round reads, all due before the delayed records.
        partition.send(batch(Compression.NONE, Collections.nCopies(2_000, every("tick", 1_000))));
        partition.send(batch(Compression.NONE, Collections.nCopies(1_100, every("tick", 1_000))));
        partition.send(delayed("uniform", 2_000));
        partition.send(delayed("indexed", 2_500), delayed("later", 60_000));

        partition.overLimit = true;
        for (int second = 0; second < 5; second++) {
            partition.pass(1_000);
        }
        assertThat(partition.values()).containsExactly("uniform", "indexed");
        assertThat(other.values()).isEmpty();

        partition.overLimit = false;
        partition.pass(500);
        assertThat(partition.values()).filteredOn("tick"::equals).hasSize(3_100);
        assertThat(other.records()).extracting(Record::timestampMs).containsExactly(dueMs);
    }

    @Test
    void shouldCompleteAFiringThatWasSentBeforeTheLimitWasReached() {
        put("n", 1, every("tick", 1_000)).join();
        partition.pass(1_000);

        partition.overLimit = true;
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
        partition.pass(1_000);
        partition.pass(5_000);

        assertThat(other.values()).containsExactly("tick");
    }

    @Test
    void shouldKeepAFiringThatALaterOneOvertakes() {
        put("slow", 1, every("slow", 10_000)).join();
        put("fast", 1, every("fast", 10_500)).join();
        partition.pass(10_000);
        partition.sender = (source, target, firings) -> other.dispatcher.receive(firings);
        partition.pass(500);
        partition.pass(500);

        assertThat(other.values()).containsExactly("fast", "slow");
    }

    @Test
    void shouldMakeEachFiringAJobOfItsOwn() throws IOException {
        partition.deduplicate();
        Instant start = partition.clock.instant();
        partition.send(record("v", BrokerHeaders.ID, "report", BrokerHeaders.EVERY, 1_000));
        partition.pass(1_200);
        partition.pass(1_200);

        assertThat(partition.records())
                .extracting(record -> record.headers().toString())
                .containsExactly(
                        "[gq-id=report@" + start.plusSeconds(1) + "]", "[gq-id=report@" + start.plusSeconds(2) + "]");
        assertThat(partition.send(partition.records().get(0)).known()).containsExactly(0);
        assertThat(partition.send(record("v", BrokerHeaders.ID, "report")).known())
                .isEmpty();
    }

    @Test
    void shouldAcceptACronTimeThatIsYearsAway() {
        long dueMs = partition.clock.millis() + Duration.ofDays(1_400).toMillis();
        partition.calendar = (cron, zone, afterMs) -> dueMs;

        assertThat(put("leap", 0, record("v", BrokerHeaders.CRON, "0 0 29 2 *"))
                        .join()
                        .dueMs())
                .isEqualTo(dueMs);
    }

    @Test
    void shouldRejectInvalidSchedules() {
        assertFails(put("", 0, every("v", 1_000)), ErrorCode.INVALID_REQUEST);
        assertFails(put("n", 0, delayed("v", 1_000)), ErrorCode.INVALID_REQUEST);
        assertFails(
                put("n", 0, record("v", BrokerHeaders.EVERY, 1_000, BrokerHeaders.ID, "x".repeat(231))),
                ErrorCode.INVALID_REQUEST);
        assertFails(put("n", 0, every("x".repeat(300_000), 1_000)), ErrorCode.MESSAGE_TOO_LARGE);
    }

    @Test
    void shouldRejectNamesAndRecurringJobsAtLevel2() {
        partition.level = 2;

        assertFails(put("n", 0, every("v", 1_000)), ErrorCode.UNSUPPORTED_VERSION);
        assertThatThrownBy(() -> partition.send(record("v", BrokerHeaders.ID, "j", BrokerHeaders.EVERY, 1_000)))
                .hasMessageContaining("finalize-upgrade");
    }
}
