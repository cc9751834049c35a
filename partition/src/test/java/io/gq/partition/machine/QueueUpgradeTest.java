package io.gq.partition.machine;

import static io.gq.partition.machine.DelayedPartition.assertFails;
import static io.gq.partition.machine.DirectJobs.WINDOW;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectQueue.letter;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.ErrorCode;
import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.replication.LogPosition;
import io.gq.partition.leader.content.IdMaintenance;
import io.gq.partition.machine.command.PartitionCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that were in use at feature level 2 when the cluster was finalized. */
class QueueUpgradeTest {

    private final DirectJobs jobs = new DirectJobs(2);
    private final DirectQueue direct = jobs.direct;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepEveryJobThroughACrashAfterTheUpgrade(boolean checkpointed) throws IOException {
        jobs.enqueue(
                job("result"),
                job("plain"),
                job("buried"),
                job("dying"),
                job("backoff", "backoff", BrokerHeaders.RETRY, 20_000),
                job("leased"),
                job("cancelled"),
                job("pending"),
                job("plain"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "42");
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();
        jobs.runNext(Settlement.Kind.REJECT, "also broken");
        jobs.runNext(Settlement.Kind.RETRY, "busy");
        List<Leased> leased = direct.lease("holder", 1);
        jobs.cancel(6);
        LogPosition stored = direct.group.machine.checkpoint();
        assertThat(direct.group.machine.upgraded()).isFalse();

        direct.level = 3;
        jobs.pass(Duration.ZERO);
        if (checkpointed) {
            stored = direct.group.machine.checkpoint();
        }
        direct.restart();

        assertThat(direct.group.machine.checkpointed()).isEqualTo(stored);
        assertThat(direct.group.machine.upgraded()).isTrue();
        assertThat(jobs.states("result", "plain", "buried", "dying", "backoff", "leased", "cancelled", "pending"))
                .containsExactly(
                        Job.State.COMPLETED,
                        Job.State.COMPLETED,
                        Job.State.DEAD,
                        Job.State.DEAD,
                        Job.State.SCHEDULED,
                        Job.State.IN_FLIGHT,
                        Job.State.CANCELLED,
                        Job.State.PENDING);
        assertThat(jobs.status("result").history()).extracting(Attempt::text).containsExactly("42");
        assertThat(jobs.status("backoff").history()).extracting(Attempt::text).containsExactly("busy");
        assertThat(direct.queue.leasedByWorker()).isEqualTo(Map.of("holder", 1L));
        direct.acknowledge(leased);
        jobs.pass(Duration.ofMillis(19_999));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(7L);
        jobs.pass(Duration.ofMillis(1));
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(4L);
        assertThat(jobs.enqueue(job("result"), job("pending"), job("pending", "other key"))
                        .known())
                .containsExactly(0, 1);
        assertLettersAreAdopted();
    }

    private void assertLettersAreAdopted() throws IOException {
        assertFails(direct.queue.letters().discard(List.of(letter(2))), ErrorCode.NOT_READY);
        direct.queue.letters().adopt(Map.of(letter(2), 2L)).join();
        direct.restart();
        assertThat(direct.queue.letters().adopting()).isTrue();
        direct.queue.letters().adopt(Map.of(letter(2), 2L)).join();
        direct.queue.letters().adopted().join();
        jobs.copyLetters();

        assertThat(direct.queue.letters().list(null, 10)).containsExactly(letter(2), letter(3));
        assertThat(direct.queue.depth().deadLetters()).isEqualTo(2);
        assertThat(direct.queue.letters().redrive(DirectJobs.redriven(2, "buried")))
                .isCompletedWithValue(1);
        assertThat(jobs.states("buried")).containsExactly(Job.State.PENDING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldResumeRestoringTheIdsThatLevel2Forgot(boolean checkpointed) throws IOException {
        jobs.enqueue(4_100, i -> job("j" + i));
        jobs.pass(WINDOW.plusHours(1));
        jobs.enqueue(job("new"));
        assertThat(jobs.find("j0")).isEmpty();
        direct.group.machine.checkpoint();

        direct.level = 3;
        direct.queue.tick();
        new IdMaintenance(direct.group.machine, direct.group).run(direct.agreedMs.get(), next -> {});
        assertThat(direct.group.machine.ids().backfillFrom()).hasValue(4_000);
        if (checkpointed) {
            direct.group.machine.checkpoint();
        }
        direct.restart();
        jobs.pass(Duration.ZERO);

        assertThat(direct.group.machine.ids().backfillFrom()).isEmpty();
        assertThat(jobs.states("j0", "j4099")).containsOnly(Job.State.PENDING);
        assertThat(jobs.enqueue(4_100, i -> job("j" + i))).isEqualTo(4_100);
    }

    @Test
    void shouldNotReportADeadJobAsCompletedWhenItsLetterIsGone() {
        jobs.enqueue(job("bad"));
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();
        direct.level = 3;
        jobs.pass(Duration.ZERO);

        direct.queue.letters().adopted().join();

        assertThat(jobs.states("bad")).containsExactly(Job.State.DEAD);
    }

    @Test
    void shouldListAJobOnceThatAClientRedroveAtLevel2() {
        jobs.enqueue(job("a"));
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();
        jobs.enqueue(job("a", "a", BrokerHeaders.REDRIVEN, "jobs-dead 0-0"));
        direct.level = 3;
        jobs.pass(Duration.ZERO);

        direct.queue.letters().adopted().join();

        assertThat(direct.queue.jobs().list(null, 0, 10)).extracting(Job::state).containsExactly(Job.State.PENDING);
    }

    @Test
    void shouldWriteNoLevel3CommandBeforeTheClusterIsFinalized() {
        jobs.enqueue(job("a"));
        jobs.pass(Duration.ofSeconds(2));

        assertFails(direct.queue.purge(), ErrorCode.UNSUPPORTED_VERSION);
        assertFails(direct.queue.letters().redrive(DirectJobs.redriven(0, "a")), ErrorCode.UNSUPPORTED_VERSION);

        assertThat(offsets(direct.lease("worker", 100))).containsExactly(0L);
        assertThat(direct.group.proposed).noneMatch(PartitionCommand::level3);
    }
}
