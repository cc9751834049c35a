package io.gq.broker.host;

import io.gq.broker.peer.MemberChanges;
import io.gq.broker.wire.ErrorMapping;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a replica whose disk is empty or damaged back into its group without it ever voting on what it forgot: its old member is taken
 * out by a committed configuration, the replica opens with nothing, and the leader takes it in as a new member that copies everything
 * before it counts. Every step may be repeated.
 */
public final class ReplicaRejoin {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRejoin.class);
    private static final Duration DISMISS_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration ADMIT_TIMEOUT = Duration.ofMinutes(10);

    /** Opens the replica with what its disk still holds of it, which may be nothing. */
    interface Opening {
        /** @param dismissal the position of the configuration that excludes the old member */
        void open(LogPosition dismissal);
    }

    private final PeerId self;
    private final MemberChanges members;
    private final Executor executor;

    /** @param executor opens replicas */
    public ReplicaRejoin(PeerId self, MemberChanges members, Executor executor) {
        this.self = self;
        this.members = members;
        this.executor = executor;
    }

    /**
     * Holds no thread while it waits for others.
     *
     * @param leader who leads the group now
     * @param opening runs once the old member is out
     * @return completes when the replica is a member that has caught up; exceptionally, retriable, where the leader refuses for now
     * @throws BrokerException retriable, where the leader is not known
     */
    CompletableFuture<Void> run(GroupId group, Supplier<Optional<NodeId>> leader, Opening opening) {
        LOG.info("rejoining group={} as={}", group, self);
        return members.dismiss(leading(group, leader), group, self.node(), DISMISS_TIMEOUT)
                .thenAcceptAsync(opening::open, executor)
                .thenCompose(open -> admit(group, leader))
                .thenRun(() -> LOG.info("rejoined group={} as={}", group, self));
    }

    /** A copy may take any time. The leader ends it if this replica stops responding. */
    private CompletableFuture<Void> admit(GroupId group, Supplier<Optional<NodeId>> leader) {
        return members.admit(leading(group, leader), group, self, ADMIT_TIMEOUT)
                .exceptionallyCompose(
                        failure -> ErrorMapping.toBrokerException(failure).code() == ErrorCode.TIMEOUT
                                ? admit(group, leader)
                                : CompletableFuture.failedFuture(failure));
    }

    private NodeId leading(GroupId group, Supplier<Optional<NodeId>> leader) {
        return leader.get()
                .filter(node -> !node.equals(self.node()))
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.LEADER_NOT_AVAILABLE,
                        "this replica cannot rejoin group " + group + " until the group has a leader"));
    }
}
