package io.gq.raft.leader;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The appends with entries that are on their way to one follower, and when the next append may leave. It knows no log, no connection and no
 * clock: the time comes with each call. For one thread at a time.
 *
 * <p>Several may be on their way, but only one until the follower has accepted the first. An epoch ends when what is on its way is given up,
 * to be sent again: what is heard of an append of an earlier epoch says nothing about those on their way now.
 *
 * <p>A follower that could not be reached gets only empty appends until it responds, because a starting broker rejects everything for
 * a group until it has opened it.
 */
final class AppendWindow {

    static final long RETRY_MAX_MS = 200;
    static final int APPENDS_MAX = 32;
    static final long BYTES_MAX = 8 << 20;

    /** More would only queue up behind these at the follower. */
    static final int HEARTBEATS_MAX = 4;

    /** The groups of one connection together probe a starting broker about once in this time. */
    private static final long PROBE_SPACING_MS = 5;

    private static final long OPENING_WAIT_MAX_MS = 30_000;

    /**
     * An append that was sent; of no more interest as data once the epoch has changed.
     *
     * @param firstIndex of a heartbeat: of the entry that comes next
     */
    record Sent(long firstIndex, boolean heartbeat, int bytes, Timestamp time, int epoch) {}

    private enum Probe {
        NONE,
        DUE,
        SENT
    }

    private Probe probe = Probe.NONE;
    private final Deque<Sent> onTheirWay = new ArrayDeque<>();
    private long bytesOnTheirWay;
    private int heartbeats;
    private boolean answered;
    private int epoch;
    private int failures;
    private long notBeforeNanos;

    /** @param nowNanos from now on appends may leave */
    AppendWindow(long nowNanos) {
        this.notBeforeNanos = nowNanos;
    }

    boolean isEmpty() {
        return onTheirWay.isEmpty();
    }

    /** Whether another append with entries may be on its way. */
    boolean hasRoom() {
        return !isProbing()
                && (onTheirWay.isEmpty()
                        || (answered && onTheirWay.size() < APPENDS_MAX && bytesOnTheirWay < BYTES_MAX));
    }

    boolean hasRoomForHeartbeat() {
        return heartbeats < HEARTBEATS_MAX;
    }

    /** An append of any epoch was answered or has failed. */
    void ended(Sent sent) {
        if (sent.heartbeat()) {
            heartbeats--;
        }
    }

    /** The connection is down, or the follower has rejected a request without looking at it. */
    void unreachable() {
        probe = Probe.DUE;
    }

    boolean isProbing() {
        return probe != Probe.NONE;
    }

    boolean isProbeDue() {
        return probe == Probe.DUE;
    }

    /** Notes an append that leaves now. Heartbeats take no room from entries. */
    Sent send(long firstIndex, boolean heartbeat, int bytes, Timestamp time) {
        Sent sent = new Sent(firstIndex, heartbeat, bytes, time, epoch);
        if (isProbeDue()) {
            probe = Probe.SENT;
        }
        if (heartbeat) {
            heartbeats++;
        } else {
            onTheirWay.add(sent);
            bytesOnTheirWay += sent.bytes();
        }
        return sent;
    }

    boolean isCurrent(Sent sent) {
        return sent.epoch() == epoch;
    }

    /** The follower has answered, whatever it said. */
    void answered(Sent sent) {
        probe = Probe.NONE;
        if (isCurrent(sent) && !sent.heartbeat()) {
            if (onTheirWay.remove(sent)) {
                bytesOnTheirWay -= sent.bytes();
            }
        }
    }

    /** The follower has accepted an append: from now on several may be on their way. */
    void accepted() {
        answered = true;
        failures = 0;
    }

    /** The first append that was not answered; null where none is on its way. */
    @Nullable
    Sent first() {
        return onTheirWay.peekFirst();
    }

    /** What is on its way is given up. */
    void newEpoch() {
        epoch++;
        onTheirWay.clear();
        bytesOnTheirWay = 0;
        answered = false;
        if (isProbing()) {
            probe = Probe.DUE;
        }
    }

    /** Failures since an append was accepted. */
    int failures() {
        return failures;
    }

    void failed() {
        failures++;
    }

    /** Nothing leaves for a while, which is longer after each failure. */
    void delay(long nowNanos) {
        backOff(nowNanos, RETRY_MAX_MS);
    }

    /** As {@link #delay(long)}, but the limit grows with the groups that share the connection, up to the heartbeat interval. */
    void delayProbe(long nowNanos, int groups, long heartbeatMs) {
        backOff(nowNanos, Math.max(RETRY_MAX_MS, Math.min(heartbeatMs, PROBE_SPACING_MS * groups)));
    }

    /** As {@link #delayProbe}, for a follower that will say when it has opened the group. With many groups, probing is only a fallback. */
    void awaitOpening(long nowNanos, int groups) {
        if (PROBE_SPACING_MS * groups > RETRY_MAX_MS) {
            delay(nowNanos, Math.min(OPENING_WAIT_MAX_MS, PROBE_SPACING_MS * groups));
        } else {
            delay(nowNanos);
        }
    }

    private void backOff(long nowNanos, long msMax) {
        delay(nowNanos, Math.min(msMax, 1L << Math.min(failures, 10)));
    }

    /** Nothing leaves for so long. */
    void delay(long nowNanos, long ms) {
        notBeforeNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(ms);
    }

    /** Until the next append may leave; 0 or less where it may. */
    long delayNanos(long nowNanos) {
        return notBeforeNanos - nowNanos;
    }

    /**
     * Where to go on with a follower that lacks what comes before. As Ratis does, but never beyond our own log: while a follower installs a
     * snapshot it answers with the end of its log, where that may hold what nobody committed; from there on nothing would ever be sent.
     *
     * @param firstSent index of the first entry that was refused. If it follows what matched, the follower has lost some of that
     * @param told where the follower would have us go on
     * @param matched up to which it surely holds our entries
     * @param endIndex of our log, exclusive
     */
    static long nextAfterInconsistency(long firstSent, long told, long matched, long endIndex) {
        long next = Math.min(told, endIndex);
        if (matched + 1 > next && matched + 1 != firstSent) {
            next = matched + 1;
        }
        return next == firstSent && next > RaftLog.LEAST_VALID_LOG_INDEX ? next - 1 : next; // the same is refused again
    }
}
