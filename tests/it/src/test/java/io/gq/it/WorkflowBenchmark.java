package io.gq.it;

import static io.gq.it.Benchmarks.pairs;
import static io.gq.it.Benchmarks.report;
import static io.gq.it.Benchmarks.seconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobHandler;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Measures what steps and waiting jobs cost, on three brokers and queues of six partitions. */
@Timeout(1_800)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkflowBenchmark {

    private static final int WAITING = Integer.getInteger("waiting", 100_000);
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("warmUp", 100));
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final Duration WEEK = Duration.ofDays(7);
    private static final int JOBS = 30_000;
    private static final int STEPS_PER_JOB = 10;
    private static final int SAMPLES = 100;
    private static final String PAYLOAD = "p".repeat(100);
    private static final AtomicLong IDS = new AtomicLong();
    private static final JobHandler WAITS_FOR_SIGNAL =
            job -> job.waitFor("go", WEEK).orElseThrow();
    private static final JobHandler WAITS_FOR_CHILD =
            job -> job.children("c", List.of(job("slow child"))).counts().toString();

    private static ClusterFixture cluster;
    private static GqClient client;
    private static JobQueue quiet;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("workflow-benchmark")
                .profile(Profile.SHIPPED)
                .build();
        Benchmarks.start(cluster);
        client = cluster.connect();
        quiet = client.jobs("quiet").create(6);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** Compares a step with a job among many that are enqueued at once. */
    @Test
    @Order(1)
    void steps() {
        compareSteps("bulk job", (count, concurrency) -> run(quiet, "plain", count, concurrency, job -> ""));
    }

    /** Compares a step with a job in a chain, which it replaces. */
    @Test
    @Order(2)
    void chains() {
        compareSteps("chained job", (count, concurrency) -> runChains(count / STEPS_PER_JOB, concurrency));
    }

    /** @param baseline runs a number of jobs, with a number at a time */
    private static void compareSteps(String name, BiConsumer<Integer, Integer> baseline) {
        JobHandler stepping = job -> {
            for (int i = 0; i < STEPS_PER_JOB; i++) {
                var unused = job.step("step " + i, () -> PAYLOAD);
            }
            return "";
        };
        Duration warmUp = WARM_UP;
        for (int concurrency : List.of(1_024, 256, 64, 8)) {
            // The steps' side also pays for its jobs, which are a tenth as many.
            int count = JOBS * Math.min(64, concurrency) / 64;
            Runnable steps = () -> run(quiet, "steps", count / STEPS_PER_JOB, concurrency, stepping);
            compareCosts(
                    name + " and step, " + concurrency + " at a time",
                    warmUp,
                    count,
                    () -> baseline.accept(count, concurrency),
                    steps);
            warmUp = Duration.ZERO;
        }
    }

    private static void compareCosts(String sides, Duration warmUp, int count, Runnable first, Runnable second) {
        List<List<Cost>> costs = pairs(warmUp, () -> Cost.of(first), () -> Cost.of(second));
        report(sides + ": brokers' CPU microseconds", costs, cost -> cost.cpuSeconds() * 1e6 / count);
        report(sides + ": Raft entries", costs, cost -> cost.entries() / count);
        report(sides + ": per second", costs, cost -> count / cost.seconds());
    }

    private record Cost(double seconds, double cpuSeconds, double entries) {

        static Cost of(Runnable work) {
            double entries = proposedEntries();
            double cpuSeconds = WorkflowBenchmark.cpuSeconds();
            double seconds = Benchmarks.seconds(work);
            return new Cost(seconds, WorkflowBenchmark.cpuSeconds() - cpuSeconds, proposedEntries() - entries);
        }

        private static double proposedEntries() {
            return cluster.metricSum("gq_partition_proposed_entries_total");
        }
    }

    /** Each job enqueues its successor, and waits for that as it must before it completes. */
    private static void runChains(int chains, int concurrency) {
        run(quiet, "link", chains, chains * STEPS_PER_JOB, concurrency, job -> {
            int link = job.id().length() - job.id().replace("+", "").length() + 1;
            if (link < STEPS_PER_JOB) {
                quiet.enqueue(NewJob.ofText(job.id() + "+", PAYLOAD).type("link"))
                        .join();
            }
            return "";
        });
    }

    @Test
    @Order(3)
    void rates() {
        compareRates("signal", WAITS_FOR_SIGNAL);
        compareRates("child", WAITS_FOR_CHILD);
    }

    @Test
    @Order(4)
    void signals() {
        JobQueue crowded = client.jobs("signals").create(6);
        describeBrokers("before");
        run(crowded, "waiting", WAITING, 256, WAITS_FOR_SIGNAL);
        describeBrokers(WAITING + " waiting for a signal");

        BlockingQueue<Long> startedNs = new LinkedBlockingQueue<>();
        BlockingQueue<String> parked = new LinkedBlockingQueue<>();
        try (JobWorker worker = crowded.worker()
                .handle("timed", job -> started(startedNs))
                .handle("resumed", job -> WAITS_FOR_SIGNAL.handle(job) + started(startedNs))
                .on(JobEvent.Kind.WAITING, event -> parked.add(event.job().id()))
                .build()) {
            new Thread(worker::run).start();
            Supplier<Double> delivery = () -> medianMs(() ->
                    latencyMs(startedNs, () -> crowded.enqueue(job("timed")).join()));
            Supplier<Double> resumption = () -> medianMs(() -> {
                crowded.enqueue(job("resumed")).join();
                String id = take(parked);
                return latencyMs(startedNs, () -> crowded.signal(id, null, "go", "yes"));
            });
            report(
                    "milliseconds (p50) from an enqueue and from a signal to the handler",
                    pairs(WARM_UP.dividedBy(4), delivery, resumption),
                    ms -> ms);
        }
        for (int times = 2; times <= 3; times++) {
            run(crowded, "waiting", WAITING, 256, WAITS_FOR_SIGNAL);
            describeBrokers(times * WAITING + " waiting for a signal");
        }
        delete("signals");
    }

    @Test
    @Order(5)
    void children() {
        JobQueue crowded = client.jobs("parents").create(6);
        run(crowded, "parent", WAITING, 256, WAITS_FOR_CHILD);
        describeBrokers(WAITING + " waiting for a child");

        BlockingQueue<Long> startedNs = new LinkedBlockingQueue<>();
        try (JobWorker worker = crowded.worker()
                .handle(
                        "fan-out",
                        job -> job.children("c", List.of(job("child"))).jobs().size() + started(startedNs))
                .handle("child", job -> "")
                .build()) {
            new Thread(worker::run).start();
            print(
                    "milliseconds (p50) for a new parent with one child: %.0f",
                    medianMs(() -> latencyMs(
                            startedNs, () -> crowded.enqueue(job("fan-out")).join())));
        }
        AtomicLong resumed = new AtomicLong();
        try (JobWorker worker = crowded.worker()
                .concurrency(64)
                .handle("slow child", job -> "")
                .handle("parent", job -> Long.toString(resumed.incrementAndGet()))
                .build()) {
            new Thread(worker::run).start();
            print(
                    "seconds to run all children and resume their parents: %.1f",
                    seconds(() -> awaitCount(resumed, WAITING)));
        }
    }

    /** The other queue is as new, and has completed as many jobs as wait in this one. */
    private static void compareRates(String awaited, JobHandler waiting) {
        JobQueue crowded = client.jobs("with-" + awaited).create(6);
        JobQueue other = client.jobs("without-" + awaited).create(6);
        run(crowded, "waiting", WAITING, 256, waiting);
        run(other, "plain", WAITING, 256, job -> "");
        report(
                "jobs per second in another queue and beside the jobs that wait for a " + awaited,
                pairs(
                        WARM_UP.dividedBy(2),
                        () -> seconds(() -> run(other, "plain", JOBS, 8, job -> "")),
                        () -> seconds(() -> run(crowded, "plain", JOBS, 8, job -> ""))),
                time -> JOBS / time);
        delete("with-" + awaited);
        delete("without-" + awaited);
    }

    private static void delete(String queue) {
        client.queues().delete(queue);
        client.admin().deleteTopic(queue);
    }

    /** What the brokers do without requests slows both queues of a pair, so it is reported by itself. */
    private static void describeBrokers(String state) {
        LockSupport.parkNanos(Duration.ofSeconds(20).toNanos()); // the records of waiting jobs are copied meanwhile
        double cores =
                cpuSeconds(() -> LockSupport.parkNanos(Duration.ofSeconds(10).toNanos())) / 10;
        FixtureBroker broker = cluster.node(1);
        double heapBytes = (double) broker.liveBytes();
        double tableBytes = Stream.of("cache", "changes")
                .mapToDouble(use -> broker.metric("gq_table_memory_bytes{node=\"1\",use=\"" + use + "\"}")
                        .orElseThrow())
                .sum();
        print(
                state + ": idle brokers use %.3f cores; a heap has %.0f MB, of which tables have %.0f MB",
                cores,
                heapBytes / 1e6,
                tableBytes / 1e6);
    }

    private static void run(JobQueue queue, String type, int count, int concurrency, JobHandler handler) {
        run(queue, type, count, count, concurrency, handler);
    }

    /** Enqueues jobs while a worker runs them, until the total has completed or waits. */
    private static void run(JobQueue queue, String type, int count, int total, int concurrency, JobHandler handler) {
        AtomicLong ended = new AtomicLong();
        Consumer<JobEvent> counter = event -> ended.incrementAndGet();
        try (JobWorker worker = queue.worker()
                .concurrency(concurrency)
                .handle(type, handler)
                .on(JobEvent.Kind.COMPLETED, counter)
                .on(JobEvent.Kind.WAITING, counter)
                .build()) {
            new Thread(worker::run).start();
            List<CompletableFuture<Void>> enqueued = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                enqueued.add(queue.enqueue(job(type)));
            }
            enqueued.forEach(CompletableFuture::join);
            awaitCount(ended, total);
            assertThat(worker.drain(PATIENCE)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void awaitCount(AtomicLong counter, int count) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(() -> counter.get() >= count);
    }

    private static NewJob job(String type) {
        return NewJob.ofText("job-" + IDS.incrementAndGet(), PAYLOAD).type(type);
    }

    private static String started(BlockingQueue<Long> startedNs) {
        startedNs.add(System.nanoTime());
        return "";
    }

    private static double latencyMs(BlockingQueue<Long> startedNs, Runnable request) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos()); // the previous entries are applied meanwhile
        long sentNs = System.nanoTime();
        request.run();
        return (take(startedNs) - sentNs) / 1e6;
    }

    private static double medianMs(DoubleSupplier sample) {
        return DoubleStream.generate(sample).limit(SAMPLES).sorted().toArray()[SAMPLES / 2];
    }

    private static <T> T take(BlockingQueue<T> queue) {
        try {
            return queue.take();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static double cpuSeconds(Runnable work) {
        double before = cpuSeconds();
        work.run();
        return cpuSeconds() - before;
    }

    private static double cpuSeconds() {
        return cluster.brokers().stream()
                .mapToDouble(broker -> ProcessHandle.of(broker.pid())
                                .flatMap(process -> process.info().totalCpuDuration())
                                .orElseThrow()
                                .toNanos()
                        / 1e9)
                .sum();
    }

    private static void print(String format, Object... figures) {
        System.out.println(String.format(Locale.ROOT, format, figures));
    }
}
