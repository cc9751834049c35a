package io.gq.broker.host;

import io.gq.broker.peer.Heartbeats;
import io.gq.broker.peer.Mesh;
import io.gq.core.GroupId;
import io.gq.core.time.ClockAgreement;
import io.gq.raft.leader.CopyThrottle;
import java.util.function.BiConsumer;

/**
 * The parts of a node that exist only once it belongs to a cluster. Those that start earlier reach them through {@link LocalMember}.
 *
 * @param time the time that this node and the others agree upon
 * @param moveThrottle limits and counts the bytes sent to replicas that moves are adding
 * @param repair has a replica whose stored bytes fail their checksum rebuilt from its peers, when that costs least
 */
public record ClusterMember(
        Heartbeats heartbeats,
        Mesh mesh,
        ClockAgreement time,
        ControllerHost controller,
        ControllerDuties controllerDuties,
        LatestMetadata metadata,
        Registration registration,
        PartitionHost partitions,
        PartitionReconciler reconciler,
        CopyThrottle moveThrottle,
        BiConsumer<GroupId, String> repair) {}
