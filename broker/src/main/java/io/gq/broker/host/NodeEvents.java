package io.gq.broker.host;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.Leadership;
import io.gq.core.time.Scheduler;
import io.gq.partition.machine.ReplicaListener;
import io.gq.raft.GroupFailure;
import io.gq.raft.GroupListener;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What Raft groups and replicas' storage tell, taken to the part of the node that acts on it. They begin to tell while the node is still
 * starting: what has nobody to act on it yet is dropped, but damage, which is dealt with at once. Thread-safe.
 */
public final class NodeEvents {

    private static final Logger LOG = LoggerFactory.getLogger(NodeEvents.class);
    private static final Duration REOPEN_PAUSE = Duration.ofSeconds(1);

    private final HostedPartitions hosted;
    private final LocalMember member;
    private final BooleanSupplier stopping;
    private final Scheduler scheduler;
    private final Executor calls;

    private volatile @Nullable NodeHost host;
    private volatile @Nullable SyncedStop syncedStop;

    /**
     * @param stopping whether a group that fails is of no interest any more
     * @param calls runs what may wait for a disk
     */
    public NodeEvents(
            HostedPartitions hosted,
            LocalMember member,
            BooleanSupplier stopping,
            Scheduler scheduler,
            Executor calls) {
        this.hosted = hosted;
        this.member = member;
        this.stopping = stopping;
        this.scheduler = scheduler;
        this.calls = calls;
    }

    public void opened(NodeHost nodeHost, SyncedStop stop) {
        host = nodeHost;
        syncedStop = stop;
    }

    /** Hears from the Raft server of the controller group. */
    public GroupListener controller() {
        return new ControllerEvents();
    }

    /** Hears from the Raft servers of the partitions. */
    public GroupListener partitions() {
        return new PartitionEvents();
    }

    /** Hears from the storage of a partition's replica. */
    public ReplicaListener replica(GroupId group) {
        return new ReplicaEvents(group);
    }

    private void damaged(GroupId group, String what) {
        ClusterMember joined = member.get().orElse(null);
        NodeHost open = host;
        if (joined != null) {
            joined.repair().accept(group, what);
        } else if (open != null) {
            LOG.error("checksum mismatch in stored data before joining a cluster group={} what={}", group, what);
            calls.execute(() -> open.damaged(group, what));
        }
    }

    /** A leader that is not ready yet is followed by another event within moments. */
    private static void log(GroupId group, String name, Leadership leadership) {
        boolean passing = leadership.role() == Leadership.Role.LEADER && !leadership.ready();
        LOG.atLevel(passing ? Level.DEBUG : Level.INFO)
                .log(
                        "leadership group={} partition={} role={} term={} leader={} ready={}",
                        group,
                        name,
                        leadership.role(),
                        leadership.term(),
                        leadership.leader().map(NodeId::toString).orElse("none"),
                        leadership.ready());
    }

    private final class ReplicaEvents implements ReplicaListener {

        private final GroupId group;

        ReplicaEvents(GroupId group) {
            this.group = group;
        }

        @Override
        public void storageFailed(Exception cause) {
            NodeHost open = host;
            if (open != null) {
                open.storageFailed(group, cause);
            }
        }

        @Override
        public void damaged(String what) {
            NodeEvents.this.damaged(group, what);
        }
    }

    private final class ControllerEvents implements GroupListener {
        @Override
        public void leadershipChanged(GroupId group, Leadership leadership) {
            log(group, "controller", leadership);
            member.get().ifPresent(joined -> {
                joined.controllerDuties().leadershipChanged();
                joined.heartbeats().beatSoon(group);
            });
        }

        @Override
        public void failed(GroupId group, GroupFailure failure) {
            if (!stopping.getAsBoolean()) {
                member.get().ifPresent(joined -> scheduler.after(REOPEN_PAUSE, joined.controller()::failed));
            }
        }
    }

    private final class PartitionEvents implements GroupListener {
        @Override
        public void leadershipChanged(GroupId group, Leadership leadership) {
            log(group, hosted.find(group).map(p -> p.name().toString()).orElse("?"), leadership);
            member.get().ifPresent(joined -> joined.heartbeats().beatSoon(group));
        }

        @Override
        public void damaged(GroupId group, String what) {
            NodeEvents.this.damaged(group, what);
        }

        @Override
        public void failed(GroupId group, GroupFailure failure) {
            SyncedStop stop = syncedStop;
            if (stop != null && failure.kind() == GroupFailure.Kind.STORAGE) {
                stop.storageFailed();
            }
            if (!stopping.getAsBoolean()) {
                member.get().ifPresent(joined -> {
                    joined.partitions().closed(group);
                    joined.heartbeats().beatSoon(group);
                    scheduler.after(REOPEN_PAUSE, () -> joined.reconciler().ask(group));
                });
            }
        }
    }
}
