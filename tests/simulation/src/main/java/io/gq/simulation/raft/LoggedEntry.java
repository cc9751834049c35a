package io.gq.simulation.raft;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** What is known of the one entry that a term and an index stand for. */
final class LoggedEntry {

    static final long UNKNOWN_TERM = -1;

    final LogPosition position;

    /** The replicas whose logs have ever reported it as flushed. */
    final Set<PeerId> flushedBy = new HashSet<>();

    long previousTerm = UNKNOWN_TERM;

    /** Empty for an entry of Raft's own; null until it has been seen in a log's cache. */
    @Nullable
    ByteString command;

    /** Null unless it has been seen to be a configuration. */
    @Nullable
    RaftConfiguration members;

    LoggedEntry(LogPosition position) {
        this.position = position;
    }

    @Override
    public String toString() {
        return position.toString();
    }
}
