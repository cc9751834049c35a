package io.gq.broker.admin;

import io.gq.broker.host.ControllerHost;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.ReplicaClient;
import io.gq.broker.service.Router;
import io.gq.broker.wire.ErrorMapping;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.NotLeaderException;
import io.gq.core.TopicPartition;
import io.gq.core.service.TopicDescription;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.BalanceLeadersResponse;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.proto.v1.TransferLeaderRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Asks the replicas of a topic how they are, and moves leaders. Safe for use by many threads. */
public final class ReplicaAdmin {

    private static final int MOVES_AT_A_TIME = 4;
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);

    private final ImageHolder images;
    private final Router router;
    private final LeaderTable leaders;
    private final ReplicaClient replicas;
    private final Predicate<NodeId> alive;
    private final Predicate<NodeId> diskFull;
    private final LongSupplier nanoClock;

    /** @param alive whether a node was heard of lately; this node always was */
    public ReplicaAdmin(
            ImageHolder images,
            Router router,
            LeaderTable leaders,
            ReplicaClient replicas,
            Predicate<NodeId> alive,
            Predicate<NodeId> diskFull,
            LongSupplier nanoClock) {
        this.images = images;
        this.router = router;
        this.leaders = leaders;
        this.replicas = replicas;
        this.alive = alive;
        this.diskFull = diskFull;
        this.nanoClock = nanoClock;
    }

    /**
     * Every replica's own words; a replica that does not answer says why in its error.
     *
     * @param partitions only of these; empty: of all
     * @param withDigest each also reads all its records for a digest: costs a full read
     */
    public CompletableFuture<List<ReplicaStatus>> describe(
            TopicDescription topic, List<Integer> partitions, boolean withDigest) {
        List<CompletableFuture<ReplicaStatus>> asked = new ArrayList<>();
        Map<NodeId, ReplicaSurvey> surveys = new HashMap<>();
        for (TopicDescription.Partition partition : topic.partitions()) {
            if (!partitions.isEmpty() && !partitions.contains(partition.partition())) {
                continue;
            }
            for (NodeId node : partition.replicas()) {
                ReplicaSurvey survey = surveys.computeIfAbsent(
                        node,
                        first -> new ReplicaSurvey(group -> replicas.describe(node, group, withDigest), nanoClock));
                asked.add(survey.add(partition.group())
                        .exceptionally(failure -> unreachable(node, failure))
                        .thenApply(status -> status.toBuilder()
                                .setPartition(partition.partition())
                                .setHighWatermark(status.getCatchingUp() ? -1 : status.getHighWatermark())
                                .build()));
            }
        }
        surveys.values().forEach(ReplicaSurvey::start);
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(done -> asked.stream().map(CompletableFuture::join).toList());
    }

    /** Like {@link #describe} for one partition, without waiting for brokers that are known to be down. */
    CompletableFuture<List<ReplicaStatus>> describeReachable(String topic, int number) {
        PartitionImage partition = Router.partition(router.topic(TopicSpec.named(topic)), number);
        return describeReachable(partition.group(), partition.replicas());
    }

    /** The same for the controller's group, of which every broker has a replica. */
    CompletableFuture<List<ReplicaStatus>> describeController() {
        ClusterImage image = images.ready();
        return describeReachable(
                ControllerHost.groupOf(image.clusterId()),
                image.brokers().stream().map(BrokerImage::node).toList());
    }

    private CompletableFuture<List<ReplicaStatus>> describeReachable(GroupId group, List<NodeId> nodes) {
        List<CompletableFuture<ReplicaStatus>> calls = nodes.stream()
                .map(node -> alive.test(node)
                        ? replicas.describe(node, group, false).exceptionally(failure -> unreachable(node, failure))
                        : CompletableFuture.completedFuture(unreachable(
                                node,
                                new BrokerException(
                                        ErrorCode.BROKER_UNAVAILABLE, "Broker " + node + " is unreachable."))))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))
                .thenApply(done -> calls.stream().map(CompletableFuture::join).toList());
    }

    /** Moves the leader of a partition; forwarded to the present leader. */
    public CompletableFuture<Void> transferLeader(TransferLeaderRequest request) {
        TopicImage topic = router.topic(TopicSpec.named(request.getTopic()));
        PartitionImage partition = Router.partition(topic, request.getPartition());
        NodeId to = request.getToNode() == 0 ? partition.preferredLeader() : new NodeId(request.getToNode());
        if (!partition.hasReplicaOn(to)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "to node: " + to + " (expected: one of the replicas " + partition.replicas() + ")");
        }
        TopicPartition name = new TopicPartition(topic.name(), partition.partition());
        NodeId from = leaders.leaderOf(partition.group())
                .orElseThrow(() -> new NotLeaderException(name + " currently has no leader", Optional.empty(), 0))
                .node();
        Move move = new Move(name, partition.group(), from, to);
        if (from.equals(to)) {
            return confirmLeader(move).thenRun(replicas::requireWritable); // a dry run responds as for any target
        }
        checkTarget(move);
        return transfer(move, TRANSFER_TIMEOUT);
    }

    /** The table of leaders lags behind a transfer, so only the target knows that none is needed. */
    private CompletableFuture<Void> confirmLeader(Move move) {
        return replicas.describe(move.to(), move.group(), false).thenAccept(status -> {
            if (!status.getRole().equals("LEADER")) {
                throw new NotLeaderException(
                        "The leader of " + move.name() + " is changing; try again.", Optional.empty(), 0);
            }
        });
    }

    private void checkTarget(Move move) {
        if (!alive.test(move.to())) {
            throw move.rejected(ErrorCode.BROKER_UNAVAILABLE, "is down");
        }
        if (diskFull.test(move.to())) {
            throw move.rejected(ErrorCode.DISK_FULL, "has a full disk");
        }
    }

    /** A leader accepts no writes while it waits for its successor, so it is asked only once the successor's replica has responded. */
    private CompletableFuture<Void> transfer(Move move, Duration timeout) {
        return replicas.describe(move.to(), move.group(), false)
                .exceptionally(failure -> {
                    throw move.rejected(ErrorCode.BROKER_UNAVAILABLE, "is unreachable or has not opened its replica");
                })
                .thenCompose(checked -> replicas.transferLeader(move.from(), move.group(), move.to(), timeout));
    }

    /** Moves leaders to their preferred nodes, a few at a time; what cannot be moved is counted and left. */
    public CompletableFuture<BalanceLeadersResponse> balanceLeaders() {
        replicas.requireWritable(); // a dry run would count every move as left
        Deque<Move> moves = new ConcurrentLinkedDeque<>();
        BalanceLeadersResponse.Builder counts = BalanceLeadersResponse.newBuilder();
        for (TopicImage topic : images.ready().topics()) {
            for (PartitionImage partition : topic.partitions()) {
                NodeId to = partition.preferredLeader();
                NodeId from = leaders.leaderOf(partition.group())
                        .map(LeaderTable.Leader::node)
                        .orElse(null);
                if (to.equals(from)) {
                    counts.setPreferred(counts.getPreferred() + 1);
                } else if (from == null || !alive.test(to) || diskFull.test(to)) {
                    counts.setLeft(counts.getLeft() + 1);
                } else {
                    moves.add(new Move(
                            new TopicPartition(topic.name(), partition.partition()), partition.group(), from, to));
                }
            }
        }
        AtomicInteger moved = new AtomicInteger();
        AtomicInteger left = new AtomicInteger(counts.getLeft());
        List<CompletableFuture<Void>> lanes = new ArrayList<>();
        for (int lane = 0; lane < MOVES_AT_A_TIME; lane++) {
            lanes.add(moveOn(moves, moved, left));
        }
        return CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new))
                .thenApply(
                        done -> counts.setMoved(moved.get()).setLeft(left.get()).build());
    }

    private CompletableFuture<Void> moveOn(Deque<Move> moves, AtomicInteger moved, AtomicInteger left) {
        Move next = moves.poll();
        if (next == null) {
            return CompletableFuture.completedFuture(null);
        }
        return transfer(next, MOVE_TIMEOUT)
                .handle((done, failure) -> (failure == null ? moved : left).incrementAndGet())
                .thenCompose(count -> moveOn(moves, moved, left));
    }

    private record Move(TopicPartition name, GroupId group, NodeId from, NodeId to) {

        BrokerException rejected(ErrorCode code, String state) {
            return new BrokerException(
                    code, "Broker " + to + " " + state + "; broker " + from + " still leads " + name + ".");
        }
    }

    /** What is known of a replica that could not be asked. */
    static ReplicaStatus unreachable(NodeId node, Throwable failure) {
        BrokerException trouble = ErrorMapping.toBrokerException(failure);
        return ReplicaStatus.newBuilder()
                .setNodeId(node.value())
                .setRole(silent(trouble.code()) ? "UNREACHABLE" : "CLOSED")
                .setError(trouble.code().label() + " " + trouble.code() + ": " + trouble.getMessage())
                .build();
    }

    private static boolean silent(ErrorCode code) {
        return code == ErrorCode.BROKER_UNAVAILABLE || code == ErrorCode.TIMEOUT;
    }
}
