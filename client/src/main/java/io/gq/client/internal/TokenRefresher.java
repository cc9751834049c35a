package io.gq.client.internal;

import io.gq.client.Credentials;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Tokens;
import io.gq.core.time.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Obtains tokens ahead of their use, so that a client which reconnects never waits for its identity provider. Thread-safe. */
final class TokenRefresher {

    static final Duration INTERVAL_MIN = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(TokenRefresher.class);
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(5);
    /** For a token that does not state its expiry. */
    private static final Duration LIFETIME_ASSUMED = Duration.ofMinutes(1);

    private static final double SHARE_MIN = 0.70;
    private static final double SHARE_MAX = 0.85;

    /** @param scheduler calls the source, which may block */
    record Environment(InstantSource clock, LongSupplier nanoTime, RandomGenerator random, Scheduler scheduler) {}

    private final Environment env;
    private final Credentials.Renewed credentials;
    private final Backoff backoff;

    /** Incomplete while a token is awaited, and failed while there is none to use. */
    private CompletableFuture<String> usable = new CompletableFuture<>();

    private volatile String latest = "";
    private long expiresNs;
    private long calledNs;
    private boolean started;
    private boolean calling;
    private String problem = "";
    private Scheduler.Cancellable next = () -> {};

    TokenRefresher(Environment env, Credentials.Renewed credentials) {
        this.env = env;
        this.credentials = credentials;
        this.backoff = new Backoff(env.random(), INTERVAL_MIN, BACKOFF_MAX);
    }

    /** The token for a new connection. It is awaited only at first use, and after a broker has rejected the expired previous one. */
    synchronized CompletableFuture<String> token() {
        if (!started) {
            started = true;
            schedule(0);
        }
        return usable.copy();
    }

    /** Empty until the source has returned a token. */
    String latest() {
        return latest;
    }

    /**
     * Requests another token soon, unless this one has already been replaced. A broker also asks for a new login when its issuer is
     * changed, so a token that has not expired stays in use.
     */
    synchronized void expired(String token) {
        if (!token.equals(latest) || !isUsable()) {
            return;
        }
        boolean lapsed = env.nanoTime().getAsLong() - expiresNs >= 0;
        if (lapsed) {
            usable = new CompletableFuture<>();
        }
        if (!calling && (lapsed || problem.isEmpty())) {
            schedule(calledNs + INTERVAL_MIN.toNanos() - env.nanoTime().getAsLong());
        }
    }

    private boolean isUsable() {
        return usable.isDone() && !usable.isCompletedExceptionally();
    }

    private void schedule(long delayNs) {
        next.cancel();
        next = env.scheduler().after(Duration.ofNanos(Math.max(0, delayNs)), this::refresh);
    }

    private void refresh() {
        synchronized (this) {
            if (calling) {
                return;
            }
            calling = true;
        }
        Runnable notification;
        try {
            notification = obtained(
                    Tokens.check(String.valueOf(credentials.source().get()).strip()));
        } catch (GqException e) {
            notification = failed(e);
        } catch (RuntimeException | LinkageError e) {
            String reason = e instanceof IllegalArgumentException ? e.getMessage() : e.toString();
            notification = failed(new GqException(ErrorCode.LOGIN_EXPIRED, "Cannot obtain a token: " + reason, e));
        }
        notification.run();
    }

    /** The result notifies waiting connections, which must happen without this monitor. */
    private synchronized Runnable obtained(String token) {
        Duration lifetime = TokenLifetime.remaining(
                        token, env.clock().millis(), !latest.isEmpty() && !token.equals(latest))
                .orElse(LIFETIME_ASSUMED);
        if (!problem.isEmpty()) {
            LOG.info("obtained a token again");
        }
        latest = token;
        problem = "";
        backoff.reset();
        expiresNs = env.nanoTime().getAsLong() + lifetime.toNanos();
        long delayNs = (long) (lifetime.toNanos() * env.random().nextDouble(SHARE_MIN, SHARE_MAX));
        return conclude(
                Optional.empty(),
                Math.max(
                        INTERVAL_MIN.toNanos(),
                        Math.min(delayNs, credentials.intervalMax().toNanos())));
    }

    private synchronized Runnable failed(GqException failure) {
        if (!problem.equals(failure.getMessage())) {
            problem = String.valueOf(failure.getMessage());
            LOG.warn("cannot refresh the token cause={}", problem);
        }
        return conclude(isUsable() ? Optional.empty() : Optional.of(failure), backoff.nextNanos());
    }

    private Runnable conclude(Optional<GqException> failure, long delayNs) {
        CompletableFuture<String> awaited = usable;
        String token = latest;
        usable = failure.isPresent()
                ? CompletableFuture.failedFuture(failure.get())
                : CompletableFuture.completedFuture(token);
        calling = false;
        calledNs = env.nanoTime().getAsLong();
        schedule(delayNs);
        return () -> failure.ifPresentOrElse(awaited::completeExceptionally, () -> awaited.complete(token));
    }
}
