package io.gq.simulation.raft;

import io.gq.core.PeerId;
import io.gq.core.io.StorageFiles;
import io.gq.core.replication.DamagedReplicaException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.StateMachine;
import io.gq.raft.Distrust;
import io.gq.raft.GroupMembers;
import io.gq.testing.SimulatedJournal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a machine's disk holds of a Raft group, apart from the state machine's own files. It outlives the broker's process. */
final class StoredGroup {

    final RaftLog log;

    /** The replica was opened empty after this configuration, and takes no part in elections until its log reaches it. */
    final LogPosition dismissal;

    /** Null unless payloads go through the write-ahead log. */
    final @Nullable SimulatedJournal journal;

    long term;

    @Nullable
    PeerId votedFor;

    /** Stays -1 unless the server logs its commit index. */
    long commitIndex = -1;

    /** The configuration of a snapshot that may have been installed although the log was not reset. */
    Map.@Nullable Entry<Long, GroupMembers> snapshotMembers;

    @Nullable
    Distrust distrust;

    boolean deleting;

    StoredGroup(List<PeerId> founders, LogPosition dismissal, @Nullable SimulatedJournal journal) {
        this.log = new RaftLog(founders);
        this.dismissal = dismissal;
        this.journal = journal;
    }

    /** Opens a state machine on what has survived, and returns its position. */
    LogPosition recover(StateMachine machine, StorageFiles files) throws IOException, DamagedReplicaException {
        log.truncate(log.flushedIndex() + 1);
        if (journal != null) {
            journal.replay(files);
        }
        LogPosition position = machine.open(log.tail());
        if (position.index() < log.before().index()) {
            throw new DamagedReplicaException(
                    "the checkpoint " + position + " precedes the log's start " + log.before());
        }
        if (!log.contains(position)) {
            log.reset(position, Objects.requireNonNull(snapshotMembers, "the checkpoint is ahead of the log"));
        }
        return position;
    }
}
