package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.copies;
import static io.gq.partition.machine.DirectQueue.offsets;
import static io.gq.partition.machine.DirectQueue.settlement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.queue.Job;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.RecordBatchBuilder;
import io.gq.core.record.RecordHeader;
import io.gq.partition.leader.append.Appended;
import io.gq.partition.leader.queue.QueueLeader;
import io.gq.partition.machine.config.ConfigBuilder;
import io.gq.partition.state.delay.TimedBatch;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that have ids of their own, as queues give them out. */
@ParameterizedClass(name = "level {0}")
@ValueSource(ints = {2, 3})
class PartitionJobsTest {

    private static final long DAY_MS = 86_400_000;

    private final DirectQueue direct;
    private final DirectGroup group;
    private final ManualClock clock;
    private QueueLeader queue;

    PartitionJobsTest(int level) {
        direct = new DirectQueue(level);
        group = direct.group;
        clock = direct.clock;
        queue = lead(false);
    }

    private QueueLeader lead(boolean priorities) {
        group.config = new ConfigBuilder(PartitionWorkload.CONFIG)
                .deduplicationMs(DAY_MS)
                .build();
        group.machine.reconfigure(group.config);
        group.lead();
        QueuePolicy policy = QueuePolicy.DEFAULT
                .withAttempts(Duration.ofSeconds(30), 2)
                .withBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1), List.of())
                .withOrder(false, priorities);
        queue = direct.serve(policy);
        return queue;
    }

    private static RecordHeader header(String name, String value) {
        return new RecordHeader(name, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)));
    }

    private Appended append(List<RecordHeader> more, String... ids) {
        RecordBatchBuilder builder = new RecordBatchBuilder(Compression.NONE, 256);
        for (String id : ids) {
            List<RecordHeader> headers = new ArrayList<>(more);
            headers.add(header(BrokerHeaders.ID, id));
            builder.append(clock.millis(), null, ByteBuffer.allocate(1), headers);
        }
        ByteBuffer batch = builder.build();
        return direct.append(appender -> TimedBatch.of(
                        batch.duplicate(), OptionalLong.of(clock.millis()), DelayedPartition.NO_CALENDAR)
                .map(timed -> appender.append(timed, batch))
                .orElseGet(() -> appender.append(batch)));
    }

    private List<Leased> lease() {
        return queue.lease(new LeaseRequest("ann", 0, 100, 1 << 20, Set.of(), Set.of(), false))
                .join();
    }

    private void settle(Settlement.Kind kind, Leased leased, long offset, String text) {
        assertThat(queue.settle(List.of(settlement(kind, new OffsetRange(offset, offset + 1), leased.token(), text)))
                        .join())
                .containsExactly(List.of());
    }

    private List<Job> jobs(String... ids) {
        return Stream.of(ids)
                .flatMap(id -> queue.jobs().find(id, null, false).stream())
                .toList();
    }

    private Job job(String id) {
        return jobs(id).get(0);
    }

    @Test
    void shouldGiveOutOneJobOfAnIdHoweverOftenItIsEnqueued() {
        assertThat(append(List.of(), "a", "b", "a").baseOffset()).isZero();
        assertThat(append(List.of(), "b").duplicate()).isTrue();
        append(List.of(), "b", "c", "a", "d");
        assertThat(offsets(lease()))
                .as("3 is the place of a batch that was left out")
                .containsExactly(0L, 1L, 5L, 7L);
        assertThat(jobs("a", "b", "c", "d", "none"))
                .extracting(Job::state)
                .containsOnly(Job.State.IN_FLIGHT)
                .hasSize(4);
    }

    @Test
    void shouldPassRepetitionsOverWhereAQueueHasPriorities() {
        lead(true);
        append(List.of(), "a", "b", "a");
        append(List.of(), "b", "c", "a", "d");
        assertThat(offsets(lease())).containsExactly(0L, 1L, 4L, 6L);
    }

    @Test
    void shouldTellWhatBecameOfEachThroughARestart() throws Exception {
        append(List.of(), "done", "failed", "waits", "cancelled", "busy", "told");
        List<Leased> leased = lease();
        Leased all = leased.get(0);
        append(List.of(), "new", "unwanted");
        settle(Settlement.Kind.ACKNOWLEDGE, all, 0, "");
        settle(Settlement.Kind.REJECT, all, 1, "no such customer");
        settle(Settlement.Kind.RETRY, all, 2, "busy");
        settle(Settlement.Kind.ACKNOWLEDGE, all, 5, "42");
        queue.letters().copied(copies(List.of(1L))).join();
        settle(Settlement.Kind.CANCEL, all, 3, "");
        settle(Settlement.Kind.CANCEL, all, 7, "");
        assertThat(queue.settle(List.of(
                                settlement(Settlement.Kind.ACKNOWLEDGE, new OffsetRange(3, 4), all.token(), "")))
                        .join())
                .as("the worker is told that its job was cancelled")
                .containsExactly(List.of(new OffsetRange(3, 4)));

        group.machine.checkpoint();
        String before = group.machine.stateDigest();
        group.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        lead(false);

        assertThat(jobs("done", "failed", "waits", "cancelled", "busy", "told", "new", "unwanted"))
                .extracting(Job::state)
                .containsExactly(
                        Job.State.COMPLETED,
                        Job.State.DEAD,
                        Job.State.SCHEDULED,
                        Job.State.CANCELLED,
                        Job.State.IN_FLIGHT,
                        Job.State.COMPLETED,
                        Job.State.PENDING,
                        Job.State.CANCELLED);
        assertThat(job("told").history()).singleElement().satisfies(last -> {
            assertThat(last.text()).isEqualTo("42");
            assertThat(last.worker()).isEqualTo("ann");
        });
        assertThat(job("failed").history().get(0).text()).isEqualTo("no such customer");
        assertThat(queue.jobs().list(Job.State.CANCELLED, 0, 10))
                .extracting(Job::id)
                .containsExactly("cancelled", "unwanted");
        assertThat(queue.jobs().list(null, 0, 3)).hasSize(3);
        clock.advance(Duration.ofSeconds(2));
        assertThat(offsets(lease())).containsExactly(2L, 6L);
    }

    @Test
    void shouldGiveOutRepetitionsOnceTheTopicTakesThem() {
        append(List.of(), "a");
        group.config = PartitionWorkload.CONFIG;
        group.machine.reconfigure(group.config);
        queue.tick(); // applies the changed layout
        append(List.of(), "a", "a");
        assertThat(offsets(lease())).containsExactly(0L, 1L, 2L);
    }

    @Test
    void shouldNotRunARepetitionThatWasEnqueuedBeforeTheIdWasForgotten() throws Exception {
        append(List.of(), "a", "b");
        append(List.of(), "a", "b", "c");
        append(List.of(header(BrokerHeaders.DELIVER_AFTER, Long.toString(2 * DAY_MS))), "later", "later");
        clock.advance(Duration.ofDays(1).plusSeconds(5));
        append(List.of(), "new");
        assertThat(jobs("a")).as("only level 2 forgets an open job").hasSize(direct.level == 2 ? 0 : 1);

        group.machine.checkpoint();
        String before = group.machine.stateDigest();
        group.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        lead(false);
        assertThat(offsets(lease())).contains(0L, 1L, 4L, 7L).doesNotContain(2L, 3L);
        assertThat(queue.jobs().list(Job.State.SCHEDULED, 0, 10))
                .extracting(Job::id)
                .containsExactly("later");
    }

    @Test
    void shouldGiveNobodyAJobThatWasCancelledAMomentBefore() {
        lead(true);
        append(List.of(), "a", "b", "c");
        group.applyAtOnce = false;
        var first = queue.lease(new LeaseRequest(
                "ann", 0, 1, 1 << 20, Set.of(), Set.of(), false)); // under way while the others are asked for
        var cancelled = queue.settle(List.of(settlement(Settlement.Kind.CANCEL, new OffsetRange(1, 2), 0, "")));
        var others = queue.lease(new LeaseRequest("bob", 0, 10, 1 << 20, Set.of(), Set.of(), false));
        group.applyAtOnce = true;
        group.applyNext();

        assertThat(offsets(first.join())).containsExactly(0L);
        assertThat(cancelled.join()).containsExactly(List.of());
        assertThat(offsets(others.join())).containsExactly(2L);
        assertThat(job("b").state()).isEqualTo(Job.State.CANCELLED);
    }

    @Test
    void shouldRememberWhichOfManyWereCancelledThroughARestart() throws Exception {
        String[] ids = IntStream.range(0, 4_000).mapToObj(i -> "j" + i).toArray(String[]::new);
        append(List.of(), ids);
        append(List.of(), "wanted");
        List<Settlement> all = LongStream.range(0, 4_000)
                .mapToObj(offset -> settlement(Settlement.Kind.CANCEL, new OffsetRange(offset, offset + 1), 0, ""))
                .toList();
        assertThat(queue.settle(all).join()).allMatch(List::isEmpty);
        group.machine.checkpoint();
        String before = group.machine.stateDigest();
        group.restart();
        assertThat(group.machine.stateDigest()).isEqualTo(before);
        lead(false);

        List<Long> given = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            given.addAll(offsets(lease()));
        }
        assertThat(given).containsExactly(4_000L);
    }

    @Test
    void shouldRefuseABatchWithMoreIdsThanAnEntryTakes() {
        String[] ids = IntStream.range(0, 8_001).mapToObj(i -> "j" + i).toArray(String[]::new);
        assertThatThrownBy(() -> append(List.of(), ids)).hasMessageContaining("records with ids in a batch: 8001");
    }

    @Test
    void shouldTellHowFarAWorkerIs() {
        append(List.of(), "a");
        settle(Settlement.Kind.EXTEND, lease().get(0), 0, "40 %");
        assertThat(job("a").progress()).isEqualTo("40 %");
    }

    @Test
    void shouldRunAJobAgainThatWasSentBack() {
        append(List.of(), "a");
        settle(Settlement.Kind.REJECT, lease().get(0), 0, "broken");
        append(List.of(header(BrokerHeaders.REDRIVEN, "jobs-dead 0-0")), "a");
        assertThat(job("a").state()).isEqualTo(Job.State.PENDING);
        assertThat(offsets(lease())).containsExactly(1L);
        assertThat(append(List.of(), "a").duplicate()).isTrue();
    }

    @Test
    void shouldKnowAJobWhileItWaitsForItsTimeAndAfterwards() {
        append(List.of(header(BrokerHeaders.DELIVER_AFTER, "5000")), "later", "other");
        append(List.of(header(BrokerHeaders.DELIVER_AFTER, "9000")), "later");
        Job waits = job("later");
        assertThat(waits.state()).isEqualTo(Job.State.SCHEDULED);
        assertThat(waits.dueMs()).isEqualTo(clock.millis() + 5_000);
        assertThat(queue.jobs().list(Job.State.SCHEDULED, 0, 10))
                .extracting(Job::id)
                .containsExactly("later", "other");
        assertThat(append(List.of(), "later").duplicate()).isTrue();
    }
}
