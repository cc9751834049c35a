package io.gq.core.source;

import io.gq.core.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A read-only view of the cluster from which topics are copied. It is thread-safe. Calls block, and fail with a {@link
 * io.gq.core.BrokerException}: SOURCE_UNAVAILABLE if a retry may succeed, otherwise SOURCE_REJECTED.
 */
public interface SourceCluster extends AutoCloseable {

    /** Found with {@link java.util.ServiceLoader}, so that callers do not depend on Kafka's classes. */
    interface Connector {
        /**
         * Connects and logs in.
         *
         * @param properties settings of Kafka's Java client, such as {@code security.protocol}
         * @param jars further libraries, with the classes that the settings name
         * @param timeout the limit of each call, including the wait for the first response
         */
        SourceCluster connect(String bootstrap, Map<String, String> properties, List<Path> jars, Duration timeout);

        /** Connects without further libraries. */
        default SourceCluster connect(String bootstrap, Map<String, String> properties, Duration timeout) {
            return connect(bootstrap, properties, List.of(), timeout);
        }
    }

    /**
     * @param id changes if the topic is deleted and created again; empty if the source has no topic ids
     * @param settings translated to gq's names and values
     * @param notes one sentence for each setting that was changed or has no equivalent
     */
    record Topic(
            String name, String id, int partitions, int replicas, Map<String, String> settings, List<String> notes) {
        public Topic {
            settings = Map.copyOf(settings);
            notes = List.copyOf(notes);
        }

        /** Describes a topic whose number of replicas is unknown, and reported as 0. */
        public Topic(String name, String id, int partitions, Map<String, String> settings, List<String> notes) {
            this(name, id, partitions, 0, settings, notes);
        }

        public boolean compacted() {
            return settings.getOrDefault("cleanup_policy", "").contains("compact");
        }
    }

    /** @param stable the first offset of the oldest open transaction, or the high watermark if there is none */
    record Offsets(long start, long stable, long highWatermark) {}

    record Commit(long offset, String metadata) {}

    /** @param active whether the group has members */
    record Group(String name, boolean active, Map<TopicPartition, Commit> commits) {
        public Group {
            commits = Map.copyOf(commits);
        }
    }

    String clusterId();

    /**
     * Returns the selected topics, sorted by name and without internal ones.
     *
     * @throws io.gq.core.BrokerException CLUSTER_MISMATCH if another cluster has taken over the address
     */
    List<Topic> topics(Predicate<String> selected);

    /** Returns the names of the topics that the login may describe, without internal ones. */
    default Set<String> topicNames() {
        return topics(name -> true).stream().map(Topic::name).collect(Collectors.toSet());
    }

    /** Returns the ids of those topics that exist. */
    Map<String, String> topicIds(Collection<String> names);

    /** Omits partitions that no longer exist. */
    Map<TopicPartition, Offsets> offsets(Collection<TopicPartition> partitions);

    /**
     * Returns the bytes that each partition takes on a broker's disk, including aborted records. It omits the partitions of brokers that
     * do not report them, as Kafka's do only to users who may describe the cluster.
     */
    Map<TopicPartition, Long> sizes();

    /**
     * Returns the selected consumer groups that have committed offsets in the selected topics, with only those offsets.
     *
     * @param stable whether to wait for transactions that are committing offsets
     */
    List<Group> groups(Predicate<String> groups, Predicate<String> topics, boolean stable);

    /** Returns the names of the share groups, whose state cannot be copied. */
    List<String> shareGroups();

    /** @param fetchBytes the most to read from one partition at a time */
    SourceReader reader(int fetchBytes);

    @Override
    void close();
}
