package io.gq.controller.image;

import io.gq.core.TopicId;
import io.gq.core.service.Identity;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A topic.
 *
 * @param createdMs wall time of its creation, milliseconds since 1970
 * @param config only what differs from the defaults, as text; see {@link io.gq.controller.topic.TopicConfig}
 * @param partitions numbered from 0 without gaps
 * @param queues over its records, by name
 * @param loading whether it is being restored, imported or mirrored; it then has no queues and rejects producers
 * @param source what it was loaded from; empty for an ordinary topic
 * @param annotations what its loader recorded; they do not change once the topic is open
 */
public record TopicImage(
        TopicId id,
        String name,
        long createdMs,
        SortedMap<String, String> config,
        List<PartitionImage> partitions,
        List<QueueImage> queues,
        boolean loading,
        String source,
        Map<String, String> annotations) {

    public TopicImage {
        config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
        partitions = List.copyOf(partitions);
        annotations = Map.copyOf(annotations);
        queues = queues.stream().sorted(Comparator.comparing(QueueImage::name)).toList();
        for (int i = 0; i < partitions.size(); i++) {
            if (partitions.get(i).partition() != i) {
                throw new IllegalArgumentException("partition: "
                        + partitions.get(i).partition() + " (expected: " + i + ", in order without gaps)");
            }
        }
    }

    public TopicImage(
            TopicId id, String name, long createdMs, Map<String, String> config, List<PartitionImage> partitions) {
        this(id, name, createdMs, new TreeMap<>(config), partitions, List.of(), false, "", Map.of());
    }

    public TopicImage withConfig(SortedMap<String, String> changed) {
        return new TopicImage(id, name, createdMs, changed, partitions, queues, loading, source, annotations);
    }

    public TopicImage withPartitions(List<PartitionImage> all) {
        return new TopicImage(id, name, createdMs, config, all, queues, loading, source, annotations);
    }

    public TopicImage withQueues(List<QueueImage> all) {
        return new TopicImage(id, name, createdMs, config, partitions, all, loading, source, annotations);
    }

    public TopicImage withSource(String origin, boolean stillLoading) {
        return new TopicImage(id, name, createdMs, config, partitions, queues, stillLoading, origin, annotations);
    }

    public TopicImage withAnnotations(Map<String, String> all) {
        return new TopicImage(id, name, createdMs, config, partitions, queues, loading, source, all);
    }

    public Optional<PartitionImage> partition(int partition) {
        return partition < 0 || partition >= partitions.size()
                ? Optional.empty()
                : Optional.of(partitions.get(partition));
    }

    /** The number of replicas that added partitions get: that of partition 0 once its move, if any, has finished. */
    public int replicationFactor() {
        return partitions.get(0).target().size();
    }

    public Identity identity() {
        return Identity.Kind.TOPIC.of(name, id);
    }
}
