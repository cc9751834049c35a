package io.gq.partition.machine;

import static io.gq.partition.machine.DirectJobs.job;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.queue.Job;
import io.gq.core.queue.JobResult;
import io.gq.core.queue.JobResult.Kind;
import io.gq.core.queue.Leased;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import io.gq.partition.state.queue.Delivery;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a queue records about the results and types of jobs. */
class JobResultsTest {

    private static final String LARGEST = "r".repeat(Settlement.RESULT_BYTES_MAX);

    private static void complete(DirectJobs jobs, String id, JobResult result) {
        jobs.enqueue(job(id));
        Leased leased = jobs.direct.lease("worker", 1).get(0);
        Settlement settlement = new Settlement(
                Settlement.Kind.ACKNOWLEDGE,
                leased.partition(),
                leased.from(),
                leased.to(),
                leased.token(),
                Duration.ZERO,
                result.text(),
                result.kind());
        assertThat(jobs.direct.queue.settle(List.of(settlement)).join()).containsExactly(List.of());
    }

    private static JobResult result(DirectJobs jobs, String id) {
        Job job = jobs.status(id);
        return JobResult.of(job.history().get(0).text(), job.resultKind() == Kind.TEXT, job.droppedReason());
    }

    @Test
    void shouldReturnEveryResultAsItWasSentAfterARestart() throws IOException {
        DirectJobs jobs = new DirectJobs(5);
        List<JobResult> results = List.of(
                new JobResult(Kind.TEXT, "10115"),
                new JobResult(Kind.TEXT, ""),
                new JobResult(Kind.DROPPED, "it contains a Decimal"),
                new JobResult(Kind.UNMARKED, "10115"),
                new JobResult(Kind.TEXT, LARGEST),
                new JobResult(Kind.TEXT, Settlement.RESULT_DROPPED),
                new JobResult(Kind.UNMARKED, "\uFFFFt1"),
                new JobResult(Kind.UNMARKED, "\uFFFF"),
                new JobResult(Kind.TEXT, "\uFFFFd1"));
        for (int i = 0; i < results.size(); i++) {
            complete(jobs, "j" + i, results.get(i));
        }
        jobs.direct.restart();

        for (int i = 0; i < results.size(); i++) {
            assertThat(result(jobs, "j" + i)).isEqualTo(results.get(i));
        }
        assertThat(jobs.status("j2").history().get(0).text()).isEqualTo(Settlement.RESULT_DROPPED);
    }

    @Test
    void shouldBlameTheSizeOnlyIfItIsTheReason() {
        DirectJobs jobs = new DirectJobs(5);
        complete(jobs, "large", new JobResult(Kind.TEXT, LARGEST + "!"));
        complete(jobs, "padded", new JobResult(Kind.UNMARKED, " ".repeat(Settlement.RESULT_BYTES_MAX + 1)));
        complete(jobs, "wordy", new JobResult(Kind.DROPPED, LARGEST + LARGEST));

        assertThat(jobs.status("large").droppedReason()).isEqualTo(JobResult.TOO_LARGE);
        assertThat(jobs.status("padded").droppedReason()).contains("the worker dropped it");
        assertThat(jobs.status("wordy").droppedReason()).hasSize(Settlement.TEXT_MAX);
    }

    @Test
    void shouldStoreOnlyPlainResultsAtLevel4() {
        DirectJobs jobs = new DirectJobs(4);
        complete(jobs, "text", new JobResult(Kind.TEXT, "10115"));
        complete(jobs, "dropped", new JobResult(Kind.DROPPED, "it contains a Decimal"));

        assertThat(stored(jobs, "text")).isEqualTo("10115");
        assertThat(stored(jobs, "dropped")).isEqualTo(Settlement.RESULT_DROPPED);
    }

    private static String stored(DirectJobs jobs, String id) {
        long offset = jobs.status(id).offset();
        return jobs.direct
                .group
                .machine
                .queues()
                .read(
                        DirectQueue.ID,
                        view -> view.history(offset, view.delivery(offset, Delivery.State.ALL))
                                .get(0)
                                .text())
                .orElseThrow();
    }

    @Test
    void shouldNameTheTypeOfAKnownJobOnlyIfItDiffers() {
        DirectJobs jobs = new DirectJobs(5);
        String longType = "t".repeat(1_000);
        jobs.enqueue(
                job("ended", "k", BrokerHeaders.JOB_TYPE, "charge"),
                job("pending", "k", BrokerHeaders.JOB_TYPE, "charge"),
                job("delayed", "k", BrokerHeaders.JOB_TYPE, "charge", BrokerHeaders.DELIVER_AFTER, 60_000),
                job("untyped", "k"),
                job("long", "k", BrokerHeaders.JOB_TYPE, longType));
        jobs.runNext(Settlement.Kind.ACKNOWLEDGE, "");

        for (String id : List.of("ended", "pending", "delayed")) {
            assertThat(jobs.direct.queue.jobs().otherType(id, "k", "ship"))
                    .as(id)
                    .hasValue("charge");
            assertThat(jobs.direct.queue.jobs().otherType(id, "k", "charge"))
                    .as(id)
                    .isEmpty();
            assertThat(jobs.direct.queue.jobs().otherType(id, "other", "ship"))
                    .as(id)
                    .isEmpty();
        }
        assertThat(jobs.direct.queue.jobs().otherType("untyped", "k", "ship")).hasValue("");
        assertThat(jobs.direct.queue.jobs().otherType("long", "k", longType)).isEmpty();
    }
}
