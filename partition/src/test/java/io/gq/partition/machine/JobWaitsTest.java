package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.activity.QueueWork;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.queue.UnmatchedJobs;
import io.gq.core.queue.UnmatchedJobs.Abilities;
import io.gq.core.record.BrokerHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a leader reports about why and how long jobs wait. */
class JobWaitsTest {

    private final DirectJobs jobs = new DirectJobs(5);

    private void enqueue(int count, String type) {
        jobs.enqueue(count, i -> job(type + i, "k", BrokerHeaders.JOB_TYPE, type));
        for (int i = 0; i < 10; i++) {
            jobs.pass(Duration.ZERO);
        }
    }

    @Test
    void shouldCountUnmatchedJobsWithinALimit() {
        String longType = "t".repeat(300);
        enqueue(1_500, "many");
        enqueue(3, "few");
        enqueue(2, "mail");
        jobs.enqueue(job("long", "k", BrokerHeaders.JOB_TYPE, longType));
        jobs.pass(Duration.ZERO);
        List<Abilities> workers = List.of(new Abilities(Set.of(), Set.of("mail", "fewer", longType)));

        assertThat(jobs.direct.queue.unmatched(workers, 20_000))
                .containsExactlyInAnyOrder(
                        new UnmatchedJobs("many", List.of(), 1_000, true),
                        new UnmatchedJobs("few", List.of(), 3, false));
        assertThat(jobs.direct.queue.unmatched(workers, 0))
                .hasSize(2)
                .allMatch(group -> group.jobs() == 1 && group.atLeast());
    }

    @Test
    void shouldFindALargeGroupBehindManySmallOnes() {
        jobs.enqueue(200, i -> job("small" + i, "k", BrokerHeaders.JOB_TYPE, "a" + i));
        enqueue(30, "reminder");

        assertThat(jobs.direct.queue.unmatched(List.of(), 20_000))
                .hasSize(201)
                .contains(new UnmatchedJobs("reminder", List.of(), 30, false));
    }

    @Test
    void shouldSumTheWaitBeforeTheFirstAttemptAndTheDurationOfTheLast() {
        enqueue(1, "mail");
        jobs.pass(Duration.ofSeconds(2));
        jobs.runNext(Settlement.Kind.RETRY, "busy");
        jobs.pass(Duration.ofMinutes(20));
        Leased leased = jobs.direct.lease("worker", 1).get(0);
        jobs.pass(Duration.ofSeconds(1));
        jobs.settle(Settlement.Kind.ACKNOWLEDGE, leased, "");

        assertThat(jobs.direct.queue.work()).isEqualTo(new QueueWork(0, 1, 2_000, 1, 1_000));
    }
}
