package io.gq.broker.peer;

import io.gq.core.GroupId;
import io.gq.proto.v1.HeartbeatRequest;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The groups that a broker has created and that have no leader yet.
 *
 * @param unvoted those in which it has not voted
 * @param voted those in which it has durably voted for the first founder, in term 1
 */
public record Leaderless(Set<GroupId> unvoted, Set<GroupId> voted) {
    public static final Leaderless NONE = new Leaderless(Set.of(), Set.of());

    public Leaderless {
        unvoted = Set.copyOf(unvoted);
        voted = Set.copyOf(voted);
    }

    static Leaderless of(HeartbeatRequest beat) {
        return new Leaderless(parse(beat.getLeaderlessList()), parse(beat.getFirstVotesList()));
    }

    private static Set<GroupId> parse(List<String> groups) {
        return groups.stream().map(GroupId::parse).collect(Collectors.toUnmodifiableSet());
    }

    void addTo(HeartbeatRequest.Builder beat) {
        unvoted.forEach(group -> beat.addLeaderless(group.toString()));
        voted.forEach(group -> beat.addFirstVotes(group.toString()));
    }

    public boolean contains(GroupId group) {
        return voted.contains(group) || unvoted.contains(group);
    }

    public boolean containsAll(Leaderless other) {
        return voted.containsAll(other.voted) && unvoted.containsAll(other.unvoted);
    }

    public int size() {
        return unvoted.size() + voted.size();
    }
}
