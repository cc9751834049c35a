package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.NewQueue;
import io.gq.client.queue.QueueChanges;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueRecord;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Workers whose handlers are slow, hang or crash. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobWorkersTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private static JobWorker start(JobWorker.Builder builder) {
        JobWorker worker = builder.build();
        new Thread(worker::run, "jobs").start();
        return worker;
    }

    private static NewJob job(String id) {
        return NewJob.ofText(id, "");
    }

    private static JobStatus ended(JobQueue jobs, String id) {
        return jobs.await(id, LONG).orElseThrow();
    }

    @Test
    void shouldWaitForItsQueueAndSurviveErrorsAndHungHandlers(ClusterFixture cluster) throws Exception {
        Semaphore never = new Semaphore(0);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("unruly");
                JobWorker worker =
                        start(jobs.worker().concurrency(1).attemptsMax(1).handle(job -> {
                            if (job.id().equals("error")) {
                                throw new StackOverflowError();
                            }
                            if (job.id().equals("hung")) {
                                never.acquireUninterruptibly();
                            }
                            return "ok";
                        }))) {
            jobs.create(1).enqueueAll(List.of(job("error"), job("hung").timeout(Duration.ofMillis(200)), job("sound")));

            assertThat(ended(jobs, "sound").result()).isEqualTo("ok");
            assertThat(ended(jobs, "error").history())
                    .extracting(JobStatus.Attempt::cause)
                    .containsExactly("java.lang.StackOverflowError");
            assertThat(ended(jobs, "hung").state()).isEqualTo(JobState.DEAD);
            assertThat(worker.drain(LONG)).isTrue();
        } finally {
            never.release();
        }
    }

    @Test
    void shouldNeitherStartCancelledPrefetchedJobsNorWithholdOthers(ClusterFixture cluster) throws Exception {
        BlockingQueue<String> started = new LinkedBlockingQueue<>();
        Semaphore finish = new Semaphore(0);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("prefetched").create(1)) {
            jobs.enqueueAll(List.of(job("first"), job("cancelled"), job("slow"), job("waiting")));
            try (JobWorker busy = start(jobs.worker().concurrency(1).prefetch(4).handle(job -> {
                started.add(job.id());
                finish.acquire();
                return "busy";
            }))) {
                assertThat(started.take()).isEqualTo("first");
                assertThat(jobs.cancel("cancelled")).isTrue();
                finish.release();
                assertThat(started.take()).isEqualTo("slow");

                try (JobWorker idle = start(jobs.worker().prefetch(0).handle(job -> "idle"))) {
                    assertThat(ended(jobs, "waiting").result()).isEqualTo("idle");
                }
                assertThat(busy.drain(Duration.ZERO)).isFalse();
            }
        }
    }

    @Test
    void shouldReceiveOnlyItsTypesAndStartUrgentJobsFirst(ClusterFixture cluster) throws Exception {
        List<String> order = Collections.synchronizedList(new ArrayList<>());
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("typed").create(1)) {
            jobs.enqueueAll(IntStream.range(0, 2_000)
                    .mapToObj(i -> job("video-" + i).type("video"))
                    .toList());
            assertThat(jobs.submitAll(List.of(
                            job("video-0").type("video"),
                            job("urgent").priority(9),
                            job("mail").type("mail"))))
                    .isEqualTo(new EnqueueCounts(2, 1, 0));
            try (QueueConsumer mail =
                    client.queueConsumer("typed").types(List.of("mail")).build()) {
                QueueRecord first = mail.poll(LONG, 1).get(0);
                assertThat(first.keyText()).isEqualTo("mail");
                mail.acknowledge(first).join();
            }
            try (JobWorker worker = jobs.worker()
                    .concurrency(1)
                    .handle(job -> {
                        order.add(job.id());
                        return null;
                    })
                    .build()) {
                worker.runUntilEmpty();
            }
            assertThat(order).hasSize(2_001).startsWith("urgent");
        }
    }

    @Test
    void shouldFollowAnAlteredLeaseAndEndABackoffEarly(ClusterFixture cluster) throws Exception {
        CountDownLatch interrupted = new CountDownLatch(1);
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("altered")) {
            client.queues()
                    .createWithTopic(
                            NewQueue.builder("altered")
                                    .jobs(true)
                                    .lease(Duration.ofHours(1))
                                    .retries(List.of(Duration.ofHours(1)))
                                    .build(),
                            1);
            try (JobWorker worker = start(jobs.worker().handle(job -> {
                if (job.attempt() == 1) {
                    throw new JobFailedException("not yet");
                }
                job.progress("running");
                try {
                    new CountDownLatch(1).await();
                } finally {
                    interrupted.countDown();
                }
                return null;
            }))) {
                jobs.enqueue(job("report")).join();
                await().atMost(LONG)
                        .until(() ->
                                jobs.status("report").orElseThrow().retryAt().isPresent());
                client.queues().alter("altered", new QueueChanges().lease(Duration.ofSeconds(2)));
                assertThat(jobs.runNow("report", null)).isTrue();
                await().atMost(LONG)
                        .until(() ->
                                jobs.status("report").orElseThrow().progress().equals("running"));

                // The worker learns of this from its next renewal, which the old lease would put off for 15 minutes.
                assertThat(jobs.cancel("report")).isTrue();
                assertThat(interrupted.await(LONG.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
        }
    }

    @Test
    void shouldDeadLetterOnlyThePoisonJobAndKillItsPrograms(ClusterFixture cluster, @TempDir Path folder)
            throws Exception {
        JobCli cli = new JobCli(cluster, folder, "poisoned");
        cli.admin("create-queue poisoned --jobs --partitions 1 --lease 2s --max-attempts 1 --retry 1ms");
        cli.enqueued("{'id':'poison','priority':1} {'id':'sound'}", "");
        for (int crashes = 0; !cli.ok("status poison").contains("poison: dead"); crashes++) {
            assertThat(crashes)
                    .as("one crash to become a suspect, and one per attempt")
                    .isLessThan(2);
            crashWorker(cluster, folder.resolve("pid-" + crashes));
            await().atMost(LONG).until(() -> cli.counts().contains("in_flight:0,"));
        }
        cli.ok("run --until-empty --exec true");
        assertThat(cli.ok("status sound")).contains("completed, attempt 1");
    }

    /** Starts a worker process, and kills it as soon as it runs the poison job. */
    private static void crashWorker(ClusterFixture cluster, Path pidFile) throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "io.gq.cli.Gq");
        command.command().addAll(List.of("jobs run --queue poisoned --workers 1 --prefetch 2".split(" ")));
        command.command()
                .addAll(List.of(
                        "--bootstrap",
                        cluster.bootstrap(),
                        "--exec",
                        "test $GQ_JOB_ID = sound || { sleep 120 & echo $! > \"$PID_FILE\"; wait; }"));
        command.environment().put("PID_FILE", pidFile.toString());
        Process worker = command.redirectErrorStream(true)
                .redirectOutput(pidFile.resolveSibling("worker.log").toFile())
                .start();
        ProcessHandle program;
        try {
            await().atMost(LONG).until(() -> Files.exists(pidFile) && Files.size(pidFile) > 0);
            program = ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()))
                    .orElseThrow();
        } finally {
            worker.destroyForcibly().waitFor();
        }
        await().atMost(LONG).until(() -> program.info().command().isEmpty());
    }
}
