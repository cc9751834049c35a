package io.gq.coordinator;

import io.gq.core.service.ClassicGroupService;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Generates the ids of classic members, and remembers those that were issued before their first join. Thread-safe. */
final class MemberIds {

    /** A client whose reservation was evicted gets UNKNOWN_MEMBER and requests another id. */
    static final int RESERVED_MAX = 10_000;

    private static final int PREFIX_MAX = 100;

    private final RandomGenerator random;
    private final Set<Sessions.Key> reserved = new LinkedHashSet<>();

    MemberIds(RandomGenerator random) {
        this.random = random;
    }

    /** Client-side assignors sort members by id, so the id starts with the instance or client id, as in Kafka. */
    String generate(ClassicGroupService.Join join) {
        String name = join.instance().isEmpty() ? join.consumer().clientId() : join.instance();
        StringBuilder id = new StringBuilder();
        name.codePoints()
                .filter(point -> !Character.isISOControl(point))
                .limit(PREFIX_MAX)
                .forEach(id::appendCodePoint);
        return id + "-" + new UUID(random.nextLong(), random.nextLong());
    }

    synchronized String reserve(ClassicGroupService.Join join) {
        if (reserved.size() == RESERVED_MAX) {
            reserved.remove(reserved.iterator().next());
        }
        String id = generate(join);
        reserved.add(new Sessions.Key(join.group(), id));
        return id;
    }

    synchronized boolean isReserved(String group, String member) {
        return reserved.contains(new Sessions.Key(group, member));
    }

    /** Returns whether the id was reserved. */
    synchronized boolean release(String group, String member) {
        return reserved.remove(new Sessions.Key(group, member));
    }
}
