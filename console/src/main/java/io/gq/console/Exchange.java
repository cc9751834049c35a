package io.gq.console;

import io.gq.console.http.Credentials;
import io.gq.console.http.Inputs;
import io.gq.console.http.Json;
import io.gq.console.http.Redirect;
import io.gq.console.http.Request;
import io.gq.console.http.Response;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.quota.Delay;
import io.gq.core.quota.Quotas;
import io.gq.core.security.LoginLapsedException;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.core.time.Scheduler;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.RoutingContext;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A {@link Request} on Vert.x. It encodes on the caller's thread and writes on the event loop. */
final class Exchange implements Request {

    private final RoutingContext context;
    private final Context loop;
    private final Routes.Route route;
    private final HttpAuthenticator authenticator;
    private final Scheduler.Cancellable watch;
    private final RequestQuota quota;
    private final LargeCharge unwritten;
    private final boolean writable;
    private final Map<String, String> query = new HashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final List<String> cookies = new CopyOnWriteArrayList<>();
    private volatile Caller caller;
    private volatile byte[] content = {};
    private volatile boolean dryRun;

    Exchange(
            RoutingContext context,
            Routes.Route route,
            HttpAuthenticator authenticator,
            Caller caller,
            Quotas quotas,
            LargeCharge unwritten,
            boolean writable) {
        this.context = context;
        this.loop = context.vertx().getOrCreateContext();
        this.route = route;
        this.authenticator = authenticator;
        this.caller = caller;
        this.quota = new RequestQuota(quotas, route, caller.principal());
        this.unwritten = unwritten;
        this.writable = writable;
        for (Map.Entry<String, String> parameter :
                Urls.parameters(context.request().query())) {
            String name = parameter.getKey();
            if (!route.parameters().contains(name)) {
                if (route.kind() == Routes.Kind.CALLBACK) {
                    continue;
                }
                throw Failures.invalid(
                        "query parameter",
                        name,
                        route.parameters().isEmpty() ? "none" : "one of " + route.parameters());
            }
            Inputs.check(
                    query.put(name, parameter.getValue()) == null, "The query parameter " + name + " is repeated.");
            // An unset variable in ?broker=$id must not extend a change to all brokers.
            Inputs.check(
                    AccessPolicy.reads(context.request())
                            || !parameter.getValue().isEmpty(),
                    "The query parameter " + name + " is empty.");
        }
        context.addEndHandler(ended -> closed.complete(null));
        watch = caller.onEnd(this::interrupt);
    }

    /** The handler of a change reports its own result, because the change may have been applied. The expiry of a JWT ends only event streams. */
    private void interrupt(BrokerException reason) {
        if (reason instanceof LoginLapsedException && !route.path().equals(Routes.EVENTS)) {
            return;
        }
        if (route.method().equals("GET")) {
            loop.runOnContext(none -> {
                HttpServerResponse response = context.response();
                if (response.closed() || response.ended()) {
                    return;
                }
                if (response.headWritten()) {
                    response.end(event("problem", null, Problem.of(reason)));
                } else {
                    reject(response, Problem.of(reason));
                }
            });
        }
        loop.runOnContext(none -> closed.complete(null));
    }

    CompletableFuture<Object> run(byte[] body) {
        caller.ended().ifPresent(reason -> {
            throw reason;
        });
        quota.admit(body.length);
        content = body;
        dryRun = route.kind() == Routes.Kind.CHANGE && asksForDryRun();
        if (route.method().equals("DELETE")) {
            requireNoBody();
        }
        return route.handler().handle(this).thenApply(result -> result);
    }

    @Override
    public Principal principal() {
        return dryRun ? caller.principal().inDryRun() : caller.principal();
    }

    @Override
    public @Nullable String csrfToken() {
        return caller instanceof Caller.Browser browser ? browser.session().csrfToken() : null;
    }

    @Override
    public CompletableFuture<Void> logIn(Credentials credentials) {
        return authenticator
                .logIn(context.request(), principal().origin(), credentials)
                .thenAccept(browser -> {
                    caller = browser;
                    cookies.add(authenticator
                            .cookie()
                            .header(context.request(), browser.session().id()));
                });
    }

    @Override
    public CompletableFuture<URI> startSignIn() {
        return authenticator.startSignIn(context.request(), principal().origin(), cookies::add);
    }

    @Override
    public CompletableFuture<Redirect> finishSignIn() {
        return authenticator.finishSignIn(context.request(), principal().origin(), Map.copyOf(query), cookies::add);
    }

    @Override
    public void logOut() {
        if (caller instanceof Caller.Browser browser) {
            authenticator.logOut(browser);
            cookies.add(authenticator.cookie().header(context.request(), ""));
        }
    }

