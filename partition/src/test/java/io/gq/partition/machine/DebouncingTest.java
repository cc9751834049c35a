package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Compression;
import io.gq.core.record.Debounce;
import io.gq.core.record.RecordBatch;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.partition.state.queue.KeyLimits;
import io.gq.partition.state.queue.Mark;
import io.gq.partition.state.queue.OffsetRange;
import io.gq.partition.state.queue.QueueCommand;
import io.gq.partition.state.queue.QueueLayout;
import io.gq.partition.state.queue.QueueStep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Debounced jobs in one partition. */
class DebouncingTest {

    private final DirectWorkflows flows = new DirectWorkflows();
    private final DirectJobs jobs = flows.jobs;
    private final DirectQueue direct = flows.direct;

    private void trigger(String id, long waitMs, Object... headers) {
        List<Object> all = new ArrayList<>(List.of(Debounce.WAIT, waitMs));
        all.addAll(List.of(headers));
        jobs.enqueue(job(id, "key", all.toArray()));
        direct.queue.tick();
    }

    private List<Long> lease() {
        return DirectQueue.offsets(direct.lease("worker", 100));
    }

    /** As a leader does that cannot read the backlog now. */
    private void cancelWithoutEntering(long offset) {
        propose(List.of(new QueueStep.Cancel(OffsetRange.of(offset))));
    }

    private void propose(List<QueueStep> steps) {
        var command = new QueueCommand(DirectQueue.ID, 0, steps);
        new LeaderContext(direct.group.machine, direct.group, direct.clock)
                .propose(timestampMs -> new PartitionCommand.Queue(timestampMs, command, true))
                .join();
    }

    @Test
    void shouldRunOnlyTheLastJobOfABurstOnceItsWaitHasPassed() throws IOException {
        trigger("a", 5_000);
        jobs.pass(Duration.ofSeconds(4));
        trigger("b", 5_000);
        trigger("c", 5_000);
        direct.restart();
        jobs.pass(Duration.ofMillis(4_999));

        assertThat(lease()).isEmpty();
        jobs.pass(Duration.ofMillis(1));
        List<Leased> leased = direct.lease("worker", 3);
        assertThat(DirectQueue.offsets(leased)).containsExactly(2L);
        direct.acknowledge(leased);
        assertThat(jobs.status("a").history().get(0).text()).isEqualTo("superseded by b");
        assertThat(jobs.status("a").workflow().supersededBy()).isEqualTo("c");
        jobs.pass(DirectJobs.WINDOW.plusHours(1));
        jobs.pass(Duration.ofHours(1));
        assertThat(flows.rows()).isEmpty();
    }

    @Test
    void shouldEndTheWaitAtTheMaximumAfterTheFirstJob() {
        for (int i = 0; i < 4; i++) {
            trigger("j" + i, 5_000, Debounce.MAX, 12_000);
            assertThat(lease()).isEmpty();
            jobs.pass(Duration.ofSeconds(3));
        }

        assertThat(lease()).containsExactly(3L);
    }

