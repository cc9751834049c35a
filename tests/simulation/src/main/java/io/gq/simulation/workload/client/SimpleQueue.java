package io.gq.simulation.workload.client;

import static io.gq.simulation.workload.client.Checks.require;

import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.CreateQueueRequest;
import io.gq.proto.v1.Error;
import io.gq.proto.v1.LeaseRequest;
import io.gq.proto.v1.LeasedRecords;
import io.gq.proto.v1.QueuesGrpc;
import io.gq.proto.v1.SettleRequest;
import io.gq.proto.v1.SettlementKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A queue on a topic with one partition and the same name, whose worker acknowledges everything. Its records never become dead letters. */
public final class SimpleQueue {

    private static final int ATTEMPTS_MAX = 1_000;
    private static final Duration LEASE = Duration.ofSeconds(3);
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final TopicPartition partition;
    private final Set<String> delivered = new HashSet<>();
    private final Set<String> acknowledged = new HashSet<>();

    /** For a queue that exists. */
    public SimpleQueue(String name) {
        this.partition = new TopicPartition(name, 0);
    }

    public static SimpleQueue create(Router router, Topic topic, boolean priorities) {
        Topic deadLetters = Topic.create(router, topic.name() + "-dead", 1, Map.of());
        QueueSetup.create(
                router,
                CreateQueueRequest.newBuilder()
                        .setName(topic.name())
                        .setTopic(topic.name())
                        .setDeadLetterTopic(deadLetters.name())
                        .setLeaseMs(LEASE.toMillis())
                        .setAttemptsMax(ATTEMPTS_MAX)
                        .setRetryFirstMs(100)
                        .setRetryMaxMs(1_000)
                        .setPriorities(priorities)
                        .build());
        return new SimpleQueue(topic.name());
    }

    /** The values that the worker has received. */
    public Set<String> delivered() {
        return Collections.unmodifiableSet(delivered);
    }

    /** The values whose acknowledgement the queue has confirmed. */
    public Set<String> acknowledged() {
        return Collections.unmodifiableSet(acknowledged);
    }

    /** Leases up to this many offsets, and acknowledges them. */
    public void work(Router router, int offsetsMax) {
        LeaseRequest request = LeaseRequest.newBuilder()
                .setQueue(partition.topic())
                .setWorker("worker")
                .setRecordsMax(offsetsMax)
                .setBytesMax(1 << 20)
                .setWaitMs((int) WAIT.toMillis())
                .build();
        List<LeasedRecords> ranges = router.atLeader(
                        partition,
                        node -> router.call(node, QueuesGrpc.getLeaseMethod(), request, Router.ATTEMPT.plus(WAIT)))
                .getRecordsList();
        if (ranges.isEmpty()) {
            return;
        }
        SettleRequest.Builder settle = SettleRequest.newBuilder().setQueue(partition.topic());
        List<List<String>> values = new ArrayList<>();
        for (LeasedRecords range : ranges) {
            values.add(StoredRecord.leased(ranges, range).stream()
                    .map(StoredRecord::value)
                    .toList());
            settle.addSettlementsBuilder()
                    .setKind(SettlementKind.SETTLEMENT_KIND_ACKNOWLEDGE)
                    .setFromOffset(range.getFromOffset())
                    .setToOffset(range.getToOffset())
                    .setToken(range.getToken());
        }
        router.stage().note(partition.topic() + ": leased " + values);
        for (String value : values.stream().flatMap(List::stream).toList()) {
            require(
                    !acknowledged.contains(value),
                    "Queue %s delivered %s after its acknowledgement.",
                    partition.topic(),
                    value);
            delivered.add(value);
        }
        List<Error> errors = router.atLeader(partition, QueuesGrpc.getSettleMethod(), settle.build())
                .getErrorsList();
        for (int i = 0; i < errors.size(); i++) {
            if (errors.get(i).getName().isEmpty()) {
                acknowledged.addAll(values.get(i));
            } else {
                CallFailure.of(errors.get(i)).expect(ErrorCode.LEASE_LOST);
            }
        }
    }

    /** Works until the queue has delivered these values. */
    public void drain(Router router, Collection<String> owed) {
        Checks.eventually(
                router.stage(),
                () -> "queue " + partition.topic() + " delivers "
                        + owed.stream()
                                .filter(value -> !delivered.contains(value))
                                .toList(),
                () -> {
                    work(router, 500);
                    return delivered.containsAll(owed);
                });
    }
}
