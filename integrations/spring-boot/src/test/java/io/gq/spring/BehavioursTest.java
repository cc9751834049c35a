package io.gq.spring;

import static io.gq.spring.Applications.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobFailedException;
import io.gq.client.jobs.JobHandlers;
import io.gq.client.jobs.JobOperations;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobSnoozedException;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobTypeConflictException;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.jobs.RunningJob;
import io.gq.client.jobs.testing.InMemoryJobQueue;
import io.gq.client.queue.QueueChanges;
import io.gq.core.queue.JobFormat;
import io.gq.junit.GqBroker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** The rows of integrations/behaviours.json, which all libraries share, for the SDK and for the starter. */
@Tag("node")
@Timeout(120)
class BehavioursTest {

    private static final String SDK = "sdk";
    private static final String SPRING = "spring";
    private static final Duration SOON = Duration.ofMillis(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, Script> SCRIPTS = new ConcurrentHashMap<>();
    private static final Map<String, WorkflowProgram> PROGRAMS = new ConcurrentHashMap<>();

    private static GqBroker broker;
    private static GqClient client;
    private static JobWorker worker;
    private static ConfigurableApplicationContext context;

    /** What one job has yet to do, and what has happened to it. */
    private record Script(Queue<String> steps, CountDownLatch calls, List<String> events) {}

    static class Workflows {
        private final JobTemplate jobs;

        Workflows(JobTemplate jobs) {
            this.jobs = jobs;
        }

        @JobHandler("workflow")
        String run(RunningJob job, Steps steps) throws Exception {
            return PROGRAMS.get(job.id()).run(new WorkflowProgram.Spring(job.id(), steps, jobs));
        }

        @JobHandler(WorkflowProgram.CHILD)
        void child(String ending) {
            if (ending.equals("permanent")) {
                throw new PermanentFailureException("out of stock");
            }
        }

        @EventListener
        void on(JobEvent event) {
            note(event);
        }
    }

    @EnableAutoConfiguration
    @Import(Workflows.class)
    static class Application {

        @JobHandler("t")
        Object handle(RunningJob job) throws Exception {
            return step(job, SPRING);
        }

        @JobHandler("describe")
        String describe(Object payload) throws IOException {
            if (payload instanceof byte[] bytes) {
                return "bytes " + new String(bytes, UTF_8);
            }
            return payload instanceof String ? "text " + payload : "json " + JSON.writeValueAsString(payload);
        }

        @JobHandler("forward")
        String forward(Object payload, RunningJob job) throws IOException {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            var unused = jobs.enqueue(jobs.newJob("describe", payload, job.id() + "-copy"));
            return describe(payload);
        }
    }

    @BeforeAll
    static void start() {
        broker = GqBroker.start(List.of("groups.shards=1"));
        context = SpringApplication.run(
                Application.class,
                "--gq.bootstrap=" + broker.bootstrap(),
                "--gq.queue=" + SPRING,
                "--spring.main.banner-mode=off");
        client = context.getBean(GqClient.class);
        for (String name : List.of(SDK, SPRING)) {
            client.jobs(name).create(6).close();
            var unused = client.queues()
                    .alter(name, new QueueChanges().retryFirst(HOUR).retryMax(HOUR));
        }
        JobHandlers handlers = sdkWorkflows(client.jobs(SDK))
                .handle("t", job -> (String) step(job, SDK))
                .handle("describe", BehavioursTest::describe)
                .handle("forward", job -> {
                    submit(
                            SDK,
                            stored(job.id() + "-copy", job.format(), job.payloadText())
                                    .type("describe"));
                    return describe(job);
                });
        worker = client.jobs(SDK).worker().handlers(handlers).build();
        new Thread(worker::run, "sdk-worker").start();
    }

    private static JobHandlers sdkWorkflows(JobOperations queue) {
        JobHandlers handlers = JobHandlers.NONE
                .handle("workflow", job -> PROGRAMS.get(job.id()).run(new WorkflowProgram.Sdk(job, queue)))
                .handle(WorkflowProgram.CHILD, job -> {
                    if (job.payloadText().equals("permanent")) {
                        throw JobFailedException.permanent("out of stock");
                    }
                    return null;
                });
        for (JobEvent.Kind kind : JobEvent.Kind.values()) {
            handlers = handlers.on(kind, BehavioursTest::note);
        }
        return handlers;
    }

    @AfterAll
    static void stop() {
        worker.close();
        context.close();
        broker.close();
    }

    private static Object step(RunningJob job, String library) throws Exception {
        Script script = SCRIPTS.get(job.id());
        boolean sdk = library.equals(SDK);
        String cause = "out of stock";
        try {
            return switch (script.steps().remove()) {
                case "return" -> "10115";
                case "large" -> "x".repeat(70_000);
                case "unencodable" -> sdk ? "\ud800" : new Object();
                case "fail" -> throw new IllegalStateException(cause);
                case "permanent" ->
                    throw sdk ? JobFailedException.permanent(cause) : new PermanentFailureException(cause);
                case "retry" ->
                    throw sdk ? JobFailedException.retryAfter(SOON, cause) : new RetryAfterException(SOON, cause);
                case "snooze" -> throw new JobSnoozedException(SOON);
                case "cancel" -> {
                    try (JobQueue queue = client.jobs(library)) {
                        assertThat(queue.cancel(job.id())).isTrue();
                    }
                    yield hang(job);
                }
                default -> hang(job);
            };
        } finally {
            script.calls().countDown();
        }
    }

    /** The response to the progress report notifies the worker of a cancellation. */
    private static Object hang(RunningJob job) throws InterruptedException {
        job.progress("waiting");
        new CountDownLatch(1).await();
        return "not interrupted";
    }

    private static void note(JobEvent event) {
        Script script = SCRIPTS.get(event.job().id());
        if (script != null) {
            script.events().add(label(event.kind()));
        }
        WorkflowProgram program = PROGRAMS.get(event.job().id());
        if (program != null && event.kind() != JobEvent.Kind.STARTED) {
            program.events.add(label(event.kind()));
        }
    }

    private static String describe(RunningJob job) {
        return job.format().label() + " " + job.payloadText();
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static NewJob stored(String id, JobFormat format, String data) {
        return NewJob.of(id, data.getBytes(UTF_8)).format(format);
    }

    private static void submit(String library, NewJob job) {
        if (library.equals(SPRING)) {
            var unused = context.getBean(JobTemplate.class).enqueue(job);
            return;
        }
        try (JobQueue queue = client.jobs(library)) {
            var unused = queue.submitAll(List.of(job));
        }
    }

    private static JobStatus ended(String library, String id) {
        try (JobQueue queue = client.jobs(library)) {
            return queue.await(id, PATIENCE).orElseThrow();
        }
    }

    private static String result(String library, String id) {
        return library.equals(SDK)
                ? ended(library, id).result()
                : context.getBean(JobTemplate.class).job(id).await(String.class, PATIENCE);
    }

    private static Stream<Arguments> rows(String part) throws IOException {
        return JSON.readTree(Path.of("../behaviours.json").toFile())
                .get(part)
                .valueStream()
                .flatMap(row -> Stream.of(SDK, SPRING)
                        .map(library ->
                                Arguments.of(library, Named.of(row.path("name").asText(row.toString()), row))));
    }

    static Stream<Arguments> attempts() throws IOException {
        return rows("attempts");
    }

    static Stream<Arguments> payloads() throws IOException {
        return rows("payloads");
    }

    static Stream<Arguments> workflows() throws IOException {
        return rows("workflows");
    }

    private static NewJob withOptions(NewJob plain, JsonNode options) {
        NewJob job = plain.backoff(options.path("backoff_ms")
                        .valueStream()
                        .map(delay -> Duration.ofMillis(delay.asLong()))
                        .toList())
                .timeout(Duration.ofMillis(options.path("timeout_ms").asLong()))
                .timeToLive(Duration.ofMillis(options.path("ttl_ms").asLong()));
        return options.has("max_attempts")
                ? job.attemptsMax(options.get("max_attempts").asInt())
                : job;
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("attempts")
    void shouldEndAJobAsTheTableStates(String library, JsonNode row) {
        String id = UUID.randomUUID().toString();
        List<String> steps =
                row.get("steps").valueStream().map(JsonNode::asText).toList();
        Script script = new Script(
                new ConcurrentLinkedQueue<>(steps), new CountDownLatch(steps.size()), new CopyOnWriteArrayList<>());
        SCRIPTS.put(id, script);
        List<String> events = row.get("events")
                .valueStream()
                .flatMap(ending -> Stream.of("started", ending.asText()))
                .toList();
        NewJob job = NewJob.of(id, new byte[0]).type(steps.isEmpty() ? "unhandled" : "t");

        submit(library, withOptions(job, row.path("options")));
        JobStatus status = ended(library, id);
        await().atMost(PATIENCE)
                .until(() -> script.calls().getCount() == 0 && script.events().size() >= events.size());

        assertThat(label(status.state())).isEqualTo(row.get("state").asText());
        assertThat(script.events()).isEqualTo(events);
        assertThat(status.attempts()).isEqualTo(row.path("attempts").asInt(status.attempts()));
        assertThat(status.droppedReason()).containsPattern(row.path("dropped").asText("^$"));
        if (row.has("result")) {
            assertThat(result(library, id)).isEqualTo(row.get("result").asText());
        }
        if (row.has("cause")) {
            assertThat(status.history().get(status.history().size() - 1).cause())
                    .contains(row.get("cause").asText());
        }
        assertThatExceptionOfType(JobTypeConflictException.class).isThrownBy(() -> submit(library, job.type("other")));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("workflows")
    void shouldRunAWorkflowAsTheTableStates(String library, JsonNode row) {
        try (JobQueue queue = client.jobs(library)) {
            checkWorkflow(
                    library,
                    row,
                    queue,
                    id -> await().atMost(PATIENCE)
                            .until(() ->
                                    queue.status(id).orElseThrow().waitingFor().isPresent()),
                    id -> await().atMost(PATIENCE).until(() -> queue.retry(id, null)));
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("workflows")
    void shouldRunAWorkflowInMemoryAsTheTableStates(String library, JsonNode row) {
        Consumer<InMemoryJobQueue> check =
                queue -> checkWorkflow(library, row, queue, id -> queue.runAll(), id -> queue.retry(id, null));
        if (library.equals(SDK)) {
            InMemoryJobQueue queue = new InMemoryJobQueue(SDK);
            check.accept(queue.handlers(sdkWorkflows(queue)));
        } else {
            Applications.withoutBroker()
                    .withUserConfiguration(InMemoryJobs.class, Workflows.class)
                    .run(memory ->
                            check.accept(memory.getBean(InMemoryJobs.class).queue("jobs")));
        }
    }

    private static void checkWorkflow(
            String library, JsonNode row, JobOperations queue, Consumer<String> untilWaiting, Consumer<String> retry) {
        String id = UUID.randomUUID().toString();
        WorkflowProgram program = new WorkflowProgram(row.get("program"));
        PROGRAMS.put(id, program);

        queue.submit(withOptions(NewJob.of(id, new byte[0]).type("workflow"), row.path("options")))
                .join();
        if (row.has("signal")) {
            untilWaiting.accept(id);
            JsonNode signal = row.get("signal");
            queue.signal(
                    id, null, signal.get("name").asText(), signal.get("value").asText());
        } else if (queue instanceof InMemoryJobQueue memory) {
            memory.runAll();
            memory.status(id, null).flatMap(JobStatus::waitingFor).ifPresent(wait -> memory.timeOut(id, null));
        }
        if (row.has("retry")) {
            assertThat(queue.await(id, null, PATIENCE).orElseThrow().state()).isEqualTo(JobState.DEAD);
            retry.accept(id);
            await().atMost(PATIENCE)
                    .until(() -> queue.status(id, null).orElseThrow().state() != JobState.DEAD);
        }
        JobStatus status = queue.await(id, null, PATIENCE).orElseThrow();
        List<String> events = texts(row.get("events"));
        await().atMost(PATIENCE).until(() -> program.events.size() >= events.size());

        assertThat(label(status.state())).isEqualTo(row.get("state").asText());
        assertThat(program.events).isEqualTo(events);
        assertThat(program.ran).isEqualTo(texts(row.get("ran")));
        if (row.has("result")) {
            JsonNode result = row.get("result");
            assertThat(status.result()).isEqualTo(library.equals(SDK) ? result.asText() : result.toString());
        }
        if (row.has("cause")) {
            assertThat(status.history().get(status.history().size() - 1).cause())
                    .contains(row.get("cause").asText());
        }
    }

    private static List<String> texts(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("payloads")
    void shouldKeepTheFormatOfAPayload(String library, JsonNode row) {
        String id = UUID.randomUUID().toString();
        String format = row.get("format").asText();
        String data = row.get("data").asText();

        submit(
                library,
                stored(id, JobFormat.valueOf(format.toUpperCase(Locale.ROOT)), data)
                        .type("forward"));

        assertThat(List.of(result(library, id), result(library, id + "-copy"))).containsOnly(format + " " + data);
    }
}
