package io.gq.broker.host;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.Assignment;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.partition.leader.LeaderContext;
import io.gq.partition.machine.PartitionStateMachine;
import io.gq.partition.machine.command.LoggedAssignment;
import io.gq.partition.machine.command.PartitionCommand;
import io.gq.proto.v1.ReplicaStatus;
import io.gq.raft.GroupReplica;
import io.gq.raft.leader.CopyThrottle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Changes the members of the partitions that this broker leads: for replicas that ask to join, and for the steps of moves. Each change
 * is checked against the assignment in the partition's own log, atomically with its start. Every action may be repeated, by this leader
 * or the next. Thread-safe.
 */
public final class PartitionMembership {

    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(2);

    private final NodeId self;
    private final ImageHolder images;
    private final CopyThrottle throttle;
    private final BiFunction<NodeId, GroupId, CompletableFuture<ReplicaStatus>> describe;
    private final Predicate<NodeId> alive;
    private final Executor executor;

    public PartitionMembership(
            NodeId self,
            ImageHolder images,
            CopyThrottle throttle,
            BiFunction<NodeId, GroupId, CompletableFuture<ReplicaStatus>> describe,
            Predicate<NodeId> alive,
            Executor executor) {
        this.self = self;
        this.images = images;
        this.throttle = throttle;
        this.describe = describe;
        this.alive = alive;
        this.executor = executor;
    }

    public CompletableFuture<LogPosition> dismiss(GroupReplica group, NodeId node) {
        return record(group, assignment(group))
                .thenComposeAsync(
                        done -> group.dismiss(node, () -> checkMember(group, node), CHANGE_TIMEOUT), executor);
    }

    public CompletableFuture<Void> admit(GroupReplica group, PeerId peer, Duration timeout) {
        Assignment assignment = assignment(group);
        CopyThrottle limit = assignment.replicas().contains(peer.node()) ? null : throttle;
        return record(group, assignment)
                .thenComposeAsync(
                        done -> group.admit(peer, limit, () -> checkMember(group, peer.node()), timeout), executor);
    }

    /** Works on the assignment's step, and completes with true if the controller may now finish it. */
    public CompletableFuture<Boolean> advance(GroupReplica group, Assignment assignment) {
        Assignment.Step step = assignment.step().orElseThrow();
        return record(group, assignment)
                .thenComposeAsync(
                        done -> {
                            checkCurrent(group, assignment);
                            if (step.adds()) {
                                return isCompleteVoter(group, step.node());
                            }
                            return step.node().equals(self)
                                    ? handOver(group, assignment)
                                    : remove(group, assignment, step.node());
                        },
                        executor);
    }

    private CompletableFuture<Boolean> remove(GroupReplica group, Assignment assignment, NodeId node) {
        return group.retire(node, assignment.afterStep(), () -> checkCurrent(group, assignment), CHANGE_TIMEOUT)
                .thenApply(position -> true);
    }

    /** The next leader removes this replica. */
    private CompletableFuture<Boolean> handOver(GroupReplica group, Assignment assignment) {
        List<NodeId> successors = Stream.concat(assignment.target().stream(), assignment.afterStep().stream())
                .distinct()
                .toList();
        CompletableFuture<Boolean> transferred = CompletableFuture.completedFuture(false);
        for (NodeId node : successors) {
            transferred = transferred.thenComposeAsync(
                    done -> done ? CompletableFuture.completedFuture(true) : transfer(group, node), executor);
        }
        return transferred.thenApply(done -> {
            if (!done) {
                throw new BrokerException(
                        ErrorCode.NOT_READY, "None of the brokers " + successors + " could take over as the leader.");
            }
            return false;
        });
    }

    private CompletableFuture<Boolean> transfer(GroupReplica group, NodeId node) {
        return isCompleteVoter(group, node)
                .thenCompose(complete -> complete
                        ? group.transferLeadership(node, TRANSFER_TIMEOUT).thenApply(done -> true)
                        : CompletableFuture.completedFuture(false))
                .exceptionally(failure -> false);
    }

    private CompletableFuture<Boolean> isCompleteVoter(GroupReplica group, NodeId node) {
        if (!group.members().contains(node) || !alive.test(node)) {
            return CompletableFuture.completedFuture(false);
        }
        return describe.apply(node, group.id())
                .thenApply(status -> status.getServing()
                        && !status.getCatchingUp()
                        && !status.getDamaged()
                        && group.isCommittedVoter(PeerId.parse(status.getPeerId())));
    }

    private static CompletableFuture<?> record(GroupReplica group, Assignment assignment) {
        PartitionStateMachine machine = machine(group);
        if (machine.assignment().epoch() >= assignment.epoch()) {
            return CompletableFuture.completedFuture(null);
        }
        return LeaderContext.untimed(machine, group)
                .submit(timestampMs -> new PartitionCommand.Assign(timestampMs, toLog(assignment)), 0);
    }

    private void checkMember(GroupReplica group, NodeId node) {
        LoggedAssignment logged = machine(group).assignment();
        List<NodeId> members = logged.epoch() == 0 ? assignment(group).replicas() : logged.members();
        if (!members.contains(node)) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST, "node: " + node + " (expected: a node the group is assigned to)");
        }
        if (logged.epoch() > 0 && !images.has(Feature.REPLICA_MOVES)) {
            // The response to a dismissal would lack the position that a returning replica needs.
            throw new BrokerException(ErrorCode.NOT_READY, "The cluster metadata of node " + self + " is catching up.");
        }
    }

    private static void checkCurrent(GroupReplica group, Assignment assignment) {
        LoggedAssignment logged = machine(group).assignment();
        if (!logged.equals(toLog(assignment))) {
            throw new BrokerException(
                    ErrorCode.NOT_READY,
                    "The partition has recorded " + logged + ", but this broker's metadata has " + toLog(assignment)
                            + ".");
        }
    }

    private Assignment assignment(GroupReplica group) {
        return images.image()
                .group(group.id())
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.UNKNOWN_PARTITION, "group " + group.id() + " does not belong to any topic"))
                .partition()
                .assignment();
    }

    private static LoggedAssignment toLog(Assignment assignment) {
        return new LoggedAssignment(assignment.epoch(), assignment.afterStep());
    }

    private static PartitionStateMachine machine(GroupReplica group) {
        return (PartitionStateMachine) group.machine();
    }
}
