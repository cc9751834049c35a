package io.gq.client.jobs;

import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_REJECT;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_RELEASE;
import static io.gq.proto.v1.SettlementKind.SETTLEMENT_KIND_RETRY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.client.fake.FakeLeases;
import io.gq.client.fake.FakeSteps;
import io.gq.client.queue.NewQueue;
import io.gq.core.ErrorCode;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.Settlement;
import io.gq.proto.v1.SettlementKind;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a worker saves steps when a scripted broker responds late, or with an error. */
@Timeout(60)
class JobStepsTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final FakeCluster cluster = FakeCluster.start(1);
    private final FakeLeases leases = cluster.leases();
    private final FakeSteps steps = cluster.steps();
    private final GqClient client = GqClient.builder()
            .bootstrap(cluster.bootstrap())
            .requestTimeout(LONG)
            .build();
    private final JobQueue jobs = client.jobs("work");
    private final List<String> ran = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> handled = new CompletableFuture<>();

    @BeforeEach
    void createQueue() {
        cluster.featureLevel(5);
        cluster.createTopic("work", 1);
        client.queues().create(NewQueue.builder("work").jobs(true).build());
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private JobWorker start(JobWorker.Builder builder, LeasedRecords.Builder... records) {
        JobWorker worker = builder.build();
        new Thread(worker::run, "worker").start();
        leases.offer(records);
        return worker;
    }

    private JobWorker start(JobHandler handler) {
        return start(jobs.worker().handle(handler), FakeLeases.record(0));
    }

    private String note(String name) {
        ran.add(name);
        return name;
    }

    /** Tries two steps, and ignores whatever they throw. */
    private String stubborn(RunningJob job) {
        for (String name : List.of("a", "b")) {
            try {
                job.step(name, () -> note(name));
            } catch (Throwable e) {
                ran.add(e.getClass().getSimpleName());
            }
        }
        handled.complete("");
        return "done";
    }

    private Settlement settled(SettlementKind kind) {
        return await().atMost(LONG)
                .until(() -> leases.settlements(kind), found -> !found.isEmpty())
                .get(0);
    }

    @Test
    void shouldSendAStepAgainAndReturnTheValueThatWasStoredFirst() throws InterruptedException {
        start(job -> job.step("a", () -> note("a")));

        steps.next().fail(Status.UNAVAILABLE);
        steps.next().reject(ErrorCode.NOT_LEADER);
        steps.next().complete(sent -> "earlier than " + sent);

        assertThat(settled(SETTLEMENT_KIND_ACKNOWLEDGE).getCause()).isEqualTo("earlier than a");
        assertThat(ran).containsExactly("a");
    }

    @Test
    void shouldShareRequestsOfALimitedSizeAmongJobs() throws InterruptedException {
        int count = 20;
        List<Thread> saving = new CopyOnWriteArrayList<>();
        start(
                jobs.worker().concurrency(count).handle(job -> {
                    job.step("a", () -> {
                        saving.add(Thread.currentThread());
                        return "x".repeat(60_000);
                    });
                    return "done";
                }),
                LongStream.range(0, count).mapToObj(FakeLeases::record).toArray(LeasedRecords.Builder[]::new));
        await().atMost(LONG)
                .until(() -> saving.size() == count
                        && saving.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));

        List<Integer> sizes = new ArrayList<>();
        for (int saved = 0; saved < count; saved += sizes.get(sizes.size() - 1)) {
            FakeSteps.Call call = steps.next();
            sizes.add(call.request().getStepsCount());
            call.complete(sent -> "");
        }

        assertThat(sizes).startsWith(1).contains(5).allMatch(size -> size <= 5);
        await().atMost(LONG)
                .until(() -> leases.offsets(SETTLEMENT_KIND_ACKNOWLEDGE).size() == count);
    }

    @Test
    void shouldRunNoFurtherStepAfterTheLeaseIsLost() throws InterruptedException {
        CompletableFuture<JobEvent> failed = new CompletableFuture<>();
        JobWorker worker = start(
                jobs.worker().handle(this::stubborn).on(JobEvent.Kind.FAILED, failed::complete), FakeLeases.record(0));

        steps.next().reject(ErrorCode.LEASE_LOST);

        assertThat(failed.join().job().lost()).isTrue();
        assertThat(worker.drain(LONG)).isTrue();
        worker.close();
        assertThat(ran).containsExactly("a", "AttemptEndedError", "AttemptEndedError");
        assertThat(leases.offsets(SETTLEMENT_KIND_ACKNOWLEDGE)).isEmpty();
    }

    @Test
    void shouldNotStoreAStepAfterItsAttemptHasTimedOut() {
        Semaphore finish = new Semaphore(0);
        start(
                jobs.worker().timeout(Duration.ofMillis(500)).handle(job -> {
                    try {
                        job.step("slow", () -> finish.acquireUninterruptibly());
                    } catch (AttemptEndedError e) {
                        return stubborn(job);
                    }
                    return "stored";
                }),
                FakeLeases.record(0));
        assertThat(settled(SETTLEMENT_KIND_RETRY).getCause()).contains("not done within");

        finish.release();

        handled.join();
        assertThat(ran).containsOnly("AttemptEndedError");
        assertThat(steps.idle()).isTrue();
    }

    @Test
    void shouldFailPermanentlyAtALimitEvenIfTheHandlerCatchesEverything() throws InterruptedException {
        start(this::stubborn);

        steps.next().reject(ErrorCode.STEP_LIMIT_EXCEEDED);

        assertThat(settled(SETTLEMENT_KIND_REJECT).getCause()).contains("step 'a'", "rejected by the test");
        assertThat(ran).doesNotContain("b");
    }

    @Test
    void shouldRetryTheJobWithoutRunningAStepBelowFeatureLevel5() throws InterruptedException {
        cluster.featureLevel(4);

        start(this::stubborn);

        assertThat(settled(SETTLEMENT_KIND_RETRY).getCause()).contains("0.5.0", "feature level 5");
        assertThat(ran).doesNotContain("a", "b");
    }

    @Test
    void shouldApplyTheWorkersLimitToTheAttemptsThatAStepHasReset() throws InterruptedException {
        start(
                jobs.worker().attemptsMax(2).handle(job -> {
                    int before = job.attempt();
                    job.step("a", () -> {});
                    throw new JobFailedException("attempt " + before + " became " + job.attempt());
                }),
                FakeLeases.record(0).setAttempts(1));

        steps.next().complete(sent -> sent);

        assertThat(settled(SETTLEMENT_KIND_RETRY).getCause()).isEqualTo("attempt 2 became 1");
    }

    @Test
    void shouldReleaseAJobThatAShutdownInterruptsWhileItSaves() throws InterruptedException {
        JobWorker worker = start(this::stubborn);
        var unused = steps.next();

        assertThat(worker.drain(Duration.ZERO)).isFalse();

        assertThat(settled(SETTLEMENT_KIND_RELEASE).getFromOffset()).isZero();
    }

    @Test
    void shouldNotBlockAHandlerWhoseClientWasClosed() throws InterruptedException {
        start(this::stubborn);
        var unused = steps.next();

        client.close();

        assertThat(handled).succeedsWithin(LONG);
    }

    @Test
    void shouldRejectDebouncingAndSignalsBelowFeatureLevel5() {
        cluster.featureLevel(4);
        NewJob debounced = NewJob.ofText("a", "").key("k").debounce(Duration.ZERO);

        for (Runnable call :
                List.<Runnable>of(() -> jobs.enqueueAll(List.of(debounced)), () -> jobs.signal("a", "go"))) {
            assertThatExceptionOfType(GqException.class)
                    .isThrownBy(call::run)
                    .withMessageContaining("feature level 5")
                    .matches(e -> e.code() == ErrorCode.UNSUPPORTED_VERSION);
        }
    }
}
