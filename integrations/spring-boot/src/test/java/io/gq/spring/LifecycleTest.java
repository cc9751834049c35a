package io.gq.spring;

import static io.gq.spring.Applications.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobState;
import io.gq.client.jobs.JobStatus;
import io.gq.junit.GqBroker;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.web.context.WebServerGracefulShutdownLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

@Tag("node")
@Timeout(120)
class LifecycleTest {

    private static GqBroker broker;
    private static GqClient client;

    private final Gate gate = new Gate();

    /** Its jobs run until the test lets them finish. */
    static class Gate {
        final Semaphore started = new Semaphore(0);
        final Semaphore finish = new Semaphore(0);

        @JobHandler("interruptible")
        String interruptible() throws InterruptedException {
            started.release();
            finish.acquire();
            return "done";
        }

        /** Hides the interrupt, as a database driver does. */
        @JobHandler("driver")
        String driver() {
            try {
                return interruptible();
            } catch (InterruptedException e) {
                throw new IllegalStateException("connection closed");
            }
        }

        @JobHandler("hung")
        void hung() {
            started.release();
            finish.acquireUninterruptibly();
        }

        @JobHandler("quick")
        String quick() {
            return "done";
        }
    }

    /** Makes the template check its queue ten times as often. */
    static class FastClock {
        @Bean
        @Primary
        JobQueues fastQueues(GqClient client, GqProperties properties) {
            return new JobQueues(() -> Instant.ofEpochMilli(10 * System.currentTimeMillis()), client, properties);
        }
    }

    @BeforeAll
    static void start() {
        broker = GqBroker.start(List.of("groups.shards=1"));
        client = GqClient.connect(broker.bootstrap());
    }

    @AfterAll
    static void stop() {
        client.close();
        broker.close();
    }

    @AfterEach
    void openGate() {
        gate.finish.release(100);
    }

    private ApplicationContextRunner application(String queue, String... properties) {
        return Applications.connectedTo(broker.bootstrap())
                .withBean(Gate.class, () -> gate)
                .withPropertyValues("gq.queue=" + queue)
                .withPropertyValues(properties);
    }

    private static JobStatus status(String queue, JobHandle job) {
        return client.jobs(queue).status(job.id()).orElseThrow();
    }

    private static Health health(ApplicationContext context) {
        return context.getBean("gqHealthIndicator", HealthIndicator.class).health();
    }

