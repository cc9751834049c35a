package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.quote;

import io.gq.broker.security.oidc.TokenRejectedException.Kind;
import io.gq.core.BrokerException;
import io.gq.core.security.Issuer;
import io.gq.core.security.IssuerDescription;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One issuer's signing keys, which it refreshes periodically and when a token names an unknown one. Thread-safe. */
final class KeyRing implements AutoCloseable {

    static final Duration REFRESH_INTERVAL = Duration.ofMinutes(5);
    /** Between the starts of two fetches. Anyone can send an unknown key id. */
    static final Duration FETCH_INTERVAL_MIN = Duration.ofSeconds(10);
    /** How long keys outlast an outage of the provider. */
    static final Duration AGE_MAX = Duration.ofHours(24);

    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);
    private static final int IDS_MAX = 1000;

    /** @param onFetch runs after each successful fetch, without this ring's monitor */
    record Environment(InstantSource clock, LongSupplier nanoTime, Scheduler scheduler, Runnable onFetch) {}

    /** @param timeMs when the keys were fetched; 0 if there are none, or they are fixed */
    record Fetched(SigningKeys keys, long timeMs) {
        static final Fetched NOTHING = new Fetched(SigningKeys.NONE, 0);
    }

    private final Environment env;
    private final KeySource source;
    private final Supplier<CompletableFuture<SigningKeys>> fetch;

    /** For each unknown key, how many fetches had started when it was first seen. */
    private final Map<String, Long> firstSeen = new LinkedHashMap<>();

    /** For each key that the provider has withdrawn, the number of the fetch that showed it. */
    private final Map<String, Long> withdrawn = new LinkedHashMap<>();

    private volatile Fetched fetched;
    private String problem = "";
    private long started;
    private long lastSucceeded;
    private long startedNs;
    private boolean hurried;
    private boolean closed;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private Scheduler.Cancellable next = () -> {};

    KeyRing(Environment env, KeySource source, Fetched stored, Supplier<CompletableFuture<SigningKeys>> fetch) {
        this.env = env;
        this.source = source;
        this.fetch = fetch;
        this.fetched = stored;
    }

    synchronized void start() {
        if (!source.isFixed()) {
            schedule(Duration.ZERO);
            return;
        }
        try {
            fetched = new Fetched(SigningKeys.parse(source.fixedKeys()), 0);
        } catch (BrokerException e) {
            problem = String.valueOf(e.getMessage());
        }
    }

    Fetched fetched() {
        return fetched;
    }

    /** The keys that may verify a token now. */
    SigningKeys current() {
        Fetched last = fetched;
        return source.isFixed() || env.clock().millis() - last.timeMs() <= AGE_MAX.toMillis()
                ? last.keys()
                : SigningKeys.NONE;
    }

    /**
     * Explains why no key verified a token, and requests a fetch if that may help. The rejection is final only if a fetch that started after
     * the key was first seen lacks it.
     *
     * @param tried the keys that the caller used
     * @param digest identifies a token that names no key
     */
    synchronized TokenRejectedException miss(SigningKeys tried, String keyId, String digest) {
        if (tried != current()) {
            return new TokenRejectedException(Kind.UNDECIDED, "the issuer's keys have just changed");
        }
        if (tried.ids().contains(keyId)) {
            return TokenRejectedException.invalid("the signature does not match the key " + quote(keyId));
        }
        String unknown = keyId.isEmpty()
                ? "no key of the issuer matches the signature"
                : "the issuer has no key " + quote(keyId);
        if (source.isFixed()) {
            return TokenRejectedException.invalid(unknown);
        }
        hurry();
        if (withdrawn.containsKey(keyId)) {
            return new TokenRejectedException(Kind.OUTDATED, "the provider has withdrawn the key " + quote(keyId));
        }
        long seenAfter = remember(firstSeen, keyId.isEmpty() ? digest : quote(keyId), started);
        if (lastSucceeded > seenAfter && tried != SigningKeys.NONE) {
            return TokenRejectedException.invalid(unknown);
        }
        return new TokenRejectedException(
                Kind.UNDECIDED,
                "the signing key is unknown, and "
                        + (problem.isEmpty()
                                ? "the broker is about to fetch the issuer's keys"
                                : "the keys cannot be fetched: " + problem));
    }

    /** Completes when the fetch that is running or due now has ended, and immediately if there is none. */
    synchronized CompletableFuture<Void> settled() {
        return running;
    }

    synchronized IssuerDescription describe(Issuer issuer) {
        return new IssuerDescription(issuer, current().ids(), fetched.timeMs(), problem);
    }

    @Override
    public synchronized void close() {
        closed = true;
        next.cancel();
    }

    private void hurry() {
        if (!hurried) {
            hurried = true;
            if (running.isDone()) {
                schedule(untilAllowed());
            }
        }
    }

    private Duration untilAllowed() {
        long elapsedNs = env.nanoTime().getAsLong() - startedNs;
        return Duration.ofNanos(Math.max(0, FETCH_INTERVAL_MIN.toNanos() - elapsedNs));
    }

    /** Never fetches on the calling thread, which may be an event loop. */
    private void schedule(Duration delay) {
        next.cancel();
        if (closed) {
            return;
        }
        if (delay.isZero()) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            running = done;
            env.scheduler().after(delay, () -> run(done));
        } else {
            next = env.scheduler().after(delay, this::due);
        }
    }

    private synchronized void due() {
        if (running.isDone()) {
            schedule(Duration.ZERO);
        }
    }

    private void run(CompletableFuture<Void> done) {
        synchronized (this) {
            started++;
            startedNs = env.nanoTime().getAsLong();
            hurried = false;
        }
        var unused = CompletableFuture.completedFuture(fetch)
                .thenCompose(Supplier::get)
                .whenComplete((keys, failure) -> {
                    ended(keys, failure);
                    done.complete(null);
                    if (keys != null) {
                        env.onFetch().run();
                    }
                });
    }

    private synchronized void ended(@Nullable SigningKeys keys, @Nullable Throwable failure) {
        String before = problem;
        problem = failure == null ? "" : ProviderClient.describe(failure);
        if (keys != null) {
            List<String> previous = fetched.keys().ids();
            previous.forEach(id -> remember(withdrawn, id, started));
            keys.ids().forEach(withdrawn::remove);
            fetched = new Fetched(keys, env.clock().millis());
            lastSucceeded = started;
            if (!keys.ids().equals(previous) || !before.isEmpty()) {
                LOG.info("fetched signing keys issuer={} keys={}", source.url(), quote(keys.ids()));
            }
        } else if (!problem.equals(before)) {
            LOG.warn("cannot fetch signing keys issuer={} cause={}", source.url(), problem);
        }
        running = CompletableFuture.completedFuture(null);
        schedule(keys == null || hurried ? untilAllowed() : REFRESH_INTERVAL);
    }

    /** Returns the earlier value if there is one. */
    private static long remember(Map<String, Long> ids, String id, long value) {
        long kept = ids.computeIfAbsent(id, absent -> value);
        if (ids.size() > IDS_MAX) {
            ids.remove(ids.keySet().iterator().next());
        }
        return kept;
    }
}
