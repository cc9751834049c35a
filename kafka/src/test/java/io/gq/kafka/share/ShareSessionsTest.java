package io.gq.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.TopicId;
import io.gq.core.service.ShareGroupService.Member;
import io.gq.core.service.ShareGroupService.Partition;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.errors.ShareSessionNotFoundException;
import org.junit.jupiter.api.Test;

class ShareSessionsTest {

    private static final Partition PARTITION = new Partition(new TopicId(new UUID(1, 1)), 0);
    private static final Member MEMBER = new Member("g", "m");

    private final AtomicLong nowNs = new AtomicLong();
    private final ShareSessions sessions = new ShareSessions(nowNs::get);

    @Test
    void shouldKeepPartitionsUntilTheyAreForgotten() {
        sessions.advance(MEMBER, 0, Set.of(PARTITION), Set.of());

        assertThat(advance(MEMBER, 1)).containsExactly(PARTITION);
        assertThatThrownBy(() -> advance(MEMBER, 1)).isInstanceOf(InvalidShareSessionEpochException.class);
        assertThat(sessions.advance(MEMBER, 2, Set.of(), Set.of(PARTITION))).isEmpty();
        advance(MEMBER, -1);
        assertThatThrownBy(() -> advance(MEMBER, 3)).isInstanceOf(ShareSessionNotFoundException.class);
    }

    @Test
    void shouldEvictOnlyIdleSessionsWhenFull() {
        assertThatThrownBy(() ->
                        IntStream.range(0, ShareSessions.WEIGHT_MAX).forEach(i -> advance(new Member("g", "m" + i), 0)))
                .isInstanceOf(ShareSessionLimitReachedException.class);

        nowNs.set(ShareSessions.IDLE.toNanos());
        advance(new Member("g", "m0"), 1);
        advance(MEMBER, 0);

        assertThat(advance(new Member("g", "m0"), 2)).isEmpty();
        assertThatThrownBy(() -> advance(new Member("g", "m1"), 1)).isInstanceOf(ShareSessionNotFoundException.class);
    }

    private Set<Partition> advance(Member member, int epoch) {
        return sessions.advance(member, epoch, Set.of(), Set.of());
    }
}
