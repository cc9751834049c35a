package io.gq.broker.security;

import io.gq.broker.security.oidc.JwtIdentity;
import io.gq.broker.security.oidc.TokenRejectedException;
import io.gq.broker.security.oidc.TokenVerifier;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent.Outcome;
import io.gq.core.security.Session;
import io.gq.core.service.LoginMethod;
import io.gq.core.service.Origin;
import io.gq.core.service.Principal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Logs in the users of identity providers. Thread-safe; no method blocks. */
final class JwtLogins {

    static final String SIGN_IN = "oidc-sign-in";

    private static final String METHOD = "oidc";
    /** The provider is not asked again, so this bounds how long a user outlasts their removal there. */
    private static final Duration SIGN_IN_LIFETIME_MAX = Duration.ofHours(8);

    private final TokenVerifier verifier;
    private final SecurityState state;
    private final Sessions sessions;
    private final LoginResults results;

    JwtLogins(TokenVerifier verifier, SecurityState state, Sessions sessions, LoginResults results) {
        this.verifier = verifier;
        this.state = state;
        this.sessions = sessions;
        this.results = results;
    }

    /** A successful result is already complete. */
    CompletableFuture<Session> now(Origin origin, String token) {
        try {
            JwtIdentity identity = verifier.verify(token);
            return CompletableFuture.completedFuture(start(origin, identity, identity.acceptedUntil()));
        } catch (TokenRejectedException e) {
            return reject(origin, e);
        }
    }

    /** Waits if the token's key is being fetched. */
    CompletableFuture<Session> afterFetch(Origin origin, String token) {
        return verifier.verifyAfterFetch(token)
                .thenApply(identity -> start(origin, identity, identity.acceptedUntil()))
                .exceptionallyCompose(failure ->
                        failure instanceof CompletionException && failure.getCause() instanceof TokenRejectedException e
                                ? reject(origin, e)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Starts a console session, which outlasts the few minutes of its ID token. */
    Session signIn(Origin origin, JwtIdentity identity, InstantSource clock) {
        Instant expiry = clock.instant()
                .plus(Collections.min(
                        List.of(SIGN_IN_LIFETIME_MAX, identity.issuer().lifetimeMax())));
        return sessions.open(
                admit(origin, identity, SIGN_IN),
                Optional.of(expiry),
                () -> deletion(identity)
                        .or(() -> verifier.objection(identity))
                        .or(() -> clock.instant().isBefore(expiry)
                                ? Optional.empty()
                                : Optional.of("the sign-in has expired")));
    }

    private Session start(Origin origin, JwtIdentity identity, Instant expiry) {
        return sessions.openRenewable(
                admit(origin, identity, METHOD), expiry, () -> deletion(identity), () -> verifier.objection(identity));
    }

    private Principal admit(Origin origin, JwtIdentity identity, String method) {
        Principal principal =
                new Principal(Principal.USER, identity.user(), LoginMethod.OIDC, "", origin, identity.roles());
        results.audit(Outcome.SUCCESS, principal, method, "");
        return principal;
    }

    private Optional<String> deletion(JwtIdentity identity) {
        return state.image().issuer(identity.issuer().alias()).isPresent()
                ? Optional.empty()
                : Optional.of("the issuer was deleted");
    }

    /** Only the audit log has the reason, which would tell a stranger what the issuers accept. */
    private CompletableFuture<Session> reject(Origin origin, TokenRejectedException rejection) {
        BrokerException error = switch (rejection.kind()) {
            case INVALID -> LoginResults.wrongCredentials();
            case OUTDATED ->
                new BrokerException(
                        ErrorCode.LOGIN_EXPIRED, "The token has expired, or its signing key was withdrawn.");
            case UNDECIDED ->
                new BrokerException(
                        ErrorCode.NOT_READY, "The broker has not yet fetched the key that signed the token.");
        };
        return results.reject(Principal.anonymous(origin), METHOD, rejection.reason(), error);
    }
}
