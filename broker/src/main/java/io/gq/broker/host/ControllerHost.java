package io.gq.broker.host;

import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.peer.Founding;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.time.Scheduler;
import io.gq.raft.GroupReplica;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of the controller group. A founder creates it with the other founders; every other storage joins it as a new
 * member: the roster's voters to vote, all others to listen. Safe for use by many threads.
 */
public final class ControllerHost {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerHost.class);

    private final PeerId self;
    private final GroupId group;
    private final List<PeerId> founders;
    private final ReplicaOpening opening;
    private final LeaderTable leaders;
    private final Consumer<GroupReplica> onOpen;
    private final RetryingTask task;
    private volatile @Nullable GroupReplica replica;

    /** @param onOpen called each time the replica has been opened or rebuilt */
    public ControllerHost(
            PeerId self,
            Founding.Membership membership,
            ReplicaOpening opening,
            LeaderTable leaders,
            Consumer<GroupReplica> onOpen,
            Executor executor,
            Scheduler scheduler) {
        this.self = self;
        this.group = groupOf(membership.clusterId());
        this.founders = List.copyOf(membership.founders());
        this.opening = opening;
        this.leaders = leaders;
        this.onOpen = onOpen;
        this.task = new RetryingTask("controller group", this::reconcile, executor, scheduler);
    }

    /** The id every node of a cluster derives for its controller group. */
    public static GroupId groupOf(String clusterId) {
        return new GroupId(UUID.nameUUIDFromBytes(("gq-controller:" + clusterId).getBytes(StandardCharsets.UTF_8)));
    }

    public GroupId group() {
        return group;
    }

    /** Opens the replica, or brings it back, in the background. */
    public void start() {
        task.ask();
    }

    public void stop() {
        task.stop();
    }

    /** The replica stopped by itself. */
    public void failed() {
        replica = null;
        task.ask();
    }

    /** The replica, once it is open and a member. */
    public Optional<GroupReplica> replica() {
        return Optional.ofNullable(replica);
    }

    /** The group's leader according to this node's replica, or else according to the leader's own heartbeats. */
    Optional<NodeId> leader() {
        return replica()
                .flatMap(g -> g.leadership().leader())
                .or(() -> leaders.leaderOf(group).map(LeaderTable.Leader::node));
    }

    private CompletableFuture<?> reconcile() {
        if (replica != null) {
            return CompletableFuture.completedFuture(null);
        }
        return opening.open(group, founders, this::leader, joining -> {}).thenAccept(opened -> {
            replica = opened.group();
            LOG.info("controller replica open group={} as={}", group, self);
            if (opened.group().members().voters().equals(List.of(self))) {
                opened.group().startElection(); // nobody else can lead, so there is nothing to wait for
            }
            onOpen.accept(opened.group());
        });
    }
}
