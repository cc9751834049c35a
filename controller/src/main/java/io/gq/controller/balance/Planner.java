package io.gq.controller.balance;

import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Computes where replicas should be. A pure function: equal inputs give equal plans.
 *
 * <p>Its goals, each of which yields to those before it: no replica on a leaving broker and enough replicas; different racks; equal
 * replica counts; similar bytes; equal counts of preferred leaders.
 */
public final class Planner {

    private Planner() {}

    /** What a plan may do with a broker. */
    public enum Role {
        AVAILABLE,
        /** May lose replicas, but takes none. */
        FULL,
        /** Keeps its replicas and takes none. */
        DOWN,
        /** Loses every replica that another broker can take. */
        LEAVING
    }

    /** @param rack empty if none is configured, which counts as a rack of its own */
    public record Broker(NodeId node, String rack, Role role) {}

    /**
     * @param replicas the preferred leader first
     * @param bytes of one replica
     * @param movable if false, the partition only counts as load
     */
    public record Partition(String topic, List<NodeId> replicas, int replicasMin, long bytes, boolean movable) {}

    /**
     * @param balance if false, only leaving brokers and missing replicas cause moves
     * @return the replicas of each partition, in the order of {@code partitions}
     */
    public static List<List<NodeId>> plan(List<Broker> brokers, List<Partition> partitions, boolean balance) {
        Layout layout = new Layout(brokers, partitions);
        List<Layout.Group> largestFirst = layout.groups.stream()
                .filter(group -> group.partition.movable())
                .sorted(Comparator.comparingLong(group -> -group.bytes))
                .toList();
        largestFirst.forEach(group -> complete(layout, group));
        if (balance) {
            largestFirst.forEach(group -> spreadOverRacks(layout, group));
            new ReplicaLeveling(layout).run();
            new LeaderLeveling(layout).run();
        }
        return layout.groups.stream()
                .map(group -> group.hosts.stream().map(host -> host.node).toList())
                .toList();
    }

    private static void complete(Layout layout, Layout.Group group) {
        for (Layout.Host from : List.copyOf(group.hosts)) {
            if (from.role == Role.LEAVING) {
                destination(layout, group, from).ifPresent(to -> group.move(from, to));
            }
        }
        for (int count = group.hosts.size(); count < group.partition.replicasMin(); count++) {
            destination(layout, group, null).ifPresent(group::add);
        }
    }

    private static void spreadOverRacks(Layout layout, Layout.Group group) {
        List<Layout.Host> fullestFirst = new ArrayList<>(group.hosts);
        fullestFirst.sort(Comparator.comparingInt(host -> -host.replicas));
        for (Layout.Host from : fullestFirst) {
            int sharing = group.inRackOf(from, from);
            if (sharing > 0 && from.gives()) {
                destination(layout, group, from)
                        .filter(to -> group.inRackOf(to, from) < sharing)
                        .ifPresent(to -> group.move(from, to));
            }
        }
    }

    private static Optional<Layout.Host> destination(Layout layout, Layout.Group group, Layout.@Nullable Host from) {
        return layout.hosts.stream()
                .filter(host -> host.takes() && !group.hosts.contains(host))
                .min(Comparator.<Layout.Host>comparingInt(host -> group.inRackOf(host, from))
                        .thenComparingInt(host -> host.replicas)
                        .thenComparingLong(host -> host.bytes));
    }
}
