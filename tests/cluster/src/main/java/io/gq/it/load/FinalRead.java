package io.gq.it.load;

import static org.awaitility.Awaitility.await;

import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReadLevel;
import io.gq.testing.history.HistoryRecorder;
import io.gq.testing.history.LogDump;
import java.time.Duration;
import java.util.regex.Pattern;

/** Reads all of a topic twice over: through the leaders, which judges, and on every replica. For a cluster at rest. */
public final class FinalRead {

    private static final Pattern LEADER_CHANGE = Pattern.compile("name: \"(NOT_LEADER|LEADER_NOT_AVAILABLE)\"");

    private final ClusterFixture cluster;
    private final Topics topics;
    private final String topic;
    private final int partitions;
    private final HistoryRecorder recorder;

    public FinalRead(ClusterFixture cluster, String topic, int partitions, HistoryRecorder recorder) {
        this.cluster = cluster;
        this.topics = new Topics(cluster);
        this.topic = topic;
        this.partitions = partitions;
        this.recorder = recorder;
    }

    /** Every replica must be running: this throws if one cannot be read. */
    public void run() {
        for (int partition = 0; partition < partitions; partition++) {
            dumpAtLeader(partition);
            for (int node : topics.partition(topic, partition).getReplicasList()) {
                dump("replica-" + node, cluster.node(node), partition, ReadLevel.READ_LEVEL_COMMITTED);
            }
        }
    }

    /** A broker that has just restarted takes its leaderships back at any time. */
    private void dumpAtLeader(int partition) {
        await("a leader of " + topic + "-" + partition)
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(failure -> LEADER_CHANGE
                        .matcher(String.valueOf(failure.getMessage()))
                        .find())
                .untilAsserted(() -> dump(
                        LogDump.FINAL, topics.leader(topic, partition), partition, ReadLevel.READ_LEVEL_LINEARIZABLE));
    }

    private void dump(String source, FixtureBroker broker, int partition, ReadLevel level) {
        try (RawClient client = broker.connect()) {
            RawClient.Dump dump = client.dump(topic, partition, level);
            recorder.dump(new LogDump(
                    source,
                    new TopicPartition(topic, partition),
                    dump.startOffset(),
                    dump.endOffset(),
                    dump.rows().stream()
                            .map(row -> new LogDump.Row(row.offset(), Payload.name(row.value())))
                            .toList()));
        }
    }
}
