package io.gq.coordinator;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.gq.proto.v1.GroupMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * When members were heard of. Only the leader knows, so a new one gives all of them a whole session before it removes anybody. Safe for use by
 * many threads.
 */
final class Sessions {

    /** Who comes back within it, after a broken connection or a restart of the network, keeps its partitions. */
    private static final long LOST_NS = Duration.ofSeconds(2).toNanos();

    private final LongSupplier nanoTime;
    private final Map<Key, Session> sessions = new HashMap<>();

    record Key(String group, String member) {}

    /** @param lost its connection broke, and it has not come back */
    record Silent(Key key, boolean lost) {}

    /** @param calls that wait for news at the moment: as long as there is one the member is there */
    private record Session(long deadlineNs, long timeoutNs, int calls, boolean lost) {}

    Sessions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    synchronized void clear() {
        sessions.clear();
    }

    /** The member is there now. */
    synchronized void heard(String group, GroupMember member) {
        heard(group, member, 0);
    }

    /** The member is in the group by the log, also if whoever asked for it never heard so: it counts as heard of now, unless it was before. */
    synchronized void expect(String group, GroupMember member) {
        if (!sessions.containsKey(new Key(group, member.getMemberId()))) {
            heard(group, member);
        }
    }

    /** The member waits for the answer, and is there until it comes. Cancelling it says that the connection broke. */
    void during(CompletableFuture<?> answer, String group, GroupMember member) {
        synchronized (this) {
            heard(group, member, 1);
        }
        CompletableFuture<?> unused = answer.whenComplete((result, failure) -> {
            synchronized (this) {
                heard(group, member, -1);
                // a static member disconnects whenever it restarts, and has its whole session to return
                if (failure instanceof CancellationException
                        && member.getInstanceId().isEmpty()) {
                    lost(group, member);
                }
            }
        });
    }

    private void heard(String group, GroupMember member, int calls) {
        long timeoutNs = member.getSessionTimeoutMs() * 1_000_000L;
        sessions.merge(
                new Key(group, member.getMemberId()),
                new Session(nanoTime.getAsLong() + timeoutNs, timeoutNs, Math.max(0, calls), false),
                (before, now) -> new Session(now.deadlineNs(), timeoutNs, Math.max(0, before.calls() + calls), false));
    }

    /** The consumer's connection broke while it waited for news: its process ended, or the network. It has a short while to come back. */
    @GuardedBy("this")
    private void lost(String group, GroupMember member) {
        sessions.computeIfPresent(
                new Key(group, member.getMemberId()),
                (key, session) -> session.calls() > 0
                        ? session
                        : new Session(
                                Math.min(session.deadlineNs(), nanoTime.getAsLong() + LOST_NS),
                                session.timeoutNs(),
                                0,
                                true));
    }

    synchronized void forget(String group, String member) {
        sessions.remove(new Key(group, member));
    }

    /** Silent for longer than their session. Each is named once in a session's time. */
    synchronized List<Silent> expired() {
        long now = nanoTime.getAsLong();
        List<Silent> expired = new ArrayList<>();
        sessions.replaceAll((key, session) -> {
            if (session.calls() > 0 || now - session.deadlineNs() < 0) {
                return session;
            }
            expired.add(new Silent(key, session.lost()));
            return new Session(now + session.timeoutNs(), session.timeoutNs(), 0, session.lost());
        });
        return expired;
    }
}
