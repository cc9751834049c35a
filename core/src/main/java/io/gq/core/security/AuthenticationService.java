package io.gq.core.security;

import io.gq.core.service.Origin;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Logs callers in, and audits the logins. Thread-safe; no method blocks.
 *
 * <p>Wrong credentials of any kind fail with the same UNAUTHENTICATED error after the same delay. A login can also fail with NOT_READY until
 * the broker knows the cluster's users, and with THROTTLED while too many passwords are being hashed.
 */
public interface AuthenticationService {

    /** Why an enforced cluster rejects an anonymous caller. */
    String LOGIN_REQUIRED = "This cluster requires a login with a password, token or client certificate.";

    /** The cluster's mode, or ENFORCED while this broker cannot rule that out. */
    SecurityMode mode();

    /**
     * Starts the session of a caller who presents no password or token.
     *
     * @param certificate verified by the transport; if empty, the caller is anonymous
     * @throws io.gq.core.BrokerException UNAUTHENTICATED if the mode is enforced and the caller is anonymous, or if the certificate's user may not log
     *     in with it; NOT_READY
     */
    Session connect(Origin origin, Optional<X509Certificate> certificate);

    /** Also accepts a token's id as the user, with the token's text as the password. The origin must be confidential. */
    CompletableFuture<Session> password(Origin origin, String user, String password);

    /**
     * Accepts one of the cluster's tokens or a JWT. The origin must be confidential. For a JWT, the result may wait for its issuer's keys, and
     * fails with NOT_READY if they cannot be fetched, or with LOGIN_EXPIRED if a newer token would be accepted.
     */
    CompletableFuture<Session> token(Origin origin, String token);

    ScramExchange scram(Origin origin, ScramMechanism mechanism);
}