    private static void awaitResultOfAJob(JobTemplate jobs) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> jobs.enqueue("quick", null).await(String.class, PATIENCE), "done"::equals);
    }

    private static boolean keptAlive() {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith("gq-")
                        && thread.getName().contains("worker")
                        && !thread.isDaemon());
    }

    @Test
    void shouldFinishRunningJobsAndStartNoOthersDuringShutdown() {
        application("drained", "gq.worker.concurrency=1", "gq.worker.drain-timeout=5m")
                .run(context -> {
                    JobTemplate jobs = context.getBean(JobTemplate.class);
                    JobHandle running = jobs.enqueue("interruptible", null);
                    gate.started.acquire();
                    JobHandle waiting = jobs.enqueue("quick", null);
                    assertThat(keptAlive()).isTrue();

                    ConfigurableApplicationContext source = context.getSourceApplicationContext();
                    Thread closing = new Thread(source::close);
                    closing.start();
                    await().atMost(PATIENCE).until(() -> closing.getState() == Thread.State.TIMED_WAITING);
                    JobHandle followUp = jobs.enqueue("quick", null);
                    gate.finish.release();
                    closing.join();

                    assertThat(status("drained", running).result()).isEqualTo("\"done\"");
                    assertThat(List.of(status("drained", waiting), status("drained", followUp)))
                            .allMatch(job -> job.state() == JobState.PENDING);
                    await().atMost(PATIENCE).until(() -> !keptAlive());
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"interruptible", "driver"})
    void shouldReleaseAJobThatOutlastsTheDrainTimeoutWithoutUsingAnAttempt(String type) {
        application("aborted", "gq.worker.drain-timeout=50ms").run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            JobHandle job = jobs.enqueue(jobs.newJob(type, null).attemptsMax(1));
            gate.started.acquire();

            context.stop();
            await().atMost(Duration.ofSeconds(20)) // less than the lease, whose expiry would also redeliver the job
                    .until(() -> status("aborted", job).state() == JobState.PENDING);
            gate.finish.release();
            context.start();

            assertThat(job.await(String.class, PATIENCE)).isEqualTo("done");
            assertThat(status("aborted", job).attempts()).isOne();
        });
    }

    @Test
    void shouldExitAlthoughAHandlerIgnoresTheInterrupt() {
        application("hung", "gq.worker.drain-timeout=0").run(context -> {
            context.getBean(JobTemplate.class).enqueue("hung", null);
            gate.started.acquire();
        });

        await().atMost(PATIENCE).until(() -> !keptAlive());
    }

    @Test
    void shouldStopAfterTheWebServerAndBeforeExecutors() {
        assertThat(JobWorkers.PHASE)
                .isLessThan(WebServerGracefulShutdownLifecycle.SMART_LIFECYCLE_PHASE)
                .isGreaterThan(new ThreadPoolTaskExecutor().getPhase());
    }

    @Test
    void shouldOnlyEnqueueWhenWorkersAreOff() {
        application("off", "gq.worker.enabled=false").run(context -> {
            JobHandle job = context.getBean(JobTemplate.class).enqueue("quick", null);

            assertThat(health(context))
                    .isEqualTo(Health.up().withDetail("workers", Map.of()).build());
            await().atMost(PATIENCE).until(() -> !keptAlive());
            assertThat(status("off", job).state()).isEqualTo(JobState.PENDING);
            application("off", "gq.worker.enabled=false", "gq.queues.off.enabled=true")
                    .run(worker -> assertThat(job.await(String.class, PATIENCE)).isEqualTo("done"));
        });
    }

    @Test
    void shouldStartAndStopWithoutACluster() {
        Applications.withoutBroker()
                .withBean(Gate.class, () -> gate)
                .withPropertyValues("gq.call-timeout=1h", "gq.worker.drain-timeout=1h")
                .run(context -> {
                    Health health = health(context);

                    assertThat(health.getStatus()).isEqualTo(Status.DOWN);
                    assertThat(health.getDetails().get("error")).asString().contains("gq.bootstrap");
                });
    }

    @Test
    void shouldRunJobsOnceTheClusterIsAvailable() {
        String address = Applications.unusedAddress();
        Applications.connectedTo(address)
                .withBean(Gate.class, () -> gate)
                .withPropertyValues("gq.call-timeout=3s")
                .run(context -> {
                    JobWorkers workers = context.getBean(JobWorkers.class);
                    await().atMost(PATIENCE)
                            .until(() -> workers.states().toString().contains("gq.bootstrap"));

                    try (GqBroker late = GqBroker.start(
                            List.of("groups.shards=1", "controllers=1@" + address, "listeners.grpc.bind=" + address))) {
                        await().atMost(PATIENCE)
                                .until(() -> health(context).getStatus().equals(Status.UP));
                        awaitResultOfAJob(context.getBean(JobTemplate.class));
                        context.close();
                    }
                });
    }

    @Test
    void shouldWaitForAQueueThatItMustNotCreate() {
        application("manual", "gq.create-queues=false").run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            assertThatExceptionOfType(GqException.class)
                    .isThrownBy(() -> jobs.enqueue("quick", null))
                    .withMessageContaining("gq-admin create-queue manual --jobs");
            await().atMost(PATIENCE).until(() -> health(context).toString().contains("gq.create-queues is false"));

            client.jobs("manual").create(1);

            assertThat(jobs.enqueue("quick", null).await(String.class, PATIENCE))
                    .isEqualTo("done");
        });
    }

    @Test
    void shouldRecoverFromTheDeletionOfItsQueueAndTopic() {
        application("deleted").withUserConfiguration(FastClock.class).run(context -> {
            JobTemplate jobs = context.getBean(JobTemplate.class);
            assertThat(jobs.enqueue("quick", null).await(String.class, PATIENCE))
                    .isEqualTo("done");

            client.admin().deleteTopic("deleted");

            awaitResultOfAJob(jobs);
        });
    }

    @Test
    void shouldNoticeThatAQueueWasDeletedWithoutItsTopic() {
        application("orphan", "gq.worker.enabled=false", "gq.create-queues=false")
                .run(context -> {
                    AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
                    JobQueues queues = new JobQueues(now::get, client, context.getBean(GqProperties.class));
                    client.jobs("orphan").create(1);
                    queues.existing("orphan");

                    client.queues().delete("orphan");
                    now.set(Instant.ofEpochSecond(10));

                    assertThatExceptionOfType(GqException.class).isThrownBy(() -> queues.existing("orphan"));
                });
    }
}
