package io.gq.console;

import static java.util.Objects.requireNonNullElse;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.activity.ClientConnection;
import io.gq.core.quota.ThrottledException;
import io.gq.core.security.AuditEvent;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.LargeCharge;
import io.gq.core.service.Principal;
import io.gq.gateway.cluster.Failures;
import io.gq.gateway.cluster.Problem;
import io.gq.gateway.cluster.WriteAdmission;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authenticates API requests, matches them to routes and runs their handlers on the worker pool, or small appends on an event loop. */
final class ApiRouter {

    static final String PREFIX = "/api/v1";

    private static final Logger LOG = LoggerFactory.getLogger(ApiRouter.class);
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)application/(merge-patch\\+)?json\\s*(;.*)?");
    private static final int BODIES_BYTES_MAX = 32 << 20;
    private static final int SMALL_BODY_BYTES_MAX = 8 << 10;

    /** Slows down clients that ignore Retry-After. */
    private static final long OVERLOAD_DELAY_MS = 1_000;

    private static final long EXPIRY_INTERVAL_MS = 10_000;

    private final Vertx vertx;
    private final HttpSettings settings;
    private final Supplier<Routes> routes;
    private final HttpEnvironment env;
    private final HttpAuthenticator authenticator;
    private final WriteAdmission writes;
    private final ByteBudget bodies = new ByteBudget(BODIES_BYTES_MAX);
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();
    private final Map<HttpConnection, ClientConnection> clients = new HashMap<>(); // confined to the event loop
    private volatile boolean draining;
    private @Nullable Router router; // confined to the event loop

    ApiRouter(Vertx vertx, HttpSettings settings, Supplier<Routes> routes, HttpEnvironment env) {
        this.vertx = vertx;
        this.settings = settings;
        this.routes = routes;
        this.env = env;
        this.authenticator = new HttpAuthenticator(env);
        this.writes = new WriteAdmission(behindEventLoop(vertx.getOrCreateContext(), env.workers()), env.nanoTime());
        vertx.setPeriodic(EXPIRY_INTERVAL_MS, timer -> authenticator.endExpiredSessions());
    }

    /** A backlog of writes then leaves the CPU to the event loop whenever that is behind, so health checks are still read. */
    private static Executor behindEventLoop(Context loop, Executor workers) {
        return task -> {
            if (Context.isOnEventLoopThread()) {
                workers.execute(task);
            } else {
                loop.runOnContext(none -> workers.execute(task));
            }
        };
    }

    SecurityMode mode() {
        return env.security().authentication().mode();
    }

    void handle(HttpServerRequest request) {
        if (draining) {
            throw new BrokerException(ErrorCode.SHUTTING_DOWN, "The broker is shutting down.");
        }
        // Clients resolve a name such as ".." before sending it, which leaves the parent's path and a slash.
        if (request.path().endsWith("/")) {
            throw Failures.notFound("Path", request.path());
        }
        Urls.checkEncoding(request.uri());
        if (router == null) {
            router = build();
        }
        router.handle(request);
    }

    void closed(HttpConnection connection) {
        Optional.ofNullable(clients.remove(connection)).ifPresent(ClientConnection::close);
    }

    void drain() {
        draining = true;
        open.forEach(exchange -> exchange.closed().complete(null));
    }

    private Router build() {
        Router built = Router.router(vertx);
        for (Routes.Route route : routes.get().all()) {
            // Normalizing would turn a request for the schedule ".." into one for its topic.
            built.route(
                            HttpMethod.valueOf(route.method()),
                            PREFIX + route.path().replaceAll("\\{(\\w+)}", ":$1"))
                    .useNormalizedPath(false)
                    .handler(context -> accept(route, context));
        }
        built.errorHandler(400, context -> reject(context, 400, "The URL or the Host header is malformed."));
        built.errorHandler(
                404,
                context -> Exchange.reject(
                        context.response(),
                        Problem.of(Failures.notFound("Path", context.request().path()))));
        built.errorHandler(
                405,
                context -> reject(
                        context,
                        405,
                        "This path does not support " + context.request().method() + "."));
        built.errorHandler(500, context -> Exchange.reject(context.response(), problem(context.failure())));
        return built;
    }

    private static void reject(RoutingContext context, int status, String detail) {
        Exchange.reject(context.response(), Problem.of(status, ErrorCode.INVALID_REQUEST, detail));
    }

    private void accept(Routes.Route route, RoutingContext context) {
        HttpServerRequest request = context.request();
        AccessPolicy.checkWritable(settings, request, route);
        if (writes.isFull() && RequestQuota.writes(route)) {
            vertx.setTimer(OVERLOAD_DELAY_MS, timer -> Overloaded.reject(context.response()));
            return;
        }
        // Listed from its first API request on, which leaves out probes and scrapes.
        clients.computeIfAbsent(
                request.connection(),
                opened -> env.connections()
                        .open(
                                "http",
                                HttpAuthenticator.origin(request),
                                request.remoteAddress().port()));
        if (route.kind().isPublic()) {
            dispatch(route, context, new Caller.Unidentified(Principal.anonymous(HttpAuthenticator.origin(request))));
            return;
        }
        CompletableFuture<Caller> caller = authenticator.authenticate(request, route);
        if (caller.isDone()) {
            dispatch(route, context, caller.join());
            return;
        }
        request.pause();
        Future.fromCompletionStage(caller, vertx.getOrCreateContext())
                .map(known -> {
                    dispatch(route, context, known);
                    return known;
                })
                .onFailure(context::fail)
                .onComplete(done -> request.resume());
    }

    /** Takes ownership of the caller. */
    private void dispatch(Routes.Route route, RoutingContext context, Caller caller) {
        try {
            // An anonymous caller is admitted if the mode was relaxed after the listener's check.
            AccessPolicy.checkEnabled(settings, mode());
            Optional.ofNullable(clients.get(context.request().connection()))
                    .ifPresent(client -> client.identify(
                            caller.principal(), context.request().getHeader("User-Agent")));
            if (lacksJsonType(context.request())) {
                caller.release();
                reject(context, 415, "Send the header Content-Type: application/json.");
                return;
            }
            run(
                    route,
                    context.request(),
                    new Exchange(
                            context,
                            route,
                            authenticator,
                            caller,
                            env.quotas(),
                            new LargeCharge(env.fetchBudget()),
                            settings.access() != HttpSettings.Access.READ));
        } catch (RuntimeException e) {
            caller.release();
            throw e;
        }
    }

    /** A page on another site cannot send this type without a preflight request, which is never granted. */
    private static boolean lacksJsonType(HttpServerRequest request) {
        return !AccessPolicy.reads(request)
                && !request.method().equals(HttpMethod.DELETE)
                && !JSON_TYPE
                        .matcher(requireNonNullElse(request.getHeader("Content-Type"), ""))
                        .matches();
    }

    private void run(Routes.Route route, HttpServerRequest request, Exchange exchange) {
        BodyReader body = new BodyReader(
                bodies,
                route.kind().isPublic() ? BodyReader.LOGIN_BYTES_MAX : BodyReader.bytesMax(settings.messageBytesMax()));
        String path = request.path();
        open.add(exchange);
        var unused = body.read(vertx, request)
                .thenCompose(content -> start(route, exchange, content))
                .whenCompleteAsync(
                        (result, failure) -> {
                            body.release();
                            open.remove(exchange);
                            if (failure != null && Failures.cause(failure) instanceof ThrottledException e) {
                                exchange.retryAfter(e.retryAfter());
                            }
                            int status = exchange.respond(failure == null ? result : problem(failure));
                            log(route, path, exchange.principal(), status);
                        },
                        respond -> {
                            if (isSmallAppend(route, body.bytes())) {
                                respond.run();
                            } else {
                                env.workers().execute(respond);
                            }
                        });
    }

    /** Such a request costs less than waking the workers for it would. */
    private static boolean isSmallAppend(Routes.Route route, long bodyBytes) {
        return bodyBytes <= SMALL_BODY_BYTES_MAX && RequestQuota.appends(route);
    }

    private CompletableFuture<Object> start(Routes.Route route, Exchange exchange, byte[] content) {
        if (isSmallAppend(route, content.length)) {
            return writes.runSmall(env.loops(), exchange.closed()::isDone, () -> exchange.run(content));
        }
        return RequestQuota.writes(route)
                ? writes.run(exchange.closed()::isDone, () -> exchange.run(content))
                : completedFuture(content).thenComposeAsync(exchange::run, env.workers());
    }

    private void log(Routes.Route route, String path, Principal principal, int status) {
        LOG.debug(
                "api request principal={} client={} method={} path={} status={}",
                principal,
                principal.origin().address(),
                route.method(),
                path,
                status);
        if (route.kind() == Routes.Kind.CHANGE) {
            AuditEvent.Outcome outcome = status < 400 ? AuditEvent.Outcome.SUCCESS : AuditEvent.Outcome.FAILURE;
            env.security()
                    .audit()
                    .record(new AuditEvent(
                            AuditEvent.Kind.ADMIN, outcome, principal, route.method(), path, "status " + status));
        }
    }

    private static Problem problem(Throwable failure) {
        if (Failures.cause(failure).code() == ErrorCode.INTERNAL) {
            LOG.error("api request failed", failure);
        }
        return Problem.of(failure);
    }
}
