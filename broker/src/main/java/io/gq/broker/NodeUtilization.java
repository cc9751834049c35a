package io.gq.broker;

import io.gq.broker.config.ReplicaBudget;
import io.gq.broker.data.DiskGuard;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.QuietScan;
import io.gq.broker.metrics.ByteRate;
import io.gq.broker.node.BrokerRuntime;
import io.gq.broker.node.NodeState;
import io.gq.controller.placement.BrokerLoad;
import io.gq.core.NodeId;
import io.gq.partition.machine.TierStatus;
import io.gq.proto.v1.BrokerReport;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** How much this node and the others have to do: new partitions go where there is least. Safe for use by many threads. */
final class NodeUtilization {

    private static final Duration RATE_INTERVAL = Duration.ofSeconds(1);

    private final BrokerRuntime runtime;
    private final NodeState state;
    private final DiskGuard disk;
    private final ByteRate produceRate;
    private final int replicasMax;
    private volatile int corruptLately;

    NodeUtilization(BrokerRuntime runtime, NodeState state, DiskGuard disk) {
        this.runtime = runtime;
        this.state = state;
        this.disk = disk;
        this.replicasMax =
                ReplicaBudget.ofThisProcess(runtime.config().storage().replicasMax());
        this.produceRate = new ByteRate(runtime.metrics()::produceBytes, runtime.nanoClock());
    }

    void start() {
        QuietScan scan = new QuietScan(state.hosted());
        runtime.scheduler().every(RATE_INTERVAL, () -> {
            produceRate.sample();
            if (scan.isDue(corruptLately == 0)) {
                state.hosted().sampleStoredBytes();
                corruptLately = state.hosted().corrupt().size();
            }
        });
    }

    /** Bytes of record batches on this node's disk. */
    long storedBytes() {
        return state.hosted().storedBytes();
    }

    long produceBytesPerS() {
        return produceRate.bytesPerS();
    }

    boolean diskFull(NodeId node) {
        return node.equals(runtime.node()) ? disk.full() : state.peers().diskFull(node);
    }

    int corruptReplicas(NodeId node) {
        return node.equals(runtime.node()) ? corruptLately : state.peers().corruptReplicas(node);
    }

    /** What this node tells the others. */
    io.gq.proto.v1.BrokerLoad told() {
        return io.gq.proto.v1.BrokerLoad.newBuilder()
                .setStoredBytes(state.hosted().storedBytesLately())
                .setProduceBytesPerS(produceRate.bytesPerS())
                .setDiskFreeBytes(disk.freeBytes())
                .setDiskFull(disk.full())
                .setReplicasMax(replicasMax)
                .setReplicasCorrupt(corruptLately)
                .build();
    }

    /** This node's, and what each of the others last told. */
    Map<NodeId, BrokerLoad> ofAll() {
        Map<NodeId, BrokerLoad> loads = new HashMap<>();
        state.peers()
                .states()
                .forEach((peer, heard) -> loads.put(
                        peer,
                        new BrokerLoad(
                                heard.load().getStoredBytes(),
                                heard.load().getProduceBytesPerS(),
                                heard.load().getDiskFull())));
        loads.put(runtime.node(), new BrokerLoad(storedBytes(), produceRate.bytesPerS(), disk.full()));
        return loads;
    }

    /** How many replicas each broker can hold, as far as they have reported it. */
    Map<NodeId, Integer> capacities() {
        Map<NodeId, Integer> capacities = new HashMap<>();
        state.peers()
                .states()
                .forEach((peer, heard) -> capacities.put(peer, heard.load().getReplicasMax()));
        capacities.put(runtime.node(), replicasMax);
        capacities.values().removeIf(max -> max == 0);
        return capacities;
    }

    /** How much each broker can store before it rejects writes, assuming that all have this broker's reserve. */
    Map<NodeId, Long> roomBytes() {
        Map<NodeId, Long> room = new HashMap<>();
        state.peers().states().forEach((peer, heard) -> {
            if (heard.load().getDiskFull() || heard.load().getDiskFreeBytes() > 0) {
                room.put(
                        peer,
                        heard.load().getDiskFull()
                                ? 0
                                : disk.roomIn(heard.load().getDiskFreeBytes()));
            }
        });
        room.put(runtime.node(), disk.full() ? 0 : disk.roomIn(disk.freeBytes()));
        return room;
    }

    BrokerReport report() {
        BrokerReport.Builder report =
                BrokerReport.newBuilder().setFoundsAlone(runtime.config().foundsAlone());
        for (HostedPartition replica : state.hosted().all()) {
            report.putReplicaBytes(replica.id().toString(), replica.view().bytes());
            TierStatus tiers = replica.view().tierStatus();
            long workflowBytes = replica.workflowBytes();
            if (tiers.remoteBytes() > 0 || workflowBytes > 0) {
                long recordBytes = tiers.remoteBytes() > 0
                        ? tiers.totalBytes()
                        : replica.view().bytes();
                report.putTotalBytes(replica.id().toString(), recordBytes + workflowBytes);
            }
        }
        return report.build();
    }
}
