package io.gq.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.time.ClockAgreement;
import io.gq.core.time.ClockAgreement.Reading;
import io.gq.proto.v1.HeartbeatRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The time of a broker whose peers' messages are slow. Delayed records come early if it goes back. */
final class PeerClocksTest {

    private static final Set<NodeId> OTHERS = Set.of(new NodeId(2), new NodeId(3));

    private long nowMs = 1_700_000_000_000L;
    private final PeerTable peers = new PeerTable();
    private final ClockAgreement time = new ClockAgreement(
            () -> Instant.ofEpochMilli(nowMs),
            this::nanos,
            () -> OTHERS,
            peers::clock,
            Duration.ofMinutes(1),
            Duration.ofMinutes(5));

    @Test
    void shouldNotGoBackWhenHeartbeatsArriveLate() {
        exchange(0, 1, 1);
        assertThat(time.steadyMs()).hasValue(nowMs);

        long sentMs = nowMs;
        nowMs += 3_000;
        OTHERS.forEach(node -> peers.heard(
                HeartbeatRequest.newBuilder()
                        .setNodeId(node.value())
                        .setFeatureLevel(Feature.LEVEL_KNOWN)
                        .setWallClockMs(sentMs)
                        .build(),
                nanos()));

        assertThat(time.steadyMs()).hasValue(nowMs);
    }

    @Test
    void shouldKeepTheTimeWhenRequestsOrResponsesAreSlowFromTheStart() {
        exchange(0, 1, 3_000);
        assertThat(time.steadyMs()).hasValue(nowMs);

        exchange(0, 3_000, 1);
        assertThat(time.steadyMs()).hasValue(nowMs);
    }

    @Test
    void shouldFollowAMajorityWhoseClocksDifferByMoreThanTheRoundTrip() {
        exchange(-5_000, 0, 0);
        assertThat(time.steadyMs()).hasValue(nowMs - 5_000);

        exchange(-5_000, 3_000, 3_000);
        assertThat(time.steadyMs()).as("a slow round trip changes nothing").hasValue(nowMs - 5_000);

        exchange(5_000, 0, 0);
        assertThat(time.steadyMs()).hasValue(nowMs + 5_000);
    }

    /** One heartbeat to both peers, and their responses. */
    private void exchange(long peersAheadMs, long requestMs, long responseMs) {
        Reading sent = new Reading(nowMs, nanos());
        nowMs += requestMs;
        long theirMs = nowMs + peersAheadMs;
        nowMs += responseMs;
        OTHERS.forEach(node -> peers.responded(node, theirMs, sent, nanos()));
    }

    private long nanos() {
        return nowMs * 1_000_000;
    }
}
