package io.gq.client.queue;

import io.gq.client.BrokerAddress;
import io.gq.client.internal.ClientRuntime;
import io.gq.client.internal.ClusterView;
import io.gq.client.internal.PartitionView;
import io.gq.client.internal.TopicView;
import io.gq.core.TopicPartition;
import io.gq.proto.v1.QueueInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * A worker's identity, and its queue as it was when the worker started.
 *
 * @param types the job types that the worker handles, or empty for all
 * @param lease the lease duration to assume if a broker does not report one
 */
record QueueSource(
        ClientRuntime runtime,
        String queue,
        String topic,
        String worker,
        Set<String> tags,
        Set<String> types,
        Duration lease,
        boolean jobs,
        boolean priorities) {

    static QueueSource of(ClientRuntime runtime, QueueInfo info, String worker, Set<String> tags, Set<String> types) {
        runtime.metadata().track(info.getTopic().getName());
        return new QueueSource(
                runtime,
                info.getName(),
                info.getTopic().getName(),
                worker,
                tags,
                types,
                Duration.ofMillis(info.getLeaseMs()),
                info.getJobs(),
                info.getPriorities());
    }

    /** The brokers that lead partitions, by node. */
    Map<Integer, BrokerAddress> leaders() {
        ClusterView view = runtime.metadata().view();
        Map<Integer, BrokerAddress> leaders = new TreeMap<>();
        TopicView known = view.topics().get(topic);
        if (known != null) {
            for (PartitionView partition : known.partitions()) {
                view.address(partition.leader()).ifPresent(address -> leaders.put(partition.leader(), address));
            }
        }
        return leaders;
    }

    /** The partitions that the broker leads. */
    List<Integer> ledBy(int node) {
        TopicView known = runtime.metadata().view().topics().get(topic);
        return IntStream.range(0, known == null ? 0 : known.partitions().size())
                .filter(partition -> Objects.requireNonNull(known)
                                .partitions()
                                .get(partition)
                                .leader()
                        == node)
                .boxed()
                .toList();
    }

    Optional<BrokerAddress> leader(int partition) {
        ClusterView view = runtime.metadata().view();
        return view.partition(new TopicPartition(topic, partition)).flatMap(known -> view.address(known.leader()));
    }

    long now() {
        return runtime.outside().nanoTime().getAsLong();
    }
}
