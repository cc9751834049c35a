package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A topic and where its partitions are, as the node that answers knows it.
 *
 * @param config every setting in force, in documented order
 * @param overrides the settings that were set on this topic
 * @param partitions numbered from 0 without gaps
 * @param loading whether it is being restored, imported or mirrored
 * @param source what it was loaded from; empty for an ordinary topic
 * @param annotations what its loader recorded
 */
public record TopicDescription(
        TopicId id,
        String name,
        Map<String, String> config,
        Map<String, String> overrides,
        List<Partition> partitions,
        boolean loading,
        String source,
        Map<String, String> annotations) {

    public TopicDescription {
        config = Collections.unmodifiableMap(new LinkedHashMap<>(config));
        overrides = Map.copyOf(overrides);
        partitions = List.copyOf(partitions);
        annotations = Map.copyOf(annotations);
    }

    /** Describes a topic without annotations. */
    public TopicDescription(
            TopicId id,
            String name,
            Map<String, String> config,
            Map<String, String> overrides,
            List<Partition> partitions,
            boolean loading,
            String source) {
        this(id, name, config, overrides, partitions, loading, source, Map.of());
    }

    /** Describes an open topic. */
    public TopicDescription(
            TopicId id,
            String name,
            Map<String, String> config,
            Map<String, String> overrides,
            List<Partition> partitions) {
        this(id, name, config, overrides, partitions, false, "", Map.of());
    }

    /** Describes an open topic without settings of its own. */
    public TopicDescription(TopicId id, String name, Map<String, String> config, List<Partition> partitions) {
        this(id, name, config, Map.of(), partitions, false, "", Map.of());
    }

    /**
     * @param group its Raft group
     * @param leader null if none is known
     * @param leaderTerm Raft term in which the leader leads; 0 if none is known
     * @param replicas the preferred leader first
     * @param error why there is no leader, if that is known
     * @param starting whether it was just created, and is electing its first leader
     */
    public record Partition(
            int partition,
            GroupId group,
            @Nullable NodeId leader,
            long leaderTerm,
            List<NodeId> replicas,
            @Nullable BrokerException error,
            boolean starting) {
        public Partition {
            replicas = List.copyOf(replicas);
        }

        /** Describes a partition that is not starting. */
        public Partition(
                int partition,
                GroupId group,
                @Nullable NodeId leader,
                long leaderTerm,
                List<NodeId> replicas,
                @Nullable BrokerException error) {
            this(partition, group, leader, leaderTerm, replicas, error, false);
        }
    }
}
