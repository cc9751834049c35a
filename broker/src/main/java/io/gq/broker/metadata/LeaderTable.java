package io.gq.broker.metadata;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.History;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ObjLongConsumer;

/**
 * Who leads which group and where it ends, as the brokers say of themselves: soft state, rebuilt from heartbeats within moments. The claim with the
 * highest term wins; a claim is dropped when its broker stops making it or falls silent. Safe for use by many threads.
 */
public final class LeaderTable {

    /** @param term Raft term of the group in which the node leads */
    public record Leader(NodeId node, long term) {}

    private final ConcurrentHashMap<GroupId, Leader> leaders = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<GroupId, Leader> lastLeaders = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<GroupId, Long> ends = new ConcurrentHashMap<>();

    /** The claims that each broker made last, except those that would change something if it repeated them. Guarded by itself. */
    private final Map<NodeId, Map<GroupId, Long>> applied = new HashMap<>();

    private final RecentChanges changes = new RecentChanges();
    private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();

    private volatile ObjLongConsumer<GroupId> recoveredLeaders = (group, term) -> {};

    public Optional<Leader> leaderOf(GroupId group) {
        return Optional.ofNullable(leaders.get(group));
    }

    /** The current leader, or else the one whose claim was dropped last. */
    public Optional<Leader> lastLeaderOf(GroupId group) {
        return Optional.ofNullable(lastLeaders.get(group));
    }

    /**
     * Takes the end offsets that a broker reported with its latest {@link #claims}. Those of a deposed leader are ignored, because the
     * current leader does not repeat an unchanged offset.
     */
    public void ends(NodeId node, Map<GroupId, Long> endOffsets) {
        synchronized (applied) {
            endOffsets.forEach((group, end) -> {
                Leader leader = leaders.get(group);
                if (leader != null && leader.node().equals(node)) {
                    ends.put(group, end);
                }
            });
        }
    }

    /** Where the partition ended a moment ago, or before it lost its leader. */
    public OptionalLong endOf(GroupId group) {
        Long end = ends.get(group);
        return end == null ? OptionalLong.empty() : OptionalLong.of(end);
    }

    /** Takes all claims of one broker: groups it no longer names are leaderless unless another broker claimed them. */
    public void claims(NodeId node, Map<GroupId, Long> ledTerms) {
        claims(node, ledTerms, ledTerms.keySet());
    }

    /**
     * As {@link #claims(NodeId, Map)}, in a time that usually does not depend on their number.
     *
     * @param named all groups of {@code ledTerms}, or all whose claims were made, changed or withdrawn since the last call
     */
    public void claims(NodeId node, Map<GroupId, Long> ledTerms, Set<GroupId> named) {
        boolean changed;
        synchronized (applied) {
            Map<GroupId, Long> before = applied.computeIfAbsent(node, first -> new HashMap<>());
            changed = apply(node, before, ledTerms, named);
            if (before.size() != ledTerms.size()) {
                changed |= apply(node, before, ledTerms, ledTerms.keySet());
                changed |= apply(node, before, ledTerms, Set.copyOf(before.keySet()));
            }
        }
        if (changed) {
            listeners.forEach(Runnable::run);
        }
    }

    private boolean apply(NodeId node, Map<GroupId, Long> before, Map<GroupId, Long> ledTerms, Set<GroupId> groups) {
        boolean changed = false;
        for (GroupId group : groups) {
            Long term = ledTerms.get(group);
            if (term == null) {
                changed |= before.containsKey(group) && withdraw(node, group);
            } else if (!term.equals(before.put(group, term))) {
                changed |= claim(node, group, term);
            }
        }
        return changed;
    }

    /** The broker is silent or stopping: nothing it claimed counts any more. */
    public void silent(NodeId node) {
        claims(node, Map.of());
    }

    /** The groups are gone. */
    public void forget(Set<GroupId> groups) {
        synchronized (applied) {
            for (GroupId group : groups) {
                lastLeaders.remove(group);
                ends.remove(group);
                if (leaders.remove(group) != null) {
                    changes.add(group);
                }
            }
        }
    }

    /** Rises after each change of a leader, and before the listeners are called. */
    public long version() {
        return changes.count();
    }

    /** The groups whose leader has changed since that {@link #version}. Empty if they are too many to be known. */
    public Optional<Set<GroupId>> changedSince(long version) {
        return changes.since(version);
    }

    /** Calls back, on the thread that brought the news, after every change. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public void removeListener(Runnable listener) {
        listeners.remove(listener);
    }

    /** Sets the callback that receives the term of each new leader of a group that was recovered from one replica. It must not block. */
    public void onRecoveredLeader(ObjLongConsumer<GroupId> listener) {
        recoveredLeaders = listener;
    }

    private boolean withdraw(NodeId node, GroupId group) {
        Objects.requireNonNull(applied.get(node)).remove(group);
        Leader leader = leaders.get(group);
        if (leader == null || !leader.node().equals(node)) {
            return false;
        }
        leaders.remove(group);
        changes.add(group);
        applied.values().forEach(claims -> claims.remove(group)); // a claim that had lost to this one counts again
        return true;
    }

    private boolean claim(NodeId node, GroupId group, long term) {
        Leader last = lastLeaders.get(group);
        if (last != null && History.isLater(last.term(), term)) {
            return false; // what an abandoned leader acknowledges would be lost
        }
        if (History.of(term) > 0 && (last == null || last.term() < term)) {
            recoveredLeaders.accept(group, term);
        }
        Leader claim = new Leader(node, term);
        Leader before = leaders.get(group);
        Leader after = leaders.merge(group, claim, (known, news) -> known.term() <= news.term() ? news : known);
        lastLeaders.put(group, after);
        if (after.equals(before)) {
            return false;
        }
        changes.add(group);
        return true;
    }
}
