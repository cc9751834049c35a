package io.gq.broker.service;

import io.gq.broker.host.CatchUp;
import io.gq.broker.host.ControllerHost;
import io.gq.broker.host.HostedPartition;
import io.gq.broker.host.HostedPartitions;
import io.gq.broker.host.KnownRoster;
import io.gq.broker.host.PartitionMembership;
import io.gq.broker.peer.Replicas;
import io.gq.broker.repair.DistrustedReplicas;
import io.gq.broker.repair.ReplicaVerifier;
import io.gq.controller.ControllerStateMachine;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.NotLeaderException;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.partition.leader.delay.Firings;
import io.gq.partition.machine.PartitionDigest;
import io.gq.partition.machine.PartitionView;
import io.gq.partition.machine.TierStatus;
import io.gq.proto.v1.BrokerLoad;
import io.gq.proto.v1.MarkTablesRequest;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.ReplicaVerification;
import io.gq.proto.v1.TierInfo;
import io.gq.proto.v1.VerifyReplicaRequest;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.GroupStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What other brokers ask of the replicas here: the controller's and the partitions'. */
public final class NodeReplicas implements Replicas {

    private static final Duration CONFIGURATION_TIMEOUT = Duration.ofSeconds(8);

    private final PeerId self;
    private final ControllerHost controller;
    private final List<GroupHost> rafts;
    private final HostedPartitions hosted;
    private final CatchUp catchUp;
    private final KnownRoster roster;
    private final PartitionMembership partitions;
    private final DistrustedReplicas distrusted;
    private final ReplicaVerifier verifier;
    private final Supplier<BrokerLoad> load;

    /**
     * @param rafts all Raft servers of the node
     * @param roster decides which nodes vote in the controller group; the others are learners
     */
    public NodeReplicas(
            PeerId self,
            ControllerHost controller,
            List<GroupHost> rafts,
            HostedPartitions hosted,
            CatchUp catchUp,
            KnownRoster roster,
            PartitionMembership partitions,
            DistrustedReplicas distrusted,
            ReplicaVerifier verifier,
            Supplier<BrokerLoad> load) {
        this.self = self;
        this.controller = controller;
        this.rafts = List.copyOf(rafts);
        this.hosted = hosted;
        this.catchUp = catchUp;
        this.roster = roster;
        this.partitions = partitions;
        this.distrusted = distrusted;
        this.verifier = verifier;
        this.load = load;
    }

    @Override
    public CompletableFuture<LogPosition> dismiss(GroupId group, NodeId node) {
        GroupReplica replica = leading(group);
        return group.equals(controller.group())
                ? replica.dismiss(node, CONFIGURATION_TIMEOUT)
                : partitions.dismiss(replica, node);
    }

    @Override
    public CompletableFuture<Void> admit(GroupId group, PeerId member, Duration timeout) {
        GroupReplica replica = leading(group);
        if (!group.equals(controller.group())) {
            return partitions.admit(replica, member, timeout);
        }
        boolean votes = roster.admitsAsVoter(member);
        return votes ? replica.admit(member, timeout) : replica.admitLearner(member, timeout);
    }

    @Override
    public CompletableFuture<Void> handOver(GroupId group, NodeId to, Duration timeout) {
        GroupReplica replica = leading(group);
        replica.interruptMove();
        return replica.transferLeadership(to, timeout);
    }

    @Override
    public SnapshotReader snapshot(GroupId group, ByteBuffer held, @Nullable NodeId receiver) throws IOException {
        return receiver == null ? replica(group).snapshot(held) : replica(group).snapshot(held, receiver);
    }

