package io.gq.broker.metadata;

import io.gq.core.GroupId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** The latest groups that have changed, so that each reader can continue from where it was. Thread-safe. */
final class RecentChanges {
    static final int KEPT = 16_384;

    private final GroupId[] ring = new GroupId[KEPT];
    private long count;

    synchronized void add(GroupId group) {
        ring[(int) (count++ % KEPT)] = group;
    }

    synchronized long count() {
        return count;
    }

    /** Empty if some changes after that count have been dropped. */
    synchronized Optional<Set<GroupId>> since(long earlierCount) {
        if (count - earlierCount > KEPT) {
            return Optional.empty();
        }
        Set<GroupId> groups = new HashSet<>();
        for (long change = earlierCount; change < count; change++) {
            groups.add(ring[(int) (change % KEPT)]);
        }
        return Optional.of(groups);
    }
}
