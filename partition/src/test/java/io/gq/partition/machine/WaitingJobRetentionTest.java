package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectWorkflows.WEEK;
import static io.gq.partition.machine.DirectWorkflows.summary;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Job;
import io.gq.core.queue.JobStep.Kind;
import io.gq.core.queue.LeaseRequest;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Debounce;
import io.gq.core.record.Record;
import io.gq.core.record.RecordBatch;
import io.gq.partition.machine.config.ConfigBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Jobs that wait do not hold the log. */
class WaitingJobRetentionTest {

    private static final Duration COPY_TIME = Duration.ofSeconds(11);

    private final DirectWorkflows flows = new DirectWorkflows();
    private final DirectJobs jobs = flows.jobs;
    private final DirectQueue direct = flows.direct;

    private static ByteBuffer payloadOf(Leased job) {
        RecordBatch batch = RecordBatch.at(job.batches(), job.batches().position());
        batch.validate(Integer.MAX_VALUE);
        for (Record record : batch.records()) {
            if (record.offset() == job.from()) {
                return record.value();
            }
        }
        throw new AssertionError("no record at offset " + job.from());
    }

    @Test
    void shouldResumeAJobWhoseRecordRetentionHasDeleted() throws IOException {
        jobs.enqueue(job("a", "a", BrokerHeaders.ATTEMPTS_MAX, 1), job("other"));
        flows.park(flows.next(), Kind.SIGNAL, "s", WEEK);
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        assertThat(flows.trim()).as("a short wait costs no copy").isZero();
        jobs.pass(COPY_TIME);

        assertThat(flows.trim()).isEqualTo(2);
        jobs.pass(Duration.ofDays(3));
        direct.restart();
        assertThat(jobs.enqueue(job("a")).known()).hasSize(1);
        assertThat(jobs.status("a").payload()).isEqualTo(DirectQueue.bytes("a"));
        flows.signal("a", "s", "yes");
        Leased resumed = flows.next();
        flows.trim();
        assertThat(payloadOf(resumed)).isEqualTo(DirectQueue.bytes("a"));

        jobs.settle(Settlement.Kind.RETRY, resumed, "broken");
        assertThat(jobs.states("a")).as("by the record's own limit").containsExactly(Job.State.DEAD);
        assertThat(direct.queue.letters().recordCopy(0)).isEqualTo(resumed.batches());
        jobs.copyLetters();
        assertThat(direct.queue.letters().recordCopy(0)).isNull();
        flows.restored();
    }

    @Test
    void shouldHoldTheLogFromTheFirstJobWithoutSteps() {
        flows.park(flows.start("a"), Kind.SLEEP, "s", WEEK);
        jobs.enqueue(job("plain"), job("b"));
        flows.signal("b", "s", "early");

        jobs.pass(COPY_TIME);

        assertThat(flows.trim()).isEqualTo(1);
    }

    @Test
    void shouldReadTheRestOfABatchWhoseFirstRecordIsCopied() {
        jobs.enqueue(job("a"), job("b", "b", BrokerHeaders.TIME_TO_LIVE, 1_000));
        flows.park(flows.next(), Kind.SLEEP, "s", COPY_TIME.multipliedBy(2));
        direct.agreedMs = OptionalLong::empty; // keeps b from expiring
        jobs.pass(COPY_TIME);
        direct.agreedMs = () -> OptionalLong.of(direct.clock.millis());
        direct.clock.advance(COPY_TIME);

        assertThat(DirectQueue.offsets(direct.lease("worker", 2))).containsExactly(0L);
        assertThat(jobs.states("b")).containsExactly(Job.State.DEAD);
    }

    @Test
    void shouldNotHoldTheLogForJobsThatWaitBehindAWorkflowOrForMoreTriggers() {
        direct.serve(DirectJobs.JOBS.withOrder(true, false));
        jobs.enqueue(job("a", "k"), job("behind", "k"), job("debounced", "d", Debounce.WAIT, WEEK.toMillis()));
        flows.park(flows.next(), Kind.SLEEP, "s", WEEK);
        jobs.pass(COPY_TIME);
        assertThat(flows.trim()).isEqualTo(3);

        direct.serve(DirectJobs.JOBS.withOrder(true, true)); // reindexes them
        jobs.pass(WEEK);

        List<Leased> resumed = direct.lease("worker", 3);
        assertThat(resumed)
                .extracting(WaitingJobRetentionTest::payloadOf)
                .containsExactly(DirectQueue.bytes("a"), DirectQueue.bytes("debounced"));
        direct.acknowledge(resumed);
        assertThat(payloadOf(flows.next())).isEqualTo(DirectQueue.bytes("behind"));
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "ZSTD"})
    void shouldCopyARecordThatIsLargerThanAnEntryAcrossRestarts(Compression compression) throws IOException {
        byte[] payload = new byte[900_000];
        new SplittableRandom(1).nextBytes(payload);
        Record small = job("a");
        Record large = new Record(0, 7, small.key(), ByteBuffer.wrap(payload), small.headers());
        direct.append(appender -> appender.append(DelayedPartition.batch(compression, List.of(large, job("b")))));
        flows.park(flows.next(), Kind.SLEEP, "s", WEEK);
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");

        direct.group.applyAtOnce = false;
        direct.clock.advance(COPY_TIME);
        direct.queue.tick();
        direct.group.applyNext();
        direct.group.cutUnapplied();
        direct.group.applyAtOnce = true;
        assertThat(flows.trim()).as("with a part of the copy").isZero();
        flows.restored();
        direct.restart();
        jobs.pass(COPY_TIME);

        assertThat(flows.trim()).isEqualTo(2);
        assertThat(direct.group.log).allMatch(entry -> entry.command().remaining() <= DirectQueue.RAFT_TAKES);
        assertThat(direct.group.machine.queues().workflowBytes()).isBetween(900_000L, 901_000L);
        jobs.pass(WEEK);
        assertThat(payloadOf(flows.next())).isEqualTo(ByteBuffer.wrap(payload));
    }

    @Test
    void shouldResumeACopiedJobAfterARestore() {
        flows.park(flows.start("a"), Kind.SLEEP, "s", Duration.ofHours(1));
        jobs.pass(COPY_TIME);
        flows.trim();

        LoadedPartition target = flows.restored();
        target.configure(new ConfigBuilder(direct.group.config).loading(false).build());
        var queue = target.queue(DirectJobs.JOBS);
        target.clock.advance(Duration.ofHours(1));

        Leased resumed = queue.lease(new LeaseRequest("worker", 0, 1, 1 << 20, Set.of(), Set.of(), false))
                .join()
                .get(0);
        assertThat(payloadOf(resumed)).isEqualTo(DirectQueue.bytes("a"));
        assertThat(summary(resumed.steps())).containsExactly("s=");
    }

    @Test
    void shouldCountTheAgeOfAWaitingJobOnlyFromWhenItIsReady() {
        flows.park(flows.start("a"), Kind.SLEEP, "s", WEEK);
        jobs.pass(COPY_TIME);
        jobs.pass(Duration.ofDays(6));
        assertThat(direct.queue.depth().oldest()).isZero();

        jobs.pass(Duration.ofDays(1));
        jobs.pass(Duration.ofHours(2));

        assertThat(direct.queue.depth().oldest()).isEqualTo(Duration.ofHours(2).plus(COPY_TIME));
    }
}
