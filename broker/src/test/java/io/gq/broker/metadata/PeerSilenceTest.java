package io.gq.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.NodeId;
import io.gq.core.replication.BrokerHealth;
import io.gq.proto.v1.HeartbeatRequest;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerSilenceTest {
    private static final NodeId TWO = new NodeId(2);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final PeerTable peers = new PeerTable();
    private long nanos;
    private BrokerHealth health = BrokerHealth.ALIVE;
    private final PeerSilence silence = new PeerSilence(peers, INTERVAL, node -> health, () -> nanos);

    @BeforeEach
    void hear() {
        peers.heard(HeartbeatRequest.newBuilder().setNodeId(TWO.value()).build(), nanos);
    }

    private void run(int intervals) {
        for (int i = 0; i < intervals; i++) {
            nanos += INTERVAL.toNanos();
            silence.tick();
        }
    }

    @ParameterizedTest
    @CsvSource({"ALIVE, 3", "DEAD, 3", "UNKNOWN, 3", "SLOW, 30"})
    void shouldTolerateALongerSilenceOnlyWhileABrokerLacksCpu(BrokerHealth seen, int intervals) {
        health = seen;

        run(intervals);
        assertThat(silence.isHeard(TWO)).isTrue();

        run(1);
        assertThat(silence.isHeard(TWO)).isFalse();
    }

    @Test
    void shouldNotTakeItsOwnPauseForTheSilenceOfOthers() {
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(silence.isHeard(TWO)).as("before the first tick").isTrue();
        assertThat(silence.isHeard(new NodeId(3))).as("never heard").isFalse();

        silence.tick();
        run(2);
        assertThat(silence.isHeard(TWO)).isTrue();

        run(1);
        assertThat(silence.isHeard(TWO)).isFalse();
    }

    @Test
    void shouldNotReviveADeadBrokerByPausing() {
        health = BrokerHealth.DEAD;
        nanos += Duration.ofMinutes(1).toNanos();

        assertThat(silence.isHeard(TWO)).isFalse();
    }
}
