package io.gq.broker;

import io.gq.broker.admin.ClusterConfigService;
import io.gq.broker.admin.ListenerProbe;
import io.gq.broker.admin.SelfInspection;
import io.gq.broker.metrics.CpuWait;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.broker.peer.ConfigClient;
import io.gq.broker.peer.PeerClients;
import io.gq.core.NodeId;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;

/** Assembles the services for settings and diagnostics, which must also work without a quorum. */
final class NodeMaintenance {

    private final NodeId self;
    private final NodeState state;
    private final ClusterConfigService config;

    private final SelfInspection inspection;

    NodeMaintenance(BrokerRuntime runtime, NodeState state, NodeStorage storage, PeerClients clients) {
        this.self = runtime.node();
        this.state = state;
        Executor executor = runtime.threads().calls();
        config = new ClusterConfigService(
                runtime.live(), new ConfigClient(storage::clusterIdIfAny, clients), this::brokers, executor);

        CpuWait cpuWait = new CpuWait(runtime.threads()::loopWaitNanos, runtime.nanoClock(), runtime.scheduler());
        cpuWait.register(runtime.metrics());
        inspection = new SelfInspection(
                runtime.live(),
                runtime.clock(),
                storage.guard(),
                state.hosted(),
                storage::distrusted,
                cpuWait::percent,
                new ListenerProbe(this::others, state.peers(), executor),
                executor);
    }

    /** Does not authorize its callers. */
    ClusterConfigService config() {
        return config;
    }

    SelfInspection inspection() {
        return inspection;
    }

    /** A broker that restarts without a quorum may have no metadata, but it remembers its peers' addresses. */
    private Set<NodeId> brokers() {
        Set<NodeId> brokers = new TreeSet<>();
        state.images().image().brokers().forEach(broker -> brokers.add(broker.node()));
        if (brokers.isEmpty()) {
            brokers.addAll(state.peers().addresses().keySet());
        }
        brokers.add(self);
        return brokers;
    }

    private Set<NodeId> others() {
        Set<NodeId> others = brokers();
        others.remove(self);
        return others;
    }
}
