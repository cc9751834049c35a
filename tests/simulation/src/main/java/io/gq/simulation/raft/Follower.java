package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.raft.GroupMembers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes a leader's entries and snapshots. */
final class Follower {

    /** @param round numbers the leader's confirmations of its leadership */
    record Append(
            Progress sender, long epoch, LogPosition previous, List<LogItem> items, long commitIndex, long round) {}

    /** @param complete false if the copy broke off after these frames */
    record Snapshot(
            LogPosition position, Map.Entry<Long, GroupMembers> members, List<ByteBuffer> frames, boolean complete) {}

    private final Replica replica;
    private final RaftLog log;
    private @Nullable Append latest;
    private long agreedIndex = -1;

    Follower(Replica replica) {
        this.replica = replica;
        this.log = replica.log;
    }

    void leaderChanged() {
        latest = null;
        agreedIndex = -1;
    }

    private boolean accepts(Progress sender) {
        if (!replica.accepts(sender.term())) {
            long term = replica.stored.term;
            replica.send(sender.leader(), other -> other.accepts(term));
            return false;
        }
        if (!sender.leader().equals(replica.knownLeader)) {
            replica.follow(sender.leader());
        }
        replica.elections.heardLeader();
        replica.host.appendReceived(sender.leader());
        return true;
    }

    void append(Append append) {
        Progress sender = append.sender();
        if (!accepts(sender)) {
            return;
        }
        if (!log.contains(append.previous())) {
            long hint =
                    append.previous().index() > log.last().index() ? log.last().index() : replica.applier.commitIndex();
            reply(sender, () -> sender.rejected(append, hint));
            return;
        }
        for (LogItem item : append.items()) {
            if (!log.contains(item.position())) {
                truncate(item.index());
                replica.writer.append(item);
            }
        }
        latest = append;
        agreedIndex =
                Math.max(agreedIndex, append.previous().index() + append.items().size());
        replica.applier.commit(Math.min(append.commitIndex(), agreedIndex));
        if (append.items().isEmpty() || replica.writer.idle()) {
            acknowledge();
        }
    }

    void acknowledge() {
        Append append = latest;
        if (append != null) {
            long matchIndex = Math.min(agreedIndex, log.flushedIndex());
            long commitIndex = replica.applier.commitIndex();
            reply(append.sender(), () -> append.sender().acknowledged(matchIndex, commitIndex, append.round()));
        }
    }

    /** The leader's log starts after this position, and this one does not reach it. */
    void snapshotNeeded(Progress sender, LogPosition before) {
        if (accepts(sender) && !log.contains(before)) {
            truncate(before.index());
            if (replica.writer.idle()) {
                ByteBuffer held = replica.machine.held();
                reply(sender, () -> sender.sendSnapshot(held));
            }
        }
    }

    void install(Progress sender, Snapshot snapshot) {
        if (!accepts(sender) || snapshot.position().index() <= log.last().index() || !replica.writer.idle()) {
            return;
        }
        try {
            replica.host.site.disk().write();
            replica.stored.snapshotMembers = snapshot.members();
            LogPosition position = replica.machine.install(new Frames(snapshot));
            log.reset(position, snapshot.members());
            replica.writer.purged();
            replica.applier.restart(position);
            replica.note("installed a snapshot at " + position);
            replica.reached(replica.host.kind().label() + " snapshot installed");
            reply(sender, sender::resume);
        } catch (IOException | BrokerException | UncheckedIOException e) {
            replica.note("snapshot failed: " + e.getMessage());
            replica.reached("snapshot broke off");
        }
    }

    private void truncate(long fromIndex) {
        if (fromIndex <= log.last().index()) {
            if (fromIndex <= replica.applier.commitIndex()) {
                throw new AssertionError(
                        "Group " + replica.id + " would truncate the committed entry " + fromIndex + ".");
            }
            replica.writer.truncate(fromIndex);
        }
    }

    private void reply(Progress sender, Runnable response) {
        replica.send(sender.leader(), leader -> {
            if (sender.active()) {
                response.run();
            }
        });
    }

    private static final class Frames implements SnapshotReader {

        private final Snapshot snapshot;
        private final Iterator<ByteBuffer> frames;

        Frames(Snapshot snapshot) {
            this.snapshot = snapshot;
            this.frames = snapshot.frames().iterator();
        }

        @Override
        public LogPosition position() {
            return snapshot.position();
        }

        @Override
        public @Nullable ByteBuffer next() throws IOException {
            if (!frames.hasNext() && !snapshot.complete()) {
                throw new IOException("connection reset");
            }
            return frames.hasNext() ? frames.next() : null;
        }

        @Override
        public void close() {}
    }
}
