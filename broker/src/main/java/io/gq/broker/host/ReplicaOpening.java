package io.gq.broker.host;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.io.UnreadableFileException;
import io.gq.core.replication.LogPosition;
import io.gq.raft.Distrust;
import io.gq.raft.GroupHost;
import io.gq.raft.GroupReplica;
import io.gq.raft.Presence;
import io.gq.raft.StateMachineFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a replica of a group up, whatever its disk holds. An empty disk forms the group only where this very storage was named as a
 * founder and never held the group; in every other case it rejoins.
 *
 * <pre>
 *   never here, founder      create with the founders
 *   never here, no founder   rejoin
 *   here                     open; where it is no longer a member: rejoin
 *   was here, files gone     rejoin
 *   distrusted               rejoin, and only then give up what is here
 *   cannot be read           the same, once it has not been readable for a while; until then, and where nobody leads, try to open it
 * </pre>
 *
 * <p>To rejoin takes a leader on another node that has the old member taken out by a committed configuration. So a majority goes on without
 * what is here before any of it is given up.
 */
public final class ReplicaOpening {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaOpening.class);
    /** With the pauses between them about a minute. */
    static final int UNREADABLE_ATTEMPTS = 20;

    private final PeerId self;
    private final GroupHost raft;
    private final StateMachineFactory factory;
    private final ReplicaRejoin rejoin;
    private final Map<GroupId, Integer> unreadable = new ConcurrentHashMap<>();

    public ReplicaOpening(PeerId self, GroupHost raft, StateMachineFactory factory, ReplicaRejoin rejoin) {
        this.self = self;
        this.raft = raft;
        this.factory = factory;
        this.rejoin = rejoin;
    }

    /**
     * A replica that is up.
     *
     * @param created it was made just now, with its group
     */
    record Opened(GroupReplica group, boolean created) {}

    /**
     * Opens what is here on the calling thread; waits for others on none.
     *
     * @param leader who leads the group now, asked when the replica must rejoin
     * @param joining called with the open replica before it is a member
     * @return completes when the replica is a member that has caught up
     */
    CompletableFuture<Opened> open(
            GroupId group, List<PeerId> founders, Supplier<Optional<NodeId>> leader, Consumer<GroupReplica> joining) {
        Presence presence = raft.presence(group);
        if (presence == Presence.NONE && founders.contains(self)) {
            return CompletableFuture.completedFuture(new Opened(raft.found(group, founders, factory), true));
        }
        if (presence == Presence.PRESENT) {
            Optional<GroupReplica> open = openFiles(group, leader);
            if (open.isPresent()
                    && !open.get().isBehindDismissal()
                    && open.get().members().contains(self.node())) {
                return CompletableFuture.completedFuture(new Opened(open.get(), false));
            }
        }
        Optional<Distrust> distrust = raft.distrusted().why(group);
        if (distrust.isPresent() && other(leader).isEmpty()) {
            throw distrusted(group, distrust.get());
        }
        return rejoin.run(group, leader, dismissal -> joining.accept(reopen(group, dismissal)))
                .thenApply(member -> new Opened(raft.group(group).orElseThrow(() -> closedMeanwhile(group)), false));
    }

    private Optional<NodeId> other(Supplier<Optional<NodeId>> leader) {
        return leader.get().filter(node -> !node.equals(self.node()));
    }

    /** Empty where it has to rejoin. */
    private Optional<GroupReplica> openFiles(GroupId group, Supplier<Optional<NodeId>> leader) {
        try {
            GroupReplica open = raft.open(group, List.of(), factory);
            unreadable.remove(group);
            return Optional.of(open);
        } catch (BrokerException e) {
            boolean damaged = e.code() == ErrorCode.REPLICA_DAMAGED;
            if (!damaged && !(isUnreadable(group, e) && other(leader).isPresent())) {
                throw e;
            }
            LOG.error("replica is damaged and will be rebuilt from its peers group={} cause={}", group, e.getMessage());
            return Optional.empty();
        }
    }

    /** Storage that is away for a moment is no reason to give a copy up. */
    private boolean isUnreadable(GroupId group, BrokerException failure) {
        return failure.getCause() instanceof UnreadableFileException
                && unreadable.merge(group, 1, Integer::sum) >= UNREADABLE_ATTEMPTS;
    }

    /** The old member is out. */
    private GroupReplica reopen(GroupId group, LogPosition dismissal) {
        if (unreadable.getOrDefault(group, 0) >= UNREADABLE_ATTEMPTS) {
            raft.distrusted().add(group, Distrust.damaged("they cannot be read"));
            unreadable.remove(group);
        }
        return raft.openEmpty(group, dismissal, factory);
    }

    /** Why a replica is shut, and what it waits for. */
    public static BrokerException distrusted(GroupId group, Distrust why) {
        return new BrokerException(
                ErrorCode.NO_QUORUM,
                "group " + group + ": " + why.reason()
                        + ". This replica can rejoin once the others have a leader, so bring"
                        + " them back. If they cannot form a majority, run gq-admin"
                        + " recover-partitions (with --controller for the cluster metadata)");
    }

    private static BrokerException closedMeanwhile(GroupId group) {
        return new BrokerException(ErrorCode.NOT_READY, "group " + group + " was closed while rejoining");
    }
}
