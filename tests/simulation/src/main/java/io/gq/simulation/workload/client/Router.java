package io.gq.simulation.workload.client;

import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.PartitionInfo;
import io.gq.proto.v1.TopicInfo;
import io.gq.simulation.workload.Client;
import io.gq.simulation.workload.Stage;
import io.gq.simulation.world.Draw;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * One client's connections and its view of the leaders. It retries {@linkplain CallFailure#temporary temporary} failures until its patience
 * runs out, and reports every failure as a {@link CallFailure}. Several actors may share it.
 */
public final class Router {

    /** The timeout of one attempt, to which a long poll adds its wait. */
    public static final Duration ATTEMPT = Duration.ofSeconds(4);

    /** Shorter than many faults, so that operations also end with an unknown outcome. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Duration PATIENCE_WITHOUT_FAULTS = Duration.ofMinutes(3);
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(1);
    private static final long BACKOFF_MS_MIN = 50;
    private static final long BACKOFF_MS_MAX = 1_500;

    private final Stage stage;
    private final Client client;
    private final Duration patience;
    private final Handovers handovers;
    private final Map<String, TopicInfo> topics = new HashMap<>();
    private final Map<TopicPartition, Integer> hints = new HashMap<>();

    /** A new client for an actor that runs during the faults. Some of these clients also cause {@link Handovers}. */
    public Router(Stage stage) {
        this(stage, stage.client(), PATIENCE, Draw.oneOf(stage.random(), List.of(0, 0, 40, 10)));
    }

    /** @param patience how long failures are retried; zero allows one attempt */
    public Router(Stage stage, Client client, Duration patience) {
        this(stage, client, patience, 0);
    }

    private Router(Stage stage, Client client, Duration patience, int handoverOneIn) {
        this.stage = stage;
        this.client = client;
        this.patience = patience;
        this.handovers = new Handovers(this, handoverOneIn);
    }

    /** A new client for {@code prepare} and {@code verify}. If it runs out of patience, the cluster makes no progress. */
    public static Router patient(Stage stage) {
        return new Router(stage, stage.client(), PATIENCE_WITHOUT_FAULTS);
    }

    public Stage stage() {
        return stage;
    }

    public Client client() {
        return client;
    }

    /** Makes one attempt. */
    public <Q, R> R call(int node, MethodDescriptor<Q, R> method, Q request) {
        return call(node, method, request, ATTEMPT);
    }

    public <Q, R> R call(int node, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        try {
            return client.call(node, method, request, timeout);
        } catch (StatusRuntimeException e) {
            throw CallFailure.of(e);
        }
    }

    /** Tries random brokers. */
    public <Q, R> R atAny(MethodDescriptor<Q, R> method, Q request) {
        return retry(() -> call(anyBroker(), method, request));
    }

    public <Q, R> R atLeader(TopicPartition partition, MethodDescriptor<Q, R> method, Q request) {
        return atLeader(partition, node -> call(node, method, request));
    }

    /** @param attempt receives the presumed leader, and throws {@link CallFailure} for errors within a response too */
    public <T> T atLeader(TopicPartition partition, IntFunction<T> attempt) {
        return retry(() -> onceAtLeader(partition, attempt));
    }

    /** Makes one attempt, after whose failure the leader is looked up again. */
    public <T> T onceAtLeader(TopicPartition partition, IntFunction<T> attempt) {
        int node = 0;
        try {
            node = amongRivals(partition, leader(partition));
            handovers.maybeRace(partition, node);
            return attempt.apply(node);
        } catch (CallFailure e) {
            if (e.temporary()) {
                invalidate(partition);
                if (e.leaderHint() != 0 && e.leaderHint() != node) {
                    hints.put(partition, e.leaderHint());
                }
            }
            throw e;
        }
    }

    /**
     * While a replaced leader still serves, a client mostly uses the new one and sometimes returns to the old one, which knows nothing of
     * what the new one has acknowledged. Clients' own retries would seldom be that quick.
     */
    private int amongRivals(TopicPartition partition, int known) {
        List<Integer> rivals = stage.claimedLeaders(partition);
        if (rivals.size() < 2) {
            return known;
        }
        stage.reached("a request could go to either of two leaders");
        return Draw.oneIn(stage.random(), 2) ? rivals.get(0) : Draw.oneOf(stage.random(), rivals);
    }

