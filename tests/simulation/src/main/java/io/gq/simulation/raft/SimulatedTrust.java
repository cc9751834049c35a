package io.gq.simulation.raft;

import io.gq.core.GroupId;
import io.gq.core.replication.LogPosition;
import io.gq.raft.Distrust;
import io.gq.raft.DistrustedHolding;
import io.gq.raft.GroupTrust;
import io.gq.raft.PayloadExamination;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The marks of a server's distrusted groups. */
record SimulatedTrust(Map<GroupId, StoredGroup> stored) implements GroupTrust {

    @Override
    public Set<GroupId> addAll(Distrust why) {
        stored.keySet().forEach(group -> add(group, why));
        return groups();
    }

    @Override
    public void add(GroupId group, Distrust why) {
        StoredGroup found = stored.get(group);
        if (found != null && found.distrust == null && !found.deleting) {
            found.distrust = why;
        }
    }

    @Override
    public Optional<Distrust> why(GroupId group) {
        return Optional.ofNullable(stored.get(group)).map(found -> found.distrust);
    }

    @Override
    public Set<GroupId> groups() {
        return stored.keySet().stream().filter(group -> why(group).isPresent()).collect(Collectors.toSet());
    }

    @Override
    public DistrustedHolding holding(GroupId group, PayloadExamination payloads) {
        throw recoveryLosesData();
    }

    @Override
    public DistrustedHolding trust(GroupId group, LogPosition expected, PayloadExamination payloads) {
        throw recoveryLosesData();
    }

    static AssertionError recoveryLosesData() {
        return new AssertionError("A run must never need recover-partitions, which gives up acknowledged records.");
    }
}
