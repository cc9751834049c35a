package io.gq.broker.grpc;

import io.gq.broker.security.Logins;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.grpc.Attributes;
import io.grpc.Metadata;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The sessions of one gRPC connection. Each call presents its own credentials, because proxies share connections. Thread-safe. */
final class ConnectionSessions implements AutoCloseable {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    /** Links a client's successive tokens, so that it does not renew the calls of someone who stole one and uses the same proxy. */
    private static final Metadata.Key<String> LOGIN_ID =
            Metadata.Key.of("gq-login-id", Metadata.ASCII_STRING_MARSHALLER);

    static final Attributes.Key<ConnectionSessions> ATTRIBUTE = Attributes.Key.create("gq-sessions");

    private static final String BEARER = "Bearer ";
    private static final int CACHED_MAX = 1024;
    private static final int LOGIN_ID_LENGTH_MAX = 64;

    /** At most one component is set. The connection's own session has neither. */
    private record Key(String loginId, String bearer) {}

    private final Logins logins;
    private final Origin origin;
    private final Optional<X509Certificate> certificate;
    /** In access order. */
    private final Map<Key, SharedSession> cached = new LinkedHashMap<>(4, 0.75f, true);

    private boolean closed;

    ConnectionSessions(Logins logins, Origin origin, Optional<X509Certificate> certificate) {
        this.logins = logins;
        this.origin = origin;
        this.certificate = certificate;
    }

    /** The caller according to its certificate alone. It can change with {@code peer_identities}. */
    Principal transportPrincipal() {
        return logins.identify(origin, certificate);
    }

    /** Returns the session of a call, which must release it. A successful result is already complete. */
    synchronized CompletableFuture<SharedSession> acquire(Metadata headers) {
        String header = Objects.requireNonNullElse(headers.get(AUTHORIZATION), "");
        String value = header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? header.substring(BEARER.length()).strip()
                : "";
        String loginId = Objects.requireNonNullElse(headers.get(LOGIN_ID), "");
        return acquire(value.isEmpty() || loginId.isEmpty() ? new Key("", value) : new Key(loginId, ""), value);
    }

    private CompletableFuture<SharedSession> acquire(Key key, String value) {
        SharedSession known = cached.get(key);
        if (known != null && known.acquire(value)) {
            return CompletableFuture.completedFuture(known);
        }
        if (value.isEmpty()) {
            return CompletableFuture.completedFuture(share(key, value, logins.connect(origin, certificate)));
        }
        // A proxy may add credentials of its own, which an open cluster has always ignored.
        if (logins.mode() != SecurityMode.ENFORCED && !logins.recognizes(value)) {
            return acquire(new Key("", ""), "");
        }
        if (key.loginId().length() > LOGIN_ID_LENGTH_MAX) {
            throw new BrokerException(
                    ErrorCode.INVALID_REQUEST,
                    "length of gq-login-id: " + key.loginId().length() + " (expected: <= " + LOGIN_ID_LENGTH_MAX + ")");
        }
        return logins.bearer(origin, value).thenApply(session -> share(key, value, session));
    }

    @Override
    public synchronized void close() {
        closed = true;
        cached.values().forEach(SharedSession::release);
        cached.clear();
    }

    private synchronized SharedSession share(Key key, String value, Session session) {
        SharedSession known = cached.get(key);
        if (known != null && known.renew(value, session)) {
            return known;
        }
        SharedSession shared = SharedSession.open(value, session);
        if (!closed) {
            shared.retain();
            Optional.ofNullable(cached.put(key, shared)).ifPresent(SharedSession::release);
        }
        if (cached.size() > CACHED_MAX) {
            cached.remove(cached.keySet().iterator().next()).release();
        }
        return shared;
    }
}
