package io.gq.console.http;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The operations of the API, with paths as in {@code openapi.yaml}. */
public final class Routes {

    /** Must not block. Fails or throws with a {@link io.gq.core.BrokerException}. */
    public interface Handler {
        CompletableFuture<?> handle(Request request);
    }

    /**
     * @param parameters the query parameters that it accepts
     * @param audited whether each request is logged with its principal
     */
    public record Route(String method, String path, List<String> parameters, boolean audited, Handler handler) {}

    private final List<Route> routes = new ArrayList<>();

    public void get(String path, Handler handler, String... parameters) {
        routes.add(new Route("GET", path, List.of(parameters), false, handler));
    }

    /** Adds an administrative change. */
    public void change(String method, String path, Handler handler, String... parameters) {
        routes.add(new Route(method, path, List.of(parameters), true, handler));
    }

    /** Adds a POST that is sent for every record or job, which is too frequent for the audit log. */
    public void data(String path, Handler handler) {
        routes.add(new Route("POST", path, List.of(), false, handler));
    }

    public List<Route> all() {
        return List.copyOf(routes);
    }
}
