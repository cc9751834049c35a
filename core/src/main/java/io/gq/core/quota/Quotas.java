package io.gq.core.quota;

import static io.gq.core.security.QuotaEntity.DEFAULT;

import io.gq.core.security.Quota;
import io.gq.core.security.QuotaEntity;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The rate limiters of one broker. All of its listeners share them, so a user has one quota whichever protocols it uses. Look a limiter up
 * for each request, because idle ones are evicted. Thread-safe; no method blocks.
 */
public final class Quotas {
    /** Longer client ids share the limiter of their beginning, which bounds its memory. */
    private static final int CLIENT_ID_LENGTH_MAX = 256;

    private final LongSupplier nanoTime;
    private final BiFunction<QuotaKey, String, RateLimiter.Metrics> metrics;
    private final Map<Scope, RateLimiter> limiters = new ConcurrentHashMap<>();
    private volatile Map<Scope, Double> rates = Map.of();

    /** Whom a configured rate applies to, or who shares a limiter. */
    private record Scope(
            QuotaKey key,
            @Nullable String user,
            @Nullable String clientId,
            @Nullable String ip) {
        Scope withDefaultUser() {
            return new Scope(key, user == null ? null : DEFAULT, clientId, ip);
        }

        Scope withDefaultClient() {
            return new Scope(key, user, clientId == null ? null : DEFAULT, ip == null ? null : DEFAULT);
        }

        /** The scopes whose rate this one can have, in order of precedence. */
        List<Scope> sources() {
            return List.of(
                    this,
                    withDefaultClient(),
                    withDefaultUser(),
                    withDefaultUser().withDefaultClient());
        }

        String describe() {
            return key.label() + " of "
                    + (ip != null ? "address " + ip : user != null ? "user " + user : "this client id");
        }
    }

    /** @param metrics returns the metrics of a key and a user; the user is empty for the quota of a client id or address */
    public Quotas(LongSupplier nanoTime, BiFunction<QuotaKey, String, RateLimiter.Metrics> metrics) {
        this.nanoTime = nanoTime;
        this.metrics = metrics;
    }

    /** Returns an instance without metrics, which limits nothing until it is updated. */
    public static Quotas unmetered(LongSupplier nanoTime) {
        return new Quotas(nanoTime, (key, user) -> new RateLimiter.Metrics() {});
    }

    /** Replaces all quotas. Requests that are being delayed follow the new rates. */
    public synchronized void update(Collection<Quota> quotas) {
        Map<Scope, Double> next = new HashMap<>();
        for (Quota quota : quotas) {
            QuotaEntity entity = quota.entity();
            for (QuotaKey key : QuotaKey.values()) {
                Double rate = quota.limits().get(key.label());
                if (rate != null) {
                    next.put(new Scope(key, entity.user(), entity.clientId(), entity.ip()), rate);
                }
            }
        }
        rates = next;
        limiters.forEach((scope, limiter) -> limiter.setRate(rateOf(scope)));
        evictIdle();
    }

    /** Call it periodically. */
    public void evictIdle() {
        limiters.values().removeIf(RateLimiter::isIdle);
    }

    /**
     * Returns the limiter of the most specific quota that has the key, in Kafka's order. Brokers are never limited.
     *
     * @param clientId empty outside Kafka's protocol
     */
    public RateLimiter limiter(QuotaKey key, Principal principal, String clientId) {
        Map<Scope, Double> configured = rates;
        if (configured.isEmpty() || principal.isBroker()) {
            return RateLimiter.UNLIMITED;
        }
        String client = clientId.substring(0, Math.min(clientId.length(), CLIENT_ID_LENGTH_MAX));
        for (String user : List.of(principal.name(), DEFAULT)) {
            Scope both = new Scope(key, user, client, null);
            if (configured.containsKey(both) || configured.containsKey(both.withDefaultClient())) {
                return limiter(new Scope(key, principal.name(), client, null));
            }
            if (configured.containsKey(new Scope(key, user, null, null))) {
                return limiter(new Scope(key, principal.name(), null, null));
            }
        }
        return limiter(new Scope(key, null, client, null));
    }

    /** Returns the limiter for new connections from an address, whoever logs in on them. */
    public RateLimiter connections(Origin origin) {
        return limiter(new Scope(QuotaKey.CONNECTION_CREATION_RATE, null, null, origin.address()));
    }

    private RateLimiter limiter(Scope scope) {
        RateLimiter existing = limiters.get(scope);
        if (existing != null) {
            return existing;
        }
        return rateOf(scope) == Double.POSITIVE_INFINITY ? RateLimiter.UNLIMITED : create(scope);
    }

    /** Excludes {@link #update}, which would otherwise miss a limiter that starts with the previous rate. */
    private synchronized RateLimiter create(Scope scope) {
        return limiters.computeIfAbsent(
                scope,
                unused -> new RateLimiter(
                        nanoTime,
                        metrics.apply(scope.key(), Objects.requireNonNullElse(scope.user(), "")),
                        scope.describe(),
                        rateOf(scope),
                        scope.key().burst()));
    }

    private double rateOf(Scope scope) {
        Map<Scope, Double> configured = rates;
        for (Scope source : scope.sources()) {
            Double rate = configured.get(source);
            if (rate != null) {
                return rate;
            }
        }
        return Double.POSITIVE_INFINITY;
    }
}