    @Override
    public CompletableFuture<List<Long>> appendFirings(GroupId group, Firings firings) {
        return hosted.find(group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NOT_LEADER, "Group " + group + " is not on node " + self.node() + "."))
                .deliveries()
                .receive(firings);
    }

    @Override
    public void trust(GroupId group, LogPosition last) {
        distrusted.trust(group, last);
    }

    @Override
    public void restartAlone(GroupId group, LogPosition last, long knownTerm) {
        distrusted.restartAlone(group, last, knownTerm);
    }

    @Override
    public ReplicaStatus describe(GroupId group, boolean withDigest, boolean withHolding) {
        return distrusted.describe(group, withHolding).orElseGet(() -> {
            ReplicaStatus status = describeTrusted(group, withDigest);
            return withHolding ? withHolding(status, replica(group)) : status;
        });
    }

    /** A plan names the last entry, which must be the same whether the replica is following or campaigning. */
    private static ReplicaStatus withHolding(ReplicaStatus status, GroupReplica replica) {
        LogPosition last = replica.lastEntry();
        ReplicaStatus.Builder holding =
                status.toBuilder().setLastTerm(last.term()).setLastIndex(last.index());
        if (replica.machine() instanceof ControllerStateMachine metadata) {
            holding.setLogEndOffset(metadata.image().version());
        }
        return holding.build();
    }

    private ReplicaStatus describeTrusted(GroupId group, boolean withDigest) {
        GroupReplica replica = replica(group);
        GroupStatus status = replica.status();
        Optional<HostedPartition> partition = hosted.find(group);
        ReplicaStatus.Builder answer = ReplicaStatus.newBuilder()
                .setNodeId(self.node().value())
                .setPeerId(self.toString())
                .setRole(
                        partition.map(HostedPartition::serving).orElse(true)
                                ? status.leadership().role().name()
                                : "REBUILDING")
                .setTerm(status.leadership().term())
                .setLastIndex(status.lastIndex())
                .setLastTerm(replica.standing().map(own -> own.last().term()).orElse(0L))
                .setCommitIndex(status.commitIndex())
                .setFollows(status.leadership().leader().map(NodeId::value).orElse(0))
                .setVotedFor(replica.votedFor().map(NodeId::value).orElse(0))
                .setDamaged(replica.condemned())
                .setCatchingUp(!catchUp.has(replica) && !status.leadership().ready())
                .setDiskFull(load.get().getDiskFull())
                .setDiskFreeBytes(load.get().getDiskFreeBytes());
        status.voters().forEach(peer -> answer.addVoters(peer.node().value()));
        replica.previousVoters()
                .forEach(peer -> answer.addPreviousVoters(peer.node().value()));
        if (partition.isPresent()) {
            PartitionView view = partition.get().view();
            answer.setLogStartOffset(view.logStartOffset())
                    .setHighWatermark(view.highWatermark())
                    .setLogEndOffset(view.logEndOffset())
                    .setServing(partition.get().serving())
                    .setMoveSentBytes(replica.moveSentBytes())
                    .setBytes(view.bytes());
            tier(partition.get()).ifPresent(answer::setTier);
            if (withDigest) {
                PartitionDigest digest = view.digest();
                answer.setDigest(digest.startOffset() + "-" + digest.endOffset() + ":" + digest.sha256());
            }
        }
        return answer.build();
    }

    private static Optional<TierInfo> tier(HostedPartition partition) {
        TierStatus status = partition.view().tierStatus();
        if (!partition.uploads() && status.remoteBytes() == 0) {
            return Optional.empty();
        }
        TierInfo.Builder info = TierInfo.newBuilder()
                .setLocalStartOffset(status.localStartOffset())
                .setUploadedEndOffset(status.uploadedEndOffset())
                .setRemoteBytes(status.remoteBytes())
                .setTotalBytes(status.totalBytes())
                .setFailure(partition.storeFailure());
        if (partition.uploads()) {
            info.setUploadLagBytes(status.pendingBytes());
            partition
                    .evictionHold()
                    .ifPresent(hold -> info.setHeldBy(hold.getKey().name().toLowerCase(Locale.ROOT))
                            .setHeldOffset(hold.getValue()));
        }
        return Optional.of(info.build());
    }

    @Override
    public CompletableFuture<ReplicaVerification> verify(GroupId group, VerifyReplicaRequest request) {
        return verifier.verify(serving(group), request);
    }

    @Override
    public CompletableFuture<Void> markTables(GroupId group, MarkTablesRequest request) {
        return verifier.markTables(serving(group), request);
    }

    private HostedPartition serving(GroupId group) {
        HostedPartition partition = hosted.find(group)
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.NOT_READY, "group " + group + " is not open on node " + self.node()));
        partition.checkServing();
        return partition;
    }

    private GroupReplica leading(GroupId group) {
        GroupReplica replica = replica(group);
        Leadership leadership = replica.leadership();
        if (leadership.role() != Leadership.Role.LEADER || !leadership.ready()) {
            throw new NotLeaderException(
                    "node " + self.node() + " is not the leader of group " + group,
                    leadership.leader().filter(l -> !l.equals(self.node())),
                    leadership.term());
        }
        return replica;
    }

    private GroupReplica replica(GroupId group) {
        Optional<GroupReplica> found = rafts.stream()
                .<GroupReplica>flatMap(raft -> raft.group(group).stream())
                .findFirst();
        return found.orElseThrow(() ->
                new BrokerException(ErrorCode.NOT_READY, "group " + group + " is not open on node " + self.node()));
    }
}
