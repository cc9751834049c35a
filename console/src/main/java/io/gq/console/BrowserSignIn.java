package io.gq.console;

import io.gq.console.http.Redirect;
import io.gq.core.security.Session;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInException.Reason;
import io.gq.core.security.SignInService;
import io.gq.core.service.Origin;
import io.gq.gateway.cluster.Failures;
import io.vertx.core.http.HttpServerRequest;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cookies and redirects of one request of a sign-in at the identity provider. A browser always returns to the configured console,
 * which remembers the page itself, so no request can choose the destination.
 *
 * @param setCookie receives the values of the response's Set-Cookie headers
 */
record BrowserSignIn(SignInService service, SessionCookie cookie, Origin origin, Consumer<String> setCookie) {

    private static final Logger LOG = LoggerFactory.getLogger(BrowserSignIn.class);

    CompletableFuture<URI> start(HttpServerRequest request) {
        String site = request.getHeader("Origin");
        // The cookie would not reach the callback.
        if (site != null && !site.equalsIgnoreCase(site())) {
            throw Failures.invalid("To sign in, open the console at " + consoleUrl());
        }
        return service.start(origin).thenApply(started -> {
            setCookie.accept(cookie.pendingHeader(secure(), started.pending()));
            return started.location();
        });
    }

    /** @param admit starts the browser's session */
    CompletableFuture<Redirect> finish(
            HttpServerRequest request, Map<String, String> response, Function<Session, BrowserSession> admit) {
        return service.finish(origin, cookie.readPending(request, secure()), response)
                .thenApply(admit)
                .handle((session, failure) -> {
                    if (failure == null) {
                        setCookie.accept(cookie.header(secure(), session.id()));
                        return leave("done");
                    }
                    if (!(Failures.cause(failure) instanceof SignInException e)) {
                        LOG.warn("cannot start a console session", failure);
                        return leave("error");
                    }
                    String outcome = e.reason().name().toLowerCase(Locale.ROOT);
                    // The cookie may belong to a sign-in in another tab, which a stray link must not cancel.
                    return e.reason() == Reason.EXPIRED ? toConsole(outcome) : leave(outcome);
                });
    }

    private Redirect leave(String outcome) {
        setCookie.accept(cookie.pendingHeader(secure(), ""));
        return toConsole(outcome);
    }

    /** The outcome is a keyword, because anyone could put a message into a link. */
    private Redirect toConsole(String outcome) {
        return new Redirect(consoleUrl() + "?sign_in=" + outcome);
    }

    private String consoleUrl() {
        String callback = service.redirectUrl().toString();
        return callback.substring(0, callback.length() - SignInService.CALLBACK_PATH.length()) + HttpListener.CONSOLE;
    }

    /** As a browser writes it in the Origin header. */
    private String site() {
        URI url = service.redirectUrl();
        return url.getScheme() + "://" + url.getRawAuthority().replaceFirst(secure() ? ":443$" : ":80$", "");
    }

    /** The callback has no Origin header that would reveal a proxy with TLS. */
    private boolean secure() {
        return service.redirectUrl().getScheme().equals("https");
    }
}
