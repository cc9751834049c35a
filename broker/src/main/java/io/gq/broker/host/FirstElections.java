package io.gq.broker.host;

import io.gq.broker.peer.Leaderless;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Gives new groups their first leader. Brokers report in their heartbeats which groups they have created, and the preferred leader takes
 * over as soon as a majority has. From feature level 4 each report is a vote for it, so it leads without an election; otherwise it
 * campaigns. If the preferred leader is missing, the next replicas take their turn. Raft's own timeouts are postponed for some seconds,
 * because two elections at once may both be lost. Thread-safe.
 */
public final class FirstElections {

    /** After it, the next replica takes the turn of the one before it. */
    static final Duration TURN = Duration.ofSeconds(1);
    /** So many turns has a replica that is known to be made: on a busy machine its election takes its time. */
    static final int TURNS_OF_THE_PRESENT = 3;
    /** Up to this many further turns go to a preferred leader that is still creating other replicas. */
    static final int EXTRA_TURNS_MAX = 30;
    /** Below the shortest timeout of a group that never had a leader. */
    private static final Duration LOOK = Duration.ofMillis(100);

    private static final int LOOKS = 60;

    /** A replica that this broker has made. Cheap calls, for any thread. */
    interface Replica {
        boolean leaderKnown();

        boolean isLedBy(NodeId node);

        /** @param majorityVoted whether a majority has voted for the first founder */
        void stand(boolean majorityVoted);

        /** Begins Raft's own timeout anew. */
        void putOff();
    }

    private static final class Waiting {
        final List<NodeId> members;
        final boolean voted;
        final Replica replica;
        boolean stood;
        boolean preferredIsThere;
        long progressAtCreation;
        int extraTurns;
        int looks;

        Waiting(List<NodeId> members, boolean voted, Replica replica) {
            this.members = members;
            this.voted = voted;
            this.replica = replica;
        }
    }

    private final NodeId self;
    private final Scheduler scheduler;
    private final Executor disk;
    private final Map<GroupId, Waiting> waiting = new HashMap<>();
    private final Map<NodeId, Leaderless> told = new HashMap<>();

    /** For each broker, how often it has reported new groups or become a first leader. One that is behind leads before it can report. */
    private final Map<NodeId, Long> progress = new HashMap<>();

    private boolean looking;

    /** @param disk runs the elections, which wait for the disk and would hold up the scheduler's heartbeats */
    public FirstElections(NodeId self, Scheduler scheduler, Executor disk) {
        this.self = self;
        this.scheduler = scheduler;
        this.disk = disk;
    }

    /**
     * This broker made its replica of a new group; the others are to be told.
     *
     * @param members the preferred leader first
     * @param voted whether the replica has durably voted for the first founder
     */
    synchronized void created(GroupId group, List<NodeId> members, boolean voted, Replica replica) {
        Waiting made = new Waiting(members, voted, replica);
        waiting.put(group, made);
        made.preferredIsThere = told.containsKey(members.get(0));
        made.progressAtCreation = progressOfPreferred(made);
        int turn = members.indexOf(self);
        if (turn <= 0) {
            standWhereItCanWin(group);
        } else {
            scheduler.after(TURN.multipliedBy(turn), () -> takeTurn(group, turn));
        }
        lookSoon();
    }

    private synchronized void takeTurn(GroupId group, int turn) {
        Waiting made = waiting.get(group);
        if (made != null && (made.preferredIsThere || progressOfPreferred(made) > made.progressAtCreation)) {
            awaitPreferred(group, made, TURN.multipliedBy((TURNS_OF_THE_PRESENT - 1L) * turn), turn);
        } else {
            standWhereItCanWin(group);
        }
    }

    /** With a large topic, one broker can be many seconds behind the others. A campaign would then collide with its first term. */
    private synchronized void awaitPreferred(GroupId group, Waiting made, Duration delay, int turn) {
        long before = progressOfPreferred(made);
        scheduler.after(delay, () -> {
            if (!extend(group, made, before, turn)) {
                standWhereItCanWin(group);
            }
        });
    }

    private synchronized boolean extend(GroupId group, Waiting made, long progressBefore, int turn) {
        if (!made.equals(waiting.get(group))
                || progressOfPreferred(made) == progressBefore
                || made.extraTurns++ == EXTRA_TURNS_MAX) {
            return false;
        }
        made.looks = 0;
        lookSoon();
        awaitPreferred(group, made, TURN.multipliedBy(turn), turn);
        return true;
    }

    private long progressOfPreferred(Waiting made) {
        return progress.getOrDefault(made.members.get(0), 0L);
    }

    private void lookSoon() {
        if (!looking) {
            looking = true;
            look();
        }
    }

    private synchronized void look() {
        boolean more = false;
        for (Waiting made : waiting.values()) {
            if (made.looks < LOOKS && !made.replica.leaderKnown()) {
                made.looks++;
                made.replica.putOff();
                more = true;
            }
        }
        looking = more;
        if (more) {
            scheduler.after(LOOK, this::look);
        }
    }

    /** Receives all groups that another broker has created and that have no leader yet. */
    public synchronized void heard(NodeId from, Leaderless leaderless) {
        if (leaderless.size() == 0) {
            told.remove(from);
            return;
        }
        Leaderless before = Objects.requireNonNullElse(told.put(from, leaderless), Leaderless.NONE);
        if (!before.containsAll(leaderless)) {
            progress.merge(from, 1L, Long::sum);
        }
        waiting.forEach((group, made) -> {
            NodeId preferred = made.members.get(0);
            made.preferredIsThere |= preferred.equals(from); // it may still be creating this group
            if (self.equals(preferred) && leaderless.contains(group)) {
                standWhereItCanWin(group);
            }
        });
    }

    /** What the other brokers are to receive. */
    public synchronized Leaderless leaderless() {
        forgetLed();
        Set<GroupId> unvoted = new HashSet<>();
        Set<GroupId> voted = new HashSet<>();
        waiting.forEach((group, made) -> (made.voted ? voted : unvoted).add(group));
        return new Leaderless(unvoted, voted);
    }

    private void forgetLed() {
        for (Iterator<Waiting> all = waiting.values().iterator(); all.hasNext(); ) {
            Waiting made = all.next();
            if (made.replica.leaderKnown()) {
                all.remove();
                NodeId preferred = made.members.get(0);
                if (made.replica.isLedBy(preferred)) {
                    progress.merge(preferred, 1L, Long::sum);
                }
            }
        }
    }

    /** The replica is no longer open here. */
    synchronized void forget(GroupId group) {
        waiting.remove(group);
    }

    private synchronized void standWhereItCanWin(GroupId group) {
        Waiting made = waiting.get(group);
        if (made == null
                || made.stood
                || made.replica.leaderKnown()
                || !byAMajority(made, report -> report.contains(group))) {
            return;
        }
        made.stood = true;
        boolean majorityVoted =
                made.voted && byAMajority(made, report -> report.voted().contains(group));
        disk.execute(() -> {
            if (!made.replica.leaderKnown()) {
                made.replica.stand(majorityVoted);
            }
        });
    }

    private boolean byAMajority(Waiting made, Predicate<Leaderless> reported) {
        long members = made.members.stream()
                .filter(node -> node.equals(self) || reported.test(told.getOrDefault(node, Leaderless.NONE)))
                .count();
        return members > made.members.size() / 2;
    }
}
