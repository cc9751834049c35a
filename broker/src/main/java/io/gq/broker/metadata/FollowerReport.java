package io.gq.broker.metadata;

import io.gq.core.GroupId;
import io.gq.proto.v1.GroupChanges;
import io.gq.proto.v1.HeartbeatRequest;
import java.util.HashSet;
import java.util.Set;

/**
 * What a broker's heartbeats report about reads from its partition replicas. They carry only the difference from an earlier report.
 *
 * @param steady the replicas to which leaders may redirect the consumers of this broker's rack
 * @param read the followers on which consumers wait for records
 */
public record FollowerReport(Set<GroupId> steady, Set<GroupId> read) {

    /** Also the report of a broker whose version sends none. */
    public static final FollowerReport NONE = new FollowerReport(Set.of(), Set.of());

    public void addChangesTo(HeartbeatRequest.Builder beat, FollowerReport before) {
        if (!steady.equals(before.steady)) {
            beat.setSteadyReplicas(changes(before.steady, steady));
        }
        if (!read.equals(before.read)) {
            beat.setReadFollowers(changes(before.read, read));
        }
    }

    public FollowerReport withChangesOf(HeartbeatRequest beat) {
        return new FollowerReport(
                beat.hasSteadyReplicas() ? changed(steady, beat.getSteadyReplicas()) : steady,
                beat.hasReadFollowers() ? changed(read, beat.getReadFollowers()) : read);
    }

    private static GroupChanges changes(Set<GroupId> before, Set<GroupId> now) {
        GroupChanges.Builder changes = GroupChanges.newBuilder();
        now.stream().filter(group -> !before.contains(group)).forEach(group -> changes.addAdded(group.toString()));
        before.stream().filter(group -> !now.contains(group)).forEach(group -> changes.addRemoved(group.toString()));
        return changes.build();
    }

    private static Set<GroupId> changed(Set<GroupId> before, GroupChanges changes) {
        Set<GroupId> groups = new HashSet<>(before);
        changes.getAddedList().forEach(group -> groups.add(GroupId.parse(group)));
        changes.getRemovedList().forEach(group -> groups.remove(GroupId.parse(group)));
        return groups;
    }
}
