package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.Children;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobStep;
import io.gq.core.queue.StepValue;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Steps, signals, children and debouncing through the Java SDK. */
@Tag("cluster")
@SharedCluster
class WorkflowSdkTest {

    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration HOUR = Duration.ofHours(1);

    private GqClient client;
    private JobQueue jobs;

    @BeforeEach
    void connect(ClusterFixture cluster) {
        client = cluster.connect();
        jobs = client.jobs("workflows-" + UUID.randomUUID()).create(3);
    }

    @AfterEach
    void close() {
        jobs.close();
        client.close();
    }

    private void start(JobHandler handler) {
        JobWorker worker = jobs.worker()
                .concurrency(32)
                .handle(handler)
                .handle("child", RunningJob::payloadText)
                .build();
        new Thread(worker::run, "jobs").start();
    }

    private static NewJob job(String id) {
        return NewJob.ofText(id, id);
    }

    private void enqueue(NewJob... all) {
        jobs.enqueueAll(List.of(all));
    }

    private JobStatus ended(String id) {
        return jobs.await(id, LONG).orElseThrow();
    }

    private JobStatus waiting(String id, String step) {
        return await().atMost(LONG)
                .until(
                        () -> jobs.status(id).orElseThrow(),
                        job -> job.waitingFor().map(JobStep::describe).equals(Optional.of(step)));
    }

    private static void assertFails(ErrorCode code, Runnable call) {
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(call::run)
                .extracting(GqException::code)
                .isEqualTo(code);
    }

    @Test
    void shouldShowStepsAndEndWaitsOfAJobWithAKey() {
        start(job -> {
            job.step("text", () -> "10115");
            job.step("json", () -> "[1]");
            job.sleep("pause", HOUR);
            return job.waitFor("approval", HOUR).orElseThrow()
                    + job.waitFor("early", HOUR).orElseThrow();
        });
        enqueue(job("a").key("customer"));

        assertThat(waiting("a", "sleep 'pause'").state()).isEqualTo(JobState.SCHEDULED);
        jobs.signal("a", "early");
        assertThat(jobs.runNow("a", null)).isTrue();
        waiting("a", "signal 'approval'");
        assertThat(jobs.runNow("a", null)).isFalse();
        assertFails(ErrorCode.CONFLICT, () -> jobs.signal("a", null, "early", "other"));
        assertFails(ErrorCode.UNKNOWN_RESOURCE, () -> jobs.signal("a", "other", "approval", "007"));
        jobs.signal("a", "customer", "approval", "007");

        assertThat(ended("a").result()).isEqualTo("007true");
        assertThat(jobs.inspect(List.of("a"), null).get(0).steps())
                .extracting(JobStep::name, JobStep::value)
                .containsExactly(
                        tuple("text", new StepValue("10115", true)),
                        tuple("json", new StepValue("[1]", false)),
                        tuple("pause", StepValue.NONE),
                        tuple("early", StepValue.TRUE),
                        tuple("approval", new StepValue("007", true)));
        jobs.signal("a", "customer", "approval", "007");
        assertFails(ErrorCode.CONFLICT, () -> jobs.signal("a", "late"));
        assertFails(ErrorCode.UNKNOWN_RESOURCE, () -> jobs.signal("unknown", "approval"));
    }

