package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.JOBS;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.Job;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.leader.log.RetentionProposer;
import io.gq.partition.state.delay.TimedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that cannot run do not hold up those that can. */
class QueueSelectionTest {

    private final DirectJobs jobs = new DirectJobs(3);
    private final DirectQueue direct = jobs.direct;

    private List<Leased> lease(String worker, Set<String> types) {
        return direct.queue
                .lease(new LeaseRequest(worker, 0, 100, 1 << 20, Set.of(), types, true))
                .join();
    }

    @Test
    void shouldFindEligibleJobsBehindABacklogLargerThanLevel2Indexed() {
        direct.serve(JOBS.withOrder(false, true).withLimits(new QueueLimits(0, Rate.NONE, 0, Rate.of("1/s"))));
        jobs.enqueue(101_000, i -> DelayedPartition.record("busy", BrokerHeaders.JOB_TYPE, "video"));
        jobs.enqueue(
                job("mail", "a", BrokerHeaders.JOB_TYPE, "mail"),
                job("urgent", "b", BrokerHeaders.PRIORITY, 9),
                job("plain"));
        direct.queue.tick();

        assertThat(direct.queue.topPriority()).isEqualTo(9);
        assertThat(offsets(lease("mailer", Set.of("mail")))).containsExactly(101_000L);
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(101_001L, 0L, 101_002L);
    }

    @Test
    void shouldSeekPastTheTypesAndTagsThatAWorkerDoesNotAccept() {
        jobs.enqueue(3_000, i -> job("typed" + i, "k", BrokerHeaders.JOB_TYPE, "type" + i));
        jobs.enqueue(3_000, i -> job("tagged" + i, "k", BrokerHeaders.TAGS, (i % 2 == 0 ? "eu,host" : "host") + i));
        jobs.enqueue(
                job("a", "k", BrokerHeaders.JOB_TYPE, "type1500", BrokerHeaders.TAGS, "eu,gpu"),
                job(
                        "b",
                        "k",
                        BrokerHeaders.JOB_TYPE,
                        "type1500",
                        BrokerHeaders.TAGS,
                        "eu,host7",
                        BrokerHeaders.PRIORITY,
                        1),
                job("c", "k", BrokerHeaders.JOB_TYPE, "type1500", BrokerHeaders.TAGS, "eu,host77"));
        direct.queue.tick();
        CountedRows rows = CountedRows.ofQueues(direct.group);

        List<Leased> leased = direct.queue
                .lease(new LeaseRequest(
                        "w", 0, 10, 1 << 20, Set.of("eu", "gpu", "host7"), Set.of("type1500", "type7"), true))
                .join();

        assertThat(offsets(leased)).containsExactly(7L, 1_500L, 6_000L, 6_001L);
        assertThat(rows.read()).isLessThan(100);
    }

    @Test
    void shouldCompareABoundedNumberOfTypesAndGiveEachItsTurn() {
        direct.serve(JOBS.withOrder(false, true));
        jobs.enqueue(5_000, i -> job("job" + i, "k", BrokerHeaders.JOB_TYPE, "type" + (9_999 - i)));
        jobs.enqueue(job("urgent", "k", BrokerHeaders.JOB_TYPE, "type7777+", BrokerHeaders.PRIORITY, 9));
        direct.queue.tick();
        CountedRows rows = CountedRows.ofQueues(direct.group);

        List<Long> leased = new ArrayList<>();
        for (int turn = 0; turn < 6; turn++) {
            long before = rows.read();
            leased.addAll(offsets(direct.lease("worker", 1)));
            assertThat(rows.read() - before).isLessThan(1_100);
        }

        assertThat(leased).containsExactlyInAnyOrder(0L, 1L, 2L, 3L, 4L, 5_000L);
    }

