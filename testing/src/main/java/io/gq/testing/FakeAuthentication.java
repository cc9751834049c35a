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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Logins for tests of the HTTP listener. Every user has the password {@link #PASSWORD} and the token {@code token-<user>}. */
public final class FakeAuthentication implements AuthenticationService {

    public static final String PASSWORD = "correct horse";

    private static final String TOKEN_PREFIX = "token-";

    private final Set<FakeSession> open = ConcurrentHashMap.newKeySet();
    private volatile SecurityMode mode = SecurityMode.OPEN;

    public void setMode(SecurityMode next) {
        mode = next;
    }

    public int openSessions() {
        return open.size();
    }

    public void endSessions() {
        open.forEach(session -> session.end.complete(rejection()));
    }

    @Override
    public SecurityMode mode() {
        return mode;
    }

    @Override
    public Session connect(Origin origin, Optional<X509Certificate> certificate) {
        if (certificate.isPresent()) {
            return start(certificate.get().getSubjectX500Principal().getName(), LoginMethod.CERTIFICATE, origin);
        }
        if (mode == SecurityMode.ENFORCED) {
            throw rejection();
        }
        return start(Principal.ANONYMOUS.name(), LoginMethod.NONE, origin);
    }

    @Override
    public CompletableFuture<Session> password(Origin origin, String user, String password) {
        return later(password.equals(PASSWORD), user, LoginMethod.PASSWORD, origin);
    }

    @Override
    public CompletableFuture<Session> token(Origin origin, String token) {
        return later(token.startsWith(TOKEN_PREFIX), token.replace(TOKEN_PREFIX, ""), LoginMethod.TOKEN, origin);
    }

    @Override
    public ScramExchange scram(Origin origin, ScramMechanism mechanism) {
        throw new UnsupportedOperationException("HTTP has no SCRAM");
    }

    private CompletableFuture<Session> later(boolean valid, String user, LoginMethod method, Origin origin) {
        return CompletableFuture.supplyAsync(() -> {
            if (!valid) {
                throw rejection();
            }
            return start(user, method, origin);
        });
    }

    private Session start(String user, LoginMethod method, Origin origin) {
        FakeSession session = new FakeSession(new Principal(Principal.USER, user, method, "", origin));
        open.add(session);
        return session;
    }

    private static BrokerException rejection() {
        return new BrokerException(ErrorCode.UNAUTHENTICATED, "Authentication failed.");
    }

    private final class FakeSession implements Session {
        private final Principal principal;
        private final CompletableFuture<BrokerException> end = new CompletableFuture<>();

        FakeSession(Principal principal) {
            this.principal = principal;
        }

        @Override
        public Principal principal() {
            return principal;
        }

        @Override
        public Optional<Instant> expiry() {
            return Optional.empty();
        }

        @Override
        public Optional<BrokerException> ended() {
            return end.isDone() ? Optional.of(end.join()) : Optional.empty();
        }

        @Override
        public Scheduler.Cancellable onEnd(Consumer<BrokerException> listener) {
            CompletableFuture<Void> subscription = end.thenAccept(listener);
            return () -> subscription.cancel(false);
        }

        @Override
        public void close() {
            open.remove(this);
        }
    }
}
