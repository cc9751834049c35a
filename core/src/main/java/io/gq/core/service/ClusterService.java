package io.gq.core.service;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.record.BatchLimit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What this node knows of the cluster: its brokers, who leads which partition, and the node itself. Answers at once from memory, so it may
 * lag behind the controller by moments. Safe for use by many threads.
 *
 * <p>Brokers are told by their addresses of one {@code listener}: that of the same name as the one the caller came in by.
 */
public interface ClusterService {

    /** Makes {@link #metadata} report only the brokers, since no topic has the empty name. */
    List<String> NO_TOPICS = List.of("");

    /** Needs no permission beyond that to connect. */
    Node node(Principal principal);

    /**
     * What a client needs to find partitions.
     *
     * @param topics names; empty: all that the caller may describe. One that does not exist is answered with its own error
     * @throws BrokerException NOT_READY before anything is known
     */
    Metadata metadata(Principal principal, String listener, List<String> topics);

    /**
     * Like {@link #metadata}, but a broker that this node cannot reach stays alive and keeps its partitions until the controller has
     * recorded its failure or another leader is known. A client can thus leave this node if it is the one that is cut off.
     */
    Metadata lastKnownMetadata(Principal principal, String listener, List<String> topics);

    /** @throws BrokerException NOT_READY before anything is known */
    ClusterDescription describe(Principal principal, String listener);

    /** Who leads a partition; empty if that is not known or the caller may not describe the topic. Goes with the refusal NOT_LEADER. */
    Optional<Leader> leader(Principal principal, String listener, TopicSpec topic, int partition);

    /**
     * The partitions whose leader is known, by topic.
     *
     * @param topics names; empty: all that the caller may describe. One that does not exist has no partitions
     */
    List<TopicLeaders> leaders(Principal principal, String listener, List<String> topics);

    /** Rises with each change of a leader. */
    long leadersVersion();

    /** As {@link #leaders}, but usually only the partitions whose leader has changed since that {@link #leadersVersion}. */
    List<TopicLeaders> leadersSince(Principal principal, String listener, List<String> topics, long version);

    /** How some topics are made; names as for {@link #leaders}. */
    TopicsState topics(Principal principal, List<String> names);

    /**
     * Waits up to a second until this node has every change that the controller has acknowledged. Costs a quorum round, and never fails. The
     * listeners call it before they list what the metadata holds, or report something as absent.
     */
    CompletableFuture<MetadataStatus> confirmMetadata();

    /** Changes with the metadata. If it has since a lookup, a confirmation does not apply to that lookup. */
    long metadataVersion();

    /** Calls back after a leader, a topic's settings or its partitions changed, without saying which. The listener must not wait. */
    void onNews(Runnable listener);

    /**
     * The node that answers.
     *
     * @param clusterId empty as long as the node belongs to no cluster
     * @param featureLevel what every broker of the cluster understands
     * @param version of its gq
     * @param messageBytesMax its max_message_size
     */
    record Node(String clusterId, NodeId node, int featureLevel, String version, int messageBytesMax) {
        /** The largest record batch that any topic can accept through this node. */
        public int batchBytesMax() {
            return BatchLimit.topicBytesMax(messageBytesMax);
        }
    }

    /**
     * @param controller the controller's leader; null if none is known
     * @param imageVersion grows with each change of the cluster's metadata
     */
    record Metadata(
            String clusterId,
            @Nullable NodeId controller,
            long imageVersion,
            List<BrokerDescription> brokers,
            List<TopicMetadata> topics) {
        public Metadata {
            brokers = List.copyOf(brokers);
            topics = List.copyOf(topics);
        }
    }

    /**
     * A topic that was asked for.
     *
     * @param topic null if there is an error
     */
    record TopicMetadata(
            String name,
            @Nullable TopicDescription topic,
            @Nullable BrokerException error) {}

    /**
     * @param address null if it is not known
     * @param rack empty if the broker has none
     */
    record Leader(NodeId node, long term, @Nullable Address address, String rack) {
        /** On a broker without a rack. */
        public Leader(NodeId node, long term, @Nullable Address address) {
            this(node, term, address, "");
        }
    }

    record TopicLeaders(TopicId id, String name, List<PartitionLeader> partitions) {
        public TopicLeaders {
            partitions = List.copyOf(partitions);
        }
    }

    record PartitionLeader(int partition, Leader leader) {}

    /**
     * @param imageVersion of the cluster's metadata it was taken from
     * @param topics by name, a value that is equal to another one as long as neither settings nor partitions have changed
     */
    record TopicsState(long imageVersion, Map<String, ?> topics) {
        public TopicsState {
            topics = Map.copyOf(topics);
        }
    }
}
