package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gq.client.GqClient;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.core.queue.JobFormat;
import io.gq.core.queue.JobOptions;
import io.gq.core.queue.JobResult;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The marks of the SDK's payloads and results, a job's options, and known ids with another type. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobFormatsTest {

    private static List<JobStatus> run(JobQueue jobs, List<NewJob> all, JobHandler handler) {
        jobs.enqueueAll(all);
        try (JobWorker worker = jobs.worker().handle(handler).build()) {
            worker.runUntilEmpty();
        }
        return jobs.inspect(all.stream().map(NewJob::id).toList(), null);
    }

    @Test
    void shouldDeliverTheFormatOfAPayload(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("payload-formats").create(1)) {
            List<NewJob> all = List.of(
                    NewJob.ofText("text", "10115"),
                    NewJob.ofText("object", "{}"),
                    NewJob.ofText("forced", "{}").format(JobFormat.TEXT),
                    NewJob.ofJson("json", "10115"),
                    NewJob.ofBytes("bytes", new byte[0]),
                    NewJob.of("plain", new byte[] {'1'}));

            assertThat(run(jobs, all, job -> job.format().name()))
                    .allSatisfy(job -> assertThat(job.format().name()).isEqualTo(job.result()))
                    .extracting(JobStatus::result)
                    .containsExactly("TEXT", "UNMARKED", "TEXT", "JSON", "BYTES", "UNMARKED");
        }
    }

    @Test
    void shouldStoreTheFormatOfAResultOrWhyItWasDropped(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("result-formats").create(1)) {
            List<NewJob> all = List.of(
                    NewJob.ofText("text", "1"),
                    NewJob.ofText("json", "1"),
                    NewJob.ofText("array", "[1]"),
                    NewJob.ofText("dropped", "1"),
                    NewJob.ofText("large", " ".repeat(70_000)));

            List<JobStatus> ended = run(jobs, all, job -> {
                switch (job.id()) {
                    case "json" -> job.resultFormat(JobFormat.JSON);
                    case "dropped" -> job.dropResult("it is secret");
                    default -> {}
                }
                return job.payloadText();
            });

            assertThat(ended)
                    .allMatch(job -> job.state() == JobState.COMPLETED)
                    .extracting(JobStatus::resultFormat, JobStatus::resultDropped, JobStatus::droppedReason)
                    .containsExactly(
                            tuple(JobFormat.TEXT, false, ""),
                            tuple(JobFormat.UNMARKED, false, ""),
                            tuple(JobFormat.UNMARKED, false, ""),
                            tuple(JobFormat.UNMARKED, true, "it is secret"),
                            tuple(JobFormat.UNMARKED, true, JobResult.TOO_LARGE));
        }
    }

    @Test
    void shouldShowTheOptionsOfAJob(ClusterFixture cluster) {
        Duration second = Duration.ofSeconds(1);
        Duration hour = Duration.ofHours(1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("job-options").create(1)) {
            jobs.enqueueAll(List.of(NewJob.ofJson("all", "1")
                    .backoff(second, hour)
                    .timeToLive(hour)
                    .tags("gpu")
                    .header("tenant", "acme")
                    .timeout(second)
                    .attemptsMax(3)));

            assertThat(jobs.inspect(List.of("all"), null).get(0).options())
                    .isEqualTo(new JobOptions(
                            JobFormat.JSON,
                            List.of("gpu"),
                            Map.of("tenant", "acme"),
                            second,
                            OptionalInt.of(3),
                            List.of(second, hour),
                            hour));
        }
    }

    @Test
    void shouldRejectAKnownIdWithAnotherTypeAndEnqueueTheOtherJobs(ClusterFixture cluster) {
        NewJob charge = NewJob.ofText("order-1", "").type("charge");
        NewJob ship = charge.type("ship");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("conflicts").create(2)) {
            jobs.enqueueAll(List.of(charge));

            assertThatExceptionOfType(JobTypeConflictException.class)
                    .isThrownBy(() -> jobs.submitAll(List.of(ship, ship.id("order-2"), ship.key("other"))))
                    .extracting(
                            JobTypeConflictException::id,
                            JobTypeConflictException::type,
                            JobTypeConflictException::knownType)
                    .containsExactly("order-1", "ship", "charge");
            assertThat(jobs.list(null, 10)).hasSize(3);
            assertThatThrownBy(() -> jobs.enqueue(ship).join()).hasCauseInstanceOf(JobTypeConflictException.class);
            assertThatThrownBy(() -> jobs.replace(charge.type("")).join())
                    .hasCauseInstanceOf(JobTypeConflictException.class);
        }
    }

    @Test
    void shouldRejectSealingABatchAgainWithAnotherType(ClusterFixture cluster) {
        NewJob report = NewJob.ofText("ignored", "").type("report");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("seal-conflicts").create(2)) {
            assertThat(jobs.seal("may", report)).isEqualTo(EnqueueResult.NEW);
            assertThat(jobs.seal("may", report)).isEqualTo(EnqueueResult.KNOWN);

            assertThatExceptionOfType(JobTypeConflictException.class)
                    .isThrownBy(() -> jobs.seal("may", report.type("mail")))
                    .extracting(JobTypeConflictException::id, JobTypeConflictException::knownType)
                    .containsExactly("may@completion", "report");
        }
    }

    @Test
    void shouldCheckKnownJobsWhoseKeysExceedOneRequest(ClusterFixture cluster) {
        List<NewJob> all = IntStream.range(0, 300)
                .mapToObj(i -> NewJob.ofText("job-" + i, "").key("k".repeat(100_000)))
                .toList();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("long-keys").create(1)) {
            jobs.enqueueAll(all);

            assertThat(jobs.submitAll(all).known()).isEqualTo(300);
        }
    }

    @Test
    void shouldNameEachConflictAmongManyKnownJobs(ClusterFixture cluster) {
        List<NewJob> all = new ArrayList<>();
        IntStream.range(0, 1_500).forEach(i -> {
            all.add(NewJob.ofText("plain-" + i, ""));
            all.add(NewJob.ofText("shared", "").key("key-" + i).type("type-" + i));
            all.add(NewJob.ofText("keyed-" + i, "").key("customer"));
        });
        all.add(NewJob.ofText("long", "").key("k".repeat(300)).type("t".repeat(300)));
        List<NewJob> changed = IntStream.range(0, all.size())
                .filter(i -> i % 100 == 0)
                .mapToObj(i -> all.get(i).type("other"))
                .toList();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("many-conflicts").create(1)) {
            jobs.enqueueAll(all);
            all.addAll(changed);
            List<JobTypeConflictException> conflicts = new ArrayList<>();

            assertThat(jobs.submitAll(all, conflicts::add)).isEqualTo(new EnqueueCounts(0, 4_501, 0));
            assertThat(conflicts)
                    .extracting(JobTypeConflictException::id)
                    .containsExactlyElementsOf(changed.stream().map(NewJob::id).toList());
        }
    }
}
