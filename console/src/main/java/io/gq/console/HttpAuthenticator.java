package io.gq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Credentials;
import io.gq.console.http.Redirect;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.AuthenticationService;
import io.gq.core.security.SecurityMode;
import io.gq.core.security.Session;
import io.gq.core.service.Origin;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;

/** Identifies the caller of a request by a bearer token, a session cookie or a client certificate, in that order. */
final class HttpAuthenticator {

    static final String CSRF_HEADER = "X-CSRF-Token";

    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+) *");

    private final HttpEnvironment env;
    private final AuthenticationService authentication;
    private final BrowserSessions sessions;
    private final SessionCookie cookie;

    HttpAuthenticator(HttpEnvironment env) {
        this.env = env;
        this.authentication = env.security().authentication();
        this.sessions = new BrowserSessions(env);
        this.cookie = new SessionCookie(env.node(), env.clusterId());
    }

    static Origin origin(HttpServerRequest request) {
        String scoped = requireNonNullElse(request.remoteAddress().hostAddress(), "");
        String address = scoped.split("%", 2)[0];
        return new Origin("http", Origin.parseAddress(address).orElse(""), request.isSSL());
    }

    /** Throws or fails with UNAUTHENTICATED. Must be called on the event loop. */
    CompletableFuture<Caller> authenticate(HttpServerRequest request, Routes.Route route) {
        Origin origin = origin(request);
        String authorization = request.getHeader("Authorization");
        // Other schemes are meant for a proxy in front of the broker.
        if (authorization != null && authorization.regionMatches(true, 0, "Bearer", 0, "Bearer".length())) {
            Matcher bearer = BEARER.matcher(authorization);
            if (!bearer.matches()) {
                throw unauthenticated("The Authorization header must be Bearer, a space and a token.");
            }
            requireConfidential(origin);
            return authentication.token(origin, bearer.group(1)).thenApply(Caller.Direct::new);
        }
        Optional<BrowserSession> session = cookie.read(request).flatMap(sessions::use);
        if (session.isPresent()) {
            requireConfidential(origin);
            Caller.Browser caller = new Caller.Browser(session.get(), origin);
            checkCsrfToken(request, caller);
            return completedFuture(caller);
        }
        // A console that was logged in must not continue as somebody else.
        if (request.getHeader(CSRF_HEADER) != null) {
            throw unauthenticated("The session has ended. Log in again.");
        }
        Optional<X509Certificate> certificate = certificate(request);
        // The login page asks whether it is needed, which must not be audited as a failed login.
        if (route.path().equals(Routes.SESSION)
                && certificate.isEmpty()
                && authentication.mode() == SecurityMode.ENFORCED) {
            throw unauthenticated(AuthenticationService.LOGIN_REQUIRED);
        }
        return completedFuture(new Caller.Direct(authentication.connect(origin, certificate)));
    }

    private void checkCsrfToken(HttpServerRequest request, Caller.Browser caller) {
        byte[] sent = requireNonNullElse(request.getHeader(CSRF_HEADER), "").getBytes(UTF_8);
        if (AccessPolicy.reads(request)
                || MessageDigest.isEqual(sent, caller.session().csrfToken().getBytes(UTF_8))) {
            return;
        }
        String reason = "A change with a session cookie needs the header " + CSRF_HEADER + " from GET /session.";
        env.security()
                .audit()
                .record(new AuditEvent(
                        AuditEvent.Kind.DENIAL,
                        AuditEvent.Outcome.FAILURE,
                        caller.principal(),
                        request.method().name(),
                        request.path(),
                        reason));
        throw new BrokerException(ErrorCode.HTTP_ACCESS_DENIED, reason);
    }

    /** Starts a new session, and ends the one that the request's cookie refers to. */
    CompletableFuture<Caller.Browser> logIn(HttpServerRequest request, Origin origin, Credentials credentials) {
        requireConfidential(origin);
        Optional<String> previous = cookie.read(request);
        CompletableFuture<Session> login = credentials.token() == null
                ? authentication.password(
                        origin,
                        requireNonNullElse(credentials.user(), ""),
                        requireNonNullElse(credentials.password(), ""))
                : authentication.token(origin, credentials.token().strip());
        return login.thenApply(session -> new Caller.Browser(replace(previous, session), origin));
    }

    CompletableFuture<URI> startSignIn(HttpServerRequest request, Origin origin, Consumer<String> setCookie) {
        return signIn(origin, setCookie).start(request);
    }

    /** A browser that returns from another site omits the cookie of its previous session, which then ends by its idle timeout. */
    CompletableFuture<Redirect> finishSignIn(
            HttpServerRequest request, Origin origin, Map<String, String> response, Consumer<String> setCookie) {
        Optional<String> previous = cookie.read(request);
        return signIn(origin, setCookie).finish(request, response, session -> replace(previous, session));
    }

    private BrowserSignIn signIn(Origin origin, Consumer<String> setCookie) {
        requireConfidential(origin);
        return env.security()
                .signIn()
                .map(service -> new BrowserSignIn(service, cookie, origin, setCookie))
                .orElseThrow(() -> new BrokerException(
                        ErrorCode.INVALID_CONFIG,
                        "This broker offers no single sign-on. Configure security.oidc.console."));
    }

    private BrowserSession replace(Optional<String> previous, Session login) {
        previous.flatMap(sessions::use).ifPresent(old -> sessions.end(old, "The browser has logged in again."));
        return sessions.start(login);
    }

    void logOut(Caller.Browser caller) {
        sessions.end(caller.session(), "The user has logged out.");
    }

    SessionCookie cookie() {
        return cookie;
    }

    void endExpiredSessions() {
        sessions.endExpired();
    }

    private static void requireConfidential(Origin origin) {
        if (!origin.confidential()) {
            throw unauthenticated(
                    "Passwords and tokens are accepted only over TLS or loopback. Set listeners.http.protocol to tls.");
        }
    }

    private static Optional<X509Certificate> certificate(HttpServerRequest request) {
        try {
            return request.isSSL()
                    ? Optional.of((X509Certificate) request.sslSession().getPeerCertificates()[0])
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static BrokerException unauthenticated(String message) {
        return new BrokerException(ErrorCode.UNAUTHENTICATED, message);
    }
}
