package io.gq.simulation.raft;

import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.raft.GroupMembers;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An entry of a Raft log: a command with an optional payload, or a configuration. */
record LogItem(
        LogPosition position,
        @Nullable ByteBuffer command,
        @Nullable ByteBuffer payload,
        @Nullable GroupMembers members) {

    long index() {
        return position.index();
    }

    Entry entry() {
        return new Entry(
                position.term(),
                position.index(),
                Objects.requireNonNull(command).asReadOnlyBuffer());
    }
}
