package io.gq.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.chaos.check.QuorumCheck.Observation;
import io.gq.core.TopicPartition;
import io.gq.testing.history.FindingKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuorumCheckTest {

    @Test
    void shouldAcceptWritesExactlyInGroupsWithAQuorum() {
        assertThat(check(List.of(1, 4), true)).isEmpty();
        assertThat(check(List.of(1, 2), false)).isEmpty();
    }

    @Test
    void shouldRejectAWriteWithoutAQuorum() {
        assertThat(check(List.of(1, 2), true)).isEqualTo(Map.of(FindingKind.COMMIT_WITHOUT_QUORUM, 1L));
    }

    @Test
    void shouldRejectAStallWithAQuorum() {
        assertThat(check(List.of(1, 4), false)).isEqualTo(Map.of(FindingKind.STALLED_WITH_QUORUM, 1L));
    }

    private static Map<FindingKind, Long> check(List<Integer> stopped, boolean acknowledged) {
        var observation = new Observation(TopicPartition.CONTROLLER, List.of(1, 2, 3), stopped, acknowledged);
        return QuorumCheck.run(List.of(observation)).counts();
    }
}
