package io.gq.simulation.raft;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.log.GroupLog;
import io.gq.simulation.world.Locks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.VotingRights;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.GroupStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;

/** Follows one replica from its start until it closes, and compares each change with the history of its group. */
final class ReplicaWatch {

    private static final long NO_TERM = -1;

    private final GroupHistory history;
    private final RaftInvariants.Disks disks;
    private final Locks locks;
    private final RaftServer.Division replica;
    private final GroupLog log;
    private final PeerId self;
    private final GroupHistory.Promises promises;

    /** The log as it was last seen, from {@link #startIndex} on. */
    private final List<LoggedEntry> entries = new ArrayList<>();

    private @Nullable TermIndex lastSeen;
    private long startIndex;
    private long flushIndex = -1;
    private long commitIndex = -1;
    private long ledTerm = NO_TERM;
    /** Whether the log or the commit index has changed since {@link #checkReadyForElection}. */
    private boolean changed;
    /** As they were when this replica last led or campaigned. */
    private RaftConfiguration members;

    /** @param synced whether a flushed entry survives the loss of power */
    ReplicaWatch(
            GroupHistory history,
            RaftInvariants.Disks disks,
            Locks locks,
            RaftServer.Division replica,
            boolean synced) {
        this.history = history;
        this.disks = disks;
        this.locks = locks;
        this.replica = replica;
        this.log = (GroupLog) replica.getRaftLog();
        this.self = PeerId.parse(replica.getId().toString());
        this.members = replica.getRaftConf();
        if (VotingRights.isSuspended(replica)) {
            history.release(self);
        }
        this.promises = history.promisesOf(self);
        readLog();
        checkVote(promises.votes.lastEntry());
        LogPosition flushed = promises.flushed;
        if (synced && !holds(flushed)) {
            history.violated("Lost entry", self + " had flushed " + flushed + ", and has restarted without it");
        }
        RaftConfiguration stored = ((GroupStorage) replica.getRaftStorage()).readRaftConfiguration();
        if (stored != null) { // the entries up to the checkpoint can be purged
            history.checkMembers(self, "has stored", stored, log.getSnapshotIndex());
        }
    }

    private void checkVote(Map.@Nullable Entry<Long, PeerId> last) {
        RaftStorageMetadata stored = log.loadMetadata();
        if (last != null
                && stored.getTerm() <= last.getKey()
                && !(stored.getTerm() == last.getKey()
                        && last.getValue()
                                .toString()
                                .equals(stored.getVotedFor().toString()))) {
            history.violated(
                    "Lost vote",
                    self + " voted for " + last.getValue() + " in term " + last.getKey() + ", and has restarted with "
                            + stored);
        }
    }

    /** Returns false once the replica has closed. */
    boolean check() {
        boolean open = log.isOpened();
        if (open) {
            readLog();
        }
        readFlushIndex();
        checkAcknowledged();
        checkAgreed();
        RaftPeerRole role = replica.getInfo().getCurrentRole();
        long term = role == RaftPeerRole.LEADER ? replica.getInfo().getCurrentTerm() : NO_TERM;
        if (term != NO_TERM && term != ledTerm) {
            checkElection(term);
        }
        if (log.getLastCommittedIndex() > commitIndex) {
            commitIndex = log.getLastCommittedIndex();
            changed = true;
            checkCommit(term == NO_TERM ? ledTerm : term);
        }
        if (changed && open && !locks.isHeld(replica)) {
            changed = false;
            checkReadyForElection();
        }
        ledTerm = term;
        if (role == RaftPeerRole.CANDIDATE) {
            promises.campaignTerm = replica.getInfo().getCurrentTerm();
        }
        if (term != NO_TERM || role == RaftPeerRole.CANDIDATE) {
            members = replica.getRaftConf();
        }
        return open;
    }

    private @Nullable LoggedEntry at(long index) {
        return index < startIndex || index >= endIndex() ? null : entries.get((int) (index - startIndex));
    }

    private long endIndex() {
        return startIndex + entries.size();
    }

    private boolean holds(LogPosition position) {
        LoggedEntry entry = at(position.index());
        return entry == null ? position.index() <= log.getSnapshotIndex() : entry.position.equals(position);
    }

    @SuppressWarnings("ReferenceEquality") // the log creates a new object with each change
    private void readLog() {
        TermIndex last = log.getLastEntryTermIndex();
        if (last == lastSeen) {
            return;
        }
        lastSeen = last;
        changed = true;
        if (last == null) {
            cutAt(Math.max(startIndex, log.getSnapshotIndex() + 1));
            return;
        }
        long from = last.getIndex() + 1;
        while (log.getTermIndex(from - 1) != null && !isUnchanged(from - 1)) {
            from--;
        }
        if (!isUnchanged(from - 1)) { // the log starts here, after a snapshot
            entries.clear();
            startIndex = from;
        }
        cutAt(from);
        for (long index = from; index <= last.getIndex(); index++) {
            LoggedEntry previous = at(index - 1);
            entries.add(history.logged(
                    self,
                    new LogPosition(log.getTermIndex(index).getTerm(), index),
                    previous == null ? LoggedEntry.UNKNOWN_TERM : previous.position.term(),
                    log.getIfCached(index)));
        }
    }

