package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.metadata.LeaderTable;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StandstillsTest {

    private static final long SECOND = 1_000_000_000;

    private final GroupId partition = new GroupId(new UUID(1, 1));
    private final LeaderTable leaders = new LeaderTable();
    private long nowNs = 5 * SECOND;
    private final Standstills standstills = new Standstills(leaders, () -> nowNs, 0);

    @Test
    void shouldMeasureFromTheLossOfTheLastLeader() {
        leaders.onChange(() -> standstills.observe(partition));
        assertThat(standstills.ofNs(partition)).isEqualTo(5 * SECOND);

        leaders.claims(new NodeId(2), Map.of(partition, 1L));
        nowNs += 60 * SECOND;
        assertThat(standstills.ofNs(partition)).isZero();

        leaders.silent(new NodeId(2));
        nowNs += 3 * SECOND;
        assertThat(standstills.ofNs(partition)).isEqualTo(3 * SECOND);

        leaders.claims(new NodeId(1), Map.of(partition, 2L));
        assertThat(standstills.ofNs(partition)).isEqualTo(3 * SECOND);
    }
}
