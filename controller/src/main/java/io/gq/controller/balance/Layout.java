package io.gq.controller.balance;

import io.gq.core.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The placement that a plan is working on, with each broker's totals. */
final class Layout {

    private static final double GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

    final List<Host> hosts = new ArrayList<>();
    final List<Group> groups = new ArrayList<>();

    Layout(List<Planner.Broker> brokers, List<Planner.Partition> partitions) {
        Map<String, Integer> racks = new HashMap<>();
        Map<NodeId, Host> byNode = new HashMap<>();
        for (Planner.Broker broker : brokers) {
            int index = hosts.size();
            Host host = new Host(
                    index,
                    broker,
                    broker.rack().isEmpty() ? index : racks.computeIfAbsent(broker.rack(), rack -> index));
            hosts.add(host);
            byNode.put(broker.node(), host);
        }
        Map<String, int[]> topics = new HashMap<>();
        for (Planner.Partition partition : partitions) {
            Group group = new Group(
                    partition,
                    topics.computeIfAbsent(partition.topic(), topic -> new int[hosts.size()]),
                    groups.size());
            partition.replicas().forEach(node -> group.add(Objects.requireNonNull(byNode.get(node))));
            groups.add(group);
        }
    }

    /** A broker. */
    static final class Host {
        final int index;
        final NodeId node;
        final Planner.Role role;
        final int rack;
        final List<Group> movable = new ArrayList<>();
        int replicas;
        long bytes;

        Host(int index, Planner.Broker broker, int rack) {
            this.index = index;
            this.node = broker.node();
            this.role = broker.role();
            this.rack = rack;
        }

        boolean takes() {
            return role == Planner.Role.AVAILABLE;
        }

        boolean gives() {
            return takes() || role == Planner.Role.FULL;
        }
    }

    /** A partition. */
    static final class Group {
        final Planner.Partition partition;
        final long bytes;
        /** The preferred leader first. */
        final List<Host> hosts = new ArrayList<>();
        /** Replicas of its topic by broker index; shared by the topic's partitions. */
        final int[] topicReplicas;
        /** A fraction that orders the partitions so that those of each topic are spread evenly. */
        final double position;

        Group(Planner.Partition partition, int[] topicReplicas, int index) {
            this.position = (index * GOLDEN_RATIO) % 1;
            this.partition = partition;
            this.bytes = partition.bytes();
            this.topicReplicas = topicReplicas;
        }

        void add(Host to) {
            hosts.add(to);
            enter(to);
        }

        void move(Host from, Host to) {
            hosts.set(hosts.indexOf(from), to);
            from.movable.remove(this);
            count(from, -1);
            enter(to);
        }

        private void enter(Host host) {
            if (partition.movable()) {
                host.movable.add(this);
            }
            count(host, 1);
        }

        private void count(Host host, int change) {
            host.replicas += change;
            host.bytes += change * bytes;
            topicReplicas[host.index] += change;
        }

        /** The replicas that stay in the broker's rack, not counting the one on {@code except}. */
        int inRackOf(Host host, @Nullable Host except) {
            int count = 0;
            for (Host other : hosts) {
                if (other != except && other.rack == host.rack && other.role != Planner.Role.LEAVING) {
                    count++;
                }
            }
            return count;
        }

        /** Whether the replica can move without concentrating the partition in a rack. */
        boolean mayMove(Host from, Host to) {
            return !hosts.contains(to) && inRackOf(to, from) <= inRackOf(from, from);
        }
    }
}
