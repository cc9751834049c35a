package io.gq.broker;

import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.LeaderHandover;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.Mesh;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.raft.GroupReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The groups that this node leads, and the brokers that can take them over. Thread-safe. */
record NodeLeaders(BrokerRuntime runtime, NodeState state, Mesh mesh) {

    private static final Duration FULL_DISK_ROUND = Duration.ofSeconds(3);

    /** Whether another broker is responsive and not stopping. */
    boolean takesOver(NodeId node) {
        return state.heardLately(node)
                && state.peers().state(node).map(s -> !s.stopping()).orElse(false)
                && !mesh.stalled(node);
    }

    boolean takesOverWithRoom(NodeId node) {
        return takesOver(node) && !state.peers().diskFull(node);
    }

    boolean isRunning(NodeId node) {
        return node.equals(runtime.node()) || takesOver(node);
    }

    /** Returns when all groups are handed over, no broker is left to take them, or the time has passed. */
    void handOver(Duration timeout) {
        run(handover(this::takesOver), led(), timeout);
    }

    void handOverForRoom() {
        LeaderHandover handover = handover(this::takesOverWithRoom);
        List<GroupReplica> led = led();
        led.removeIf(group -> !handover.canHandOver(group));
        if (!led.isEmpty()) {
            run(handover, led, FULL_DISK_ROUND);
        }
    }

    private static void run(LeaderHandover handover, List<GroupReplica> led, Duration timeout) {
        led.forEach(GroupReplica::interruptMove);
        handover.run(led, timeout);
    }

    private LeaderHandover handover(Predicate<NodeId> takesOver) {
        return new LeaderHandover(
                runtime.node(),
                takesOver,
                runtime.scheduler(),
                runtime.nanoClock(),
                runtime.threads().waits());
    }

    private List<GroupReplica> led() {
        List<GroupReplica> led = new ArrayList<>();
        state.hosted().all().stream().filter(HostedPartition::leadsReady).forEach(p -> led.add(p.group()));
        state.member()
                .controllerReplica()
                .filter(g -> g.leadership().role() == Leadership.Role.LEADER)
                .ifPresent(led::add);
        return led;
    }
}
