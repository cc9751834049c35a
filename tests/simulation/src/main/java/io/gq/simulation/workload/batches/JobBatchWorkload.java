package io.gq.simulation.workload.batches;

import io.gq.core.queue.JobTopics;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.backups.Capture;
import io.gq.simulation.workload.backups.CapturedTopic;
import io.gq.simulation.workload.backups.Restore;
import io.gq.simulation.workload.batches.PlannedJobBatch.Job;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.QueueSetup;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Seals batches whose jobs are delayed, die, are cancelled, and add further jobs in other partitions. Each batch must get one completion job
 * with its final counts, both in the queue and in a copy that was restored from a capture during the faults.
 */
public final class JobBatchWorkload implements Workload {

    private static final String NAME = "batches";
    private static final String RESTORED = NAME + "-restored";

    private final Stage stage;
    private final RandomGenerator random;
    private final Router router;
    private final int partitions;
    private final Map<String, Job> jobs = new HashMap<>();
    private final List<PlannedJobBatch> batches = new ArrayList<>();
    private final JobBatchQueue queue;
    private Topic topic;
    private int sealed;
    private int sealedBeforeCapture;

    public JobBatchWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.router = Router.patient(stage);
        this.partitions = Draw.between(random, 1, 3);
        this.queue = new JobBatchQueue(NAME, partitions, jobs);
    }

    @Override
    public void prepare() {
        topic = Topic.create(router, NAME, partitions, JobTopics.config(Map.of()));
        Topic deadLetters = Topic.create(router, NAME + "-dead", 1, Map.of());
        QueueSetup.create(
                router,
                CreateQueueRequest.newBuilder()
                        .setName(NAME)
                        .setTopic(NAME)
                        .setDeadLetterTopic(deadLetters.name())
                        .setJobs(true)
                        .setLeaseMs(3_000)
                        .setAttemptsMax(1_000)
                        .setRetryFirstMs(100)
                        .setRetryMaxMs(1_000)
                        .build());
    }

    @Override
    public void start() {
        Router own = new Router(stage);
        Producer producer = new Producer(own, NAME + "-producer");
        Actors.repeat(stage, NAME + "-producer", Duration.ofSeconds(3), () -> enqueue(own, producer));
        for (String worker : List.of(NAME + "-w0", NAME + "-w1")) {
            Router workers = new Router(stage);
            Producer children = new Producer(workers, worker);
            Actors.repeat(stage, worker, Duration.ofMillis(400), () -> queue.work(workers, children, worker));
        }
        stage.spawn(NAME + "-operator", () -> {
            Router operator = new Router(stage);
            stage.pause(Draw.millis(random, 5_000, 50_000));
            Checks.eventually(stage, () -> "a restore point with batches is captured", () -> restore(operator));
        });
    }

    private void enqueue(Router own, Producer producer) {
        PlannedJobBatch batch = new PlannedJobBatch("b" + batches.size(), partitions, random);
        batches.add(batch);
        batch.all.forEach(job -> jobs.put(job.id(), job));
        jobs.put(batch.completion.id(), batch.completion);
        batch.first.forEach(job -> queue.enqueue(own, producer, job));
        for (int times = Draw.between(random, 1, 2); times > 0; times--) {
            queue.enqueue(own, producer, batch.completion);
        }
        sealed++;
        for (Job job : batch.first) {
            // A job that is cancelled while it runs could add its child after the end of the batch.
            if (job.child() == null && Draw.oneIn(random, 3)) {
                queue.cancel(own, job);
            }
        }
    }

    private boolean restore(Router operator) {
        sealedBeforeCapture = sealed;
        CapturedTopic captured;
        try (Capture capture = new Capture(operator)) {
            capture.take(List.of(topic));
            captured = capture.read(topic);
        } catch (CallFailure e) {
            e.expect();
            return false;
        }
        new Restore(operator, captured, RESTORED).run();
        return true;
    }

    @Override
    public void verify() {
        queue.finish(router, batches);
        JobBatchQueue restored = new JobBatchQueue(RESTORED, partitions, jobs);
        List<PlannedJobBatch> captured = new ArrayList<>(batches.subList(0, sealedBeforeCapture));
        for (PlannedJobBatch batch : batches.subList(sealedBeforeCapture, batches.size())) {
            if (restored.status(router, batch.completion).isPresent()) {
                stage.reached("batch: sealed during the capture");
                captured.add(batch);
            }
        }
        restored.finish(router, captured);
    }
}
