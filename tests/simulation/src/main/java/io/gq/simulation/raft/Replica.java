package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.Leadership;
import io.gq.core.replication.Leadership.Role;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.StateMachine;
import io.gq.raft.GroupFailure;
import io.gq.raft.RaftConfig;
import io.gq.simulation.world.SimulatedProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An open replica: its term and role, and the parts that act in each role. */
final class Replica {

    final SimulatedHost host;
    final GroupId id;
    final PeerId self;
    final StoredGroup stored;
    final RaftLog log;
    final StateMachine machine;
    final RaftConfig config;
    final SimulatedProcess process;
    final LogWriter writer;
    final Applier applier;
    final Follower follower;
    final Elections elections;

    /** Set while this replica leads. */
    @Nullable
    Leader leader;

    @Nullable
    PeerId knownLeader;

    @Nullable
    String condemned;

    private final List<Runnable> leaderListeners = new ArrayList<>();
    private boolean fenced;

    Replica(SimulatedHost host, GroupId id, StoredGroup stored, StateMachine machine, LogPosition checkpoint) {
        this.host = host;
        this.id = id;
        this.self = host.node.self();
        this.stored = stored;
        this.log = stored.log;
        this.machine = machine;
        this.config = host.config;
        this.process = host.site.process();
        this.writer = new LogWriter(this);
        this.applier = new Applier(this, checkpoint);
        this.follower = new Follower(this);
        this.elections = new Elections(this);
        applier.commit(Math.min(stored.commitIndex, log.last().index()));
        elections.start();
    }

    boolean fenced() {
        return fenced || !process.alive();
    }

    boolean isMember() {
        return isVoter() || log.members().learners().contains(self);
    }

    boolean isVoter() {
        return log.members().voters().contains(self);
    }

    boolean isBehindDismissal() {
        return log.flushedIndex() < stored.dismissal.index();
    }

    /** Whether the peers are a majority of the voters. */
    boolean isQuorum(Predicate<PeerId> peers) {
        List<PeerId> voters = log.members().voters();
        int count = 0;
        for (PeerId voter : voters) {
            count += peers.test(voter) ? 1 : 0;
        }
        return count > voters.size() / 2;
    }

    void send(PeerId to, Consumer<Replica> message) {
        if (!fenced) {
            host.send(to, id, message);
        }
    }

    /** Runs a task unless the replica is fenced by then. */
    void later(long delayNanos, Runnable task) {
        process.after(delayNanos, () -> {
            if (!fenced) {
                task.run();
            }
        });
    }

    void soon(Runnable task) {
        process.execute(() -> {
            if (!fenced) {
                task.run();
            }
        });
    }

    /** Stores the term and the vote, and returns false if that failed. A higher term ends any leadership or candidacy. */
    boolean vote(long term, @Nullable PeerId candidate) {
        try {
            host.site.disk().write();
        } catch (IOException e) {
            fail(GroupFailure.Kind.STORAGE, "write of the vote", e);
            return false;
        }
        boolean higher = term > stored.term;
        stored.term = term;
        stored.votedFor = candidate;
        if (higher) {
            follow(null);
        }
        return !fenced();
    }

    /** Returns whether a message of this term is to be handled. */
    boolean accepts(long term) {
        return term == stored.term || (term > stored.term && vote(term, null));
    }

    void follow(@Nullable PeerId other) {
        Leader former = leader;
        leader = null;
        knownLeader = other;
        elections.end();
        follower.leaderChanged();
        if (former != null) {
            note("no longer leads");
            former.end();
        }
        if (former != null || other != null) {
            machine.follow();
            leadershipChanged();
        }
    }

    void lead() {
        host.raft.elected(id, stored.term, self);
        note("elected in term " + stored.term);
        elections.end();
        knownLeader = self;
        leader = new Leader(this);
        leader.start();
        leadershipChanged();
    }

    /** Runs the listener once, after the next change of the leader. */
    void onNextLeader(Runnable listener) {
        leaderListeners.add(listener);
    }

    void leadershipChanged() {
        soon(() -> {
            List<Runnable> listeners = List.copyOf(leaderListeners);
            leaderListeners.clear();
            listeners.forEach(Runnable::run);
            host.environment.listener().leadershipChanged(id, leadership());
        });
    }

    Leadership leadership() {
        if (fenced) {
            return new Leadership(Role.CLOSED, 0, Optional.empty(), false);
        }
        Role role;
        if (leader != null) {
            role = Role.LEADER;
        } else if (elections.campaigning()) {
            role = Role.CANDIDATE;
        } else {
            role = isVoter() ? Role.FOLLOWER : Role.LEARNER;
        }
        return new Leadership(
                role,
                stored.term,
                Optional.ofNullable(knownLeader).map(PeerId::node),
                leader != null && leader.ready());
    }

    /** Stops the replica. A defect of the state machine fails the run. */
    void fail(GroupFailure.Kind kind, String what, @Nullable Throwable cause) {
        if (fenced()) {
            return;
        }
        if (kind == GroupFailure.Kind.DEFECT) {
            process.world().fail(new AssertionError("Group " + id + " failed: " + what, cause));
        }
        note("failed: " + kind + ", " + what);
        reached("replica stopped: " + kind);
        GroupFailure failure = kind == GroupFailure.Kind.DISMISSED && condemned != null
                ? new GroupFailure(GroupFailure.Kind.DAMAGED, condemned, null)
                : new GroupFailure(kind, what, cause);
        fence();
        process.execute(() -> host.bury(this, failure));
    }

    /** As the adapter for Ratis does, this blames the disk only for a STORAGE_ERROR. */
    void machineFailed(String what, Throwable cause) {
        boolean storage = cause instanceof BrokerException failed && failed.code() == ErrorCode.STORAGE_ERROR;
        fail(storage ? GroupFailure.Kind.STORAGE : GroupFailure.Kind.DEFECT, what, cause);
    }

    /** From now on the replica appends, votes and applies nothing. */
    void fence() {
        fenced = true;
    }

    void release() {
        follow(null);
        applier.close();
        try {
            machine.close();
        } catch (IOException e) {
            note("close failed: " + e.getMessage());
        }
    }

    void note(String event) {
        process.world().trace().note(process.name(), "raft " + id.toString().substring(0, 8) + " " + event);
    }

    void reached(String state) {
        process.world().trace().reached("raft: " + state);
    }
}
