package io.gq.core.quota;

import static io.gq.core.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static io.gq.core.security.QuotaEntity.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class QuotasTest {
    private static final Principal ALICE = new Principal(Principal.USER, "alice");
    private static final Principal BOB = new Principal(Principal.USER, "bob");

    private long nowNanos;
    private final Quotas quotas = Quotas.unmetered(() -> nowNanos);

    @Test
    void shouldApplyTheMostSpecificQuotaInKafkasOrder() {
        List<QuotaEntity> order = List.of(
                new QuotaEntity("alice", "app", null),
                new QuotaEntity("alice", DEFAULT, null),
                new QuotaEntity("alice", null, null),
                new QuotaEntity(DEFAULT, "app", null),
                new QuotaEntity(DEFAULT, DEFAULT, null),
                new QuotaEntity(DEFAULT, null, null),
                new QuotaEntity(null, "app", null),
                new QuotaEntity(null, DEFAULT, null));
        for (int first = 0; first < order.size(); first++) {
            quotas.update(IntStream.range(first, order.size())
                    .mapToObj(i -> produce(order.get(i), 2 * (i + 1)))
                    .toList());
            assertThat(limiter(ALICE, "app").cap(100))
                    .as("%s", order.get(first))
                    .isEqualTo(first + 1);
            assertThat(quotas.limiter(QuotaKey.REQUEST_RATE, ALICE, "app").isLimited())
                    .isFalse();
        }
    }

    @Test
    void shouldGiveEachUserItsOwnDefaultQuotaWhateverItsClientId() {
        quotas.update(List.of(produce(QuotaEntity.ofUser(DEFAULT), 100)));
        limiter(ALICE, "one").charge(1000);
        assertThat(limiter(ALICE, "two").debtNanos()).isPositive();
        assertThat(limiter(BOB, "one").debtNanos()).isZero();
        assertThat(limiter(new Principal(Principal.BROKER, "alice"), "").isLimited())
                .isFalse();
    }

    @Test
    void shouldKeepADebtUntilItIsPaidOrTheQuotaIsRemoved() {
        List<Quota> configured = List.of(produce(QuotaEntity.ofUser("alice"), 100));
        quotas.update(configured);
        limiter(ALICE, "").charge(1050);
        Delay waiting = limiter(ALICE, "").reserve(0);
        nowNanos += 1_000_000_000;
        quotas.update(configured);
        assertThat(limiter(ALICE, "").reserve(0).remainingMs()).isEqualTo(9000);
        quotas.update(List.of());
        assertThat(waiting.remainingMs()).isZero();
    }

    @Test
    void shouldLimitEachAddressSeparately() {
        quotas.update(
                List.of(new Quota(new QuotaEntity(null, null, DEFAULT), Map.of("connection_creation_rate", 1.0))));
        quotas.connections(new Origin("kafka", "127.0.0.1", false)).charge(5);
        assertThat(quotas.connections(new Origin("grpc", "127.0.0.1", true)).debtNanos())
                .isPositive();
        assertThat(quotas.connections(new Origin("kafka", "127.0.0.2", false)).debtNanos())
                .isZero();
    }

    @Test
    void shouldRejectLimitsThatWouldNotBeEnforced() {
        QuotaEntity alice = QuotaEntity.ofUser("alice");
        QuotaKey.check(alice, Map.of("request_rate", 1.0), Set.of("producer_byte_rate"));
        assertThatThrownBy(() -> QuotaKey.check(alice, Map.of("request_percentage", 1.0), Set.of()))
                .hasMessageContaining("request_rate");
        assertThatThrownBy(() -> QuotaKey.check(alice, Map.of("request_rate", Double.NaN), Set.of()))
                .hasMessageContaining("expected: >= 1");
        assertThatThrownBy(() -> QuotaKey.check(alice, Map.of("request_rate", 1.0), Set.of("request_rate")))
                .hasMessageContaining("both");
        assertThatThrownBy(() ->
                        QuotaKey.check(new QuotaEntity(null, null, DEFAULT), Map.of("request_rate", 1.0), Set.of()))
                .hasMessageContaining("IP address");
    }

    private RateLimiter limiter(Principal principal, String clientId) {
        return quotas.limiter(PRODUCER_BYTE_RATE, principal, clientId);
    }

    private static Quota produce(QuotaEntity entity, double rate) {
        return new Quota(entity, Map.of(PRODUCER_BYTE_RATE.label(), rate));
    }
}
