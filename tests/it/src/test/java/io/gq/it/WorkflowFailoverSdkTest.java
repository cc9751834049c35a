package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.queue.QueueChanges;
import io.gq.core.queue.JobStep;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A workflow whose worker and leader are killed. */
@Tag("cluster")
@Timeout(600)
@SharedCluster(Profile.PROCESSES)
class WorkflowFailoverSdkTest {

    private static final String QUEUE = "surviving-orders";
    private static final Duration LONG = Duration.ofSeconds(90);

    /**
     * Appends what its steps do to a file that outlives the process.
     *
     * @param duringReserve runs in the second step's function
     */
    record Shop(Path log, Callable<?> duringReserve) {

        /** Runs a worker that hangs in the second step. */
        public static void main(String[] args) {
            Shop shop = new Shop(Path.of(args[1]), () -> {
                new CountDownLatch(1).await();
                return null;
            });
            shop.worker(GqClient.connect(args[0]).jobs(QUEUE)).run();
        }

        JobWorker worker(JobQueue jobs) {
            return jobs.worker()
                    .handle("order", this::order)
                    .handle("pack", RunningJob::payloadText)
                    .build();
        }

        private String order(RunningJob job) throws Exception {
            String charged = job.step("charge", () -> note("charge"));
            job.step("reserve", () -> {
                note("reserve");
                duringReserve.call();
            });
            List<NewJob> items = Stream.of("book", "lamp")
                    .map(item -> NewJob.ofText(item, item).type("pack"))
                    .toList();
            long packed = job.children("pack", items).counts().completed();
            String approver = job.waitFor("approval", Duration.ofHours(1)).orElseThrow();
            job.step("ship", () -> note("ship"));
            return "charged by " + charged + ", packed " + packed + ", approved by " + approver;
        }

        private String note(String step) throws IOException {
            Files.writeString(log, step + "\n", StandardOpenOption.APPEND);
            return Long.toString(ProcessHandle.current().pid());
        }
    }

    @Test
    void shouldResumeAfterItsWorkerAndItsLeadersAreKilled(ClusterFixture cluster, @TempDir Path folder)
            throws Exception {
        Path log = Files.createFile(folder.resolve("steps"));
        Topics topics = new Topics(cluster);
        try (GqClient client = cluster.connect();
                JobQueue jobs = client.jobs(QUEUE).create(1)) {
            var unused = client.queues().alter(QUEUE, new QueueChanges().lease(Duration.ofSeconds(10)));
            jobs.enqueue(NewJob.ofText("order-1", "").type("order")).join();
            long firstWorker = killWorkerInSecondStep(cluster, log);

            // The second step is then saved while its partition has no leader.
            FixtureBroker first = topics.leader(QUEUE, 0);
            CountDownLatch reserving = new CountDownLatch(1);
            CountDownLatch killed = new CountDownLatch(1);
            Shop shop = new Shop(log, () -> {
                reserving.countDown();
                killed.await();
                return null;
            });
            try (JobWorker worker = shop.worker(jobs)) {
                new Thread(worker::run, "jobs").start();
                reserving.await();
                first.kill();
                killed.countDown();
                first.start();
                await().atMost(LONG)
                        .ignoreExceptions()
                        .until(() -> jobs.status("order-1")
                                .flatMap(job -> job.waitingFor())
                                .filter(step -> step.kind() == JobStep.Kind.SIGNAL)
                                .isPresent());
                first.awaitReady();

                FixtureBroker second = topics.leader(QUEUE, 0);
                second.kill();
                second.start();
                jobs.signal("order-1", null, "approval", "ada");

                assertThat(jobs.await("order-1", LONG).orElseThrow().result())
                        .isEqualTo("charged by " + firstWorker + ", packed 2, approved by ada");
                second.awaitReady();
            }
            // The second step runs a third time if a slow election outlasts the lease.
            assertThat(Files.readAllLines(log))
                    .startsWith("charge", "reserve", "reserve")
                    .containsOnlyOnce("charge", "ship");
        }
    }

    /** Returns the id that the worker's process had. */
    private static long killWorkerInSecondStep(ClusterFixture cluster, Path log) throws Exception {
        Process worker = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Shop.class.getName(),
                        cluster.bootstrap(),
                        log.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.resolveSibling("worker.log").toFile())
                .start();
        try {
            await().atMost(LONG).until(() -> Files.readAllLines(log).contains("reserve"));
            return worker.pid();
        } finally {
            worker.destroyForcibly().waitFor();
        }
    }
}
