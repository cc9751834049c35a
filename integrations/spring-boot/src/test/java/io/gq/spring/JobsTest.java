package io.gq.spring;

import static io.gq.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.RecordInterceptor;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.EnqueueCounts;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobSnoozedException;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.schedule.Schedules.Overlap;
import io.gq.core.ErrorCode;
import io.gq.core.queue.JobFormat;
import io.gq.junit.GqBroker;
import io.gq.spring.JobResultException.Reason;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** One complete application, with a database, Actuator and a tracer, against a broker. */
@Tag("node")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class JobsTest {

    private static GqBroker broker;
    private static ConfigurableApplicationContext context;
    private static JobTemplate jobs;

    record Order(String customerName, LocalDate day) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
    interface Pet {}

    record Cat(String name) implements Pet {}

    abstract static class FirstOf<T> {
        @JobHandler("first")
        String first(List<T> items) {
            return items.get(0).getClass().getSimpleName();
        }

        @JobHandler("first of array")
        String firstOfArray(T[] items) {
            return first(List.of(items));
        }

        @JobHandler("first of wildcard")
        String firstOfWildcard(List<? extends T> items) {
            return first(List.copyOf(items));
        }

        @JobHandler("first of optional")
        String firstOfOptional(Optional<List<? extends T>> items) {
            return firstOfWildcard(items.orElseThrow());
        }
    }

    static class FirstOrder extends FirstOf<Order> {}

    static class Ledger {
        private final JdbcTemplate database;

        Ledger(JdbcTemplate database) {
            this.database = database;
            database.execute("create table ledger(attempt int)");
        }

        @Transactional
        @JobHandler("book")
        public void book(RunningJob job) {
            database.update("insert into ledger values (?)", job.attempt());
            if (job.attempt() == 1) {
                throw new RetryAfterException(Duration.ZERO, "not yet");
            }
        }

        @Transactional(rollbackFor = Exception.class)
        @JobHandler("book slowly")
        public void bookSlowly() throws InterruptedException {
            database.update("insert into ledger values (-1)");
            new CountDownLatch(1).await();
        }
    }

    static class Observer implements RecordInterceptor {
        final Set<String> queues = ConcurrentHashMap.newKeySet();

        @Override
        public Sending onSend(ProducerRecord record) {
            return new Sending(record, (written, failure) -> {});
        }

        @Override
        public Processing onProcess(ConsumedRecord record, String subscriber, int attempt) {
            queues.add(subscriber);
            return failure -> {};
        }
    }

    @EnableAutoConfiguration
    @Import({FirstOrder.class, Ledger.class, Observer.class})
    static class Shop {
        private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

        private final Tracer tracer;
        private final AtomicInteger snoozes = new AtomicInteger();

        Shop(Tracer tracer) {
            this.tracer = tracer;
        }

        @JobHandler("postpone")
        List<Order> postpone(RunningJob job, Order order) {
            return List.of(new Order(order.customerName(), order.day().plusDays(job.attempt())));
        }

        @JobHandler("pets")
        List<Pet> pets(List<Pet> pets) {
            return pets;
        }

        @JobHandler("echo")
        @Nullable
        Object echo(@Nullable Object payload) {
            return payload;
        }

        @JobHandler("")
        int untyped(byte[] payload) {
            return payload.length;
        }

        @JobHandler("fail")
        void fail(String how) throws Exception {
            switch (how) {
                case "permanent" -> throw new PermanentFailureException("no such user");
                case "wrapped" -> throw new CompletionException(new PermanentFailureException("no such user"));
                case "sdk" -> throw JobFailedException.permanent("no such user");
                case "interrupted" -> throw new InterruptedException("of its own");
                case "later" -> throw new RetryAfterException(Duration.ofDays(4_000), "come back later");
                default -> throw new IOException("mail server down", new IllegalStateException("no route"));
            }
        }

        @JobHandler("poll")
        int poll(RunningJob job) {
            if (snoozes.incrementAndGet() < 3) {
                throw new CompletionException(new JobSnoozedException(Duration.ofMillis(1)));
            }
            return job.attempt();
        }

        @JobHandler(value = "tenant", queue = "single")
        @Nullable
        String tenant(String next) {
            String found = TENANT.get();
            TENANT.set(next);
            return found;
        }

        @JobHandler("repeat")
        String repeat(int count) {
            return "x".repeat(count);
        }

        @JobHandler("opaque")
        Object opaque() {
            return new Object();
        }

        @JobHandler(value = "hang", queue = "slow")
        void hang(RunningJob job) throws InterruptedException {
            job.progress("hanging");
            new CountDownLatch(1).await();
        }

        @JobHandler("summary")
        String summary(BatchCounts counts, String title) {
            return title + ": " + counts.completed() + " completed, " + counts.dead() + " dead";
        }

        @JobHandler("active")
        int active() {
            return context.getBean(MeterRegistry.class)
                    .get("gq.job.run.active")
                    .tags("queue", "jobs", "type", "active")
                    .longTaskTimer()
                    .activeTasks();
        }

        @JobHandler("trace")
        String trace() {
            return Objects.requireNonNull(tracer.currentSpan()).context().traceId();
        }
    }

    @BeforeAll
    static void start() {
        broker = GqBroker.start(List.of("groups.shards=1"));
        context = SpringApplication.run(
                Shop.class,
                "--gq.bootstrap=" + broker.bootstrap(),
                "--gq.queues.slow.timeout=200ms",
                "--gq.queues.slow.tags=gpu",
                "--gq.queues.single.concurrency=1",
                "--spring.application.name=shop",
                "--spring.jackson.property-naming-strategy=SNAKE_CASE",
                "--spring.main.banner-mode=off");
        jobs = context.getBean(JobTemplate.class);
    }

    @AfterAll
    static void stop() {
        context.close();
        broker.close();
    }

    private static JobStatus ended(JobHandle job) {
        return await().atMost(PATIENCE)
                .until(
                        () -> job.status().orElseThrow(),
                        status -> status.state().terminal());
    }

    private static JobResultException failureOf(JobHandle job, Reason reason) {
        JobResultException failure = assertThatExceptionOfType(JobResultException.class)
                .isThrownBy(() -> job.await(Order.class, PATIENCE))
                .actual();
        assertThat(failure.reason()).isEqualTo(reason);
        return failure;
    }

    private static double runs(String type, String outcome) {
        return context
                .getBean(MeterRegistry.class)
                .find("gq.job.run")
                .tags("type", type, "outcome", outcome)
                .timers()
                .stream()
                .mapToLong(timer -> timer.count())
                .sum();
    }

    @Test
    void shouldConvertPayloadAndResultWithTheApplicationsMapper() {
        JobHandle job = jobs.enqueue("postpone", new Order("ada", LocalDate.of(2030, 1, 31)));

        assertThat(job.await(new ParameterizedTypeReference<List<Order>>() {}, PATIENCE))
                .containsExactly(new Order("ada", LocalDate.of(2030, 2, 1)));
        JobStatus stored = jobs.operations().inspect(List.of(job.id()), null).get(0);
        assertThat(StandardCharsets.UTF_8.decode(stored.payload().orElseThrow()).toString())
                .isEqualTo("{\"customer_name\":\"ada\",\"day\":\"2030-01-31\"}");
        assertThat(stored.result()).isEqualTo("[{\"customer_name\":\"ada\",\"day\":\"2030-02-01\"}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "first of array", "first of wildcard", "first of optional"})
    void shouldResolveTheTypeVariableOfAnInheritedHandler(String type) {
        assertThat(jobs.enqueue(type, List.of(Map.of("customer_name", "ada"))).await(String.class, PATIENCE))
                .isEqualTo("Order");
    }

    /** The CLI of 0.4.0 stores a string payload without its quotes, and other JSON as it was written. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ada              | "ada"
            "ada"            | "ada"
            12 monkeys       | "12 monkeys"
            12               | 12
            { "to":  "zoë" } | {"to":"zoë"}
            null             | ''
            ''               | ''
            """)
    void shouldGuessTheFormatOfAnUnmarkedPayload(String payload, String result) {
        JobHandle job = jobs.enqueue(NewJob.ofText("cli " + payload, payload)
                .format(JobFormat.UNMARKED)
                .type("echo"));

        assertThat(ended(job))
                .extracting(JobStatus::state, JobStatus::result)
                .containsExactly(JobState.COMPLETED, result);
    }

    @Test
    void shouldKeepTextAStringInPayloadsAndResults() {
        assertThat(jobs.enqueue(NewJob.ofText("postcode", "10115").type("echo")).await(Object.class, PATIENCE))
                .isEqualTo("10115");

        JobTemplate texts = jobs.queue("texts");
        JobHandle job = texts.enqueue("", null);
        try (JobWorker sdk =
                texts.operations().worker().handle(running -> "10115").build()) {
            sdk.runUntilEmpty();
        }
        assertThat(job.await(Object.class, PATIENCE)).isEqualTo("10115");
        assertThat(job.await(int.class, PATIENCE)).isEqualTo(10115);
    }

    @Test
    void shouldRejectAKnownIdWithAnotherType() {
        jobs.enqueue(jobs.newJob("echo", 1, "order-1"));

        assertThatExceptionOfType(JobTypeConflictException.class)
                .isThrownBy(() -> jobs.enqueue(jobs.newJob("repeat", 1, "order-1")));
    }

    @Test
    void shouldSnoozeWithoutUsingAnAttempt() {
        assertThat(jobs.enqueue(jobs.newJob("poll", null).attemptsMax(1)).await(int.class, PATIENCE))
                .isOne();
        assertThat(runs("poll", "snoozed")).isEqualTo(2);
    }

    @Test
    void shouldStartEachAttemptWithoutTheThreadLocalsOfAnother() {
        for (String tenant : List.of("acme", "globex", "initech")) {
            assertThat(jobs.queue("single").enqueue("tenant", tenant).await(String.class, PATIENCE))
                    .isNull();
        }
    }

    @Test
    void shouldPassBytesToTheHandlerOfJobsWithoutAType() {
        assertThat(jobs.enqueue("", new byte[] {-1, -2, 0}).await(int.class, PATIENCE))
                .isEqualTo(3);
    }

    @Test
    void shouldNotRetryAPayloadThatCannotBeRead() {
        JobHandle job = jobs.enqueue("postpone", Map.of("day", "soon"));

        assertThat(failureOf(job, Reason.DEAD)).hasMessageContaining("The payload cannot be read as", "Order", "soon");
        assertThat(ended(job).attempts()).isOne();
    }

    @Test
    void shouldRollBackAFailedAttempt() {
        assertThat(jobs.enqueue("book", null).await(Void.class, PATIENCE)).isNull();

        assertThat(context.getBean(JdbcTemplate.class).queryForList("select attempt from ledger", Integer.class))
                .containsExactly(2);
        assertThat(runs("book", "failed")).isOne();
        assertThat(runs("book", "completed")).isOne();
    }

    @Test
    void shouldRollBackAndLogAnAttemptThatTimesOut(CapturedOutput log) {
        ended(jobs.enqueue(jobs.newJob("book slowly", null, "late")
                .timeout(Duration.ofMillis(500))
                .attemptsMax(1)));
        await().atMost(PATIENCE).until(() -> runs("book slowly", "interrupted") == 1);

        assertThat(context.getBean(JdbcTemplate.class).queryForList("select attempt from ledger", Integer.class))
                .doesNotContain(-1);
        assertThat(log).contains("job timed out queue=jobs type=book slowly job=late attempt=1");
    }

    @Test
    void shouldPassAndReturnAListOfPolymorphicValues() {
        List<Pet> pets = List.of(new Cat("tom"));

        assertThat(jobs.enqueue("pets", pets).await(new ParameterizedTypeReference<List<Pet>>() {}, PATIENCE))
                .isEqualTo(pets);
    }

    @Test
    void shouldTreatAHandlersOwnInterruptedExceptionAsAFailure(CapturedOutput log) {
        JobStatus job =
                ended(jobs.enqueue(jobs.newJob("fail", "interrupted", "own").attemptsMax(1)));

        assertThat(job.history().get(0).cause()).startsWith("InterruptedException: of its own\n\tat ");
        assertThat(log).contains("job failed queue=jobs type=fail job=own attempt=1", "of its own");
    }

    @Test
    void shouldAcceptAnEndlessWait() {
        assertThat(jobs.enqueue(jobs.newJob("echo", 1).delay(Duration.ofSeconds(1)))
                        .await(int.class, ChronoUnit.FOREVER.getDuration()))
                .isOne();
    }

    @Test
    void shouldAcceptEndlessLimitsAndStoreAnInterruptedExceptionInTheSdk(CapturedOutput log) throws Exception {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        try (JobQueue queue = context.getBean(GqClient.class)
                        .jobs("sdk")
                        .within(forever)
                        .create(1);
                JobWorker worker = queue.worker()
                        .timeout(forever)
                        .handle(job -> {
                            throw new InterruptedException("of its own");
                        })
                        .build()) {
            new Thread(worker::run).start();
            queue.enqueueAll(List.of(NewJob.ofText("own", "").attemptsMax(1)));

            assertThat(queue.await("own", forever).orElseThrow().history())
                    .extracting(JobStatus.Attempt::cause)
                    .containsExactly("java.lang.InterruptedException: of its own");
            assertThat(log).contains("queue=sdk type= job=own attempt=1");
            assertThat(worker.drain(forever)).isTrue();
        }
    }

    @Test
    void shouldStoreTheStackTraceOfEachAttempt() {
        JobStatus job = ended(jobs.enqueue(jobs.newJob("fail", "io").attemptsMax(2)));

        assertThat(job.history())
                .hasSize(2)
                .allSatisfy(attempt -> assertThat(attempt.cause())
                        .startsWith("IOException: mail server down\n\tat io.gq.spring.JobsTest$Shop.fail(")
                        .contains("Caused by: IllegalStateException: no route")
                        .doesNotContain("reflect", "io.gq.client"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"permanent", "wrapped", "sdk"})
    void shouldNotRetryAPermanentFailure(String how) {
        JobHandle job = jobs.enqueue("fail", how);

        assertThat(failureOf(job, Reason.DEAD)).hasMessageContaining("no such user");
        assertThat(ended(job).attempts()).isOne();
        assertThat(runs("fail", "rejected")).isPositive();
    }

    @Test
    void shouldRetryAfterTheChosenDelayOfAtMostAYear() {
        JobHandle job = jobs.enqueue("fail", "later");

        JobStatus waiting = await().atMost(PATIENCE)
                .until(
                        () -> job.status().orElseThrow(),
                        status -> status.retryAt().isPresent());
        assertThat(Duration.between(broker.now(), waiting.retryAt().orElseThrow())
                        .toDays())
                .isBetween(364L, 365L);
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(() -> job.await(Void.class, Duration.ofMillis(1)))
                .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
        assertThat(job.cancel()).isTrue();
        failureOf(job, Reason.CANCELLED);
    }

    @Test
    void shouldCompleteAJobWhoseResultCannotBeStored() {
        JobHandle large = jobs.enqueue("repeat", 65_535);
        JobHandle opaque = jobs.enqueue("opaque", null);

        assertThat(jobs.enqueue("repeat", 65_534).await(String.class, PATIENCE)).hasSize(65_534);
        assertThat(failureOf(large, Reason.DROPPED)).hasMessageContaining("larger than 64 KB");
        assertThat(failureOf(opaque, Reason.DROPPED))
                .hasMessageContaining("cannot be written as JSON", "java.lang.Object");
        assertThat(List.of(ended(large), ended(opaque)))
                .allMatch(job -> job.state() == JobState.COMPLETED && job.attempts() == 1);
    }

    @Test
    void shouldReportUnknownJobsAndResultsOfAnotherType() {
        failureOf(jobs.job("never enqueued"), Reason.UNKNOWN);
        failureOf(jobs.enqueue("echo", List.of(1)), Reason.UNREADABLE);
    }

    @Test
    void shouldApplyTheTimeoutAndTagsOfAQueue() {
        JobTemplate slow = jobs.queue("slow");

        JobHandle job = slow.enqueue(slow.newJob("hang", null).tags("gpu").attemptsMax(1));

        assertThat(failureOf(job, Reason.DEAD)).hasMessageContaining("not done within 200 ms");
        assertThat(ended(job).history().get(0).worker()).startsWith("shop-");
        await().atMost(PATIENCE).until(() -> runs("hang", "interrupted") == 1);
    }

    @Test
    void shouldTellJobsWithTheSameIdApartByTheirKeys() {
        JobHandle first = jobs.enqueue(jobs.newJob("echo", 1, "shared").key("ada"));
        JobHandle second = jobs.enqueue(jobs.newJob("echo", 2, "shared"));

        assertThat(first.await(int.class, PATIENCE)).isEqualTo(1);
        assertThat(second.await(int.class, PATIENCE)).isEqualTo(2);
    }

    @Test
    void shouldRecognizeJobsThatAreSentAgain() {
        List<NewJob> many = IntStream.range(0, 10_000)
                .mapToObj(i -> jobs.newJob("unhandled", i))
                .toList();
        JobTemplate bulk = jobs.queue("bulk");

        assertThat(bulk.enqueueAll(many)).isEqualTo(new EnqueueCounts(10_000, 0, 0));
        assertThat(bulk.enqueueAll(many)).isEqualTo(new EnqueueCounts(0, 10_000, 0));
        assertThat(context.getBean(MeterRegistry.class)
                        .get("gq.job.enqueue")
                        .tag("queue", "bulk")
                        .timer()
                        .count())
                .isEqualTo(2);
    }

    @Test
    void shouldRejectAPayloadThatIsTooLarge() {
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(() -> jobs.enqueue("echo", new byte[10 << 20]))
                .satisfies(e -> assertThat(e.code()).isEqualTo(ErrorCode.MESSAGE_TOO_LARGE));
    }

    @Test
    void shouldLoseNoJobWhenManyThreadsCreateTheQueue() {
        List<CompletableFuture<JobHandle>> enqueued = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> jobs.queue("raced").enqueue("unhandled", i), task -> new Thread(task).start()))
                .toList();

        assertThat(enqueued).allSatisfy(job -> assertThat(job.join().status()).isPresent());
        GqClient client = context.getBean(GqClient.class);
        await().atMost(PATIENCE).until(() -> client.queues().depth("raced").ready() == 8);
        assertThat(client.queues().partitionDepths("raced")).hasSize(6);
    }

    @Test
    void shouldRunTheCompletionJobOfABatchOnce() {
        List<NewJob> members =
                List.of(jobs.newJob("echo", 1), jobs.newJob("echo", 2), jobs.newJob("fail", "permanent"));

        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(jobs.enqueueBatch("import", members, jobs.newJob("summary", "Run " + repeat))
                            .await(String.class, PATIENCE))
                    .isEqualTo("Run 0: 2 completed, 1 dead");
        }
        assertThat(failureOf(jobs.enqueue("summary", "no batch"), Reason.DEAD))
                .hasMessageContaining("takes BatchCounts");
    }

    @Test
    void shouldStoreNothingOfABatchWithAnInvalidCompletionJob() {
        NewJob member = jobs.newJob("echo", 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> jobs.enqueueBatch(
                        "keyed", List.of(member), jobs.newJob("summary", "").key("ada")));
        assertThat(jobs.job(member.id()).status()).isEmpty();
    }

    @Test
    void shouldKeepTheLastRunOfAScheduleThatIsSavedAgain() {
        GqClient client = context.getBean(GqClient.class);
        jobs.schedule("yearly", jobs.newJob("echo", "tick"), "0 0 1 1 *", ZoneOffset.UTC, Overlap.SKIP);
        String fired = client.schedules().fire("jobs", "yearly").lastJobId().orElseThrow();

        assertThat(jobs.job(fired).await(String.class, PATIENCE)).isEqualTo("tick");
        assertThat(jobs.schedule("yearly", jobs.newJob("echo", "tock"), Duration.ofDays(300), Overlap.SKIP)
                        .replaced())
                .isTrue();
        assertThat(client.schedules().find("jobs", "yearly").orElseThrow().lastJobId())
                .contains(fired);
        assertThatExceptionOfType(GqException.class)
                .isThrownBy(() ->
                        jobs.schedule("six", jobs.newJob("echo", 1), "0 0 3 * * *", ZoneOffset.UTC, Overlap.ALLOW))
                .withMessageContaining("0 0 3 * * *");
    }

    @Test
    void shouldContinueTheTraceOfTheEnqueue() {
        Tracer tracer = context.getBean(Tracer.class);
        Span request = tracer.nextSpan().start();
        JobHandle job;
        try (Tracer.SpanInScope scope = tracer.withSpan(request)) {
            job = jobs.enqueue("trace", null);
        }

        assertThat(job.await(String.class, PATIENCE))
                .isEqualTo(request.context().traceId());
    }

    @Test
    void shouldCountRunningAttempts() {
        assertThat(jobs.enqueue("active", null).await(int.class, PATIENCE)).isOne();
    }

    @Test
    void shouldGiveAnInterceptorBeanToTheClient() {
        ended(jobs.enqueue("echo", 1));

        assertThat(context.getBean(Observer.class).queues).contains("jobs");
    }

    @Test
    void shouldBeHealthy() {
        HealthIndicator indicator = context.getBean("gqHealthIndicator", HealthIndicator.class);

        assertThat(await().atMost(PATIENCE)
                        .until(indicator::health, health -> health.getStatus().equals(Status.UP))
                        .getDetails())
                .isEqualTo(Map.of("workers", Map.of("jobs", "running", "slow", "running", "single", "running")));
    }
}
