package io.gq.testing;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.ScramExchange;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Logs in any user whose password is {@link #PASSWORD}. A token is {@code USER.correct}, and logs in as {@code corp:USER}. It has no certificates or SCRAM. Not thread-safe. */
public final class FakeLogins implements AuthenticationService {
    public static final String PASSWORD = "correct";

    /** The sessions that have not been closed. */
    public final List<FakeSession> sessions = new ArrayList<>();

    public SecurityMode mode = SecurityMode.OPEN;

    /** Of the sessions that start from now on. */
    public @Nullable Instant expiry;

    /** A session that a test can end. */
    public final class FakeSession implements Session {
        private final Principal principal;
        private final Optional<Instant> expires = Optional.ofNullable(expiry);
        private final List<Consumer<BrokerException>> listeners = new ArrayList<>();
        private @Nullable BrokerException reason;

        private FakeSession(Principal principal) {
            this.principal = principal;
            sessions.add(this);
        }

        public void end() {
            end(new BrokerException(ErrorCode.UNAUTHENTICATED, "The user was disabled."));
        }

        /** Ends the session, but does not call its listeners. */
        public void endUnannounced() {
            reason = rejected();
        }

        public void end(BrokerException cause) {
            reason = cause;
            listeners.forEach(listener -> listener.accept(cause));
        }

        @Override
        public Principal principal() {
            return principal;
        }

        @Override
        public Optional<Instant> expiry() {
            return expires;
        }

        @Override
        public Optional<BrokerException> ended() {
            return Optional.ofNullable(reason);
        }

        @Override
        public Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }

        @Override
        public void close() {
            sessions.remove(this);
        }
    }

    @Override
    public SecurityMode mode() {
        return mode;
    }

    @Override
    public Session connect(Origin origin, Optional<X509Certificate> certificate) {
        if (mode == SecurityMode.ENFORCED) {
            throw rejected();
        }
        return new FakeSession(Principal.anonymous(origin));
    }

    @Override
    public CompletableFuture<Session> password(Origin origin, String user, String password) {
        return password.equals(PASSWORD)
                ? CompletableFuture.completedFuture(
                        new FakeSession(new Principal(Principal.USER, user, LoginMethod.PASSWORD, "", origin)))
                : CompletableFuture.failedFuture(rejected());
    }

    @Override
    public CompletableFuture<Session> token(Origin origin, String token) {
        String user = "corp:" + token.replace("." + PASSWORD, "");
        return token.endsWith("." + PASSWORD)
                ? CompletableFuture.completedFuture(
                        new FakeSession(new Principal(Principal.USER, user, LoginMethod.OIDC, "", origin)))
                : CompletableFuture.failedFuture(rejected());
    }

    @Override
    public ScramExchange scram(Origin origin, ScramMechanism mechanism) {
        throw new BrokerException(ErrorCode.NOT_READY, "The users are not known yet.");
    }

    private static BrokerException rejected() {
        return new BrokerException(ErrorCode.UNAUTHENTICATED, "Authentication failed.");
    }
}
