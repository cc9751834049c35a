package io.gq.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.proto.v1.HeartbeatRequest;
import io.gq.proto.v1.LedGroup;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class OwnClaimsTest {
    private final FakeClaims led = new FakeClaims();
    private final OwnClaims claims = new OwnClaims(led);

    private static GroupId group(int number) {
        return new GroupId(new UUID(1, number));
    }

    @Test
    void shouldReadOnlyTheTouchedGroupsBetweenRegularBeats() {
        for (int number = 0; number < 100; number++) {
            led.put(group(number), 1, 0);
        }
        claims.read(true);
        led.reads = 0;
        led.put(group(100), 1, 0);
        led.claims.remove(group(0));

        claims.touch(group(100));
        claims.touch(group(0));

        assertThat(claims.read(false)).containsExactlyInAnyOrder(group(0), group(100));
        assertThat(led.reads).isEqualTo(2);
        assertThat(claims.terms()).hasSize(100).containsKey(group(100));
    }

    @Test
    void shouldFindALeaderThatBecomesReadyAfterItsEvent() {
        claims.touch(group(0));
        assertThat(claims.read(false)).isEmpty();

        led.put(group(0), 2, 7);

        assertThat(claims.endsOf(claims.read(false))).isEqualTo(Map.of(group(0), 7L));
    }

    @Test
    void shouldNameTheChangesOfEveryBeatThatABrokerHasMissed() {
        for (int number = 0; number < 4; number++) {
            led.put(group(number), 1, 5);
        }
        claims.read(true);
        led.put(group(0), 1, 6);
        led.claims.remove(group(1));
        claims.read(true);
        led.put(group(2), 2, 5);
        claims.read(true);
        HeartbeatRequest.Builder beat = HeartbeatRequest.newBuilder();

        assertThat(claims.addChanges(2, beat)).isTrue();

        assertThat(beat.getLedList())
                .extracting(LedGroup::getGroupId)
                .containsExactlyInAnyOrder(group(0).toString(), group(2).toString());
        assertThat(beat.getNoLongerLedList()).containsExactly(group(1).toString());
    }

    @Test
    void shouldRememberOnlyRecentBeats() {
        for (int beat = 0; beat < 1_000; beat++) {
            claims.read(true);
        }

        assertThat(claims.addChanges(1_000, HeartbeatRequest.newBuilder())).isFalse();
    }
}