    /** @param key the name of a group, or a transactional id */
    public <Q, R> R atCoordinator(String key, MethodDescriptor<Q, R> method, Q request) {
        return retry(() -> onceAtCoordinator(key, node -> call(node, method, request)));
    }

    public <T> T onceAtCoordinator(String key, IntFunction<T> attempt) {
        int shards;
        try {
            shards = topic(CoordinatorTopic.NAME).getPartitionsCount();
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.UNKNOWN_TOPIC)) {
                throw e;
            }
            return attempt.apply(anyBroker()); // the first call creates the topic
        }
        return onceAtLeader(new TopicPartition(CoordinatorTopic.NAME, CoordinatorTopic.shardOf(key, shards)), attempt);
    }

    /** Repeats the attempt with a backoff while it fails temporarily. */
    public <T> T retry(Supplier<T> attempt) {
        long deadlineNs = stage.nanoTime() + patience.toNanos();
        boolean unknown = false;
        for (long backoffMs = BACKOFF_MS_MIN; ; backoffMs = Math.min(2 * backoffMs, BACKOFF_MS_MAX)) {
            try {
                return attempt.get();
            } catch (CallFailure e) {
                unknown |= e.outcomeUnknown();
                if (!e.temporary() || stage.nanoTime() >= deadlineNs) {
                    throw unknown ? e.afterUnknownOutcome() : e;
                }
            }
            stage.pause(Duration.ofMillis(stage.random().nextLong(backoffMs / 2, backoffMs + 1)));
        }
    }

    /** Makes one attempt to transfer the leadership, and only traces its failure. */
    public void handOver(TopicPartition partition, int leader, int successor) {
        try {
            handovers.transfer(partition, leader, successor);
        } catch (CallFailure e) {
            stage.note("hand over " + partition + " -> " + e.getMessage());
        }
    }

    public int anyBroker() {
        return Draw.oneOf(stage.random(), stage.brokers());
    }

    /** The leader according to the cached metadata. */
    public int leader(TopicPartition partition) {
        Integer hint = hints.get(partition);
        int leader = hint != null ? hint : describe(partition).getLeader();
        if (leader == 0) {
            throw CallFailure.of(ErrorCode.LEADER_NOT_AVAILABLE, partition + " has no known leader.");
        }
        return leader;
    }

    /** The replicas according to the cached metadata. */
    public List<Integer> replicas(TopicPartition partition) {
        return describe(partition).getReplicasList();
    }

    /** Discards what is cached about a partition. */
    public void invalidate(TopicPartition partition) {
        topics.remove(partition.topic());
        hints.remove(partition);
    }

    private PartitionInfo describe(TopicPartition partition) {
        TopicInfo topic = topic(partition.topic());
        if (partition.partition() >= topic.getPartitionsCount()) {
            invalidate(partition);
            throw CallFailure.of(ErrorCode.LEADER_NOT_AVAILABLE, partition + " is not in the metadata yet.");
        }
        return topic.getPartitions(partition.partition());
    }

    private TopicInfo topic(String name) {
        TopicInfo topic = topics.get(name);
        if (topic == null) {
            topic = lookUp(anyBroker(), name);
            topics.put(name, topic);
        }
        return topic;
    }

    /** Requests a topic's metadata from one broker, once. A failure never has an unknown outcome, because nothing is changed. */
    public TopicInfo lookUp(int node, String topic) {
        MetadataRequest request = MetadataRequest.newBuilder().addTopics(topic).build();
        TopicInfo found;
        try {
            found = call(node, BrokerGrpc.getMetadataMethod(), request, METADATA_TIMEOUT)
                    .getTopics(0);
        } catch (CallFailure e) {
            throw e.temporary() ? CallFailure.of(ErrorCode.BROKER_UNAVAILABLE, "metadata: " + e.getMessage()) : e;
        }
        CallFailure.throwIfSet(found.getError());
        return found;
    }
}
