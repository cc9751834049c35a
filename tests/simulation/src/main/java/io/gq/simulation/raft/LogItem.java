package io.gq.simulation.raft;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import io.gq.core.replication.LogPosition;
import java.nio.ByteBuffer;
import io.gq.core.replication.Entry;
import io.gq.core.replication.Leadership.Role;
import io.gq.raft.GroupMembers;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.StateMachine;
import io.gq.core.NotLeaderException;

/** An entry of a Raft log: a command with an optional payload, or a configuration. */
record LogItem(LogPosition position, @Nullable ByteBuffer command, @Nullable ByteBuffer payload, @Nullable GroupMembers members) {

    long index() {
        return position.index();
    }

    Entry entry() {
        return new Entry(position.term(), position.index(), Objects.requireNonNull(command).asReadOnlyBuffer());
    }
}