    @Test
    void shouldRunConcurrentStepsOfConcurrentJobsOnce() {
        AtomicInteger calls = new AtomicInteger();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            start(job -> {
                List<Callable<String>> steps = IntStream.range(0, 5)
                        .<Callable<String>>mapToObj(i -> () -> job.step("s" + i, () -> {
                            calls.incrementAndGet();
                            return job.id() + ":" + i + " ".repeat(60_000);
                        }))
                        .toList();
                StringBuilder result = new StringBuilder();
                for (Future<String> step : threads.invokeAll(steps)) {
                    result.append(step.get().strip());
                }
                job.sleep("pause", Duration.ofMillis(200));
                return result.toString();
            });
            List<String> ids = IntStream.range(0, 20).mapToObj(i -> "j" + i).toList();
            jobs.enqueueAll(ids.stream().map(WorkflowSdkTest::job).toList());

            for (String id : ids) {
                assertThat(ended(id).result()).isEqualTo("#:0#:1#:2#:3#:4".replace("#", id));
            }
            assertThat(calls).hasValue(100);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void shouldWaitForTenThousandChildrenAndForNone() {
        start(job -> {
            Children none = job.children("none", List.of());
            Children many = job.children(
                    "many",
                    IntStream.range(0, 10_000)
                            .mapToObj(i -> job("part " + i).type("child").key("k" + i % 7))
                            .toList());
            NewJob last = many.jobs().get(9_999);
            return none.counts().total() + ", " + many.counts().completed() + ", "
                    + jobs.status(last.id(), last.key()).orElseThrow().result();
        });
        enqueue(job("a"));

        assertThat(ended("a").result()).isEqualTo("0, 10000, part 9999");
    }

    @Test
    void shouldFailAJobWhoseValuesExceedTheLimit() {
        start(job -> {
            for (int i = 0; i < 17; i++) {
                job.step("s" + i, () -> "x".repeat(65_536));
            }
            return "";
        });
        enqueue(job("a"));

        assertThat(ended("a").state()).isEqualTo(JobState.DEAD);
        assertThat(ended("a").history())
                .singleElement()
                .extracting(JobStatus.Attempt::cause)
                .asString()
                .contains("1048576");
    }

    @Test
    void shouldRunOnlyTheLastJobOfABurstAndReturnItsResultForAll() {
        start(RunningJob::payloadText);
        jobs.enqueueAll(IntStream.range(0, 50)
                .mapToObj(i -> job("edit-" + i).key("page").debounce(HOUR))
                .toList());
        await().atMost(LONG)
                .until(() -> jobs.status("edit-48").orElseThrow().supersededBy().equals("edit-49"));

        assertThat(jobs.status("edit-0").orElseThrow().state()).isEqualTo(JobState.CANCELLED);
        assertFails(ErrorCode.TIMEOUT, () -> jobs.await("edit-0", Duration.ofMillis(100)));
        assertThat(jobs.runNow("edit-49", null)).isTrue();
        assertThat(ended("edit-0").result()).isEqualTo("edit-49");
        assertThat(jobs.list(JobState.COMPLETED, 50)).hasSize(1);
        assertThat(jobs.inspect(List.of("edit-49"), null)
                        .get(0)
                        .options()
                        .debounce()
                        .waitMs())
                .isEqualTo(HOUR.toMillis());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.schedule("hourly", job("a").key("page").debounce(HOUR), HOUR));
    }

    @Test
    void shouldEndDebouncingAtTheMaximumOfTheSeries() {
        CompletableFuture<String> ran = new CompletableFuture<>();
        start(job -> Boolean.toString(ran.complete(job.id())));
        AtomicInteger triggers = new AtomicInteger();

        // The triggers never pause for as long as the wait.
        await().atMost(LONG).until(() -> {
            enqueue(job("edit-" + triggers.getAndIncrement())
                    .key("page")
                    .debounce(Duration.ofSeconds(2), Duration.ofSeconds(3)));
            return ran.isDone();
        });

        assertThat(ended("edit-0").id()).isEqualTo(ran.join());
    }

    @Test
    void shouldRunTheLastTriggerAfterTheJobThatHasStarted() throws InterruptedException {
        BlockingQueue<String> log = new LinkedBlockingQueue<>();
        Semaphore finish = new Semaphore(0);
        start(job -> {
            log.add("start " + job.id());
            if (job.id().equals("1")) {
                finish.acquire();
            }
            log.add("end " + job.id());
            return job.id();
        });
        enqueue(job("1").key("page").debounce(Duration.ZERO));
        assertThat(log.take()).isEqualTo("start 1");
        enqueue(job("2").key("page").debounce(Duration.ZERO));
        enqueue(job("3").key("page").debounce(Duration.ZERO));
        await().atMost(LONG).until(() -> jobs.status("2").orElseThrow().state() == JobState.CANCELLED);

        finish.release();

        assertThat(ended("2").result()).isEqualTo("3");
        assertThat(ended("1").result()).isEqualTo("1");
        assertThat(log).containsExactly("end 1", "start 3", "end 3");
    }
}
