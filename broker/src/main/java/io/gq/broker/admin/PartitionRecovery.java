package io.gq.broker.admin;

import io.gq.broker.admin.RecoveryRule.Choice;
import io.gq.broker.admin.RecoveryRule.Consent;
import io.gq.broker.admin.RecoveryRule.Replica;
import io.gq.broker.admin.RecoveryRule.State;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.MetadataChanges;
import io.gq.broker.service.Router;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.PartitionImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.Features;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicPartition;
import io.gq.core.replication.History;
import io.gq.core.replication.LogPosition;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.RecoverPartitionRequest;
import io.gq.proto.v1.RecoverPartitionResponse;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.TrustedReplica;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An operator's way out where a majority of a partition's replicas are distrusted at once, since they are damaged or their machines went
 * down before a sync: trusts the most advanced ones again, or restarts the group from a single survivor. Every step may be repeated: what
 * was trusted counts as trusted the next time. Safe for use by many threads.
 */
public final class PartitionRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionRecovery.class);
    private static final String DISTRUSTED = "DISTRUSTED";
    private static final Set<String> VOTING = Set.of("LEADER", "FOLLOWER", "CANDIDATE");

    private final Router router;
    private final MetadataChanges changes;
    private final Supplier<Replicated> controller;
    private final LeaderTable leaders;
    private final ReplicaClient replicas;
    private final Features features;

    /**
     * A group and who votes in it.
     *
     * @param partition 0 for the controller group
     */
    public record Replicated(GroupId group, int partition, List<NodeId> nodes) {
        public Replicated {
            nodes = List.copyOf(nodes);
        }
    }

    /** @param controller the controller group, which is known before there is any metadata */
    public PartitionRecovery(
            Router router,
            MetadataChanges changes,
            Supplier<Replicated> controller,
            LeaderTable leaders,
            ReplicaClient replicas,
            Features features) {
        this.router = router;
        this.changes = changes;
        this.controller = controller;
        this.leaders = leaders;
        this.replicas = replicas;
        this.features = features;
    }

    /**
     * Asks the replicas what they hold and trusts those that have to be, where they are approved.
     *
     * @return exceptionally NOTHING_TO_RECOVER, NO_QUORUM or, where others would have to be trusted than those approved, INVALID_REQUEST;
     *     with validate_only the answer holds the first two
     * @throws BrokerException UNKNOWN_TOPIC, UNKNOWN_PARTITION
     */
    public CompletableFuture<RecoverPartitionResponse> recover(RecoverPartitionRequest request) {
        Replicated wanted = wanted(request);
        List<CompletableFuture<ReplicaStatus>> asked = wanted.nodes().stream()
                .map(node -> holding(node, wanted.group())
                        .exceptionally(failure -> ReplicaAdmin.unreachable(node, failure))
                        .thenApply(status -> status.toBuilder()
                                .setPartition(wanted.partition())
                                .build()))
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenCompose(done -> recover(
                        request,
                        wanted.group(),
                        asked.stream().map(CompletableFuture::join).toList()));
    }

    private Replicated wanted(RecoverPartitionRequest request) {
        if (request.getTopic().equals(TopicPartition.CONTROLLER.topic())) {
            return controller.get();
        }
        PartitionImage partition =
                Router.partition(router.topic(TopicSpec.named(request.getTopic())), request.getPartition());
        return new Replicated(
                partition.group(), partition.partition(), partition.assignment().hosts());
    }

    /** A node that does not answer is not waited for as long as one that reads what it holds. */
    private CompletableFuture<ReplicaStatus> holding(NodeId node, GroupId group) {
        return replicas.describe(node, group, false).thenCompose(responds -> replicas.describeHolding(node, group));
    }

    private CompletableFuture<RecoverPartitionResponse> recover(
            RecoverPartitionRequest request, GroupId group, List<ReplicaStatus> found) {
        RecoverPartitionResponse.Builder response =
                RecoverPartitionResponse.newBuilder().addAllReplicas(found);
        leaders.endOf(group).ifPresent(response::setReportedEndOffset);
        long knownTerm = found.stream()
                .mapToLong(ReplicaStatus::getTerm)
                .reduce(
                        leaders.lastLeaderOf(group)
                                .map(LeaderTable.Leader::term)
                                .orElse(0L),
                        Math::max);
        Choice choice;
        try {
            choice = choose(request, group, found, knownTerm);
        } catch (BrokerException refusal) {
            if (!request.getValidateOnly()) {
                throw refusal;
            }
            return CompletableFuture.completedFuture(
                    response.setError(ErrorMapping.toProto(refusal)).build());
        }
        choice.trust().forEach(replica -> response.addTrusted(wire(replica, choice.alone())));
        response.setMostComplete(choice.mostComplete().node().value());
        if (request.getValidateOnly()) {
            return CompletableFuture.completedFuture(response.build());
        }
        if (!request.getApprovedList().containsAll(response.getTrustedList())) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "the replicas changed after the plan was approved: it was " + text(request.getApprovedList())
                            + " and is now " + text(response.getTrustedList()) + "; run the command again");
        }
        LOG.warn(
                "recovering partition={} group={} trusting={} mostComplete={}",
                new TopicPartition(request.getTopic(), request.getPartition()),
                group,
                text(response.getTrustedList()),
                choice.mostComplete().node());
        CompletableFuture<Void> trusted = CompletableFuture.completedFuture(null);
        for (Replica replica : choice.trust()) {
            trusted = trusted.thenCompose(before -> choice.alone()
                    ? replicas.restartAlone(replica.node(), group, replica.last(), knownTerm)
                    : replicas.trust(replica.node(), group, replica.last()));
        }
        return trusted.thenCompose(done -> changes.led(group, Duration.ofMillis(request.getWaitMs())))
                .thenApply(led -> response.setLeader(leader(group)).build());
    }

    private Choice choose(RecoverPartitionRequest request, GroupId group, List<ReplicaStatus> found, long knownTerm) {
        if (request.getSurvivor() < 0) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "survivor: " + request.getSurvivor() + " (expected: a node id)");
        }
        Optional<LeaderTable.Leader> leader =
                leaders.leaderOf(group).filter(claim -> !History.isLater(knownTerm, claim.term()));
        if (leader.isPresent()) {
            throw new BrokerException(
                    ErrorCode.NOTHING_TO_RECOVER,
                    "node " + leader.get().node() + " is the leader, so no recovery is needed");
        }
        Choice choice = RecoveryRule.choose(
                found.stream().map(PartitionRecovery::replica).toList(),
                knownTerm,
                new Consent(
                        request.getAllowMissing(),
                        request.getSurvivor() == 0
                                ? Optional.empty()
                                : Optional.of(new NodeId(request.getSurvivor()))));
        if (choice.alone()) {
            checkRestart(choice.mostComplete().node(), knownTerm);
        }
        return choice;
    }

    /** Repeats the survivor's checks, so that a dry run fails too. The data directory has the feature level even without a controller. */
    private void checkRestart(NodeId survivor, long knownTerm) {
        if (features.acceptedLevel() < Feature.SURVIVOR_RECOVERY.level()) {
            throw new BrokerException(
                    ErrorCode.NO_QUORUM,
                    "Recovery from a single replica needs feature level " + Feature.SURVIVOR_RECOVERY.level()
                            + ". Bring a majority of the replicas back, or run gq-admin finalize-upgrade first.");
        }
        long unused = History.startAfter(knownTerm, survivor);
    }

    private int leader(GroupId group) {
        return leaders.leaderOf(group).map(leader -> leader.node().value()).orElse(0);
    }

    private static Replica replica(ReplicaStatus status) {
        State state = State.MISSING;
        if (status.getRole().equals(DISTRUSTED)) {
            state = State.DISTRUSTED;
        } else if (VOTING.contains(status.getRole()) && status.getError().isEmpty()) {
            state = State.TRUSTED;
        }
        return new Replica(
                new NodeId(status.getNodeId()),
                state,
                status.getFollows() != 0,
                status.getTerm(),
                new LogPosition(status.getLastTerm(), status.getLastIndex()),
                status.getVotersList().stream().map(NodeId::new).collect(Collectors.toSet()),
                status.getPreviousVotersList().stream().map(NodeId::new).collect(Collectors.toSet()));
    }

    private static TrustedReplica wire(Replica replica, boolean alone) {
        return TrustedReplica.newBuilder()
                .setNodeId(replica.node().value())
                .setLastTerm(replica.last().term())
                .setLastIndex(replica.last().index())
                .setAlone(alone)
                .build();
    }

    private static List<String> text(List<TrustedReplica> trusted) {
        return trusted.stream()
                .map(t -> "node " + t.getNodeId() + " " + new LogPosition(t.getLastTerm(), t.getLastIndex())
                        + (t.getAlone() ? " alone" : ""))
                .toList();
    }
}
