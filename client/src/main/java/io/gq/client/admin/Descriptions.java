package io.gq.client.admin;

import io.gq.client.internal.Errors;
import io.gq.core.TopicPartition;
import io.gq.core.service.TierState;
import io.gq.proto.v1.BrokerInfo;
import io.gq.proto.v1.DescribeClusterResponse;
import io.gq.proto.v1.Endpoint;
import io.gq.proto.v1.FinalizeUpgradeResponse;
import io.gq.proto.v1.MeshPeer;
import io.gq.proto.v1.ObjectCheck;
import io.gq.proto.v1.RecoverPartitionResponse;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.TierInfo;
import io.gq.proto.v1.TrustedReplica;
import io.gq.proto.v1.VerifyPartitionResponse;
import java.util.List;
import java.util.Optional;

/** Turns messages of the wire into what users see. */
final class Descriptions {

    private Descriptions() {}

    static ReplicaDescription replica(ReplicaStatus status) {
        // A broker leaves the numbers at 0 for a replica that it could not query.
        boolean unknown = status.getTerm() == 0 && !status.getError().isEmpty() && status.getHighWatermark() == 0;
        return new ReplicaDescription(
                status.getNodeId(),
                status.getPartition(),
                status.getRole(),
                status.getTerm(),
                status.getLastIndex(),
                status.getCommitIndex(),
                status.getLogStartOffset(),
                unknown ? -1 : status.getHighWatermark(),
                status.getLogEndOffset(),
                status.getBytes(),
                status.getDigest(),
                status.getError(),
                status.getPeerId(),
                status.getFollows(),
                status.getVotedFor(),
                status.getDiskFull(),
                status.getDiskFreeBytes(),
                status.getLastTerm(),
                status.hasTier() ? tier(status.getTier()) : null);
    }

    private static TierState tier(TierInfo info) {
        return new TierState(
                info.getLocalStartOffset(),
                info.getUploadedEndOffset(),
                info.getRemoteBytes(),
                info.getUploadLagBytes(),
                info.getTotalBytes(),
                info.getHeldBy().isEmpty() ? null : new TierState.Hold(info.getHeldBy(), info.getHeldOffset()),
                info.getFailure());
    }

    static RecoveryPlan recovery(TopicPartition partition, RecoverPartitionResponse answer) {
        List<ReplicaDescription> replicas =
                answer.getReplicasList().stream().map(Descriptions::replica).toList();
        List<ReplicaDescription> trust = answer.getTrustedList().stream()
                .flatMap(trusted -> replicas.stream().filter(r -> r.node() == trusted.getNodeId()))
                .toList();
        return new RecoveryPlan(
                partition,
                replicas,
                trust,
                replicas.stream()
                        .filter(r -> r.node() == answer.getMostComplete())
                        .findFirst(),
                answer.getLeader(),
                answer.hasError() ? Optional.of(Errors.fromWire(answer.getError())) : Optional.empty(),
                answer.getTrustedList().stream().anyMatch(TrustedReplica::getAlone),
                answer.getReportedEndOffset());
    }

    static PartitionVerification verification(TopicPartition partition, VerifyPartitionResponse answer) {
        return new PartitionVerification(
                partition,
                answer.getFromOffset(),
                answer.getToOffset(),
                answer.getReplicasList().stream()
                        .map(r -> new ReplicaVerification(
                                r.getNodeId(),
                                r.getRole(),
                                r.getStartOffset(),
                                r.getEndOffset(),
                                r.getBytes(),
                                r.getDigest(),
                                r.getDamageList(),
                                r.getError(),
                                r.getTableDigest(),
                                r.getTableIndex()))
                        .toList(),
                answer.hasObjects() ? objects(answer.getObjects()) : null);
    }

    private static ObjectVerification objects(ObjectCheck check) {
        return new ObjectVerification(
                check.getObjects(),
                check.getBytes(),
                check.getRead(),
                check.getDamaged(),
                check.getDamageList(),
                check.getUncatalogued(),
                check.getError());
    }

    static ClusterDescription cluster(DescribeClusterResponse answer) {
        return new ClusterDescription(
                answer.getClusterId(),
                answer.getControllerId(),
                answer.getImageVersion(),
                answer.getFeatureLevel(),
                answer.getBrokersList().stream().map(Descriptions::broker).toList(),
                answer.getTopics(),
                answer.getPartitions(),
                answer.getLeaderlessPartitions(),
                answer.getControllerVotersList(),
                answer.getAnsweredBy(),
                answer.getMeshList().stream().map(Descriptions::meshPeer).toList(),
                answer.getStartingPartitions());
    }

    private static MeshPeerDescription meshPeer(MeshPeer peer) {
        return new MeshPeerDescription(
                peer.getNodeId(),
                peer.getState(),
                peer.getSilentMs(),
                peer.getLimitMs(),
                peer.getGapMaxMs(),
                peer.getDeaths());
    }

    private static BrokerDescription broker(BrokerInfo info) {
        return new BrokerDescription(
                info.getNodeId(),
                address(info.getEndpoint()),
                info.getRack(),
                info.getAlive(),
                info.getIncarnation(),
                info.getReplicas(),
                info.getLeaders(),
                info.getVersion(),
                info.getFeatureLevel(),
                info.getDiskFull(),
                info.getCorruptReplicas());
    }

    static UpgradePlan upgrade(FinalizeUpgradeResponse answer) {
        return new UpgradePlan(
                answer.getFeatureLevel(),
                answer.getKnownLevel(),
                answer.getBrokersList().stream()
                        .map(b -> new UpgradePlan.BrokerVersion(b.getNodeId(), b.getVersion(), b.getFeatureLevel()))
                        .toList(),
                answer.hasError() ? Optional.of(Errors.fromWire(answer.getError())) : Optional.empty());
    }

    private static String address(Endpoint endpoint) {
        String host = endpoint.getHost();
        if (host.isEmpty() || endpoint.getPort() < 1) {
            return "";
        }
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + endpoint.getPort();
    }
}
