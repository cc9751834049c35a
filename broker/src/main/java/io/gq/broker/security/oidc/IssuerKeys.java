package io.gq.broker.security.oidc;

import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import io.gq.core.time.Scheduler;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The signing keys of all issuers on this broker. Thread-safe. */
public final class IssuerKeys {

    /**
     * @param fetch obtains an issuer's keys from its provider, without blocking
     * @param disk runs {@code store}
     * @param store saves a text that the constructor accepts after a restart
     * @param onChange runs when keys may have been withdrawn
     */
    public record Environment(
            InstantSource clock,
            LongSupplier nanoTime,
            Scheduler scheduler,
            Function<Issuer, CompletableFuture<SigningKeys>> fetch,
            Executor disk,
            Consumer<String> store,
            Runnable onChange) {}

    private final Environment env;
    private final Map<KeySource, KeyRing.Fetched> stored;
    private final Map<KeySource, KeyRing> rings = new ConcurrentHashMap<>();

    public IssuerKeys(Environment env, String stored) {
        this.env = env;
        this.stored = new ConcurrentHashMap<>(StoredKeys.decode(stored));
    }

    /** Starts to fetch the keys of these issuers, and stops for all others. */
    public void follow(List<Issuer> issuers) {
        Set<KeySource> wanted = issuers.stream().map(KeySource::of).collect(Collectors.toSet());
        rings.forEach((source, ring) -> {
            if (!wanted.contains(source) && rings.remove(source, ring)) {
                ring.close();
            }
        });
        issuers.forEach(this::ring);
    }

    public IssuerDescription describe(Issuer issuer) {
        KeyRing ring = rings.get(KeySource.of(issuer));
        return ring == null ? new IssuerDescription(issuer, List.of(), 0, "") : ring.describe(issuer);
    }

    /** Fetches an issuer's keys once, without using them. The result never fails. */
    public CompletableFuture<IssuerDescription> probe(Issuer issuer) {
        boolean fixed = KeySource.of(issuer).isFixed();
        return CompletableFuture.completedFuture(issuer)
                .thenCompose(
                        fixed
                                ? same -> CompletableFuture.completedFuture(SigningKeys.parse(issuer.keys()))
                                : env.fetch())
                .handle((keys, failure) -> failure == null
                        ? new IssuerDescription(
                                issuer,
                                keys.ids(),
                                fixed ? 0 : env.clock().millis(),
                                keys.ids().isEmpty() ? SigningKeys.NONE_USABLE : "")
                        : new IssuerDescription(issuer, List.of(), 0, ProviderClient.describe(failure)));
    }

    /** Whether the key that proved an identity may still be used. */
    boolean trusts(JwtIdentity identity) {
        KeyRing ring = rings.get(KeySource.of(identity.issuer()));
        return ring != null && ring.current().contains(identity.key());
    }

    /** A login can see a new issuer before {@link #follow} is called for it. */
    KeyRing ring(Issuer issuer) {
        return rings.computeIfAbsent(KeySource.of(issuer), source -> {
            KeyRing ring = new KeyRing(
                    new KeyRing.Environment(env.clock(), env.nanoTime(), env.scheduler(), this::fetched),
                    source,
                    Objects.requireNonNullElse(stored.remove(source), KeyRing.Fetched.NOTHING),
                    () -> env.fetch().apply(issuer));
            ring.start();
            return ring;
        });
    }

    private void fetched() {
        env.onChange().run();
        env.disk().execute(this::save);
    }

    private synchronized void save() {
        Map<KeySource, KeyRing.Fetched> all = new HashMap<>();
        rings.forEach((source, ring) -> all.put(source, ring.fetched()));
        all.values().removeIf(fetched -> fetched.timeMs() == 0);
        env.store().accept(StoredKeys.encode(all));
    }
}
