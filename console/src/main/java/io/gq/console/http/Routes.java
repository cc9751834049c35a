package io.gq.console.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The operations of the API, with paths as in {@code openapi.yaml}. */
public final class Routes {

    /** Must not block. Fails or throws with a {@link io.gq.core.BrokerException}. */
    public interface Handler {
        CompletableFuture<?> handle(Request request);
    }

    /** How the listener treats a route. */
    public enum Kind {
        PUBLIC,
        /** Needs an authenticated caller, like every kind that is not public. */
        PLAIN,
        /** Each request is written to the audit log. */
        CHANGE,
        /** Is public, and allowed even if the API is read-only. */
        LOGIN,
        /** Is allowed even if the API is read-only. */
        LOGOUT,
        /** Is public, and ignores the query parameters that identity providers add to the standard ones. */
        CALLBACK;

        public boolean isPublic() {
            return this == PUBLIC || this == LOGIN || this == CALLBACK;
        }
    }

    /** @param parameters the query parameters that it accepts */
    public record Route(String method, String path, List<String> parameters, Kind kind, Handler handler) {}

    /** The only route whose response has no time limit. */
    public static final String EVENTS = "/events";

    public static final String SESSION = "/session";

    private final List<Route> routes = new ArrayList<>();

    public void get(String path, Handler handler, String... parameters) {
        routes.add(new Route("GET", path, List.of(parameters), Kind.PLAIN, handler));
    }

    /** Served without a login. */
    public void open(String path, Handler handler) {
        routes.add(new Route("GET", path, List.of(), Kind.PUBLIC, handler));
    }

    /** Adds an administrative change. */
    public void change(String method, String path, Handler handler, String... parameters) {
        routes.add(new Route(method, path, List.of(parameters), Kind.CHANGE, handler));
    }

    /** Adds a POST that is sent for every record or job, which is too frequent for the audit log. */
    public void data(String path, Handler handler) {
        routes.add(new Route("POST", path, List.of(), Kind.PLAIN, handler));
    }

    public void session(String path, Handler login, Handler logout) {
        routes.add(new Route("POST", path, List.of(), Kind.LOGIN, login));
        routes.add(new Route("DELETE", path, List.of(), Kind.LOGOUT, logout));
    }

    public void signIn(String path, Handler start, Handler callback) {
        List<String> response = List.of("code", "state", "iss", "error", "error_description");
        routes.add(new Route("POST", path, List.of(), Kind.LOGIN, start));
        routes.add(new Route("GET", path + "/callback", response, Kind.CALLBACK, callback));
    }

    /** Replaces the handlers of the routes that were added so far. */
    public void wrap(Function<Route, Handler> wrapper) {
        routes.replaceAll(route ->
                new Route(route.method(), route.path(), route.parameters(), route.kind(), wrapper.apply(route)));
    }

    public List<Route> all() {
        return List.copyOf(routes);
    }
}
