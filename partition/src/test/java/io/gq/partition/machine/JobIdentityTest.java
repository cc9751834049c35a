package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.WINDOW;
import static io.gq.partition.machine.DirectJobs.job;
import static io.gq.partition.machine.DirectQueue.bytes;
import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Attempt;
import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.core.record.Record;
import io.gq.partition.state.content.Content;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What identifies a job, and for how long its id and outcome are kept. */
class JobIdentityTest {

    private final DirectJobs jobs = new DirectJobs(3);
    private final DirectQueue direct = jobs.direct;

    @Test
    void shouldTreatTheSameIdWithAnotherKeyAsAnotherJob() {
        assertThat(jobs.enqueue(10, i -> job("invoice", "customer-" + i))).isZero();
        assertThat(jobs.enqueue(job("other"), job("invoice", "customer-3")).known())
                .containsExactly(1);

        assertThat(jobs.find("invoice")).hasSize(10);
        assertThat(direct.queue.jobs().find("invoice", "customer-3", false))
                .extracting(Job::offset)
                .containsExactly(3L);
        assertThat(offsets(direct.lease("worker", 100))).hasSize(11);
    }

    @Test
    void shouldIndexABacklogInWhichNewAndKnownJobsAlternate() {
        // Ids of varying length, so that some entries fill up at a skipped duplicate and others at a new job.
        jobs.enqueue(40_000, i -> job(i % 2 == 0 ? "known" : "j".repeat(1 + i % 7) + i));

        direct.queue.tick();

        assertThat(direct.group
                        .machine
                        .queues()
                        .read(DirectQueue.ID, queue -> queue.head().next()))
                .hasValue(40_000L);
        assertThat(direct.queue.depth().ready()).isEqualTo(20_001);
    }

    @Test
    @Tag("slow")
    void shouldKnowMoreIdsThanLevel2Kept() {
        assertThat(jobs.enqueue(205_000, i -> job("j" + i))).isZero();

        assertThat(jobs.enqueue(5_000, i -> job("j" + i * 41))).isEqualTo(5_000);
        assertThat(direct.queue.depth().ready()).isEqualTo(205_000);
        jobs.cancel(jobs.status("j1").offset());
        assertThat(jobs.states("j0", "j1")).containsExactly(Job.State.PENDING, Job.State.CANCELLED);
    }

    @Test
    void shouldKeepMoreOutcomesThanLevel2Kept() {
        jobs.enqueue(job("older"), job("bad"));
        Leased older = direct.lease("slow", 1).get(0);
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();
        jobs.enqueue(10_500, i -> job("j" + i));
        direct.queue.tick();
        String result = "r".repeat(420);
        while (direct.queue.available()) {
            direct.lease("worker", 2_000).forEach(leased -> jobs.settle(Settlement.Kind.ACKNOWLEDGE, leased, result));
        }
        jobs.settle(Settlement.Kind.ACKNOWLEDGE, older, "late");

        assertThat(jobs.states("older", "bad", "j10499"))
                .containsExactly(Job.State.COMPLETED, Job.State.DEAD, Job.State.COMPLETED);
        assertThat(jobs.status("j0").history()).extracting(Attempt::text).containsExactly(result);
    }

    @Test
    void shouldSweepEndedJobsAfterTheWindowButKeepOpenAndDeadOnes() throws IOException {
        jobs.enqueue(job("done"), job("dead"), job("open"));
        jobs.enqueue(job("delayed", "delayed", BrokerHeaders.DELIVER_AFTER, WINDOW.toMillis() * 9));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "42");
        jobs.runNext(Settlement.Kind.REJECT, "broken");
        jobs.copyLetters();
        jobs.pass(WINDOW.minusMinutes(1));
        assertThat(jobs.states("done")).containsExactly(Job.State.COMPLETED);

        jobs.pass(Duration.ofHours(1));
        direct.restart();

        assertThat(direct.queue.jobs().list(null, 0, 10))
                .extracting(Job::id)
                .containsExactly("dead", "open", "delayed");
        assertThat(direct.group.machine.ids().holders(Content.ofId(bytes("done")), 1))
                .isEmpty();
        assertThat(jobs.states("dead", "open", "delayed"))
                .containsExactly(Job.State.DEAD, Job.State.PENDING, Job.State.SCHEDULED);
        assertThat(jobs.enqueue(job("done"), job("dead"), job("open"), job("delayed"))
                        .known())
                .containsExactly(1, 2, 3);
    }

    @Test
    void shouldCountTheWindowOfALateJobFromItsEnd() {
        jobs.enqueue(job("late"));
        jobs.pass(WINDOW.multipliedBy(3));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "42");

        jobs.pass(WINDOW.minusMinutes(1));
        assertThat(jobs.enqueue(job("late")).duplicate()).isTrue();
        assertThat(jobs.status("late").history()).extracting(Attempt::text).containsExactly("42");
        jobs.pass(Duration.ofHours(1));
        assertThat(jobs.find("late")).isEmpty();
        assertThat(jobs.enqueue(job("late")).duplicate()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceOnlyACancelledJob(boolean indexed) {
        jobs.enqueue(job("done"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");
        jobs.enqueue(job("open"), job("cancelled"));
        if (indexed) {
            direct.queue.tick();
        }
        jobs.cancel(2);

        Record[] replacements = Stream.of("done", "open", "cancelled")
                .map(id -> job(id, id, BrokerHeaders.REPLACE, "1"))
                .toArray(Record[]::new);
        assertThat(jobs.enqueue(replacements).known()).containsExactly(0, 1);
        assertThat(jobs.enqueue(replacements).known()).containsExactly(0, 1, 2);
        assertThat(offsets(direct.lease("worker", 100))).containsExactly(1L, 5L);
        assertThat(jobs.states("cancelled")).containsExactly(Job.State.IN_FLIGHT);
    }
}