    @Test
    void shouldKeepSeriesApartByKeyAndType() {
        jobs.enqueue(
                job("a", "ab", Debounce.WAIT, 0, BrokerHeaders.JOB_TYPE, "c"),
                job("b", "a", Debounce.WAIT, 0, BrokerHeaders.JOB_TYPE, "bc"),
                job("c", "a", Debounce.WAIT, 0),
                job("plain", "a"),
                job("d", "a", Debounce.WAIT, 0, BrokerHeaders.JOB_TYPE, "x"));

        assertThat(lease()).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void shouldLetASuccessorWaitUntilAStartedJobHasEnded(int keyRunningMax) {
        direct.serve(DirectJobs.JOBS.withLimits(new QueueLimits(0, Rate.NONE, keyRunningMax, Rate.NONE)));
        trigger("a", 0);
        Leased first = flows.next();
        trigger("b", 0);
        jobs.settle(Settlement.Kind.RETRY, first, "broken");
        trigger("c", 0);
        assertThat(lease()).isEmpty();
        jobs.pass(Duration.ofSeconds(5));

        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");

        assertThat(jobs.states("a", "b", "c"))
                .containsExactly(Job.State.COMPLETED, Job.State.CANCELLED, Job.State.PENDING);
        assertThat(lease()).containsExactly(2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldEitherStartOrSupersedeAJobInTheEntryThatEntersItsSuccessor(boolean leaseFirst) {
        trigger("a", 0);
        jobs.enqueue(job("b", "key", Debounce.WAIT, 0));
        var grant = new QueueStep.Grant(OffsetRange.of(0), "worker", 0, Long.MAX_VALUE, true, false);
        Mark mark = Mark.of(job("b", "key", Debounce.WAIT, 0), new QueueLayout(true, false, false, KeyLimits.NONE));
        var enter = new QueueStep.Enter(OffsetRange.of(1), List.of(mark), KeyLimits.NONE);

        propose(leaseFirst ? List.of(grant, enter) : List.of(enter, grant));

        assertThat(jobs.states("a", "b"))
                .containsExactly(leaseFirst ? Job.State.IN_FLIGHT : Job.State.CANCELLED, Job.State.PENDING);
        assertThat(lease()).hasSize(leaseFirst ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSupersedeWithACancelledTriggerWhetherOrNotItWasEntered(boolean entered) {
        trigger("a", 0);
        jobs.enqueue(job("b", "key", Debounce.WAIT, 0));
        if (entered) {
            direct.queue.tick();
        }
        cancelWithoutEntering(1);

        assertThat(lease()).isEmpty();
        assertThat(jobs.status("a").workflow().supersededBy()).isEqualTo("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldNotCancelATriggerWhoseSuccessorIsAcknowledged(int entered) {
        List<String> ids = List.of("a", "b", "c");
        ids.subList(0, entered).forEach(id -> trigger(id, 0));
        ids.subList(entered, ids.size()).forEach(id -> jobs.enqueue(job(id, "key", Debounce.WAIT, 0)));
        Settlement cancel = new Settlement(Settlement.Kind.CANCEL, 0, 1, 2, 0, Duration.ZERO, "");

        assertThat(direct.queue.settle(List.of(cancel)).join()).containsExactly(List.of(OffsetRange.of(1)));

        assertThat(lease()).containsExactly(2L);
        assertThat(jobs.status("a").workflow().supersededBy()).isEqualTo("c");
    }

    @Test
    void shouldEndABurstAtATriggerThatWasCancelledInTheBacklog() {
        jobs.enqueue(
                job("a", "key", Debounce.WAIT, 0),
                job("b", "key", Debounce.WAIT, 0),
                job("c", "key", Debounce.WAIT, 0),
                job("d", "key", Debounce.WAIT, 0));
        cancelWithoutEntering(1);

        List<Leased> leased = direct.lease("worker", 4);

        assertThat(DirectQueue.offsets(leased)).containsExactly(3L);
        assertThat(List.of("a", "b", "c"))
                .extracting(id -> jobs.status(id).workflow().supersededBy())
                .containsExactly("b", "", "d");
        direct.acknowledge(leased);
        jobs.pass(DirectJobs.WINDOW.plusHours(1));
        jobs.pass(Duration.ofHours(1));
        assertThat(flows.rows()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "another type"})
    void shouldRunABusySeriesWhenItsTurnComesInABacklog(String type) {
        jobs.enqueue(10, i -> job("before" + i));
        int ran = 0;
        for (int i = 0; i < 12; i++) {
            trigger("t" + i, 0, BrokerHeaders.JOB_TYPE, type);
            jobs.enqueue(job("after" + i));
            jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
            ran += jobs.status("t" + i).state() == Job.State.COMPLETED ? 1 : 0;
            assertThat(ran).as("runs after %d other jobs", i).isEqualTo(i < 10 ? 0 : 1);
        }
    }

    @Test
    void shouldSupersedeInQueuesWithKeyOrderOrLimits() {
        for (QueuePolicy policy : List.of(
                DirectJobs.JOBS.withOrder(true, true),
                DirectJobs.JOBS.withLimits(new QueueLimits(0, Rate.NONE, 1, Rate.NONE)))) {
            DirectJobs queue = new DirectWorkflows().jobs;
            queue.enqueue(job("a", "key", Debounce.WAIT, 0));
            queue.direct.queue.tick();
            queue.direct.serve(policy);
            queue.enqueue(job("b", "key", Debounce.WAIT, 0));

            assertThat(DirectQueue.offsets(queue.direct.lease("worker", 2))).containsExactly(1L);
        }
    }

    @Test
    void shouldNameTheNewestSuccessorOfEachBurst() {
        jobs.enqueue(2_500, i -> job("j" + i, "key", Debounce.WAIT, 1_000));
        direct.queue.tick();
        jobs.pass(Duration.ofSeconds(1));

        assertThat(lease()).containsExactly(2_499L);
        trigger("next", 0);
        trigger("last", 0);
        assertThat(jobs.status("j0").workflow().supersededBy()).isEqualTo("j2499");
        assertThat(jobs.status("j2498").workflow().supersededBy()).isEqualTo("j2499");
        assertThat(jobs.status("next").workflow().supersededBy()).isEqualTo("last");
    }

    @Test
    void shouldFindASuccessorByTheShortenedKeyOfAStatus() {
        String key = "k".repeat(300);
        jobs.enqueue(job("a", key, Debounce.WAIT, 0), job("b", key, Debounce.WAIT, 0));
        direct.queue.tick();
        Job first = jobs.status("a");

        assertThat(direct.queue.jobs().find(first.workflow().supersededBy(), first.key(), false))
                .extracting(Job::id)
                .containsExactly("b");
    }

    @Test
    void shouldRejectADebouncedJobThatIsDelayedOrInvalid() {
        assertThatThrownBy(() -> trigger("a", 1, BrokerHeaders.DELIVER_AFTER, 5))
                .hasMessageContaining("neither delayed nor recurring");
        assertThatThrownBy(() -> trigger("a", 1, BrokerHeaders.EVERY, 5_000))
                .hasMessageContaining("neither delayed nor recurring");
        assertThatThrownBy(() -> trigger("a", 10, Debounce.MAX, 9)).hasMessageContaining("header gq-debounce-max: '9'");
        assertThatThrownBy(() -> trigger("a", -1)).hasMessageContaining("header gq-debounce: '-1'");
    }

    @Test
    void shouldCheckABatchWhoseOnlyOptionIsDebouncing() {
        ByteBuffer batch =
                DelayedPartition.batch(Compression.NONE, List.of(DelayedPartition.record("v", Debounce.WAIT, 1)));

        assertThat(RecordBatch.at(batch, 0).asks()).isTrue();
        assertThatThrownBy(() -> jobs.enqueue(DelayedPartition.record("v", Debounce.WAIT, 1)))
                .hasMessageContaining("a job with an id and a key");
    }

    @Test
    void shouldDeliverEveryJobToAnOrdinaryQueueOfTheTopic() {
        direct.serve(DirectQueue.POLICY);
        trigger("a", 5_000);
        trigger("b", 5_000);

        assertThat(lease()).containsExactly(0L, 1L);
    }

    @Test
    void shouldRunEveryJobBelowItsFeatureLevel() {
        DirectJobs earlier = new DirectJobs(4);
        earlier.enqueue(job("a", "key", Debounce.WAIT, 5_000), job("b", "key", Debounce.WAIT, 5_000));

        assertThat(DirectQueue.offsets(earlier.direct.lease("worker", 2))).containsExactly(0L, 1L);
    }
}
