package io.gq.core.quota;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.QuotaEntity;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * The rates that a quota can limit, each per second and per broker. The names are Kafka's, except for {@code request_rate}, which replaces
 * its {@code request_percentage}. Tenant limits replace its {@code controller_mutation_rate}.
 */
public enum QuotaKey {
    PRODUCER_BYTE_RATE(Duration.ofMillis(500), 1),
    CONSUMER_BYTE_RATE(Duration.ofMillis(500), 1),
    REQUEST_RATE(Duration.ofSeconds(1), 1),
    CONNECTION_CREATION_RATE(Duration.ofSeconds(1), 0.01);

    private final Duration burst;
    private final double rateMin;

    QuotaKey(Duration burst, double rateMin) {
        this.burst = burst;
        this.rateMin = rateMin;
    }

    /** The name in commands, requests and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    Duration burst() {
        return burst;
    }

    /** @throws BrokerException INVALID_REQUEST unless this version enforces every limit for the entity */
    public static void check(QuotaEntity entity, Map<String, Double> set, Set<String> unset) {
        unset.forEach(QuotaKey::named);
        set.forEach((label, rate) -> {
            QuotaKey key = named(label);
            if (unset.contains(label)) {
                throw invalid(label + " cannot be both set and removed.");
            }
            if (!Double.isFinite(rate) || rate < key.rateMin) {
                throw invalid(label + ": " + rate + " (expected: >= " + key.rateMin + ")");
            }
            if (entity.ip() != null && key != CONNECTION_CREATION_RATE) {
                throw invalid("An IP address can only have a connection_creation_rate.");
            }
        });
    }

    private static QuotaKey named(String label) {
        return Arrays.stream(values())
                .filter(key -> key.label().equals(label))
                .findFirst()
                .orElseThrow(() -> invalid("quota key: '" + label + "' (expected: one of "
                        + Arrays.stream(values()).map(QuotaKey::label).toList() + ")"));
    }

    private static BrokerException invalid(String message) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, message);
    }
}
