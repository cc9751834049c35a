package io.gq.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.replication.History;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class LeaderTableTest {

    private static final GroupId GROUP = new GroupId(new UUID(0, 1));
    private static final GroupId OTHER = new GroupId(new UUID(0, 2));
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);

    private final LeaderTable table = new LeaderTable();

    @Test
    void shouldBelieveTheClaimOfTheHighestTerm() {
        table.claims(N1, Map.of(GROUP, 3L));
        table.claims(N2, Map.of(GROUP, 4L));
        table.claims(N1, Map.of(GROUP, 3L));

        assertThat(table.leaderOf(GROUP)).contains(new LeaderTable.Leader(N2, 4));
    }

    @Test
    void shouldReportARecoveredLeaderAndNeverReturnToAnAbandonedOne() {
        long recovered = History.startAfter(3, N2);
        List<Long> reported = new ArrayList<>();
        table.onRecoveredLeader((group, term) -> reported.add(term));

        table.claims(N1, Map.of(GROUP, 3L));
        table.claims(N2, Map.of(GROUP, recovered));
        table.silent(N2);
        table.claims(N1, Map.of(GROUP, 4L));

        assertThat(reported).containsExactly(recovered);
        assertThat(table.leaderOf(GROUP)).isEmpty();
    }

    @Test
    void shouldForgetAClaimThatIsNoLongerMade() {
        table.claims(N1, Map.of(GROUP, 3L, OTHER, 1L));
        table.claims(N1, Map.of(OTHER, 1L));

        assertThat(table.leaderOf(GROUP)).isEmpty();
        assertThat(table.leaderOf(OTHER)).isPresent();
    }

    @Test
    void shouldNameTheGroupsThatChangedSinceAVersionUnlessTheyAreTooMany() {
        table.claims(N1, Map.of(GROUP, 3L, OTHER, 1L));
        long version = table.version();

        table.claims(N2, Map.of(GROUP, 4L));
        assertThat(table.changedSince(version)).contains(Set.of(GROUP));

        for (long term = 5; term < 5 + RecentChanges.KEPT; term++) {
            table.claims(N2, Map.of(GROUP, term));
        }
        assertThat(table.changedSince(version)).isEmpty();
        assertThat(table.changedSince(version + 1)).contains(Set.of(GROUP));
    }

    @Test
    void shouldKeepTheNewLeaderWhenTheOldOneFallsSilent() {
        table.claims(N1, Map.of(GROUP, 3L));
        table.claims(N2, Map.of(GROUP, 4L));
        table.silent(N1);

        assertThat(table.leaderOf(GROUP)).contains(new LeaderTable.Leader(N2, 4));
    }

    @Test
    void shouldCountAnOutvotedClaimAgainOnlyOnceItIsRepeated() {
        LeaderTable leaders = new LeaderTable();
        GroupId group = new GroupId(new UUID(7, 7));
        leaders.claims(new NodeId(1), Map.of(group, 1L));
        leaders.claims(new NodeId(2), Map.of(group, 2L));

        leaders.silent(new NodeId(2));
        assertThat(leaders.leaderOf(group)).isEmpty();

        leaders.claims(new NodeId(1), Map.of(group, 1L));
        assertThat(leaders.leaderOf(group)).contains(new LeaderTable.Leader(new NodeId(1), 1));
    }

    @Test
    void shouldTellListenersOfChangesOnly() {
        AtomicInteger told = new AtomicInteger();
        table.onChange(told::incrementAndGet);

        table.claims(N1, Map.of(GROUP, 3L));
        table.claims(N1, Map.of(GROUP, 3L));
        table.claims(N1, Map.of(GROUP, 5L));
        table.silent(N1);
        table.silent(N1);

        assertThat(told).hasValue(3);
    }
}
