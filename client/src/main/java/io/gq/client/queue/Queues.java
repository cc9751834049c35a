package io.gq.client.queue;

import io.gq.client.BrokerAddress;
import io.gq.client.GqException;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.ClusterView;
import io.gq.client.internal.Futures;
import io.gq.client.internal.QueueCalls;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.DeleteQueueRequest;
import io.gq.proto.v1.QueueDepthResponse;
import io.gq.proto.v1.QueueInfo;
import io.gq.proto.v1.QueuePartitionDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Makes, shows and deletes queues. Safe for use by many threads; calls wait for their answers. */
public final class Queues {

    private final ClientRuntime runtime;
    private final QueueCalls calls;
    private final Duration timeout;

    /** For {@link io.gq.client.GqClient#queues()}. */
    public Queues(ClientRuntime runtime) {
        this(runtime, Duration.ofSeconds(20));
    }

    private Queues(ClientRuntime runtime, Duration timeout) {
        this.runtime = runtime;
        this.calls = new QueueCalls(runtime);
        this.timeout = timeout;
    }

    /** The same, with another limit for each call. */
    public Queues within(Duration limit) {
        return new Queues(runtime, limit);
    }

    /**
     * Makes a queue. What is written after this returns is in it.
     *
     * @throws GqException UNKNOWN_TOPIC, QUEUE_EXISTS, INVALID_REQUEST
     */
    public QueueDescription create(NewQueue queue) {
        QueueInfo made = calls.create(
                        CreateQueueRequest.newBuilder()
                                .setName(queue.name())
                                .setTopic(queue.topic())
                                .setFromStart(queue.fromStart())
                                .setLeaseMs(queue.lease().toMillis())
                                .setAttemptsMax(queue.attemptsMax())
                                .setRetryFirstMs(queue.retryFirst().toMillis())
                                .setRetryMaxMs(queue.retryMax().toMillis())
                                .setDeadLetterTopic(queue.deadLetterTopic())
                                .setByKey(queue.byKey())
                                .setPriorities(queue.priorities())
                                .addAllRetryMs(queue.retries().stream()
                                        .map(Duration::toMillis)
                                        .toList())
                                .setHoldMs(queue.hold().toMillis())
                                .setJobs(queue.jobs())
                                .setRunningMax(queue.limits().running())
                                .setRate(queue.limits().rate().toString())
                                .setKeyRunningMax(queue.limits().keyRunning())
                                .setKeyRate(queue.limits().keyRate().toString())
                                .build(),
                        timeout)
                .getQueue();
        var unused = depth(queue.name(), made.getPartitions()); // each partition's leader has begun it
        return description(made);
    }

    /** @throws GqException UNKNOWN_QUEUE */
    public void delete(String name) {
        var unused = calls.delete(DeleteQueueRequest.newBuilder().setName(name).build(), timeout);
    }

    /** All queues, by name. */
    public List<QueueDescription> list() {
        return calls.list(timeout).getQueuesList().stream()
                .map(Queues::description)
                .toList();
    }

    /** @throws GqException UNKNOWN_QUEUE */
    public QueueDescription describe(String name) {
        return description(calls.find(name, timeout));
    }

    /**
     * How a queue stands, over all partitions.
     *
     * @throws GqException UNKNOWN_QUEUE
     */
    public QueueDepth depth(String name) {
        return QueueDepth.sum(partitionDepths(name).values());
    }

    /** The same for each partition. */
    public SortedMap<Integer, QueueDepth> partitionDepths(String name) {
        return depth(name, calls.find(name, timeout).getPartitions());
    }

    private static QueueDescription description(QueueInfo queue) {
        return new QueueDescription(
                queue.getName(),
                queue.getTopic().getName(),
                queue.getPartitions(),
                Duration.ofMillis(queue.getLeaseMs()),
                queue.getAttemptsMax(),
                Duration.ofMillis(queue.getRetryFirstMs()),
                Duration.ofMillis(queue.getRetryMaxMs()),
                queue.getDeadLetterTopic(),
                queue.getByKey(),
                queue.getPriorities(),
                queue.getRetryMsList().stream().map(Duration::ofMillis).toList(),
                Duration.ofMillis(queue.getHoldMs()),
                queue.getJobs(),
                new QueueLimits(
                        queue.getRunningMax(),
                        Rate.of(queue.getRate()),
                        queue.getKeyRunningMax(),
                        Rate.of(queue.getKeyRate())));
    }

    /** Asks the brokers until every partition was told of. */
    private SortedMap<Integer, QueueDepth> depth(String name, int partitions) {
        return runtime.retry(timeout, anyFailure -> true, () -> {
            SortedMap<Integer, QueueDepth> depths = new TreeMap<>();
            GqException trouble = new GqException(
                    ErrorCode.LEADER_NOT_AVAILABLE, "queue " + name + ": not all of its partitions have a leader");
            for (CompletableFuture<QueueDepthResponse> answer : askAll(name)) {
                try {
                    Futures.join(answer, "depth of queue " + name)
                            .getPartitionsList()
                            .forEach(depth -> depths.put(depth.getPartition(), depth(depth)));
                } catch (GqException e) {
                    trouble = e;
                }
            }
            if (depths.size() >= partitions) {
                return depths;
            }
            throw trouble;
        });
    }

    private List<CompletableFuture<QueueDepthResponse>> askAll(String name) {
        ClusterView view = runtime.metadata().view();
        List<CompletableFuture<QueueDepthResponse>> answers = new ArrayList<>();
        for (Map.Entry<Integer, BrokerAddress> broker : view.brokers().entrySet()) {
            if (view.alive().contains(broker.getKey())) {
                answers.add(
                        calls.depth(broker.getValue(), name, runtime.config().requestTimeout()));
            }
        }
        return answers;
    }

    private static QueueDepth depth(QueuePartitionDepth depth) {
        return new QueueDepth(
                depth.getReady(),
                depth.getLeased(),
                depth.getWaiting(),
                depth.getDead(),
                depth.getAcknowledged(),
                depth.getBuried(),
                Duration.ofMillis(depth.getOldestMs()));
    }
}
