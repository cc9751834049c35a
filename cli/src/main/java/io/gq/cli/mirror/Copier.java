package io.gq.cli.mirror;

import io.gq.cli.support.Parallel;
import io.gq.core.TopicPartition;
import io.gq.core.source.SourceCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Spreads the partitions of topics over lanes, which copy them in the background. One thread at a time may add topics. */
final class Copier implements AutoCloseable {

    private final Clusters clusters;
    private final boolean follow;
    private final List<Lane> lanes = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Parallel.daemons("gq-import"));
    private int assigned;

    /** @param follow whether to continue past the last stable offset that a partition has when it is added */
    Copier(Clusters clusters, boolean follow) {
        this.clusters = clusters;
        this.follow = follow;
        for (int i = 0; i < clusters.options().parallel; i++) {
            lanes.add(new Lane(clusters));
        }
    }

    /** Starts the partitions that are not yet being copied, and tells the others where the source's log starts. */
    void update(Collection<TopicCopy> topics) {
        List<TopicPartition> ids = new ArrayList<>();
        for (TopicCopy topic : topics) {
            IntStream.range(0, topic.source().partitions())
                    .forEach(number -> ids.add(new TopicPartition(topic.name(), number)));
        }
        Map<TopicPartition, SourceCluster.Offsets> offsets = clusters.source().offsets(ids);
        // Offsets are listed by name. Those of a topic that was just created again must not trim the copy of the old
        // one.
        Set<String> names = topics.stream().map(TopicCopy::name).collect(Collectors.toSet());
        Map<String, String> topicIds = clusters.source().topicIds(names);
        for (TopicCopy topic : topics) {
            if (topic.source().id().equals(topicIds.get(topic.name()))) {
                update(topic, offsets);
            }
        }
    }

    private void update(TopicCopy topic, Map<TopicPartition, SourceCluster.Offsets> offsets) {
        for (int number = 0; number < topic.source().partitions(); number++) {
            TopicPartition id = new TopicPartition(topic.name(), number);
            SourceCluster.Offsets source = offsets.get(id);
            if (source == null) {
                return;
            }
            if (number < topic.partitions().size()) {
                topic.partitions().get(number).progress().sourceStartsAt(source.start());
            } else {
                start(new PartitionCopy(clusters, topic, id, source, follow ? Long.MAX_VALUE : source.stable()));
            }
        }
    }

    private void start(PartitionCopy partition) {
        partition.topic().partitions().add(partition);
        Lane lane = lanes.get(assigned % lanes.size());
        lane.add(partition);
        if (assigned++ < lanes.size()) {
            threads.execute(lane);
        }
    }

    void requireRunning() {
        lanes.forEach(Lane::requireRunning);
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
