package io.gq.chaos;

import io.gq.it.cluster.ClusterFixture;
import io.gq.it.load.CompactedLoad;
import io.gq.it.load.DelayedLoad;
import io.gq.it.load.GroupReaders;
import io.gq.it.load.JobLoad;
import io.gq.it.load.KafkaLoad;
import io.gq.it.load.Load;
import io.gq.it.load.QueueWorkers;
import io.gq.testing.history.CompactionHistory;
import io.gq.testing.history.History;
import io.gq.testing.history.JobHistory;
import io.gq.testing.history.QueueHistory;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Consumer groups, a queue, jobs, delayed records, a compacted topic and Kafka's clients. */
final class AllSideWorkloads implements SideWorkloads {

    private static final Duration GROUP_DONE = Duration.ofSeconds(60);
    private static final Duration COMPACTED_DONE = Duration.ofSeconds(20);
    private static final Duration DELAYED_DONE = Duration.ofSeconds(30);
    private static final Duration QUEUE_DONE = Duration.ofSeconds(60);

    private final ChaosPlan plan;
    private final Testbed testbed;
    private final Load load;
    private final PrintStream out;
    private final Consumer<String> troubles;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    // start() sets these instead of the constructor, so that close() can end the workloads of a start that fails.
    private QueueWorkers queue;
    private DelayedLoad delayed;
    private CompactedLoad compacted;
    private JobLoad jobs;
    private KafkaLoad kafka;
    private GroupReaders group;

    AllSideWorkloads(ChaosPlan plan, Testbed testbed, Load load, PrintStream out, Consumer<String> troubles) {
        this.plan = plan;
        this.testbed = testbed;
        this.load = load;
        this.out = out;
        this.troubles = troubles;
    }

    @Override
    public void start() {
        ClusterFixture cluster = testbed.cluster();
        queue = QueueWorkers.start(cluster, ChaosRun.TOPIC, plan.topicConfig(), load.recorder());
        closers.push(queue::close);
        delayed = DelayedLoad.start(cluster, plan.topicConfig(), testbed.pace());
        closers.push(delayed::close);
        compacted = CompactedLoad.start(cluster, testbed.pace());
        closers.push(compacted::close);
        jobs = JobLoad.start(cluster, plan.topicConfig(), load.recorder(), testbed.pace());
        closers.push(jobs::close);
        kafka = new KafkaLoad(cluster, ChaosRun.TOPIC, plan.partitions(), load.recorder(), testbed.pace());
        closers.push(kafka::close);
        group = GroupReaders.start(cluster, ChaosRun.TOPIC, load.recorder());
        closers.push(group::close);
    }

    @Override
    public void stopEarly() {
        delayed.stop();
        compacted.stop();
    }

    @Override
    public void stop() {
        jobs.stop();
        kafka.awaitOwners(GROUP_DONE);
        kafka.stopProducing();
    }

    @Override
    public void finish() throws InterruptedException {
        if (!group.awaitEnd(GROUP_DONE)) {
            troubles.accept("consumer group not at the end " + GROUP_DONE.toSeconds() + " s after the last record");
        }
        group.close();
        group.errors().forEach(error -> troubles.accept("consumer of the group ended: " + error));
        finish(queue);
        finish(jobs);
        kafka.finish(GROUP_DONE).forEach(error -> troubles.accept("Kafka clients: " + error));
        out.println("Kafka clients: " + kafka.summary());
        finish(delayed);
        finish(compacted);
    }

    private void finish(DelayedLoad delayed) throws InterruptedException {
        long missing = delayed.finish(DELAYED_DONE);
        out.println("delayed records: " + delayed.history().seen().size() + " came, " + missing + " are missing");
        delayed.close();
        delayed.errors().forEach(error -> troubles.accept("delayed records: " + error));
    }

    private void finish(CompactedLoad compacted) throws InterruptedException {
        try {
            compacted.finish(COMPACTED_DONE);
        } catch (RuntimeException e) {
            troubles.accept("last look at the compacted topic: " + e.getMessage());
        }
        compacted.close();
        CompactionHistory history = compacted.history();
        out.println("compacted topic: " + history.writes().size() + " writes, "
                + history.scans().size() + " scans");
        compacted.errors().forEach(error -> troubles.accept("compacted topic: " + error));
    }

    private void finish(QueueWorkers queue) {
        long beganNs = System.nanoTime();
        try {
            long left = queue.finish(QUEUE_DONE);
            QueueHistory history = queue.history();
            out.printf(
                    "queue: %d records left after %.1f s; given out %d times, dead letters: %d%n",
                    left,
                    (System.nanoTime() - beganNs) / 1e9,
                    history.leases().size(),
                    history.deadLetters().size());
        } catch (RuntimeException e) {
            troubles.accept("last look at the queue: " + e.getMessage());
        }
        queue.close();
        queue.errors().forEach(error -> troubles.accept("worker of the queue: " + error));
    }

    private void finish(JobLoad jobs) throws InterruptedException {
        try {
            long left = jobs.finish(QUEUE_DONE);
            Map<JobHistory.End, Long> ends = jobs.history().jobs().stream()
                    .collect(Collectors.groupingBy(JobHistory.Job::end, TreeMap::new, Collectors.counting()));
            out.println("jobs: " + left + " left, begun " + jobs.runs().leases().size() + " times, ended " + ends);
        } catch (RuntimeException e) {
            troubles.accept("last look at the jobs: " + e.getMessage());
        }
        jobs.close();
        jobs.errors().forEach(error -> troubles.accept("jobs: " + error));
    }

    @Override
    public List<String> transientErrors() {
        return Stream.of(
                        group.transientErrors(),
                        queue.transientErrors(),
                        jobs.transientErrors(),
                        compacted.transientErrors(),
                        delayed.transientErrors())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public History addTo(History history) {
        return history.with(queue.history().and(jobs.runs()))
                .with(delayed.history())
                .with(compacted.history())
                .with(jobs.history());
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
