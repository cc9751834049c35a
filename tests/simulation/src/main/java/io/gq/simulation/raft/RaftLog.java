package io.gq.simulation.raft;

import io.gq.core.PeerId;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.raft.GroupMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A replica's log. The entries up to {@link #flushedIndex} survive a crash. A configuration is in force as soon as it is appended. */
final class RaftLog {

    private final List<LogItem> items = new ArrayList<>();
    private final NavigableMap<Long, GroupMembers> configurations = new TreeMap<>();
    private LogPosition before = LogPosition.NONE;
    private long flushedIndex = -1;

    /** @param founders empty for a replica that joins */
    RaftLog(List<PeerId> founders) {
        configurations.put(-1L, new GroupMembers(founders, List.of()));
    }

    /** The position before the first entry. */
    LogPosition before() {
        return before;
    }

    LogPosition last() {
        return items.isEmpty() ? before : items.get(items.size() - 1).position();
    }

    long flushedIndex() {
        return flushedIndex;
    }

    void flushed(long index) {
        flushedIndex = index;
    }

    LogItem get(long index) {
        return items.get(offset(index));
    }

    LogPosition position(long index) {
        return index == before.index() ? before : get(index).position();
    }

    /** A position that was purged is committed, and so matches that of any leader. */
    boolean contains(LogPosition position) {
        return position.index() < before.index()
                || (position.index() <= last().index()
                        && position(position.index()).equals(position));
    }

    List<LogItem> from(long index, int countMax) {
        return List.copyOf(items.subList(offset(index), Math.min(items.size(), offset(index) + countMax)));
    }

    GroupMembers members() {
        return configurations.lastEntry().getValue();
    }

    long membersIndex() {
        return configurations.lastKey();
    }

    /** The configuration in force at an index, with the index of its entry. */
    Map.Entry<Long, GroupMembers> membersAt(long index) {
        return configurations.floorEntry(index);
    }

    void append(LogItem item) {
        items.add(item);
        if (item.members() != null) {
            configurations.put(item.index(), item.members());
        }
    }

    void truncate(long fromIndex) {
        items.subList(offset(fromIndex), items.size()).clear();
        configurations.tailMap(fromIndex, true).clear();
        flushedIndex = Math.min(flushedIndex, fromIndex - 1);
    }

    void purge(long lastIndex) {
        LogPosition purged = position(lastIndex);
        items.subList(0, offset(lastIndex) + 1).clear();
        before = purged;
    }

    /** Replaces everything with a snapshot. */
    void reset(LogPosition snapshot, Map.Entry<Long, GroupMembers> members) {
        items.clear();
        configurations.clear();
        configurations.put(members.getKey(), members.getValue());
        before = snapshot;
        flushedIndex = snapshot.index();
    }

    LogTail tail() {
        List<Entry> commands = items.stream()
                .filter(item -> item.command() != null)
                .map(LogItem::entry)
                .toList();
        return new LogTail(before.index() + 1, last().index() + 1, commands);
    }

    private int offset(long index) {
        return Math.toIntExact(index - before.index() - 1);
    }
}
