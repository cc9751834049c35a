package io.gq.it.load;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.client.consumer.Consumer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.service.ReadLevel;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.history.GroupStep;
import io.gq.testing.history.HistoryRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * Consumers that read a topic in a group, through whatever happens to the cluster. Each leaves after a while and comes back, by turns with and
 * without having committed the last records. What they are given, and what the group was seen to have committed, goes into the history.
 */
public final class GroupReaders implements AutoCloseable {

    private static final String GROUP = "readers";
    private static final int MEMBERS = 3;
    private static final Duration STAY = Duration.ofSeconds(7);
    private static final long LOOK_NS = 200_000_000;
    private static final long JOIN_MS = 15_000;

    private final ClusterFixture cluster;
    private final String topic;
    private final HistoryRecorder recorder;
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Set<String> transientErrors = ConcurrentHashMap.newKeySet();
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopping;

    private GroupReaders(ClusterFixture cluster, String topic, HistoryRecorder recorder) {
        this.cluster = cluster;
        this.topic = topic;
        this.recorder = recorder;
    }

    public static GroupReaders start(ClusterFixture cluster, String topic, HistoryRecorder recorder) {
        GroupReaders readers = new GroupReaders(cluster, topic, recorder);
        for (int member = 1; member <= MEMBERS; member++) {
            String name = "member-" + member;
            readers.spawn(name, () -> readers.read(name));
        }
        readers.spawn("group-observer", readers::look);
        return readers;
    }

    private void spawn(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void read(String name) {
        try (GqClient client = cluster.connect()) {
            for (int visit = 1; !stopping; visit++) {
                try (Consumer consumer = client.consumer().build()) {
                    consumer.subscribe(GROUP, List.of(topic));
                    long leave = System.nanoTime() + STAY.toNanos();
                    while (!stopping && System.nanoTime() - leave < 0) {
                        for (ConsumedRecord record : consumer.poll(Duration.ofMillis(100))) {
                            recorder.group(new GroupStep(
                                    GROUP,
                                    name + "#" + visit,
                                    record.topicPartition(),
                                    GroupStep.Kind.DELIVERED,
                                    record.offset()));
                        }
                    }
                    if (visit % 2 == 0) {
                        consumer.commit();
                    }
                } catch (GqException e) {
                    transientErrors.add(name + ": " + e);
                    // A fault can outlast the session, and the commit of a member that has expired is rejected.
                    boolean passes = e.retriable()
                            || e.outcomeUnknown()
                            || e.code() == ErrorCode.MEMBER_FENCED
                            || e.code() == ErrorCode.UNKNOWN_MEMBER;
                    if (!passes) {
                        errors.add(name + ": " + e);
                        return;
                    }
                }
            }
        }
    }

    private void look() {
        try (GqClient client = cluster.connect()) {
            while (!stopping) {
                try {
                    client.groups().describe(GROUP).offsets().forEach((partition, offset) -> {
                        recorder.group(new GroupStep(GROUP, "observer", partition, GroupStep.Kind.COMMITTED, offset));
                        committed.put(partition, offset);
                    });
                } catch (GqException e) {
                    // no coordinator for the moment, or nobody has joined yet
                }
                LockSupport.parkNanos(LOOK_NS);
            }
        }
    }

    /** Waits until the group has committed the end of every partition. Nobody may write any more. */
    public boolean awaitEnd(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (GqClient client = cluster.connect();
                Consumer consumer = client.consumer().build()) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.partitionsOf(topic), ReadLevel.LINEARIZABLE);
            while (!committed.equals(ends) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(LOOK_NS);
            }
            return committed.equals(ends);
        }
    }

    /** What ended members for good. */
    public List<String> errors() {
        return List.copyOf(errors);
    }

    /** Failed calls that a fault excuses. */
    public List<String> transientErrors() {
        return List.copyOf(transientErrors);
    }

    @Override
    public void close() {
        stopping = true;
        for (Thread thread : threads) {
            try {
                thread.join(JOIN_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
