package io.gq.console;

import static java.util.Objects.requireNonNullElse;

import io.gq.core.NodeId;
import io.gq.core.security.SignInService;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.HttpServerRequest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

/** The cookies of a console session and its sign-in. Their names identify the cluster and the node, because browsers share cookies between the ports of a host. */
record SessionCookie(NodeId node, Supplier<String> clusterId) {

    /** Browsers accept such a cookie only over HTTPS, and never from a neighbouring subdomain. */
    private static final String SECURE_PREFIX = "__Host-";

    private static final String PENDING_SUFFIX = "-sign-in";

    /** API clients that set the cookie themselves may leave out the cluster, as the OpenAPI document does. */
    Optional<String> read(HttpServerRequest request) {
        return read(request, name()).or(() -> read(request, "gq-" + node));
    }

    private static Optional<String> read(HttpServerRequest request, String name) {
        Cookie cookie = request.getCookie(SECURE_PREFIX + name);
        if (cookie == null && !request.isSSL()) {
            cookie = request.getCookie(name);
        }
        return Optional.ofNullable(cookie).map(Cookie::getValue);
    }

    /** Returns the value of a Set-Cookie header. An empty id deletes the cookie. */
    String header(HttpServerRequest request, String id) {
        // A plaintext listener may be behind a proxy that terminates TLS.
        boolean secure = request.isSSL()
                || requireNonNullElse(request.getHeader("Origin"), "").startsWith("https://");
        return header(secure, id);
    }

    String header(boolean secure, String id) {
        return header(secure, name(), id, "Strict") + (id.isEmpty() ? "; Max-Age=0" : "");
    }

    /** The cookie of a pending sign-in is Lax, because the browser returns from the provider's site. An empty value deletes it. */
    String pendingHeader(boolean secure, String pending) {
        return header(secure, name() + PENDING_SUFFIX, pending, "Lax") + "; Max-Age="
                + (pending.isEmpty() ? 0 : SignInService.TIMEOUT.toSeconds());
    }

    /** Empty if there is none. */
    String readPending(HttpServerRequest request, boolean secure) {
        Cookie cookie = request.getCookie((secure ? SECURE_PREFIX : "") + name() + PENDING_SUFFIX);
        return cookie == null ? "" : cookie.getValue();
    }

    private static String header(boolean secure, String name, String value, String sameSite) {
        return (secure ? SECURE_PREFIX : "") + name + "=" + value + "; Path=/; HttpOnly; SameSite=" + sameSite
                + (secure ? "; Secure" : "");
    }

    private String name() {
        return "gq-" + HexFormat.of().toHexDigits(clusterId.get().hashCode()) + "-" + node;
    }
}
