package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.jobs.JobEvent;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobSnoozedException;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.queue.NewQueue;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;

/** What surrounds an attempt in the SDK's worker. The queues' lease and backoff are an hour, so neither can end a test. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobAttemptsTest {

    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Duration INSTANT = Duration.ofMillis(1);
    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private final List<JobEvent> events = new CopyOnWriteArrayList<>();
    private GqClient client;
    private JobQueue jobs;

    @BeforeEach
    void createQueue(ClusterFixture cluster, TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        client = GqClient.connect(cluster.bootstrap());
        client.queues()
                .createWithTopic(
                        NewQueue.builder(name)
                                .jobs(true)
                                .lease(HOUR)
                                .retries(List.of(HOUR))
                                .build(),
                        1);
        jobs = client.jobs(name);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private JobWorker start(JobWorker.Builder builder) {
        for (JobEvent.Kind kind : JobEvent.Kind.values()) {
            builder.on(kind, events::add);
        }
        JobWorker worker = builder.build();
        new Thread(worker::run, "jobs").start();
        return worker;
    }

    private static NewJob job(String id) {
        return NewJob.ofText(id, "");
    }

    private JobStatus ended(String id) {
        return jobs.await(id, LONG).orElseThrow();
    }

    private void awaitEvents(String kinds) {
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(events).map(event -> event.kind().name()).containsExactly(kinds.split(" ")));
    }

    @Test
    void shouldSnoozeAndRetryThroughMiddlewareAlthoughListenersFail() {
        AtomicInteger calls = new AtomicInteger();
        jobs.enqueueAll(List.of(job("poll").attemptsMax(2).backoff(INSTANT)));
        start(jobs.worker()
                .concurrency(1)
                .on(JobEvent.Kind.STARTED, event -> Thread.currentThread().interrupt())
                .on(JobEvent.Kind.COMPLETED, event -> {
                    throw new AssertionError("listener");
                })
                .use((job, next) -> next.handle(job) + " in attempt " + job.attempt())
                .handle(job -> switch (calls.incrementAndGet()) {
                    case 1, 2 -> throw new IllegalStateException(new JobSnoozedException(INSTANT));
                    case 3 -> throw new IllegalStateException("down");
                    default -> Thread.interrupted() ? "interrupted" : "done";
                }));

        assertThat(ended("poll").result()).isEqualTo("done in attempt 2");
        awaitEvents("STARTED SNOOZED STARTED SNOOZED STARTED FAILED STARTED COMPLETED");
        assertThat(events.get(5).failure().orElseThrow()).hasMessage("down");
    }

    @Test
    void shouldEndAJobThatHasExpiredWithoutRunningIt() {
        jobs.enqueueAll(List.of(job("stale").timeToLive(INSTANT)));
        jobs.enqueueAll(List.of(job("fresh").timeToLive(HOUR).delay(Duration.ofMillis(20))));
        await().atMost(LONG).until(() -> jobs.status("fresh").orElseThrow().state() == JobState.PENDING);
        start(jobs.worker().handle(job -> null));

        assertThat(ended("stale").state()).isEqualTo(JobState.DEAD);
        assertThat(ended("fresh").state()).isEqualTo(JobState.COMPLETED);
        assertThat(events).allMatch(event -> event.job().id().equals("fresh"));
    }

    /** Neither the worker nor its log can describe it. */
    private static final class Hostile extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new Hostile();
        }
    }

    @Test
    void shouldSettleAFailureThatCannotBeDescribed() {
        jobs.enqueueAll(List.of(job("hostile").attemptsMax(1)));
        start(jobs.worker().handle(job -> {
            throw new Hostile();
        }));

        assertThat(ended("hostile").history())
                .extracting(JobStatus.Attempt::cause)
                .containsExactly(Hostile.class.getName());
    }

    @Test
    void shouldResetAThreadBetweenAttempts() {
        jobs.enqueueAll(List.of(job("first"), job("second")));
        start(jobs.worker().concurrency(1).handle(job -> {
            Thread thread = Thread.currentThread();
            String found =
                    MDC.get("tenant") + " " + thread.isInterrupted() + " " + (thread.getContextClassLoader() == null);
            MDC.put("tenant", "acme");
            thread.setContextClassLoader(null);
            thread.interrupt();
            return found;
        }));

        assertThat(ended("second").result()).isEqualTo("null false false");
    }

    @Test
    void shouldKeepThreadLocalsApartWithAThreadPerAttempt() {
        jobs.enqueueAll(List.of(job("first"), job("second"), job("third")));
        start(jobs.worker().concurrency(1).threadPerAttempt(true).handle(job -> {
            String found = TENANT.get();
            TENANT.set("acme");
            return found;
        }));

        assertThat(ended("second").result() + ended("third").result()).isEmpty();
    }

    @Test
    void shouldNotStartARetryBesideItsHungAttempt() {
        Semaphore hung = new Semaphore(0);
        jobs.enqueueAll(List.of(
                job("pay").timeout(Duration.ofMillis(500)).backoff(INSTANT).attemptsMax(2)));
        start(jobs.worker().handle(job -> {
            if (job.attempt() == 1) {
                hung.acquireUninterruptibly();
            }
            return "paid";
        }));
        try {
            // A retry time beyond the backoff shows that the worker has received the retry and released it.
            await().atMost(LONG).until(() -> {
                JobStatus job = jobs.status("pay").orElseThrow();
                return job.state().terminal()
                        || (!job.history().isEmpty()
                                && job.retryAt()
                                        .filter(job.history().get(0).ended().plusMillis(500)::isBefore)
                                        .isPresent());
            });
            awaitEvents("STARTED FAILED");
            assertThat(events.get(1).failure()).containsInstanceOf(TimeoutException.class);
        } finally {
            hung.release();
        }

        assertThat(ended("pay"))
                .extracting(JobStatus::result, JobStatus::attempts)
                .containsExactly("paid", 2);
    }

    @Test
    void shouldUseNoAttemptForJobsThatAShutdownInterruptsOrPrecedes() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(2);
        Runnable driver = () -> {
            try {
                blocked.countDown();
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("connection closed");
            }
        };
        jobs.enqueueAll(List.of(job("running"), job("unstarted")));
        JobWorker worker = start(jobs.worker()
                .on(JobEvent.Kind.STARTED, event -> {
                    if (event.job().id().equals("unstarted")) {
                        driver.run();
                    }
                })
                .handle(job -> {
                    if (job.id().equals("running")) {
                        driver.run();
                    }
                    return null;
                }));
        blocked.await();

        assertThat(worker.drain(Duration.ZERO)).isFalse();

        await().atMost(LONG).untilAsserted(() -> {
            assertThat(jobs.list(null, 10)).allMatch(job -> job.state() == JobState.PENDING && job.attempts() == 0);
            assertThat(events)
                    .filteredOn(event -> event.kind() == JobEvent.Kind.RELEASED)
                    .hasSize(2);
        });
    }
}
