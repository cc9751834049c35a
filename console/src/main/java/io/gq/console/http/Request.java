package io.gq.console.http;

import static java.util.Objects.requireNonNullElse;

import io.gq.core.BrokerException;
import io.gq.core.NodeId;
import io.gq.core.service.Identity;
import io.gq.core.service.Principal;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request whose body has been read. It is authenticated unless its route is public. Thread-safe. */
public interface Request {

    int LIMIT_DEFAULT = 50;
    int LIMIT_MAX = 500;
    int WAIT_MS_MAX = 60_000;

    /** The query parameter with the id of the object that a change is meant for. */
    String EXPECTED_ID = "expected_id";

    Principal principal();

    /** The value that changes must send as X-CSRF-Token, or null if the caller has no session cookie. */
    @Nullable
    String csrfToken();

    /** Starts a session, sets its cookie and makes its user the {@link #principal}. */
    CompletableFuture<Void> logIn(Credentials credentials);

    /** Sets the cookie of a pending sign-in, and returns the page of the identity provider. */
    CompletableFuture<URI> startSignIn();

    /** Starts a session and sets its cookie if the provider's response in the query allows it, and returns to the console in any case. */
    CompletableFuture<Redirect> finishSignIn();

    /** Ends the session of the caller's cookie, if there is one. */
    void logOut();

    /** Whether the listener accepts changes. */
    boolean writable();

    String path(String name);

    /** Returns null if the parameter is absent or empty. */
    @Nullable
    String query(String name);

    default String query(String name, String fallback) {
        return requireNonNullElse(query(name), fallback);
    }

    @Nullable
    String header(String name);

    byte[] content();

    /** Completes when the response has ended, the client has disconnected, its session has ended or the broker is stopping. */
    CompletableFuture<Void> closed();

    /** Sends a server-sent event, and completes when it was written. */
    CompletableFuture<Void> sendEvent(String name, @Nullable String id, Object data);

    default <T> T body(Class<T> type) {
        return Json.readRequest(content(), type);
    }

    /** Whether the query or the body sets {@code dry_run}. A body that cannot be parsed does not, and its handler rejects it. */
    default boolean asksForDryRun() {
        try {
            return "true".equals(query("dry_run")) || body(DryRunField.class).dryRun;
        } catch (BrokerException e) {
            return false;
        }
    }

    /** Keeps a field such as dry_run from being ignored by an operation that has none. */
    default void requireNoBody() {
        Inputs.check(body(Map.class).isEmpty(), "This operation takes no fields in its body.");
    }

    default long number(String name, long fallback, long max) {
        String text = query(name);
        return text == null ? fallback : Inputs.number(name, text, 0, max);
    }

    /** Returns the empty string if the parameter is absent. */
    default String choice(String name, String... allowed) {
        String text = query(name);
        return text == null ? "" : Inputs.oneOf(name, text, List.of(allowed));
    }

    /** Returns the principal for a change that reaches the named object only if it has the {@link #EXPECTED_ID}. */
    default Principal expecting(Identity.Kind kind, String name) {
        String id = query(EXPECTED_ID);
        return id == null ? principal() : principal().expecting(List.of(kind.of(name, id)));
    }

    default int limit() {
        return (int) Inputs.number("limit", query("limit", Integer.toString(LIMIT_DEFAULT)), 1, LIMIT_MAX);
    }

    default int partition() {
        return (int) Inputs.number("partition", path("partition"), 0, Integer.MAX_VALUE);
    }

    default long offset() {
        return Inputs.number("offset", path("offset"), 0, Long.MAX_VALUE - 1);
    }

    default NodeId broker() {
        return new NodeId((int) Inputs.number("broker", path("broker"), 1, Integer.MAX_VALUE));
    }
}
