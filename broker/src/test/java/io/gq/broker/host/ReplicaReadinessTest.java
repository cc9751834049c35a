package io.gq.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.host.ReplicaReadiness.Replica;
import io.gq.broker.host.ReplicaReadiness.State;
import io.gq.core.TopicPartition;
import io.gq.core.service.HealthReport;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ReplicaReadinessTest {

    private static final HealthReport HEALTHY = HealthReport.of(List.of());

    private long nanos;
    private final ReplicaReadiness readiness = new ReplicaReadiness(() -> nanos);

    @Test
    void shouldBecomeReadyAndNameTheCommandWhenAPartitionNeedsRecovery() {
        assertThat(check(State.DISTRUSTED, false).reasons())
                .containsExactly("Partitions are waiting for a leader: clicks-2.");

        HealthReport report = afterElectionWait(State.DISTRUSTED, false);

        assertThat(report.reasons()).isEmpty();
        assertThat(report.degraded())
                .singleElement()
                .asString()
                .contains("clicks-2")
                .endsWith("gq-admin recover-partitions clicks");
    }

    @Test
    void shouldStayReadyWhenAPartitionLosesItsLeader() {
        assertThat(check(State.CAUGHT_UP, true)).isEqualTo(HEALTHY);
        assertThat(check(State.CAUGHT_UP, false)).as("during an election").isEqualTo(HEALTHY);

        nanos += RecentLeaders.BETWEEN_MAX.toNanos();
        HealthReport report = check(State.CAUGHT_UP, false);

        assertThat(report.reasons()).isEmpty();
        assertThat(report.degraded()).singleElement().asString().endsWith("gq-admin why-no-leader clicks 2");
        assertThat(check(State.CAUGHT_UP, true)).isEqualTo(HEALTHY);
        assertThat(check(State.CAUGHT_UP, false)).as("during the next election").isEqualTo(HEALTHY);
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "DISTRUSTED", "CATCHING_UP"})
    void shouldWaitForCatchUpWheneverThereIsALeader(State state) {
        assertThat(afterElectionWait(state, true).passes()).isFalse();
        assertThat(afterElectionWait(state, false).passes()).isTrue();
        assertThat(check(state, true).passes()).isFalse();
    }

    @Test
    void shouldNotCountTheTimeSpentOpeningAsWaitingForAnElection() {
        assertThat(afterElectionWait(State.OPENING, false).passes()).isFalse();
        assertThat(check(State.CATCHING_UP, false).passes()).isFalse();
    }

    @Test
    void shouldAbbreviateALongListOfPartitions() {
        List<Replica> replicas = IntStream.range(0, 1000)
                .mapToObj(partition -> new Replica(new TopicPartition("t", partition), State.OPENING, false))
                .toList();

        assertThat(readiness.check(replicas).reasons())
                .singleElement()
                .asString()
                .endsWith("t-9 and 990 more.");
    }

    private HealthReport afterElectionWait(State state, boolean hasLeader) {
        check(state, hasLeader);
        nanos += ReplicaReadiness.STARTUP_ELECTION_WAIT.toNanos();
        return check(state, hasLeader);
    }

    private HealthReport check(State state, boolean hasLeader) {
        return readiness.check(List.of(
                new Replica(new TopicPartition("orders", 0), State.CAUGHT_UP, true),
                new Replica(new TopicPartition("clicks", 2), state, hasLeader)));
    }
}
