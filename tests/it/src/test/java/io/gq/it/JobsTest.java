package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs on a running cluster, by the SDK and by {@code gq jobs}. */
@Tag("cluster")
@SharedCluster
class JobsTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private static Thread start(JobWorker worker) {
        Thread thread = new Thread(worker::run, "jobs");
        thread.start();
        return thread;
    }

    /** A worker learns of a cancellation, and reports progress, when it renews its leases after a third of their time. */
    private static JobQueue createWithShortLease(GqClient client, String name, int partitions, QueueLimits limits) {
        NewQueue queue = NewQueue.builder(name)
                .jobs(true)
                .limits(limits)
                .lease(Duration.ofSeconds(9))
                .build();
        client.queues().createWithTopic(queue, partitions);
        return client.jobs(name);
    }

    private static JobState state(JobQueue jobs, String id) {
        return jobs.status(id).map(JobStatus::state).orElseThrow();
    }

    @Test
    void shouldRejectAJobQueueOnATopicWithoutDeduplication(ClusterFixture cluster) {
        new Topics(cluster).create("repeating", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            assertThatThrownBy(() -> client.queues()
                            .create(NewQueue.builder("repeating").jobs(true).build()))
                    .hasMessageContaining("deduplication_enabled=true");
        }
    }

    @Test
    void shouldRejectARecurringJobInAPlainQueue(ClusterFixture cluster) {
        AdminTool tool = new AdminTool(cluster);
        var unused = tool.run("create-queue", "not-for-jobs", "--partitions", "1");

        assertThat(tool.gq("schedule", "create", "not-for-jobs", "--job-id", "cleanup", "--every", "1h")
                        .err())
                .contains("not-for-jobs is not a job queue");
    }

    @Test
    void shouldDoEachJobOnceHoweverOftenItIsEnqueued(ClusterFixture cluster) throws Exception {
        Map<String, Integer> done = new ConcurrentHashMap<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("sums").create(3)) {
            List<NewJob> all = IntStream.range(0, 500)
                    .mapToObj(i -> NewJob.ofText("job " + i, Integer.toString(i)))
                    .toList();
            jobs.enqueueAll(all);
            try (JobWorker worker = jobs.worker()
                    .handle(job -> {
                        done.merge(job.id(), 1, Integer::sum);
                        return 2 * Integer.parseInt(job.payloadText()) + " ".repeat(3_000);
                    })
                    .build()) {
                Thread thread = start(worker);
                jobs.enqueueAll(all);
                await().atMost(LONG).until(() -> client.queues().depth("sums").acknowledged() >= 500);
                assertThat(worker.drain(LONG)).isTrue();
                thread.join();
            }
            assertThat(done).hasSize(500).values().containsOnly(1);
            JobStatus status = jobs.status("job 7").orElseThrow();
            assertThat(status.state()).isEqualTo(JobState.COMPLETED);
            assertThat(status.result()).startsWith("14 ").hasSizeGreaterThan(3_000);
            assertThat(jobs.status("job 500")).isEmpty();
        }
    }

    @Test
    void shouldCountALostAttemptOfAJobOnceAndRefuseItsLateCompletion(ClusterFixture cluster) {
        new Topics(cluster).create("leased", 1, 3, Map.of("deduplication_enabled", "true"));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("leased")) {
            client.queues()
                    .create(new NewQueue(
                            "leased",
                            "leased",
                            true,
                            Duration.ofMinutes(1),
                            5,
                            Duration.ofMillis(1),
                            Duration.ofMillis(1),
                            ""));
            jobs.enqueue(NewJob.ofText("report", "")).join();
            try (QueueConsumer slow = client.queueConsumer("leased").build();
                    QueueConsumer other = client.queueConsumer("leased").build()) {
                QueueRecord first = slow.poll(LONG, 1).get(0);
                slow.extend(first, Duration.ofMillis(1)).join();
                QueueRecord second = other.poll(LONG, 1).get(0);
                assertThat(jobs.status("report").orElseThrow().attempts()).isEqualTo(2);
                assertThat(slow.acknowledge(first, "late"))
                        .failsWithin(LONG)
                        .withThrowableOfType(ExecutionException.class)
                        .withMessageContaining(ErrorCode.LEASE_LOST.name());
                other.acknowledge(second, "in time").join();
            }
            JobStatus job = jobs.status("report").orElseThrow();
            assertThat(job.state()).isEqualTo(JobState.COMPLETED);
            assertThat(job.attempts()).isEqualTo(2);
            assertThat(job.result()).isEqualTo("in time");
        }
    }

    @Test
    void shouldEndAJobThatIsCancelledOrTakesTooLong(ClusterFixture cluster) throws Exception {
        CountDownLatch began = new CountDownLatch(1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = createWithShortLease(client, "naps", 1, QueueLimits.NONE);
                JobWorker worker = jobs.worker()
                        .handle("nap", job -> {
                            began.countDown();
                            new CountDownLatch(1).await();
                            return "";
                        })
                        .build()) {
            jobs.enqueueAll(List.of(
                    NewJob.ofText("slow", "")
                            .type("nap")
                            .timeout(Duration.ofMillis(200))
                            .attemptsMax(1),
                    NewJob.ofText("unwanted", "").type("nap"),
                    NewJob.ofText("later", "").delay(Duration.ofHours(1)),
                    NewJob.ofText("never", "").type("unknown").priority(9)));
            assertThat(jobs.cancel("later")).isTrue();
            assertThat(state(jobs, "later")).isEqualTo(JobState.CANCELLED);
            Thread thread = start(worker);
            began.await();
            await().atMost(LONG).until(() -> state(jobs, "slow") == JobState.DEAD);
            assertThat(jobs.status("slow").orElseThrow().history())
                    .singleElement()
                    .satisfies(attempt -> assertThat(attempt.cause()).isEqualTo("not done within 200 ms"));

            assertThat(state(jobs, "unwanted")).isEqualTo(JobState.IN_FLIGHT);
            assertThat(jobs.cancel("unwanted")).isTrue();
            assertThat(jobs.cancel("never")).as("no worker knows its type").isTrue();
            assertThat(jobs.cancel("slow")).as("it has ended").isFalse();
            assertThat(worker.drain(LONG)).as("the handler was interrupted").isTrue();
            thread.join();
            assertThat(jobs.list(JobState.CANCELLED, 10))
                    .extracting(JobStatus::id)
                    .containsExactlyInAnyOrder("unwanted", "never", "later");
        }
    }

    @Test
    void shouldLetOneCustomerHoldUpNobodyElse(ClusterFixture cluster) throws Exception {
        Map<String, Integer> running = new ConcurrentHashMap<>();
        Map<String, Integer> most = new ConcurrentHashMap<>();
        CountDownLatch enough = new CountDownLatch(1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = createWithShortLease(client, "mails", 2, QueueLimits.ofKeys(2));
                JobWorker worker = jobs.worker()
                        .tags(List.of("eu"))
                        .handle(job -> {
                            String customer = job.payloadText();
                            most.merge(customer, running.merge(customer, 1, Integer::sum), Math::max);
                            if (customer.equals("big")) {
                                job.progress("half");
                                enough.await();
                            }
                            running.merge(customer, -1, Integer::sum);
                            return null;
                        })
                        .build()) {
            List<NewJob> all = new ArrayList<>();
            IntStream.range(0, 200)
                    .forEach(i -> all.add(NewJob.ofText("b" + i, "big").key("big")));
            IntStream.range(0, 20)
                    .forEach(i -> all.add(NewJob.ofText("s" + i, "small").key("small")));
            all.add(NewJob.ofText("far", "us").tags("us"));
            jobs.enqueueAll(all);
            Thread thread = start(worker);
            await().atMost(LONG)
                    .until(() -> IntStream.range(0, 20).allMatch(i -> state(jobs, "s" + i) == JobState.COMPLETED));
            await().atMost(LONG)
                    .until(() -> jobs.list(JobState.IN_FLIGHT, 10).stream()
                            .anyMatch(job -> job.progress().equals("half")));
            assertThat(jobs.list(JobState.IN_FLIGHT, 10)).hasSize(2);
            assertThat(state(jobs, "far")).as("no worker has its tag").isEqualTo(JobState.PENDING);
            enough.countDown();
            await().atMost(LONG).until(() -> client.queues().depth("mails").acknowledged() >= 220);
            assertThat(worker.drain(LONG)).isTrue();
            thread.join();
            assertThat(most).containsEntry("big", 2);
            assertThatThrownBy(() -> client.admin().addPartitions("mails", 4))
                    .hasMessageContaining("knows its jobs by their ids");
        }
    }

    @Test
    void shouldRunProgramsForTheJobsOfAFile(ClusterFixture cluster, @TempDir Path folder) throws IOException {
        AdminTool tool = new AdminTool(cluster);
        Path file = folder.resolve("jobs.json");
        Files.writeString(
                file,
                "[{\"id\": \"good\", \"payload\": \"hello\"},\n {\"id\": \"bad\", \"max_retry\": 0, \"priority\": 1}]");
        for (int i = 0; i < 2; i++) {
            assertThat(tool.gq("jobs", "enqueue", "--queue", "programs", "--file", file.toString())
                            .err())
                    .contains(i == 0 ? "2 new, 0 known" : "0 new, 2 known");
        }
        assertThat(tool.gq(
                                "jobs",
                                "run",
                                "--queue",
                                "programs",
                                "--workers",
                                "1",
                                "--max",
                                "2",
                                "--exec",
                                "cat; test $GQ_JOB_ID = good")
                        .out())
                .contains("good  completed")
                .contains("bad  failed");
        assertThat(tool.gq("jobs", "status", "--queue", "programs", "good").out())
                .contains("job good: completed, attempt 1", "hello");
        assertThat(tool.gq("jobs", "list", "--queue", "programs", "--state", "dead")
                        .out())
                .contains("bad", "exit code 1");
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(tool.gq("jobs", "retry", "--queue", "programs", "bad")
                                .err())
                        .contains("retried: 1"));
        assertThat(tool.gq("jobs", "status", "--queue", "programs", "bad").out())
                .contains("job bad: pending");
        assertThat(tool.gq("jobs", "status", "--queue", "programs", "-o", "json", "bad", "good")
                        .out()
                        .lines())
                .satisfiesExactly(
                        bad -> assertThat(bad).contains("\"id\":\"bad\""),
                        good -> assertThat(good).contains("\"id\":\"good\""));
    }
}
