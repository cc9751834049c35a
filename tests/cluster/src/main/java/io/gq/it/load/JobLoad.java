package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.NewJob;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Topics;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.JobHistory;
import io.gq.testing.history.JobRecorder;
import io.gq.testing.history.QueueHistory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Enqueues jobs by their ids, a few a second, through whatever happens to the cluster: those that had no answer again, some of the others
 * twice, and some to be cancelled at once. {@link QueueWorkers} do them.
 */
public final class JobLoad implements AutoCloseable {

    public static final String QUEUE = "jobs";
    public static final int PARTITIONS = 2;

    private static final int AT_ONCE = 5;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int TWICE_EVERY = 4;
    private static final int UNWANTED_EVERY = 11;
    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Duration LAST_ANSWERS = Duration.ofSeconds(45);
    private static final int STATUS_MAX = 1_000;

    /** Every turn resends the unanswered jobs, so without a bound a long outage leaves more load than the brokers can take. */
    private static final int UNANSWERED_MAX = 20;

    private final GqClient client;
    private final JobQueue jobs;
    private final QueueWorkers workers;
    private final Pace pace;
    private final JobRecorder recorder = new JobRecorder(System::nanoTime, QUEUE);
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final Thread thread = new Thread(this::enqueue, "job-producer");
    private final List<JobRecorder.Enqueued> due = new ArrayList<>(); // the thread's own
    private final Queue<JobRecorder.Enqueued> unwanted = new ArrayDeque<>(); // the thread's own
    private volatile boolean stopping;

    private JobLoad(ClusterFixture cluster, QueueWorkers workers, Pace pace) {
        this.pace = pace;
        this.workers = workers;
        this.client = cluster.connect();
        this.jobs = client.jobs(QUEUE);
        thread.setDaemon(true);
    }

    /**
     * Makes the queue, and begins.
     *
     * @param config of the queue's topics
     * @param records what the workers read is put there
     */
    public static JobLoad start(
            ClusterFixture cluster, Map<String, String> config, HistoryRecorder records, Pace pace) {
        Map<String, String> byId = new HashMap<>(config);
        byId.put("deduplication_enabled", "true");
        byId.put("deduplication_window_ms", "86400000");
        new Topics(cluster).create(QUEUE, PARTITIONS, 3, byId);
        JobLoad load = new JobLoad(cluster, QueueWorkers.ofJobs(cluster, QUEUE, config, records), pace);
        load.thread.start();
        return load;
    }

    private void enqueue() {
        for (int number = 0; !stopping; ) {
            for (int i = 0; i < AT_ONCE && due.size() < UNANSWERED_MAX; i++, number++) {
                due.add(recorder.enqueue((number % UNWANTED_EVERY == 0 ? QueueWork.HOPELESS : "job-") + number));
            }
            turn();
            var unused = pace.awaitActive();
        }
        long deadline = System.nanoTime() + LAST_ANSWERS.toNanos();
        while (!(due.isEmpty() && unwanted.isEmpty()) && System.nanoTime() - deadline < 0) {
            turn();
        }
        if (!due.isEmpty()) {
            errors.add(due.size() + " jobs could not be enqueued, " + due.get(0).id() + " among them; errors: "
                    + transientErrors.stream().limit(5).toList());
        }
    }

    private void turn() {
        Map<JobRecorder.Enqueued, CompletableFuture<Void>> answers = new LinkedHashMap<>();
        due.forEach(job -> answers.put(
                job,
                jobs.enqueue(NewJob.of(job.id(), Payload.bytes(job.id())))
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                transientErrors.add("enqueue: " + failure);
                            }
                        })
                        .copy() // the call continues after this load has stopped waiting for it
                        .orTimeout(ANSWER.toMillis(), TimeUnit.MILLISECONDS)));
        due.clear();
        answers.forEach((job, answer) -> {
            if (!good(answer)) {
                due.add(job);
            } else if (!job.acknowledged()) {
                job.acknowledge();
                if (Math.floorMod(job.id().hashCode(), TWICE_EVERY) == 0) {
                    due.add(job);
                }
                if (job.id().startsWith(QueueWork.HOPELESS)) {
                    unwanted.add(job);
                }
            }
        });
        while (!unwanted.isEmpty() && cancel(unwanted.element())) {
            unwanted.remove();
        }
        LockSupport.parkNanos(PAUSE_NS);
    }

    private static boolean good(CompletableFuture<Void> answer) {
        try {
            answer.join();
            return true;
        } catch (CompletionException e) {
            return false; // for whatever reason: the job may be there
        }
    }

    /** Answers false if nobody could say whether it is cancelled or has ended. */
    private boolean cancel(JobRecorder.Enqueued job) {
        job.unwanted();
        try {
            if (jobs.within(ANSWER).cancel(job.id())) {
                job.cancelled();
            }
            return true;
        } catch (GqException e) {
            transientErrors.add("cancel: " + e);
            return false;
        }
    }

    /** Enqueues no new ones. */
    public void stop() {
        stopping = true;
    }

    /**
     * Waits until each job has ended, and asks how.
     *
     * @param patience without a job that ended
     * @return how many did not end
     */
    public long finish(Duration patience) throws InterruptedException {
        stop();
        thread.join(LAST_ANSWERS.multipliedBy(2).toMillis());
        long left = workers.finish(patience);
        List<String> ids = recorder.ids();
        for (int from = 0; from < ids.size(); from += STATUS_MAX) {
            for (JobStatus job : jobs.status(ids.subList(from, Math.min(ids.size(), from + STATUS_MAX)))) {
                recorder.ended(job.id(), new TopicPartition(QUEUE, job.partition()), job.offset(), end(job));
            }
        }
        return left;
    }

    private static JobHistory.End end(JobStatus job) {
        return switch (job.state()) {
            case COMPLETED -> JobHistory.End.COMPLETED;
            case DEAD -> JobHistory.End.DEAD;
            case CANCELLED -> JobHistory.End.CANCELLED;
            case ENDED -> JobHistory.End.FORGOTTEN;
            case SCHEDULED, PENDING, IN_FLIGHT -> JobHistory.End.OPEN;
        };
    }

    public JobHistory history() {
        return recorder.history();
    }

    /** What the workers did. */
    public QueueHistory runs() {
        return workers.history();
    }

    /** What neither workers nor those who enqueue should have met. */
    public List<String> errors() {
        List<String> all = new ArrayList<>(workers.errors());
        all.addAll(errors);
        return all;
    }

    /** Failed calls that a fault excuses. */
    public List<String> transientErrors() {
        return Stream.concat(transientErrors.stream(), workers.transientErrors().stream())
                .toList();
    }

    @Override
    public void close() {
        stop();
        workers.close();
        client.close();
    }
}