    private boolean isUnchanged(long index) {
        LoggedEntry seen = at(index);
        TermIndex now = log.getTermIndex(index);
        return seen != null && now != null && seen.position.term() == now.getTerm();
    }

    private void cutAt(long index) {
        if (index < endIndex()) {
            history.reached("a log was truncated");
            if (index <= commitIndex) {
                history.violated("Lost entry", self + " truncated " + at(index) + ", which it had committed");
            }
            entries.subList((int) (index - startIndex), entries.size()).clear();
        }
        if (index <= flushIndex) {
            flushed(index - 1);
        }
    }

    private void readFlushIndex() {
        long now = log.getFlushIndex();
        if (now == flushIndex) {
            return;
        }
        for (long index = Math.max(flushIndex + 1, startIndex); index <= now && index < endIndex(); index++) {
            entries.get((int) (index - startIndex)).flushedBy.add(self);
        }
        flushed(now);
    }

    private void flushed(long index) {
        flushIndex = index;
        LoggedEntry last = at(index);
        promises.flushed = last == null ? LogPosition.NONE : last.position;
    }

    private void checkAcknowledged() {
        List<LoggedEntry> acknowledged = promises.acknowledged;
        for (LoggedEntry entry : acknowledged) {
            boolean inSnapshot = entry.position.index() <= log.getSnapshotIndex() && history.isCommitted(entry);
            if (!inSnapshot && !isDurable(entry, self)) {
                history.violated("Early acknowledgement", self + " acknowledged " + entry + " before it was durable");
            }
        }
        acknowledged.clear();
    }

    private void checkAgreed() {
        List<LogPosition> agreed = promises.agreed;
        for (LogPosition position : agreed) {
            history.reached("a follower declined a snapshot");
            if (position.index() > log.getSnapshotIndex() && !(holds(position) && position.index() <= flushIndex)) {
                history.violated("Early acknowledgement", self + " declined a snapshot, but lacks " + position);
            }
        }
        agreed.clear();
    }

    private boolean isDurable(LoggedEntry entry, PeerId peer) {
        return entry.flushedBy.contains(peer) && (entry.command == null || disks.mayHold(peer, entry.command));
    }

    /** A vote or a campaign can start whenever the replica's monitor is free, however unlikely it is that a seed hits that moment. */
    private void checkReadyForElection() {
        history.checkMembers(self, "uses", replica.getRaftConf(), commitIndex);
        SnapshotInfo checkpoint = lastSeen == null ? replica.getStateMachine().getLatestSnapshot() : null;
        TermIndex last = checkpoint == null ? lastSeen : checkpoint.getTermIndex();
        long lastIndex = last == null ? -1 : last.getIndex();
        if (lastIndex < commitIndex) {
            history.violated(
                    "Shortened log",
                    self + " has committed index " + commitIndex + ", but would vote as if its log ended at "
                            + lastIndex);
        }
    }

    private void checkElection(long term) {
        LoggedEntry required = history.elected(term, self);
        history.checkSupported(term, self, Electorate.of(members));
        if (required != null && !holds(required.position)) {
            history.violated("Lost entry", self + " leads term " + term + " without the committed " + required);
        }
    }

    /** @param term in which this replica leads, or did before this event */
    private void checkCommit(long term) {
        LoggedEntry known = at(Math.min(commitIndex, history.commitIndex()));
        if (known != null && known.position.index() > log.getSnapshotIndex()) { // a snapshot replaces the others
            history.checkCommitted(self, known);
        }
        if (commitIndex <= history.commitIndex()) {
            return;
        }
        LoggedEntry last = at(commitIndex);
        if (last == null || last.position.term() != term) {
            history.violated(
                    "Early commit",
                    self + " committed " + (last == null ? "index " + commitIndex : last)
                            + ", but it does not lead that entry's term");
            return;
        }
        for (long index = history.commitIndex() + 1; index <= commitIndex; index++) {
            LoggedEntry entry = entries.get((int) (index - startIndex));
            checkMajority(entry);
            history.commit(entry, term);
        }
    }

    /** The members may have changed in this event, before the commit or after it. */
    private void checkMajority(LoggedEntry entry) {
        Predicate<PeerId> durable = peer -> isDurable(entry, peer);
        if (!Electorate.of(members).hasMajority(durable)
                && !Electorate.of(replica.getRaftConf()).hasMajority(durable)) {
            history.violated(
                    "No majority",
                    self + " committed " + entry + ", which is durable only on "
                            + entry.flushedBy.stream().filter(durable).toList() + " of " + Electorate.of(members));
        }
    }
}