    @Test
    void shouldDeadLetterARecordThatWouldGiveALimitedKeyTooManyTypes() {
        direct.serve(JOBS.withLimits(new QueueLimits(0, Rate.NONE, 1, Rate.NONE)));
        jobs.enqueue(990, i -> job("job" + i, "hot", BrokerHeaders.JOB_TYPE, "type" + i));
        direct.queue.tick();
        jobs.enqueue(20, i -> job("more" + i, "hot", BrokerHeaders.JOB_TYPE, "more" + i));
        jobs.enqueue(
                job("known", "hot", BrokerHeaders.JOB_TYPE, "type7"),
                job("other", "cold", BrokerHeaders.JOB_TYPE, "new"));
        direct.queue.tick();

        assertThat(jobs.states("more9", "more10", "known", "other"))
                .containsExactly(Job.State.PENDING, Job.State.DEAD, Job.State.PENDING, Job.State.PENDING);
        assertThat(direct.queue.depth().deadLetters()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldSkipDelayedRecordsInAPlainQueue(int level) {
        DirectQueue plain = new DirectQueue(level);
        plain.append(1, 1);
        ByteBuffer batch = DelayedPartition.batch(
                Compression.NONE,
                IntStream.range(0, 5_000)
                        .mapToObj(i -> DelayedPartition.delayed("later", 86_400_000))
                        .toList());
        plain.append(appender -> appender.append(
                TimedBatch.of(batch, plain.agreedMs.get(), DelayedPartition.NO_CALENDAR)
                        .orElseThrow(),
                batch));
        plain.append(1, 1);
        if (level == 3) {
            assertThat(plain.queue.depth().ready()).isEqualTo(2);
        }

        List<Leased> leased = plain.lease("worker", 2);
        assertThat(offsets(leased)).containsExactly(0L, 5_001L);
        plain.acknowledge(leased);
        assertThat(plain.queue.depth())
                .extracting(QueueDepth::ready, QueueDepth::delayed, QueueDepth::acknowledged)
                .containsExactly(0L, 5_000L, 2L);
    }

    @Test
    void shouldHonourTagsWithOnlyAQueueWideLimit() {
        DirectQueue plain = new DirectQueue(3);
        plain.serve(POLICY.withLimits(new QueueLimits(5, Rate.NONE, 0, Rate.NONE)));
        plain.appendAsking(BrokerHeaders.TAGS, "gpu", "");

        assertThat(offsets(plain.lease("worker", 10))).containsExactly(1L);
        assertThat(offsets(plain.queue
                        .lease(new LeaseRequest("gpu", 0, 10, 1 << 20, Set.of("gpu"), Set.of(), true))
                        .join()))
                .containsExactly(0L);
    }

    @Test
    void shouldCountCrashesOnlyAgainstThePoisonJobOfAPrefetchingWorker() {
        direct.serve(JOBS.withAttempts(JOBS.lease(), 2));
        jobs.enqueue(job("poison"), job("sound"));
        assertThat(offsets(lease("first", Set.of()))).hasSize(2);
        expireLeases();

        for (Leased.Isolation isolation : List.of(Leased.Isolation.SUSPECT, Leased.Isolation.EXCLUSIVE)) {
            List<Leased> leased = lease("worker", Set.of());
            assertThat(leased).extracting(Leased::from, Leased::isolation).containsExactly(tuple(0L, isolation));
            assertThat(lease("worker", Set.of())).as("no second suspect").isEmpty();
            jobs.settle(Settlement.Kind.START, leased.get(0), "");
            expireLeases();
        }

        assertThat(jobs.status("poison")).extracting(Job::state, Job::attempts).containsExactly(Job.State.DEAD, 2);
        assertThat(offsets(lease("never-starts", Set.of()))).containsExactly(1L);
        expireLeases();
        assertThat(jobs.status("sound")).extracting(Job::state, Job::attempts).containsExactly(Job.State.PENDING, 0);
    }

    private void expireLeases() {
        jobs.pass(JOBS.lease());
        jobs.pass(JOBS.retryMax());
    }

    @Test
    void shouldContinueABackoffAfterARestart() throws IOException {
        jobs.enqueue(job("a", "a", BrokerHeaders.RETRY, 40_000));
        jobs.runNext(Settlement.Kind.RETRY, "busy");
        for (int second = 0; second < 30; second++) {
            jobs.pass(Duration.ofSeconds(1));
        }
        direct.restart();

        jobs.pass(Duration.ofSeconds(9));
        assertThat(direct.lease("worker", 100)).isEmpty();
        jobs.pass(Duration.ofSeconds(2));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(0L);
    }

    @Test
    void shouldDeleteRecordsOnlyUpToTheFirstUnsettledOne() throws IOException {
        jobs.enqueue(job("a"));
        jobs.enqueue(job("b"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        RetentionProposer retention =
                new RetentionProposer(new LeaderContext(direct.group.machine, direct.group, direct.clock), 0);

        assertThat(retention.deleteRecords(2).join().error()).isEqualTo(ErrorCode.RECORDS_IN_USE);
        assertThat(direct.group.machine.logStartOffset()).isZero();
        assertThat(retention.deleteRecords(1).join().error()).isNull();
        direct.restart();

        assertThat(direct.group.machine.logStartOffset()).isOne();
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(1L);
    }

    @Test
    void shouldOpenAtTheLogStartIfATrimOvertookTheRequest() {
        direct.queue.drop(8).join();
        jobs.enqueue(job("a"));
        jobs.enqueue(job("b"));
        new RetentionProposer(new LeaderContext(direct.group.machine, direct.group, direct.clock), 0)
                .trimTo(1)
                .join();
        assertThat(direct.group.machine.logStartOffset()).isOne();

        direct.queue.open(0, 9).join();

        assertThat(direct.group.machine.queues().firstHeldOffset()).hasValue(1);
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(1L);
    }
}