    @Override
    public boolean writable() {
        return writable;
    }

    @Override
    public String path(String name) {
        return context.pathParam(name);
    }

    @Override
    public @Nullable String query(String name) {
        String value = query.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    @Override
    public @Nullable String header(String name) {
        return context.request().getHeader(name);
    }

    @Override
    public byte[] content() {
        return content;
    }

    @Override
    public CompletableFuture<Void> closed() {
        return closed;
    }

    @Override
    public CompletableFuture<Void> sendEvent(String name, @Nullable String id, Object data) {
        Buffer event = event(name, id, data);
        CompletableFuture<Void> written = new CompletableFuture<>();
        after(quota.reserveEvent(name, event.length()).unless(closed::isDone), () -> {
            HttpServerResponse response = context.response();
            if (response.closed() || response.ended()) {
                written.complete(null);
                return;
            }
            if (!response.headWritten()) {
                response.setChunked(true)
                        .putHeader("Content-Type", "text/event-stream")
                        .putHeader("X-Accel-Buffering", "no")
                        .write("retry: 250\n\n");
            }
            response.write(event).onComplete(outcome -> written.complete(null));
        });
        return written;
    }

    private void after(Delay delay, Runnable task) {
        loop.runOnContext(none -> {
            int ms = delay.remainingMs();
            if (ms == 0) {
                task.run();
            } else {
                context.vertx().setTimer(Math.min(ms, Delay.RECHECK_INTERVAL.toMillis()), timer -> after(delay, task));
            }
        });
    }

    /** Sets the backoff of the problem that is sent next. */
    void retryAfter(Duration backoff) {
        long seconds = (backoff.toMillis() + 999) / 1000;
        loop.runOnContext(none -> {
            if (!context.response().headWritten()) {
                context.response().putHeader("Retry-After", Long.toString(seconds));
            }
        });
    }

    private static Buffer event(String name, @Nullable String id, Object data) {
        return Buffer.buffer("event: " + name + (id == null ? "" : "\nid: " + id) + "\ndata: ")
                .appendBytes(Json.write(data))
                .appendString("\n\n");
    }

    /** Sends a handler's result or a {@link Problem}, releases the caller, and returns the status. */
    int respond(@Nullable Object result) {
        watch.cancel();
        caller.release();
        if (result instanceof Problem problem) {
            return fail(problem);
        }
        if (result == null) {
            finish(response -> response.setStatusCode(204).end());
            return 204;
        }
        if (result instanceof Redirect redirect) {
            finish(response -> response.setStatusCode(303)
                    .putHeader("Location", redirect.location())
                    .end());
            return 303;
        }
        Response full = result instanceof Response explicit ? explicit : new Response(200, result);
        Buffer json = encode(full.body());
        try {
            charge(json);
        } catch (BrokerException e) {
            return fail(Problem.of(e));
        }
        quota.responded(json.length());
        finish(response -> response.setStatusCode(full.status())
                .putHeader("Content-Type", "application/json")
                .end(json)
                .onComplete(written -> unwritten.close()));
        return full.status();
    }

    /** Only a read can be throttled this late, because a change has already been applied. */
    private void charge(Buffer json) {
        if (route.method().equals("GET")) {
            unwritten.admit(json.length());
        } else {
            unwritten.add(json.length());
        }
    }

    private int fail(Problem problem) {
        finish(response -> reject(response, problem));
        return problem.status();
    }

    private void finish(Consumer<HttpServerResponse> writer) {
        loop.runOnContext(none -> {
            HttpServerResponse response = context.response();
            if (response.closed() || response.ended()) {
                unwritten.close();
                closed.complete(null); // the connection may have closed before this exchange listened to it
                return;
            }
            cookies.forEach(cookie -> response.headers().add("Set-Cookie", cookie));
            if (response.headWritten()) {
                unwritten.close();
                response.end();
            } else {
                writer.accept(response);
            }
        });
    }

    static void reject(HttpServerResponse response, Problem problem) {
        reject(response, problem, encode(problem));
    }

    static void reject(HttpServerResponse response, Problem problem, Buffer body) {
        if (problem.retriable() && !response.headers().contains("Retry-After")) {
            response.putHeader("Retry-After", "1");
        }
        if (problem.status() == 401) {
            boolean expired = problem.name().equals(ErrorCode.LOGIN_EXPIRED.name());
            response.putHeader(
                    "WWW-Authenticate", "Bearer realm=\"gq\"" + (expired ? ", error=\"invalid_token\"" : ""));
        }
        response.setStatusCode(problem.status())
                .putHeader("Content-Type", "application/problem+json")
                .end(body);
    }

    static Buffer encode(Object body) {
        return Buffer.buffer(Json.write(body)).appendString("\n");
    }
}
