package io.gq.kafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.security.ScramExchange;
import io.gq.core.security.ScramMechanism;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import io.gq.kafka.api.ApiRegistry;
import io.gq.kafka.api.CloseConnectionException;
import io.gq.kafka.api.Futures;
import io.gq.kafka.api.KafkaErrors;
import io.gq.kafka.api.RequestContext;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of one connection. Every listener offers SASL; a client that skips it is identified by its certificate, or is anonymous.
 * Thread-safe.
 *
 * <pre>
 *   NEW --any request but ApiVersions and SASL--> ESTABLISHED
 *   NEW --handshake--> EXCHANGING --authenticate, twice for SCRAM--> ESTABLISHED
 *   ESTABLISHED by SASL --handshake with the same mechanism (KIP-368)--> EXCHANGING
 *   ESTABLISHED --any request but ApiVersions and SASL after its JWT has expired--> the connection closes
 *   any --error--> REJECTED (the connection closes after the response)
 * </pre>
 */
public final class Login implements AutoCloseable {
    private static final String PLAIN = "PLAIN";
    private static final String OAUTHBEARER = "OAUTHBEARER";

    /** These send a secret, so they need a confidential connection. */
    private static final List<String> REVEALING = List.of(PLAIN, OAUTHBEARER);

    private enum State {
        NEW,
        EXCHANGING,
        ESTABLISHED,
        REJECTED
    }

    private final AuthenticationService authentication;
    private final InstantSource clock;
    private final Origin origin;
    private final Supplier<Optional<X509Certificate>> certificate;
    private final Consumer<String> onEnd;

    private volatile State state = State.NEW;
    private volatile Principal principal;
    private volatile String rejection = "";
    private volatile boolean bareTokens;
    private volatile @Nullable Session session;
    private @Nullable String mechanism;
    private @Nullable ScramExchange scram;
    private boolean closed;

    /** @param onEnd receives the reason, on any thread, when the broker ends the session */
    public Login(
            AuthenticationService authentication,
            InstantSource clock,
            Origin origin,
            Supplier<Optional<X509Certificate>> certificate,
            Consumer<String> onEnd) {
        this.authentication = authentication;
        this.clock = clock;
        this.origin = origin;
        this.certificate = certificate;
        this.onEnd = onEnd;
        this.principal = Principal.anonymous(origin);
    }

    public static void register(ApiRegistry apis) {
        apis.add(
                SaslHandshakeRequestData.class,
                0,
                1,
                (context, request) -> completedFuture(of(context).handshake(context.version(), request.mechanism())));
        apis.add(
                SaslAuthenticateRequestData.class,
                0,
                2,
                (context, request) -> of(context).authenticate(request.authBytes()));
    }

    private static Login of(RequestContext context) {
        return context.connection().attachment(Login.class, () -> {
            throw new IllegalStateException("the connection has no login");
        });
    }

    /** Returns whether the API is served before a login. */
    public static boolean isPublic(int apiKey) {
        return apiKey == ApiKeys.API_VERSIONS.id
                || apiKey == ApiKeys.SASL_HANDSHAKE.id
                || apiKey == ApiKeys.SASL_AUTHENTICATE.id;
    }

    /** Returns the anonymous principal until the first login. */
    public Principal principal() {
        return principal;
    }

    /** Returns whether the client owes credentials: it is within a SASL exchange, or would be rejected without one. */
    public boolean isPending() {
        return state == State.EXCHANGING
                || (state == State.NEW
                        && authentication.mode() == SecurityMode.ENFORCED
                        && certificate.get().isEmpty());
    }

    /** Returns whether the next frame is a SASL token without a request around it, as after version 0 of the handshake. */
    public boolean expectsBareToken() {
        return state == State.EXCHANGING && bareTokens;
    }

    /** Returns the reason if the connection has to close. */
    public Optional<String> rejection() {
        return state == State.REJECTED ? Optional.of(rejection) : Optional.empty();
    }

    /** Returns the reason if the session has ended in a way that also ends its waiting requests. */
    public Optional<String> revocation() {
        return Optional.ofNullable(session).flatMap(Session::ended).flatMap(Login::revocation);
    }

    /** Clients re-authenticate only before their next request, so one that is waiting must be able to finish. */
    private static Optional<String> revocation(BrokerException reason) {
        return reason instanceof LoginLapsedException
                ? Optional.empty()
                : Optional.of(String.valueOf(reason.getMessage()));
    }

    /**
     * Prepares for a request that is not {@linkplain #isPublic public}.
     *
     * @throws BrokerException if the connection has to close instead
     */
    public void require() {
        if (state == State.NEW) {
            adopt(authentication.connect(origin, certificate.get()));
        } else if (state != State.ESTABLISHED) {
            throw new BrokerException(ErrorCode.UNAUTHENTICATED, "the client did not complete its SASL exchange");
        } else {
            Objects.requireNonNull(session).ended().ifPresent(reason -> {
                throw reason instanceof LoginLapsedException
                        ? new BrokerException(
                                ErrorCode.LOGIN_EXPIRED,
                                "the token has expired, and the client did not re-authenticate")
                        : reason;
            });
        }
    }

