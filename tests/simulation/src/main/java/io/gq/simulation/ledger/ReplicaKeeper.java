package io.gq.simulation.ledger;

import static io.gq.simulation.ledger.LedgerCluster.TIMEOUT;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.Distrust;
import io.gq.raft.GroupReplica;
import io.gq.raft.GroupTrust;
import io.gq.raft.Presence;
import io.gq.raft.RaftHost;
import io.gq.raft.RaftHostKind;
import io.gq.simulation.world.Draw;
import io.gq.simulation.world.SimulatedProcess;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Keeps one replica where its group belongs, by the same steps as a broker's reconciler: it founds, opens, rejoins or leaves. */
final class ReplicaKeeper {

    private static final Distrust SUSPICION = new Distrust(false, "it is only suspected");

    private final LedgerCluster cluster;
    private final LedgerGroup group;
    private final LedgerServer server;
    private final PeerId self;
    private final RaftHost host;
    private final SimulatedProcess process;
    private boolean working;
    private boolean member;
    private boolean gone;

    ReplicaKeeper(
            LedgerCluster cluster, LedgerGroup group, LedgerServer server, RaftHost host, SimulatedProcess process) {
        this.cluster = cluster;
        this.group = group;
        this.server = server;
        this.self = server.self();
        this.host = host;
        this.process = process;
    }

    void reconcile() {
        boolean wanted = group.belongsOn(self.node());
        if (working || (wanted ? isInPlace() : gone && !group.leaving.contains(self.node()))) {
            return;
        }
        working = true;
        process.execute(() -> {
            try {
                member = false;
                gone = false;
                if (group.deleting.contains(self)) {
                    delete();
                }
                if (wanted) {
                    open();
                    member = true;
                } else {
                    leave();
                    gone = true;
                }
            } catch (BrokerException | UncheckedIOException e) {
                note("tries again: " + e.getMessage());
            }
            working = false;
        });
    }

    private boolean isInPlace() {
        return member
                && host.group(group.id).isPresent()
                && !group.suspects.contains(self.node())
                && !isMissingLearner();
    }

    /** A learner never campaigns, so it cannot find out that it was removed. Among brokers, the controller's leader notices it. */
    private boolean isMissingLearner() {
        return group.learners.contains(self.node())
                && cluster.leader(group)
                        .flatMap(leader -> leader.inspect(group, GroupReplica::members))
                        .filter(members -> !members.learners().contains(self))
                        .isPresent();
    }

    private void open() {
        recoverIfSuspected();
        Presence presence = host.presence(group.id);
        if (presence == Presence.NONE && group.founders.contains(self) && !group.departed.contains(self)) {
            found();
            return;
        }
        if (presence == Presence.PRESENT && openFiles() && !isMissingLearner()) {
            return;
        }
        LogPosition dismissal = dismiss();
        note("rejoins after " + dismissal);
        process.world().trace().reached("ledger: a replica joined with " + presence);
        group.dismissals.put(self, dismissal);
        host.openEmpty(group.id, dismissal, server);
        boolean learner = group.learners.contains(self.node());
        ask(leader -> learner ? leader.admitLearner(self, TIMEOUT) : leader.admit(self, TIMEOUT));
    }

    /** An operator's recovery may give up only what is corrupt. On an intact disk, all invariants must therefore survive it. */
    private void recoverIfSuspected() {
        GroupTrust trust = host.distrusted();
        if (group.suspects.remove(self.node()) && host.presence(group.id) == Presence.PRESENT && hasStoredVote()) {
            host.close(group.id);
            trust.add(group.id, SUSPICION);
        }
        if (trust.why(group.id).equals(Optional.of(SUSPICION)) && !server.mayBeCorrupt()) {
            LogPosition last = trust.holding(group.id, server).last();
            if (last.compareTo(group.dismissals.getOrDefault(self, LogPosition.NONE)) < 0) {
                return; // a broker recovers only the members of the newest configuration
            }
            trust.trust(group.id, last, server);
            note("is trusted again up to " + last);
            process.world().trace().reached("ledger: a replica was recovered");
        }
    }

    /** A founder that could not store its first vote has nothing to recover. */
    private boolean hasStoredVote() {
        return host.kind() != RaftHostKind.PARTITIONS
                || group.firstVotes.contains(self)
                || group.dismissals.containsKey(self);
    }

    /** Every founder tries to lead the first term, although only the first may. */
    private void found() {
        GroupReplica replica = host.found(group.id, group.founders, server);
        var unused = replica.firstVote().thenAccept(voted -> {
            if (voted && process.alive()) {
                group.firstVotes.add(self);
            }
        });
        process.pause(TIMEOUT.dividedBy(100));
        if (2 * group.firstVotes.size() > group.founders.size() && replica.leadFirstTerm()) {
            process.world().trace().reached("ledger: a founder led without an election");
        }
    }

    private boolean openFiles() {
        try {
            GroupReplica replica = host.open(group.id, List.of(), server);
            return !replica.isBehindDismissal()
                    && (group.learners.contains(self.node())
                                    ? replica.members().learners()
                                    : replica.members().voters())
                            .contains(self);
        } catch (BrokerException e) {
            if (e.code() != ErrorCode.REPLICA_DAMAGED) {
                throw e;
            }
            return false;
        }
    }

    private void leave() {
        if (host.presence(group.id) != Presence.NONE || group.leaving.contains(self.node())) {
            group.departed.add(self);
            if (!group.deleted) {
                if (host.presence(group.id) == Presence.PRESENT) {
                    openFiles(); // the group may need its vote until it is dismissed
                }
                host.group(group.id)
                        .filter(replica -> replica.leadership().ready())
                        .ifPresent(replica -> {
                            var unused = replica.transferLeadership(
                                    Draw.oneOf(process.world().random(), List.copyOf(group.voters)), TIMEOUT);
                        });
                dismiss();
            }
            group.leaving.remove(self.node());
            delete();
        }
    }

    private void delete() {
        group.deleting.add(self);
        host.delete(group.id, server);
        group.deleting.remove(self);
    }

    private LogPosition dismiss() {
        return ask(leader -> leader.dismiss(self.node(), TIMEOUT));
    }

    private <T> T ask(Function<GroupReplica, CompletableFuture<T>> call) {
        try {
            return process.get(cluster.onLeader(group, call), TIMEOUT.multipliedBy(2));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof BrokerException rejection) {
                throw rejection;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new BrokerException(ErrorCode.TIMEOUT, "the leader did not respond");
        }
    }

    private void note(String event) {
        process.world().trace().print(process.name(), () -> "group=" + group.id + " " + event);
    }
}
