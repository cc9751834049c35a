package io.gq.simulation.workload.client;

import com.google.protobuf.ByteString;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.AdminGrpc;
import io.gq.proto.v1.CreateTopicRequest;
import io.gq.proto.v1.TopicInfo;
import io.gq.proto.v1.TopicRef;
import io.gq.simulation.world.Draw;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A topic that a workload has created. */
public record Topic(String name, ByteString id, int partitionsCount) {

    public static final int REPLICAS = 3;

    private static final int LEADERS_WAIT_MS = 3_000;

    /** Creates a topic, or finds the one that has this name, and waits until every broker knows it. All brokers must be up. */
    public static Topic create(Router router, String name, int partitions, Map<String, String> config) {
        Map<String, String> sorted = new TreeMap<>(config);
        if (router.stage().tiered()
                && !config.getOrDefault("cleanup_policy", "").contains("compact")) {
            sorted.put("tiered", "true");
            sorted.put(
                    "local_retention_ms",
                    Integer.toString(Draw.between(router.stage().random(), 1, 10_000)));
        }
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicas(REPLICAS)
                .putAllConfig(sorted)
                .setWaitMs(LEADERS_WAIT_MS)
                .build();
        try {
            router.atAny(AdminGrpc.getCreateTopicMethod(), request);
        } catch (CallFailure e) {
            if (!e.is(ErrorCode.TOPIC_EXISTS)) {
                throw e;
            }
        }
        router.stage().note("created topic " + name + " partitions=" + partitions + " " + sorted);
        Topic topic = null;
        for (int node : router.stage().brokers()) {
            topic = router.retry(() -> knownAt(router, node, name));
        }
        return Objects.requireNonNull(topic);
    }

    public static Topic of(TopicInfo info) {
        return new Topic(info.getName(), info.getId(), info.getPartitionsCount());
    }

    private static Topic knownAt(Router router, int node, String name) {
        try {
            return of(router.lookUp(node, name));
        } catch (CallFailure e) {
            throw e.is(ErrorCode.UNKNOWN_TOPIC) ? CallFailure.of(ErrorCode.NOT_READY, e.getMessage()) : e;
        }
    }

    public static TopicRef ref(TopicPartition partition) {
        return TopicRef.newBuilder().setName(partition.topic()).build();
    }

    public TopicPartition partition(int number) {
        return new TopicPartition(name, number);
    }

    public List<TopicPartition> partitions() {
        return IntStream.range(0, partitionsCount).mapToObj(this::partition).toList();
    }

    public TopicPartition anyPartition(RandomGenerator random) {
        return partition(random.nextInt(partitionsCount));
    }
}
