package io.gq.simulation.raft;

import io.gq.core.BrokerException;
import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/** What a leader sends to one follower, and knows of it. A member that is added again gets a new one, so old responses count for nothing. */
final class Progress {

    private static final int ENTRIES_PER_APPEND = 32;
    private static final int SNAPSHOT_BREAKS_ONE_IN = 6;

    private final Replica replica;
    private final PeerId peer;
    private final long term;
    private long nextIndex;
    private long epoch;
    private boolean active = true;
    private long sentCommitIndex = -1;
    private long sentRound;

    long matchIndex = -1;
    long commitIndex = -1;
    long round;
    long heardNanos;

    Progress(Replica replica, PeerId peer, long nextIndex) {
        this.replica = replica;
        this.peer = peer;
        this.term = replica.stored.term;
        this.nextIndex = nextIndex;
        this.heardNanos = replica.process.world().nowNanos();
    }

    PeerId leader() {
        return replica.self;
    }

    long term() {
        return term;
    }

    boolean active() {
        return active && !replica.fenced();
    }

    void end() {
        active = false;
    }

    boolean heardWithin(Duration time) {
        return replica.process.world().nowNanos() - heardNanos <= time.toNanos();
    }

    void sendIfNews() {
        if (nextIndex <= replica.log.last().index()
                || sentCommitIndex < replica.applier.commitIndex()
                || sentRound < state().round()) {
            send();
        }
    }

    void send() {
        RaftLog log = replica.log;
        nextIndex = Math.max(nextIndex, log.before().index() + 1);
        sentCommitIndex = replica.applier.commitIndex();
        sentRound = state().round();
        do {
            Follower.Append append = new Follower.Append(
                    this,
                    epoch,
                    log.position(nextIndex - 1),
                    log.from(nextIndex, ENTRIES_PER_APPEND),
                    sentCommitIndex,
                    sentRound);
            nextIndex += append.items().size();
            replica.send(peer, other -> other.follower.append(append));
        } while (nextIndex <= log.last().index());
    }

    void acknowledged(long index, long committed, long confirmedRound) {
        heardNanos = replica.process.world().nowNanos();
        matchIndex = Math.max(matchIndex, index);
        commitIndex = committed;
        round = Math.max(round, confirmedRound);
        state().commit();
    }

    /** @param hint where the follower's log may still agree */
    void rejected(Follower.Append append, long hint) {
        heardNanos = replica.process.world().nowNanos();
        if (append.epoch() != epoch) {
            return; // one of several that were in flight together
        }
        epoch++;
        LogPosition before = replica.log.before();
        if (append.previous().index() <= before.index()) {
            replica.send(peer, other -> other.follower.snapshotNeeded(this, before));
        } else {
            nextIndex = hint + 1;
            send();
        }
    }

    void resume() {
        epoch++;
        nextIndex = 0;
        send();
    }

    void sendSnapshot(ByteBuffer held) {
        RandomGenerator random = replica.process.world().random();
        int framesMax = random.nextInt(SNAPSHOT_BREAKS_ONE_IN) == 0 ? random.nextInt(8) : Integer.MAX_VALUE;
        try (SnapshotReader reader = replica.machine.snapshot(held)) {
            List<ByteBuffer> frames = new ArrayList<>();
            ByteBuffer frame = reader.next();
            for (; frame != null && frames.size() < framesMax; frame = reader.next()) {
                frames.add(Leader.copy(frame));
            }
            Follower.Snapshot snapshot = new Follower.Snapshot(
                    reader.position(), replica.log.membersAt(reader.position().index()), frames, frame == null);
            replica.send(peer, other -> other.follower.install(this, snapshot));
        } catch (IOException | BrokerException e) {
            replica.note("cannot read a snapshot: " + e.getMessage());
        }
    }

    private Leader state() {
        return Objects.requireNonNull(replica.leader);
    }
}
