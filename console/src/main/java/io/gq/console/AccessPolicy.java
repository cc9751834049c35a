package io.gq.console;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.SecurityMode;
import io.gq.gateway.cluster.Failures;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.regex.Pattern;

/** Applies {@code http.api}, and keeps other web sites from using the API through a visitor's browser. */
final class AccessPolicy {

    /** DNS rebinding needs a name that someone else controls, so these are always safe. */
    private static final Pattern LITERAL = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");

    private static final Pattern PORT = Pattern.compile(":\\d+$");

    private AccessPolicy() {}

    static void checkEnabled(HttpSettings settings, SecurityMode mode) {
        if (settings.access() == HttpSettings.Access.OFF
                || (settings.access() == HttpSettings.Access.WRITE_IF_ENFORCED && mode != SecurityMode.ENFORCED)) {
            throw denied("The REST API and the console are disabled on this broker. Set http.api to read or write,"
                    + " or use TLS and enforced mode.");
        }
    }

    static void checkSite(HttpSettings settings, HttpServerRequest request) {
        String authority = requireNonNullElse(request.getHeader("Host"), "").toLowerCase(Locale.ROOT);
        String host = PORT.matcher(authority).replaceFirst("");
        if (!LITERAL.matcher(host).matches() && settings.hostNames().stream().noneMatch(host::equalsIgnoreCase)) {
            throw denied("The host name " + Failures.quote(host) + " is not allowed. Add it to http.allowed_hosts.");
        }
        String origin = request.getHeader("Origin");
        // A plaintext listener may be behind a proxy that terminates TLS.
        if (origin != null
                && !origin.equals("https://" + authority)
                && (request.isSSL() || !origin.equals("http://" + authority))) {
            throw denied("Requests from the origin " + Failures.quote(origin) + " are not allowed.");
        }
    }

    static void checkWritable(HttpSettings settings, HttpServerRequest request, Routes.Route route) {
        boolean session = route.kind() == Routes.Kind.LOGIN || route.kind() == Routes.Kind.LOGOUT;
        if (settings.access() == HttpSettings.Access.READ && !reads(request) && !session) {
            throw denied("The REST API is read-only on this broker. Set http.api to write.");
        }
    }

    static boolean reads(HttpServerRequest request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }

    private static BrokerException denied(String message) {
        return new BrokerException(ErrorCode.HTTP_ACCESS_DENIED, message);
    }
}