    private synchronized SaslHandshakeResponseData handshake(short version, String requested) {
        List<String> offered = mechanisms();
        SaslHandshakeResponseData response = new SaslHandshakeResponseData().setMechanisms(offered);
        if (state != State.NEW && (state != State.ESTABLISHED || mechanism == null || version == 0)) {
            return response.setErrorCode(reject(Errors.ILLEGAL_SASL_STATE, "unexpected SaslHandshake request"));
        }
        if (!offered.contains(requested) || (mechanism != null && !mechanism.equals(requested))) {
            return response.setErrorCode(reject(
                    Errors.UNSUPPORTED_SASL_MECHANISM,
                    REVEALING.contains(requested) && !origin.confidential()
                            ? requested + " needs TLS; use TLS or SCRAM"
                            : "the SASL mechanism is not supported, or differs from the previous one"));
        }
        mechanism = requested;
        scram = null;
        bareTokens = version == 0;
        state = State.EXCHANGING;
        return response;
    }

    private List<String> mechanisms() {
        List<String> names = new ArrayList<>();
        for (ScramMechanism scramMechanism : ScramMechanism.values()) {
            names.add(scramMechanism.saslName());
        }
        if (origin.confidential()) {
            names.addAll(REVEALING);
        }
        return names;
    }

    private CompletableFuture<SaslAuthenticateResponseData> authenticate(byte[] message) {
        return Futures.attempt(() -> exchange(message)).exceptionally(this::failed);
    }

    private CompletableFuture<SaslAuthenticateResponseData> exchange(byte[] message) {
        if (state != State.EXCHANGING) {
            throw Errors.ILLEGAL_SASL_STATE.exception("SaslAuthenticate must follow a SaslHandshake request.");
        }
        if (PLAIN.equals(mechanism)) {
            return plain(message).thenApply(next -> succeeded(next, ""));
        }
        if (OAUTHBEARER.equals(mechanism)) {
            return bearer(BearerMessage.parse(message)).thenApply(next -> succeeded(next, ""));
        }
        if (scram != null) {
            return scram.finish(message).thenApply(success -> succeeded(success.session(), success.serverFinal()));
        }
        scram = authentication.scram(
                origin, ScramMechanism.named(Objects.requireNonNull(mechanism)).orElseThrow());
        return completedFuture(
                new SaslAuthenticateResponseData().setErrorMessage(null).setAuthBytes(scram.challenge(message)));
    }

    /** RFC 4616: an optional authorization identity, the user and the password, separated by NUL. */
    private CompletableFuture<Session> plain(byte[] message) {
        String[] fields = new String(message, UTF_8).split("\0", -1);
        if (fields.length != 3 || !(fields[0].isEmpty() || fields[0].equals(fields[1]))) {
            throw Errors.SASL_AUTHENTICATION_FAILED.exception(
                    "A PLAIN message must have a user and a password, and cannot name another authorization identity.");
        }
        return authentication.password(origin, fields[1], fields[2]);
    }

    private CompletableFuture<Session> bearer(BearerMessage message) {
        return authentication.token(origin, message.token()).thenApply(next -> {
            if (!message.permits(next.principal().name())) {
                next.close();
                throw Errors.SASL_AUTHENTICATION_FAILED.exception(
                        "The authorization identity differs from the token's user.");
            }
            return next;
        });
    }

    private SaslAuthenticateResponseData succeeded(Session next, String serverFinal) {
        if (!principal.isAnonymous()
                && !principal.name().equals(next.principal().name())) {
            next.close();
            throw Errors.SASL_AUTHENTICATION_FAILED.exception("Re-authentication cannot change the user.");
        }
        adopt(next);
        // A lifetime of 0 means unlimited, so it must not be sent for a credential that has just expired.
        long lifetimeMs = next.expiry()
                .map(expiry ->
                        Math.max(1, Duration.between(clock.instant(), expiry).toMillis()))
                .orElse(0L);
        return new SaslAuthenticateResponseData()
                .setErrorMessage(null)
                .setAuthBytes(serverFinal.getBytes(UTF_8))
                .setSessionLifetimeMs(lifetimeMs);
    }

    private SaslAuthenticateResponseData failed(Throwable failure) {
        String message = KafkaErrors.message(failure);
        Errors error;
        if (KafkaErrors.is(failure, ErrorCode.UNAUTHENTICATED)) {
            error = Errors.SASL_AUTHENTICATION_FAILED;
        } else if (KafkaErrors.cause(failure) instanceof ApiException e) {
            error = Errors.forException(e);
        } else {
            // Clients treat every error code here as final, but reconnect after a disconnect.
            throw new CloseConnectionException("cannot verify the login: " + KafkaErrors.cause(failure));
        }
        return new SaslAuthenticateResponseData()
                .setErrorCode(reject(error, message))
                .setErrorMessage(message);
    }

    private short reject(Errors error, String reason) {
        rejection = reason;
        state = State.REJECTED;
        return error.code();
    }

    private synchronized void adopt(Session next) {
        if (session != null) {
            session.close();
        }
        session = next;
        principal = next.principal();
        state = State.ESTABLISHED;
        if (closed) {
            next.close();
        } else {
            next.onEnd(this::ended);
        }
    }

    private synchronized void ended(BrokerException reason) {
        revocation(reason).ifPresent(onEnd);
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (session != null) {
            session.close();
        }
    }
}
