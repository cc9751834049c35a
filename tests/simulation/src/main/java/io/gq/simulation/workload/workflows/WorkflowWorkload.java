package io.gq.simulation.workload.workflows;

import io.gq.core.queue.JobTopics;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.backups.Capture;
import io.gq.simulation.workload.backups.CapturedTopic;
import io.gq.simulation.workload.backups.Restore;
import io.gq.simulation.workload.client.Actors;
import io.gq.simulation.workload.client.CallFailure;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.QueueSetup;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Runs jobs with steps, waits and children, and debounced jobs, on a topic that keeps its records for a few seconds. A copy of the queue is
 * restored from a capture during the faults, and continues with workers and clients of its own. {@link WorkflowHistory} has the rules.
 */
public final class WorkflowWorkload implements Workload {

    private static final String NAME = "workflows";
    private static final String RESTORED = NAME + "-restored";

    private final Stage stage;
    private final RandomGenerator random;
    private final boolean byKey;
    private final List<WorkflowQueue> queues = new ArrayList<>();

    public WorkflowWorkload(Stage stage) {
        this.stage = stage;
        this.random = stage.random();
        this.byKey = Draw.oneIn(random, 5);
    }

    @Override
    public void prepare() {
        Router router = Router.patient(stage);
        Map<String, String> config = new HashMap<>(JobTopics.config(Map.of()));
        config.put("retention_ms", Integer.toString(Draw.between(random, 1_000, 5_000)));
        Topic topic = Topic.create(router, NAME, Draw.between(random, 1, 3), config);
        Topic deadLetters = Topic.create(router, NAME + "-dead", 1, Map.of());

        QueueSetup.create(
                router,
                CreateQueueRequest.newBuilder()
                        .setName(NAME)
                        .setTopic(NAME)
                        .setDeadLetterTopic(deadLetters.name())
                        .setJobs(true)
                        .setByKey(byKey)
                        .setPriorities(!byKey && random.nextBoolean())
                        .setLeaseMs(WorkflowWorker.LEASE.toMillis())
                        .setAttemptsMax(1_000)
                        .setRetryFirstMs(100)
                        .setRetryMaxMs(1_000)
                        .build());
        queues.add(new WorkflowQueue(stage, topic, new WorkflowHistory(!byKey && Draw.oneIn(random, 4))));
    }

    @Override
    public void start() {
        WorkflowQueue original = queues.get(0);
        start(original, Duration.ofSeconds(2));
        stage.spawn(NAME + "-operator", () -> {
            Router router = new Router(stage);
            for (int left = Draw.between(random, 10, 70); left > 0 && stage.running(); left--) {
                stage.think(Duration.ofSeconds(1));
            }
            Checks.eventually(
                    stage, () -> "a restore point with workflows is captured", () -> restore(router, original));
        });
    }

    private void start(WorkflowQueue queue, Duration enqueueInterval) {
        for (int number = 0; number < 3; number++) {
            String name = queue.name() + "-w" + number;
            stage.spawn(name, () -> {
                try (var worker = new WorkflowWorker(queue, new Router(stage), name, false)) {
                    while (stage.running()) {
                        worker.work();
                        stage.think(Duration.ofMillis(200));
                    }
                }
            });
        }
        repeat(queue, "producer", enqueueInterval, WorkflowClient::enqueue);
        repeat(queue, "signaller", Duration.ofSeconds(3), WorkflowClient::signal);
        repeat(queue, "racer", Duration.ofSeconds(3), WorkflowClient::raceTimeout);
        repeat(queue, "manager", Duration.ofSeconds(2), WorkflowClient::manage);
        if (!byKey) {
            repeat(queue, "administrator", Duration.ofSeconds(20), WorkflowClient::alter);
        }
    }

    private void repeat(WorkflowQueue queue, String role, Duration interval, Consumer<WorkflowClient> step) {
        String name = queue.name() + "-" + role;
        WorkflowClient client = new WorkflowClient(queue, name);
        Actors.repeat(stage, name, interval, () -> step.accept(client));
    }

    private boolean restore(Router router, WorkflowQueue original) {
        long beginNs = stage.nanoTime();
        WorkflowHistory history;
        CapturedTopic captured;
        try (Capture capture = new Capture(router)) {
            capture.take(List.of(original.topic));
            history = original.history.capturedAt(beginNs);
            stage.note(NAME + ": captured");
            captured = capture.read(original.topic);
        } catch (CallFailure e) {
            e.expect();
            return false;
        }
        WorkflowQueue restored = new WorkflowQueue(stage, new Restore(router, captured, RESTORED).run(), history);
        queues.add(restored);
        if (stage.running()) {
            stage.reached("workflow: restored during the faults");
            start(restored, Duration.ofSeconds(6));
        }
        return true;
    }

    @Override
    public void verify() {
        queues.forEach(queue -> stage.spawn(queue.name(), new Finisher(queue)));
    }
}
