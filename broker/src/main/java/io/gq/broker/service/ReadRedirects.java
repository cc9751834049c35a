package io.gq.broker.service;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.FollowerReport;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.service.FetchService.Locality;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The leader's side of reads from followers. It acts on what their {@link FollowerReads} report. Thread-safe. */
public final class ReadRedirects {

    private final String rack;
    private final boolean enabled;
    private final Duration silence;
    private final Supplier<ClusterImage> images;
    private final HostedPartitions hosted;
    private final Predicate<NodeId> running;
    private final Map<NodeId, FollowerReport> reports = new ConcurrentHashMap<>();

    /**
     * @param silence after which a broker's heartbeats count as missing
     * @param running whether another broker is responsive and not stopping
     */
    public ReadRedirects(
            String rack,
            boolean enabled,
            Duration silence,
            Supplier<ClusterImage> images,
            HostedPartitions hosted,
            Predicate<NodeId> running) {
        this.rack = rack;
        this.enabled = enabled;
        this.silence = silence;
        this.images = images;
        this.hosted = hosted;
        this.running = running;
    }

    /** Takes the report of a heartbeat. Every replica notes the readers, because any of them may be the next leader. */
    public void heard(NodeId node, FollowerReport report) {
        reports.put(node, report);
        for (GroupId group : report.read()) {
            hosted.find(group).ifPresent(replica -> replica.group().expectReaders(node, silence));
        }
    }

    /** Returns the follower that the consumer should read from instead of this replica. */
    Optional<NodeId> preferredReplica(Locality locality, HostedPartition replica) {
        ClusterImage image = images.get();
        return image.group(replica.id())
                .flatMap(group -> choose(locality, image, group.partition()))
                .filter(node -> replica.leadsReady());
    }

    /** If the rack has several followers, the partition number chooses one, so that the choice is stable and partitions spread. */
    Optional<NodeId> choose(Locality locality, ClusterImage image, PartitionImage partition) {
        if (!enabled || locality.rack().equals(rack)) {
            return Optional.empty();
        }
        List<NodeId> eligible = partition.replicas().stream()
                .filter(node ->
                        image.broker(node).filter(b -> isListed(b, locality)).isPresent())
                .filter(node -> image.isActive(node) && partition.target().contains(node))
                .filter(node ->
                        reports.getOrDefault(node, FollowerReport.NONE).steady().contains(partition.group()))
                .filter(running)
                .sorted()
                .toList();
        return eligible.isEmpty()
                ? Optional.empty()
                : Optional.of(eligible.get(partition.partition() % eligible.size()));
    }

    /** A consumer cannot follow a redirect to a broker that its metadata omit, and would ask the leader again and again. */
    private static boolean isListed(BrokerImage broker, Locality locality) {
        return broker.rack().equals(locality.rack())
                && broker.alive()
                && broker.listeners().containsKey(locality.listener());
    }
}
