package io.gq.simulation.workload.queues;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.TopicPartition;
import io.gq.core.queue.JobTopics;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.JobInfo;
import io.gq.proto.v1.JobState;
import io.gq.proto.v1.JobsRequest;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.workload.Workload;
import io.gq.simulation.workload.client.Checks;
import io.gq.simulation.workload.client.Log;
import io.gq.simulation.workload.client.Producer;
import io.gq.simulation.workload.client.Router;
import io.gq.simulation.workload.client.Topic;
import io.gq.simulation.world.Draw;
import io.gq.testing.history.JobHistory;
import io.gq.testing.history.JobRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that an id is one job however often it is enqueued, that every job ends, and that its status and result match what happened. */
public final class JobWorkload implements Workload {

    private static final String NAME = "jobs";
    private static final int PAGE = 50;

    private final Stage stage;
    private final Router router;
    private final JobRecorder recorder;
    private QueueModel queue;
    private JobClient client;

    public JobWorkload(Stage stage) {
        this.stage = stage;
        this.router = Router.patient(stage);
        this.recorder = new JobRecorder(stage::nanoTime, NAME);
    }

    @Override
    public void prepare() {
        Topic topic = Topic.create(router, NAME, Draw.between(stage.random(), 1, 2), JobTopics.config(Map.of()));
        queue = QueueModel.create(
                router, topic, CreateQueueRequest.newBuilder().setJobs(true).setPriorities(true));
        client = new JobClient(stage, queue, recorder);
    }

    @Override
    public void start() {
        stage.spawn(NAME + "-producer", () -> {
            try (var producer = new Producer(new Router(stage), NAME + "-producer")) {
                while (stage.running()) {
                    client.enqueue(producer);
                    stage.think(Duration.ofMillis(800));
                }
            }
        });
        stage.spawn(NAME + "-manager", () -> {
            Router own = new Router(stage);
            while (stage.running()) {
                client.manage(own);
                stage.think(Duration.ofMillis(1_500));
            }
        });
        for (int number = 0; number < 2; number++) {
            Worker worker = Worker.unreliable(stage, queue, number);
            stage.spawn(worker.name(), worker);
        }
    }

    @Override
    public void verify() {
        if (queue.results.isEmpty()) {
            stage.reached("job: none completed during the faults");
        }
        try (var producer = new Producer(router, NAME + "-last")) {
            client.enqueue(producer).orThrow();
        }
        Drain drain = new Drain(router, queue);
        drain.run();
        drain.readDeadLetters();
        Set<String> found = new HashSet<>();
        for (TopicPartition partition : queue.topic.partitions()) {
            queue.records.dump(Log.read(router, partition).dump());
            List<JobInfo> jobs = lookUpAll(partition);
            for (JobInfo job : jobs) {
                require(found.add(job.getId()), "The queue has two jobs with the id %s.", job.getId());
                recorder.ended(job.getId(), partition, job.getOffset(), end(job));
                checkResult(job);
            }
            checkListing(partition, jobs);
        }
        Checks.history(
                stage, NAME, queue.records.history().with(queue.history()).with(recorder.history()));
    }

    private List<JobInfo> lookUpAll(TopicPartition partition) {
        List<String> ids = recorder.ids().stream().sorted().toList();
        List<JobInfo> jobs = new ArrayList<>();
        for (int from = 0; from < ids.size(); from += PAGE) {
            jobs.addAll(client.lookUp(router, partition, ids.subList(from, Math.min(ids.size(), from + PAGE))));
        }
        return jobs;
    }

    private static JobHistory.End end(JobInfo job) {
        return switch (job.getState()) {
            case JOB_STATE_COMPLETED -> JobHistory.End.COMPLETED;
            case JOB_STATE_DEAD -> JobHistory.End.DEAD;
            case JOB_STATE_CANCELLED -> JobHistory.End.CANCELLED;
            default -> JobHistory.End.OPEN;
        };
    }

    private void checkResult(JobInfo job) {
        if (job.getState() == JobState.JOB_STATE_COMPLETED) {
            Set<String> results = queue.results.getOrDefault(job.getId(), Set.of());
            require(
                    job.getHistoryCount() > 0
                            && results.contains(
                                    job.getHistory(job.getHistoryCount() - 1).getCause()),
                    "The workers reported %s for %s",
                    results,
                    job);
        } else if (job.getState() == JobState.JOB_STATE_DEAD) {
            require(job.hasLetter(), "A dead job has no dead letter: %s", job);
        }
    }

    private void checkListing(TopicPartition partition, List<JobInfo> jobs) {
        for (JobState state :
                List.of(JobState.JOB_STATE_COMPLETED, JobState.JOB_STATE_DEAD, JobState.JOB_STATE_CANCELLED)) {
            List<String> expected = jobs.stream()
                    .filter(job -> job.getState() == state)
                    .map(JobInfo::getId)
                    .sorted()
                    .toList();
            List<String> listed =
                    client
                            .search(
                                    router,
                                    partition,
                                    JobsRequest.newBuilder().setState(state).setMax(PAGE))
                            .stream()
                            .map(JobInfo::getId)
                            .sorted()
                            .toList();
            require(listed.equals(expected), "%s in %s: %s (expected: %s)", state, partition, listed, expected);
        }
    }
}
