package io.gq.simulation.ledger;

import io.gq.core.GroupId;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogTail;
import io.gq.raft.StateMachineFactory;
import io.gq.raft.StoredGroups;
import java.io.IOException;
import java.util.Set;

/** Checks the files of a server that does not run, by the same calls as {@code gq-admin verify}. No crash may look like corruption to it. */
record Verification(StoredGroups stored, StateMachineFactory machines) {

    void run() throws IOException, DamagedReplicaException {
        Set<GroupId> onlyLogged = stored.unregistered();
        for (GroupId group : stored.all()) {
            if (!onlyLogged.contains(group) && !Set.of("CREATING", "DELETING").contains(stored.state(group))) {
                LogTail tail = stored.log(group);
                stored.checkEnd(group, tail, machines.create(group).open(tail));
            }
        }
    }
}
