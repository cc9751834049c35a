package io.gq.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Is up if the leaders of the queue's partitions respond and accept the credentials, and every worker is running. */
final class HealthCheck {

    private static final int TIMEOUT_SECONDS = 5;

    private final ThreadFactory threads;
    private final JobQueues queues;
    private final JobWorkers workers;
    private final String queue;

    /** What both versions of Spring Boot report, each with classes of its own. */
    record Report(String status, Map<String, Object> details) {}

    HealthCheck(ThreadFactory threads, JobQueues queues, JobWorkers workers, String queue) {
        this.threads = threads;
        this.queues = queues;
        this.workers = workers;
        this.queue = queue;
    }

    Report run() {
        Map<String, String> states = workers.states();
        Optional<String> problem = problem();
        Map<String, Object> details = new LinkedHashMap<>();
        problem.ifPresent(error -> details.put("error", error));
        details.put("workers", states);
        boolean up = problem.isEmpty() && states.values().stream().allMatch(QueueRunner.RUNNING::equals);
        return new Report(up ? "UP" : "DOWN", details);
    }

    /** Probes on another thread, because a hung leader holds a request for the client's whole request timeout. */
    private Optional<String> problem() {
        FutureTask<?> probe = new FutureTask<>(() -> queues.probe(queue), null);
        Thread thread = threads.newThread(probe);
        thread.setName("gq-health");
        thread.setDaemon(true);
        thread.start();
        try {
            probe.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(Problems.describe(Objects.requireNonNull(e.getCause())));
        } catch (TimeoutException e) {
            return Optional.of("The brokers did not respond within " + TIMEOUT_SECONDS + " s.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("The check was interrupted.");
        } finally {
            probe.cancel(true);
        }
    }
}
