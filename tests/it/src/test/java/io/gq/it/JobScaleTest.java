package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.NewQueue;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Millions of jobs on three brokers with the launcher's default heap. Times and sizes are printed, not asserted. */
@Tag("cluster")
@Tag("long")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class JobScaleTest {

    private static final String QUEUE = "jobs";
    private static final int PARTITIONS = 6;
    private static final Duration WAIT = Duration.ofMinutes(20);

    private final ClusterFixture cluster =
            ClusterFixture.named("job-scale").profile(Profile.SHIPPED).build();

    @TempDir
    Path dir;

    @BeforeEach
    void startBrokers() {
        cluster.brokers()
                .forEach(broker ->
                        broker.launcher(List.of("env", "_JAVA_OPTIONS=-Xms512m -Xmx1g -XX:-UseSerialGC -XX:+UseG1GC")));
        cluster.startAll();
        cluster.awaitReady();
    }

    @AfterEach
    void stopBrokers() {
        cluster.close();
    }

    @Test
    void shouldRunEachJobOnceWhenAFileIsSentTwice() throws Exception {
        int count = 1_000_000;
        AtomicIntegerArray runs = new AtomicIntegerArray(count + 1);
        CompletableFuture<Void> urgentStarted = new CompletableFuture<>();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs(QUEUE).create(PARTITIONS)) {
            assertThat(enqueue(count)).contains(count + " new, 0 known");
            assertThat(enqueue(count)).contains("0 new, " + count + " known");
            cluster.killAll();
            cluster.startAll();
            cluster.awaitReady();

            try (JobWorker worker = start(jobs, job -> {
                int id = Integer.parseInt(job.id());
                runs.incrementAndGet(id);
                if (id == count) {
                    urgentStarted.complete(null);
                }
                return "";
            })) {
                awaitTimed("first job after the restart", 20, () -> runs.get(0) > 0);
                var unused =
                        jobs.submit(NewJob.ofText(Integer.toString(count), "{}").priority(9));
                awaitTimed("urgent job", 20, urgentStarted::isDone);
                awaitTimed("all jobs", 1_000, () -> client.queues().depth(QUEUE).drained());
                assertThat(worker.drain(WAIT)).isTrue();
            }

            assertThat(IntStream.rangeClosed(0, count)
                            .filter(id -> runs.get(id) != 1)
                            .limit(10))
                    .isEmpty();
            assertThat(client.queues().depth(QUEUE).acknowledged()).isEqualTo(count + 1);
        }
    }

    @Test
    void shouldSurviveAnOutageInWhichEveryJobFails() throws Exception {
        int count = 2_000_000;
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs(QUEUE)) {
            NewQueue queue = NewQueue.builder(QUEUE)
                    .jobs(true)
                    .retries(List.of(Duration.ofHours(2)))
                    .build();
            var unused = client.queues().createWithTopic(queue, PARTITIONS);
            assertThat(enqueue(count)).contains(count + " new");

            try (JobWorker worker = start(jobs, job -> {
                throw new JobFailedException(
                        (job.id() + " timed out. ").repeat(50).substring(0, 500));
            })) {
                awaitTimed(
                        "all failures",
                        1_000,
                        () -> client.queues().depth(QUEUE).waiting() == count);
                assertThat(worker.drain(WAIT)).isTrue();
            }
            assertThat(cluster.brokers()).allMatch(FixtureBroker::alive);
            printLiveHeap(cluster.node(1));

            cluster.killAll();
            cluster.startAll();
            cluster.awaitReady();
            assertThat(client.queues().depth(QUEUE).waiting()).isEqualTo(count);
            assertThat(jobs.status("7").orElseThrow().toString()).contains("7 timed out.");
        }
    }

    private String enqueue(int count) throws IOException {
        Path file = dir.resolve("jobs.json");
        Files.write(
                file,
                IntStream.range(0, count)
                        .mapToObj(id -> "{\"id\":\"" + id + "\",\"payload\":{}}")
                        .toList());
        String report = new AdminTool(cluster)
                .gq("jobs", "enqueue", "--queue", QUEUE, "--file", file.toString())
                .err();
        System.out.println(report.strip());
        return report;
    }

    private static JobWorker start(JobQueue jobs, JobHandler handler) {
        JobWorker worker = jobs.worker().handle(handler).build();
        new Thread(worker::run, "jobs").start();
        return worker;
    }

    private static void awaitTimed(String what, int pollMs, Callable<Boolean> condition) {
        long startNs = System.nanoTime();
        await(what).atMost(WAIT).pollInterval(Duration.ofMillis(pollMs)).until(condition);
        System.out.println(what + ": " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) + " ms");
    }

    private static void printLiveHeap(FixtureBroker broker) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(broker.pid()), "GC.class_histogram").start();
        new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.startsWith("Total"))
                .forEach(line -> System.out.println("live objects and bytes: " + line));
    }
}
