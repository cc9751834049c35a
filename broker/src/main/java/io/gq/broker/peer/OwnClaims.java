package io.gq.broker.peer;

import io.gq.core.GroupId;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.LedGroup;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that this broker leads, and which of them changed with each recent heartbeat. A beat that announces a few new leaders therefore
 * costs the same however many groups there are. Only {@link #touch} is thread-safe.
 */
public final class OwnClaims {

    /** A broker that has missed more beats gets a complete one. */
    private static final int BEATS_KEPT = 64;

    /** @param endOffset 0 for the controller */
    public record Claim(long term, long endOffset) {}

    /** The groups whose leaders are on this broker and ready. */
    public interface Source {
        Map<GroupId, Claim> all();

        Optional<Claim> find(GroupId group);
    }

    private final Source source;
    private final Map<GroupId, Long> terms = new HashMap<>();
    private final Map<GroupId, Long> ends = new HashMap<>();
    private final Set<GroupId> touched = ConcurrentHashMap.newKeySet();

    /** An event can precede the moment from which its group counts as led, so these are read again until the next complete reading. */
    private final Set<GroupId> undecided = new HashSet<>();

    /** The latest first. */
    private final Deque<Set<GroupId>> changes = new ArrayDeque<>();

    OwnClaims(Source source) {
        this.source = source;
    }

    void touch(GroupId group) {
        touched.add(group);
    }

    /**
     * Begins a beat, and returns the groups that have changed since the previous one.
     *
     * @param all whether to read every group, or only those that were touched
     */
    Set<GroupId> read(boolean all) {
        for (Iterator<GroupId> groups = touched.iterator(); groups.hasNext(); ) {
            undecided.add(groups.next());
            groups.remove();
        }
        Set<GroupId> changed = new HashSet<>();
        if (all) {
            undecided.clear();
            Map<GroupId, Claim> claims = source.all();
            claims.forEach((group, claim) -> put(group, claim, changed));
            if (terms.size() > claims.size()) {
                Set.copyOf(terms.keySet()).stream()
                        .filter(group -> !claims.containsKey(group))
                        .forEach(group -> remove(group, changed));
            }
        } else {
            for (GroupId group : undecided) {
                source.find(group).ifPresentOrElse(claim -> put(group, claim, changed), () -> remove(group, changed));
            }
            undecided.removeIf(terms::containsKey);
        }
        changes.addFirst(changed);
        if (changes.size() > BEATS_KEPT) {
            changes.removeLast();
        }
        return changed;
    }

    private void put(GroupId group, Claim claim, Set<GroupId> changed) {
        Long term = terms.get(group);
        if (term == null || term != claim.term() || ends.getOrDefault(group, 0L) != claim.endOffset()) {
            terms.put(group, claim.term());
            ends.put(group, claim.endOffset());
            changed.add(group);
        }
    }

    private void remove(GroupId group, Set<GroupId> changed) {
        ends.remove(group);
        if (terms.remove(group) != null) {
            changed.add(group);
        }
    }

    /** A view that changes with each beat. */
    Map<GroupId, Long> terms() {
        return Collections.unmodifiableMap(terms);
    }

    Map<GroupId, Long> endsOf(Set<GroupId> groups) {
        Map<GroupId, Long> found = new HashMap<>();
        groups.stream().filter(ends::containsKey).forEach(group -> found.put(group, ends.get(group)));
        return found;
    }

    /** Names the changes of this many of the latest beats. Returns false, and names nothing, if they are no longer known. */
    boolean addChanges(long beats, HeartbeatRequest.Builder beat) {
        if (beats > changes.size()) {
            return false;
        }
        changes.stream().limit(beats).flatMap(Set::stream).distinct().forEach(group -> add(group, beat));
        return true;
    }

    void addAll(HeartbeatRequest.Builder beat) {
        terms.keySet().forEach(group -> add(group, beat));
    }

    private void add(GroupId group, HeartbeatRequest.Builder beat) {
        Long term = terms.get(group);
        if (term == null) {
            beat.addNoLongerLed(group.toString());
        } else {
            beat.addLed(LedGroup.newBuilder()
                    .setGroupId(group.toString())
                    .setTerm(term)
                    .setEndOffset(ends.getOrDefault(group, 0L)));
        }
    }
}
