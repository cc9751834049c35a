package io.gq.simulation.ledger;

import io.gq.core.io.StorageFiles;
import io.gq.core.replication.Entry;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.LogTail;
import io.gq.core.replication.Outcome;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.replication.StateMachine;
import io.gq.raft.disk.WholeFiles;
import io.gq.simulation.machine.SyncedMarks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A state machine whose state is a digest of every entry that it has applied. Its file is never damaged. */
final class Ledger implements StateMachine {

    /** The state after an entry. */
    record State(LogPosition position, long digest) {

        static final State EMPTY = new State(LogPosition.NONE, 0);

        State after(LogPosition next, long commandId) {
            return new State(next, (digest * 31 + next.term()) * 0x9E3779B97F4A7C15L + commandId);
        }

        ByteBuffer encode() {
            return ByteBuffer.allocate(3 * Long.BYTES)
                    .putLong(position.term())
                    .putLong(position.index())
                    .putLong(digest)
                    .flip();
        }

        static State decode(ByteBuffer bytes) {
            return new State(new LogPosition(bytes.getLong(), bytes.getLong()), bytes.getLong());
        }
    }

    static final long NO_COMMAND = -1;

    private final LedgerGroup group;
    private final StorageFiles files;
    private final Path file;
    private State state = State.EMPTY;
    private LogPosition checkpointed = LogPosition.NONE;

    Ledger(LedgerGroup group, StorageFiles files, Path directory) {
        this.group = group;
        this.files = files;
        this.file = directory.resolve("checkpoint");
    }

    @Override
    public LogPosition open(LogTail tail) throws IOException {
        if (files.exists(file)) {
            state = State.decode(WholeFiles.read(files, file));
            files.syncDirectory(file.getParent()); // an earlier process may have died after renaming it
        }
        checkpointed = state.position();
        return checkpointed;
    }

    @Override
    public Outcome apply(Entry entry) {
        advance(entry.position(), SyncedMarks.idAt(entry.command(), 0).orElseThrow());
        return Outcome.done(state.encode());
    }

    @Override
    public void skip(LogPosition position) {
        advance(position, NO_COMMAND);
    }

    private void advance(LogPosition position, long commandId) {
        if (position.index() > state.position().index()) {
            State before = state;
            state = state.after(position, commandId);
            group.applied(before.position(), state, commandId);
        }
    }

    /** Some commands take the way through the pool. */
    @Override
    public boolean appliesFromMemory(ByteBuffer command) {
        return command.remaining() % 8 != 0;
    }

    @Override
    public LogPosition applied() {
        return state.position();
    }

    @Override
    public LogPosition checkpoint() throws IOException {
        return store(state);
    }

    private LogPosition store(State stored) throws IOException {
        files.createDirectories(file.getParent());
        WholeFiles.replace(files, file, stored.encode());
        checkpointed = stored.position();
        return checkpointed;
    }

    @Override
    public LogPosition checkpointed() {
        return checkpointed;
    }

    @Override
    public ByteBuffer held() {
        return ByteBuffer.allocate(0);
    }

    @Override
    public SnapshotReader snapshot(ByteBuffer held) {
        return new Frames(state.position(), new ArrayDeque<>(List.of(state.encode())));
    }

    @Override
    public LogPosition install(SnapshotReader snapshot) throws IOException {
        State installed = State.decode(snapshot.next());
        store(installed);
        state = installed;
        return checkpointed;
    }

    @Override
    public void lead(long term) {}

    @Override
    public void follow() {}

    @Override
    public void close() {}

    /** A snapshot in memory. */
    record Frames(LogPosition position, Queue<ByteBuffer> frames) implements SnapshotReader {

        static Frames of(SnapshotReader snapshot) throws IOException {
            Queue<ByteBuffer> frames = new ArrayDeque<>();
            for (ByteBuffer frame = snapshot.next(); frame != null; frame = snapshot.next()) {
                frames.add(frame);
            }
            return new Frames(snapshot.position(), frames);
        }

        @Override
        public @Nullable ByteBuffer next() {
            return frames.poll();
        }

        @Override
        public void close() {}
    }
}
