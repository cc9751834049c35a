package io.gq.simulation.raft;

import io.gq.core.GroupId;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** What all replicas of one group have done so far, and the invariants that hold between them. */
final class GroupHistory {

    /** What one replica must still have after a restart. */
    static final class Promises {
        final NavigableMap<Long, PeerId> votes = new TreeMap<>();
        LogPosition flushed = LogPosition.NONE;
        long campaignTerm;

        /** Acknowledged since the replica was last checked. */
        final List<LoggedEntry> acknowledged = new ArrayList<>();

        /** Given since then as the reason for declining a snapshot. */
        final List<LogPosition> agreed = new ArrayList<>();
    }

    private record PeerInTerm(PeerId peer, long term) {}

    private final World world;
    private final GroupId group;
    private final Map<Long, PeerId> leaders = new HashMap<>();
    private final Map<PeerId, Promises> promises = new HashMap<>();
    private final Map<PeerInTerm, Long> lastAnswerNanos = new HashMap<>();
    /** The voters of each candidate. Unlike promises, they outlast a dismissal. */
    private final Map<PeerInTerm, Set<PeerId>> supporters = new HashMap<>();

    /** The last term in which each peer campaigned before it was dismissed. A connection may hold those requests back until it has rejoined. */
    private final Map<PeerId, Long> formerCampaignTerms = new HashMap<>();

    private final Map<LogPosition, LoggedEntry> entries = new HashMap<>();
    private final List<LoggedEntry> committed = new ArrayList<>();
    private final NavigableMap<Long, LoggedEntry> lastCommittedByTerm = new TreeMap<>();
    private final NavigableMap<Long, RaftConfiguration> committedMembers = new TreeMap<>();

    GroupHistory(World world, GroupId group) {
        this.world = world;
        this.group = group;
    }

    /** Ends the run. It throws nothing, because the broker's code may be on the stack, and would catch it. */
    void violated(String invariant, String what) {
        world.fail(new AssertionError(invariant + ": in group " + group + ", " + what + "."));
    }

    void reached(String state) {
        world.trace().reached("raft: " + state);
    }

    Promises promisesOf(PeerId peer) {
        return promises.computeIfAbsent(peer, unused -> new Promises());
    }

    /** A replica that was dismissed starts anew as another member. */
    void release(PeerId peer) {
        formerCampaignTerms.merge(peer, promisesOf(peer).campaignTerm, Math::max);
        promises.remove(peer);
    }

    void voted(long term, PeerId voter, PeerId candidate) {
        supporters
                .computeIfAbsent(new PeerInTerm(candidate, term), unused -> new HashSet<>())
                .add(voter);
        if (voter.equals(candidate) && term <= formerCampaignTerms.getOrDefault(voter, 0L)) {
            return;
        }
        PeerId earlier = promisesOf(voter).votes.put(term, candidate);
        if (earlier != null && !earlier.equals(candidate)) {
            violated("Two votes", voter + " voted for " + earlier + " and for " + candidate + " in term " + term);
        }
    }

    void acknowledged(long term, PeerId follower, LogPosition last) {
        lastAnswerNanos.put(new PeerInTerm(follower, term), world.nowNanos());
        if (!last.equals(LogPosition.NONE)) {
            promisesOf(follower).acknowledged.add(entries.computeIfAbsent(last, LoggedEntry::new));
        }
    }

    void checkConfirmed(long term, Electorate voters, long sinceNanos) {
        PeerId leader = leaders.get(term);
        if (!voters.hasMajority(peer ->
                peer.equals(leader) || lastAnswerNanos.getOrDefault(new PeerInTerm(peer, term), -1L) >= sinceNanos)) {
            violated(
                    "Unconfirmed read",
                    leader + " served a read in term " + term + ", although no majority of " + voters
                            + " had answered it since the read began");
        }
    }

    /** Founders start with their votes for term 1, and a single voter needs none from the one that is joining it. */
    void checkSupported(long term, PeerId leader, Electorate voters) {
        Set<PeerId> votes = supporters.getOrDefault(new PeerInTerm(leader, term), Set.of());
        boolean needsVotes = term > 1 && !voters.previous().equals(List.of(leader));
        if (needsVotes && !voters.hasMajority(peer -> peer.equals(leader) || votes.contains(peer))) {
            violated("Too few votes", leader + " leads term " + term + " with the votes " + votes + " of " + voters);
        }
    }

    /** Returns the last entry that was committed in an earlier term, which the leader must hold. */
    @Nullable
    LoggedEntry elected(long term, PeerId leader) {
        PeerId other = leaders.put(term, leader);
        if (other != null) {
            violated("Two leaders", other + " and then " + leader + " became the leader of term " + term);
        }
        Map.Entry<Long, LoggedEntry> before = lastCommittedByTerm.lowerEntry(term);
        return before == null ? null : before.getValue();
    }

    /** Logs match if an entry has the same command and the same predecessor in all of them. */
    LoggedEntry logged(PeerId peer, LogPosition position, long previousTerm, @Nullable LogEntryProto content) {
        LoggedEntry entry = entries.computeIfAbsent(position, LoggedEntry::new);
        if (entry.previousTerm == LoggedEntry.UNKNOWN_TERM) {
            entry.previousTerm = previousTerm;
        } else if (previousTerm != LoggedEntry.UNKNOWN_TERM && previousTerm != entry.previousTerm) {
            violated(
                    "Logs differ",
                    entry + " follows term " + previousTerm + " on " + peer + ", and term " + entry.previousTerm
                            + " elsewhere");
        }
        if (content == null) {
            return entry;
        }
        ByteString command = content.getStateMachineLogEntry().getLogData();
        if (entry.command == null) {
            entry.command = command;
            entry.members = content.hasConfigurationEntry() ? LogProtoUtils.toRaftConfiguration(content) : null;
        } else if (!command.equals(entry.command)) {
            violated("Logs differ", entry + " has another command on " + peer);
        }
        return entry;
    }

    long commitIndex() {
        return committed.size() - 1L;
    }

    /** @param entry the one after {@link #commitIndex} */
    void commit(LoggedEntry entry, long term) {
        committed.add(entry);
        lastCommittedByTerm.put(term, entry);
        if (entry.members != null) {
            committedMembers.put(entry.position.index(), entry.members);
        }
    }

    /** A configuration may be later than the index, but must not be one that an entry up to it has replaced. */
    void checkMembers(PeerId peer, String verb, RaftConfiguration members, long committedIndex) {
        Map.Entry<Long, RaftConfiguration> due = committedMembers.floorEntry(committedIndex);
        if (due != null
                && members.getLogEntryIndex() < due.getKey()
                && !roles(members).equals(roles(due.getValue()))) {
            violated(
                    "Outdated members",
                    peer + " " + verb + " " + roles(members) + ", but index " + due.getKey() + " has "
                            + roles(due.getValue()));
        }
    }

    private static String roles(RaftConfiguration members) {
        return "the voters " + Electorate.of(members) + " and the learners "
                + Electorate.ids(members.getCurrentPeers(RaftPeerRole.LISTENER));
    }

    boolean isCommitted(LoggedEntry entry) {
        long index = entry.position.index();
        return index <= commitIndex() && committed.get((int) index).equals(entry);
    }

    void checkCommitted(PeerId peer, LoggedEntry entry) {
        LoggedEntry first = committed.get(Math.toIntExact(entry.position.index()));
        if (!first.equals(entry)) {
            violated("Lost entry", peer + " committed " + entry + " in place of " + first);
        }
    }
}
