package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Job;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The times of jobs, long results and causes, and descending lists. */
class JobDetailsTest {

    @Test
    void shouldKeepTheTimesOfAJobAcrossARestart() throws IOException {
        DirectJobs jobs = new DirectJobs(4);
        jobs.enqueue(job("a"));
        jobs.pass(Duration.ZERO);
        long enqueuedMs = jobs.direct.clock.millis();
        jobs.pass(Duration.ofSeconds(2));
        Leased leased = jobs.direct.lease("worker", 1).get(0);
        assertThat(jobs.status("a").times()).isEqualTo(new Job.Times(enqueuedMs, enqueuedMs + 2_000, 0));
        jobs.pass(Duration.ofSeconds(1));
        jobs.settle(Settlement.Kind.ACKNOWLEDGE, leased, "");
        jobs.direct.restart();

        assertThat(jobs.status("a").times())
                .isEqualTo(new Job.Times(enqueuedMs, enqueuedMs + 2_000, enqueuedMs + 3_000));
    }

    @Test
    void shouldStoreNothingThatLevel3CannotRead() {
        DirectJobs jobs = new DirectJobs(3);
        jobs.enqueue(job("a", "a", "gq-batch", "b"), job("c"));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "r".repeat(5_000));
        jobs.runNext(Settlement.Kind.REJECT, "c".repeat(5_000));

        assertThat(jobs.status("a").times().startedMs()).isZero();
        assertThat(jobs.status("a").history().get(0).text()).hasSize(Settlement.RESULT_MAX);
        assertThat(jobs.status("c").history().get(0).text()).hasSize(Settlement.TEXT_MAX);
        assertThat(jobs.direct.queue.batches().list("", 1)).isEmpty();
    }

    @Test
    void shouldSpreadTheLargestResultsOverEntriesThatRaftAccepts() {
        DirectJobs jobs = new DirectJobs(4);
        String largest = "r".repeat(Settlement.RESULT_BYTES_MAX);
        jobs.enqueue(40, i -> job("j" + i));
        List<Settlement> settlements = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Leased leased = jobs.direct.lease("worker", 1).get(0);
            // The short ones fill a task almost to its limit before a long one arrives.
            String result = i % 4 == 3 ? largest + (i == 39 ? "!" : "") : "語".repeat(4_000);
            settlements.add(DirectQueue.settlement(
                    Settlement.Kind.ACKNOWLEDGE, DirectQueue.range(leased), leased.token(), result));
        }

        assertThat(jobs.direct.queue.settle(settlements).join()).allMatch(List::isEmpty);
        assertThat(jobs.status("j35").history().get(0).text()).isEqualTo(largest);
        assertThat(jobs.status("j39").history().get(0).text()).isEqualTo(Settlement.RESULT_DROPPED);
    }

    @Test
    void shouldListNewestFirstWhatTheAscendingListHas() {
        DirectJobs jobs = new DirectJobs(4);
        SplittableRandom random = new SplittableRandom(7);
        jobs.enqueue(
                2_000,
                i -> random.nextInt(40) == 0 ? job("j" + i, "k", BrokerHeaders.DELIVER_AFTER, 60_000) : job("j" + i));
        for (int i = 0; i < 600; i++) {
            jobs.runNext(random.nextInt(100) == 0 ? Settlement.Kind.REJECT : Settlement.Kind.ACKNOWLEDGE, "");
        }
        jobs.enqueue(30, i -> job("backlog" + i));

        Stream.of(null, Job.State.SCHEDULED, Job.State.PENDING, Job.State.COMPLETED, Job.State.DEAD)
                .forEach(state -> {
                    List<Job> expected =
                            new ArrayList<>(jobs.direct.queue.jobs().list(state, 0, 3_000));
                    Collections.reverse(expected);
                    List<Job> listed = new ArrayList<>();
                    for (List<Job> page = jobs.direct.queue.jobs().listNewest(state, Long.MAX_VALUE, 1);
                            !page.isEmpty();
                            page = jobs.direct
                                    .queue
                                    .jobs()
                                    .listNewest(
                                            state, listed.get(listed.size() - 1).offset(), 1 + random.nextInt(90))) {
                        listed.addAll(page);
                    }
                    assertThat(listed).as("%s", state).isNotEmpty().isEqualTo(expected);
                });
    }
}
