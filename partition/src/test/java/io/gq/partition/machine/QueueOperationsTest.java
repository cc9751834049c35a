package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectJobs.JOBS;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectQueue.POLICY;
import static io.gq.partition.machine.DirectQueue.letter;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.QueueId;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueDepth;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.leader.queue.LetterLedger;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Altering, purging and redriving a queue that is in use. */
class QueueOperationsTest {

    private final DirectJobs jobs = new DirectJobs(3);
    private final DirectQueue direct = jobs.direct;

    private void alter(QueuePolicy policy) {
        direct.queue.policy(policy, 1);
        direct.queue.tick();
    }

    @Test
    void shouldApplyChangedKeyLimitsToOpenJobsWithoutRepeatingEndedOnes() throws IOException {
        jobs.enqueue(8, i -> job("j" + i, "tenant"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        List<Leased> first = direct.lease("worker", 1);

        alter(JOBS.withLimits(QueueLimits.ofKeys(2)));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(2L);
        alter(JOBS.withLimits(QueueLimits.ofKeys(4)));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(3L, 4L);
        alter(JOBS.withLimits(QueueLimits.ofKeys(3)));
        direct.acknowledge(first);
        assertThat(direct.lease("worker", 100)).isEmpty();
        alter(JOBS);
        direct.restart();
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(5L, 6L, 7L);
    }

    @Test
    void shouldApplyARaisedKeyRateToAKeyThatIsWaiting() {
        alter(JOBS.withLimits(new QueueLimits(0, Rate.NONE, 0, Rate.of("1/h"))));
        jobs.enqueue(2, i -> job("j" + i, "tenant"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        assertThat(direct.lease("worker", 100)).isEmpty();

        alter(JOBS.withLimits(new QueueLimits(0, Rate.NONE, 0, Rate.of("1/s"))));
        jobs.pass(Duration.ofSeconds(2));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(1L);
    }

    @Test
    void shouldOrderAPlainQueueByKeyWhileRecordsAreLeased() {
        DirectQueue plain = new DirectQueue(3);
        plain.appendKeys("a", "a", "a", "b", "b");
        List<Leased> first = plain.lease("one", 1);
        List<Leased> second = plain.lease("two", 1);

        plain.serve(POLICY.withOrder(true, false));
        assertThat(offsets(plain.lease("three", 10))).containsExactly(3L);
        plain.acknowledge(first);
        assertThat(plain.lease("three", 10)).isEmpty();
        plain.acknowledge(second);
        assertThat(offsets(plain.lease("three", 10))).containsExactly(2L);
        plain.serve(POLICY);
        assertThat(offsets(plain.lease("three", 10))).containsExactly(4L);
    }

    @Test
    void shouldReindexPrioritiesOverSeveralEntries() {
        jobs.enqueue(4_502, i -> job("j" + i, "tenant", BrokerHeaders.PRIORITY, i < 4_500 ? 0 : 9));
        direct.queue.tick();

        direct.queue.policy(JOBS.withOrder(false, true), 1);
        assertThat(direct.lease("worker", 100))
                .as("not before the new order holds")
                .isEmpty();
        direct.queue.tick();
        assertThat(offsets(direct.lease("worker", 1))).containsExactly(4_500L);
        alter(JOBS);
        assertThat(offsets(direct.lease("worker", 1))).containsExactly(0L);
    }

    @Test
    void shouldDeliverNothingWhilePaused() {
        jobs.enqueue(job("a"));
        alter(JOBS.withPaused(true));
        assertThat(direct.lease("worker", 100)).isEmpty();
        alter(JOBS);
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(0L);
    }

    @Test
    void shouldEndABackoffOnRequest() {
        jobs.enqueue(job("a"));
        Leased leased = direct.lease("worker", 100).get(0);
        jobs.settle(Settlement.Kind.RETRY, leased, "busy");
        assertThat(direct.lease("worker", 100)).isEmpty();
        jobs.settle(Settlement.Kind.RUN_NOW, leased, "");
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(0L);
    }

    @Test
    void shouldPurgeReadyAndWaitingJobsOnly() {
        jobs.enqueue(job("waiting"), job("leased"));
        jobs.runNext(Settlement.Kind.RETRY, "busy");
        List<Leased> leased = direct.lease("worker", 100);
        jobs.enqueue(job("delayed", "delayed", BrokerHeaders.DELIVER_AFTER, 60_000));
        jobs.enqueue(4_500, i -> job("j" + i));

        assertThat(direct.queue.purge().join()).isEqualTo(4_501);

        assertThat(jobs.states("waiting", "j0", "j4499")).containsOnly(Job.State.CANCELLED);
        assertThat(jobs.states("leased", "delayed")).containsExactly(Job.State.IN_FLIGHT, Job.State.SCHEDULED);
        direct.acknowledge(leased);
        long next = jobs.enqueue(job("next")).baseOffset();
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(next);
    }

    @Test
    void shouldNotConfirmAPurgeAfterLosingTheLeadership() {
        direct.group.refuseNext = ErrorCode.NOT_LEADER;

        assertFails(direct.queue.purge(), ErrorCode.NOT_LEADER);
    }

    @Test
    void shouldPurgeTheBacklogOfAPlainQueue() {
        DirectQueue plain = new DirectQueue(3);
        plain.append(3, 10);
        plain.settle(Settlement.Kind.RETRY, plain.lease("worker", 3).get(0), 0, 1);

        assertThat(plain.queue.purge().join()).isEqualTo(28);
        assertThat(plain.queue.depth())
                .extracting(QueueDepth::ready, QueueDepth::waiting, QueueDepth::leased)
                .containsExactly(0L, 0L, 2L);
    }

    @Test
    void shouldRedriveALetterOnceWhenTwoRequestsRace() throws IOException {
        jobs.enqueue(job("a"));
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();

        direct.group.applyAtOnce = false;
        var first = direct.queue.letters().redrive(DirectJobs.redriven(0, "a"));
        var second = direct.queue.letters().redrive(DirectJobs.redriven(0, "a"));
        direct.group.applyAtOnce = true;
        direct.group.applyNext();

        assertThat(first).isCompletedWithValue(1);
        assertThat(second).isCompletedWithValue(0);
        direct.restart();
        assertThat(direct.queue.letters().redrive(DirectJobs.redriven(0, "a"))).isCompletedWithValue(0);
        assertThat(direct.group.machine.highWatermark()).isEqualTo(2);
        assertThat(direct.group.machine.contents().nextDelivered(new QueueId(new UUID(9, 9)), 1))
                .as("other queues skip it")
                .isEqualTo(2);
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(1L);
        assertThat(jobs.status("a")).extracting(Job::state, Job::attempts).containsExactly(Job.State.IN_FLIGHT, 1);
    }

    @Test
    void shouldRemoveDiscardedAndExpiredLetters() {
        jobs.enqueue(job("discarded"), job("expired"), job("kept"));
        jobs.settle(Settlement.Kind.REJECT, direct.lease("worker", 100).get(0), "broken");
        jobs.copyLetters();
        LetterLedger letters = direct.queue.letters();
        assertThat(letters.list(letter(0), 1)).containsExactly(letter(1));

        assertThat(letters.discard(List.of(letter(0), letter(7)))).isCompletedWithValue(1);
        letters.expired(List.of(letter(1))).join();

        assertThat(letters.list(null, 10)).containsExactly(letter(2));
        assertThat(direct.queue.depth().deadLetters()).isOne();
        assertThat(jobs.states("discarded", "expired", "kept"))
                .containsExactly(Job.State.CANCELLED, Job.State.DEAD, Job.State.DEAD);
    }
}
