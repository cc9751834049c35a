package io.gq.kafka.share;

import static io.gq.kafka.group.GroupFields.require;

import io.gq.core.service.GroupService;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.ShareGroupService.Partition;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that each share consumer fetches from this broker; its requests name only the changes. Record locks are not part of a
 * session, so a client whose session was evicted just opens another. Thread-safe.
 */
final class ShareSessions {

    static final int OPEN_EPOCH = 0;
    static final int CLOSE_EPOCH = -1;

    /** Bounds the memory of all sessions. Each partition weighs one. */
    static final int WEIGHT_MAX = 200_000;

    /** A session that was idle for this long is evicted if another needs its memory. */
    static final Duration IDLE = Duration.ofMinutes(2);

    private static final int SESSION_WEIGHT = 10;

    private record Session(int nextEpoch, Set<Partition> partitions, long usedNs) {
        int weight() {
            return SESSION_WEIGHT + partitions.size();
        }
    }

    private final LongSupplier nanoTime;
    /** Least recently used first. */
    private final Map<Member, Session> sessions = new LinkedHashMap<>();

    private int weight;

    ShareSessions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    static Member member(@Nullable String group, @Nullable String id) {
        require(
                isName(group) && isName(id),
                "The group id and member id must have 1 to " + GroupService.NAME_MAX + " characters.");
        return new Member(group, id);
    }

    private static boolean isName(@Nullable String text) {
        return text != null && !text.isEmpty() && text.length() <= GroupService.NAME_MAX;
    }

    /** Opens, continues or closes a session, depending on the epoch. Returns its partitions. */
    synchronized Set<Partition> advance(Member member, int epoch, Set<Partition> added, Set<Partition> forgotten) {
        Set<Partition> partitions = new HashSet<>(added);
        if (epoch != OPEN_EPOCH) {
            Session before = sessions.get(member);
            if (before == null) {
                throw Errors.SHARE_SESSION_NOT_FOUND.exception();
            }
            if (epoch != CLOSE_EPOCH && epoch != before.nextEpoch()) {
                throw Errors.INVALID_SHARE_SESSION_EPOCH.exception();
            }
            partitions.addAll(before.partitions());
        }
        remove(member);
        if (epoch == CLOSE_EPOCH) {
            return Set.of();
        }
        partitions.removeAll(forgotten);
        Session session =
                new Session(epoch == Integer.MAX_VALUE ? 1 : epoch + 1, Set.copyOf(partitions), nanoTime.getAsLong());
        add(member, session);
        return session.partitions();
    }

    private void add(Member member, Session session) {
        while (weight + session.weight() > WEIGHT_MAX) {
            remove(sessions.entrySet().stream()
                    .findFirst()
                    .filter(oldest -> session.usedNs() - oldest.getValue().usedNs() >= IDLE.toNanos())
                    .orElseThrow(Errors.SHARE_SESSION_LIMIT_REACHED::exception)
                    .getKey());
        }
        sessions.put(member, session);
        weight += session.weight();
    }

    private void remove(Member member) {
        Session removed = sessions.remove(member);
        weight -= removed == null ? 0 : removed.weight();
    }
}
