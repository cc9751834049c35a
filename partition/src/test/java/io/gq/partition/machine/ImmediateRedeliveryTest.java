package io.gq.partition.machine;

import static io.gq.partition.machine.DirectQueue.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.Feature;
import io.gq.core.queue.Leased;
import io.gq.core.queue.QueueConfig;
import io.gq.core.queue.Settlement;
import io.gq.core.record.BrokerHeaders;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ImmediateRedeliveryTest {

    private final DirectQueue direct = new DirectQueue(Feature.LEVEL_KNOWN);

    @BeforeEach
    void configure() {
        direct.serve(DirectQueue.POLICY.withConfig(Map.of(QueueConfig.REDELIVERY, "immediate")));
    }

    private void expire() {
        direct.clock.advance(DirectQueue.POLICY.lease());
        direct.tickLater();
    }

    private void fail(Leased leased) {
        assertThat(direct.settle(Settlement.Kind.RETRY, leased, leased.from(), leased.to()))
                .isEmpty();
    }

    @Test
    void shouldRedeliverAFailedRecordWithoutABackoffUntilItsLastAttempt() {
        direct.append(1, 1);

        for (int attempts = 0; attempts < 3; attempts++) {
            Leased leased = direct.lease("worker", 1).get(0);
            assertThat(leased.attempts()).isEqualTo(attempts);
            fail(leased);
        }

        assertThat(direct.lease("worker", 1)).isEmpty();
        assertThat(direct.queue.depth().dying()).isOne();
    }

    @Test
    void shouldKeepARecordsOwnBackoff() {
        direct.appendAsking(BrokerHeaders.RETRY, "5000");

        fail(direct.lease("worker", 1).get(0));

        assertThat(direct.lease("worker", 1)).isEmpty();
        direct.clock.advance(Duration.ofSeconds(5));
        direct.tickLater();
        assertThat(direct.lease("worker", 1)).hasSize(1);
    }

    @Test
    void shouldCountEachExpiryForEveryRecordAndSuspectNone() throws IOException {
        direct.append(2, 5);

        for (int attempts = 0; attempts < 3; attempts++) {
            List<Leased> leased = direct.lease("worker", 10);
            assertThat(offsets(leased)).hasSize(10);
            assertThat(leased).map(Leased::attempts).containsOnly(attempts);
            assertThat(leased).map(Leased::isolation).containsOnly(Leased.Isolation.NONE);
            expire();
            direct.restart();
        }

        assertThat(direct.queue.depth().dying()).isEqualTo(10);
    }

    @Test
    void shouldRejectAnAcknowledgementAfterTheExpiry() {
        direct.append(1, 1);
        Leased late = direct.lease("worker", 1).get(0);

        expire();

        assertThat(direct.settle(Settlement.Kind.ACKNOWLEDGE, late, 0, 1)).isNotEmpty();
        assertThat(offsets(direct.lease("other", 1))).containsExactly(0L);
    }

    @Test
    void shouldSpreadTheExpiryOfManyRecordsOverEntries() {
        direct.append(100, 100);
        List<Leased> held = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            held.addAll(direct.lease("worker", 1_000));
        }
        assertThat(offsets(held)).hasSize(10_000);

        expire();
        for (int i = 0; i < 10; i++) {
            direct.tickLater();
        }

        assertThat(direct.queue.depth().leased()).isZero();
        assertThat(direct.lease("other", 1_000))
                .isNotEmpty()
                .map(Leased::attempts)
                .containsOnly(1);
    }
}
