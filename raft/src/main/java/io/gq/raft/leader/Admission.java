package io.gq.raft.leader;

import io.gq.core.PeerId;
import io.gq.core.replication.LogPosition;
import io.gq.core.replication.SnapshotReader;
import io.gq.core.time.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.RaftClientReply;
import org.jspecify.annotations.Nullable;

/**
 * A new member that the leader is bringing up to date, from its log or by a snapshot. Only the data that existed at the start is
 * throttled: otherwise the member would never catch up with producers that write faster than the limit. Thread-safe.
 */
public final class Admission {

    static final Duration THROTTLE_POLL = Duration.ofMillis(5);

    private final PeerId peer;
    private final @Nullable CopyThrottle throttle;
    private final long backlogEndIndex;
    private final CompletableFuture<RaftClientReply> result = new CompletableFuture<>();
    private final AtomicLong sentBytes = new AtomicLong();
    private volatile boolean snapshotSent;

    /** @param throttle null for a repair, which is not throttled */
    public Admission(PeerId peer, @Nullable CopyThrottle throttle, long backlogEndIndex) {
        this.peer = peer;
        this.throttle = throttle;
        this.backlogEndIndex = backlogEndIndex;
    }

    public PeerId peer() {
        return peer;
    }

    public boolean isMove() {
        return throttle != null;
    }

    public CompletableFuture<RaftClientReply> result() {
        return result;
    }

    public long sentBytes() {
        return sentBytes.get();
    }

    boolean mustWait(long index) {
        return throttle != null && isBacklog(index) && throttle.isExhausted();
    }

    void sent(long index, long bytes) {
        if (throttle != null && !result.isDone()) {
            sentBytes.addAndGet(bytes);
            throttle.sent(bytes, isBacklog(index));
        }
    }

    private boolean isBacklog(long index) {
        return index < backlogEndIndex && !snapshotSent && !result.isDone();
    }

    /** Returns a reader that blocks while the throttle is exhausted, and fails if the admission ends first. */
    public SnapshotReader throttled(SnapshotReader snapshot, Scheduler scheduler) {
        return new SnapshotReader() {
            @Override
            public LogPosition position() {
                return snapshot.position();
            }

            @Override
            public @Nullable ByteBuffer next() throws IOException {
                awaitAllowance(scheduler);
                ByteBuffer frame = snapshot.next();
                if (frame == null) {
                    snapshotSent = true;
                } else {
                    sent(0, frame.remaining());
                }
                return frame;
            }

            @Override
            public void close() throws IOException {
                snapshot.close();
            }
        };
    }

    private void awaitAllowance(Scheduler scheduler) throws IOException {
        while (mustWait(0)) {
            CountDownLatch due = new CountDownLatch(1);
            scheduler.after(THROTTLE_POLL, due::countDown);
            try {
                boolean unused = due.await(1, TimeUnit.SECONDS); // the scheduler stops with the broker
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("The snapshot copy was interrupted.", e);
            }
        }
        if (result.isDone()) {
            throw new IOException("The admission of " + peer + " has ended.");
        }
    }
}
