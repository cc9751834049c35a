package io.gq.console;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Failures;
import io.gq.console.http.Problem;
import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.service.ByteBudget;
import io.gq.core.service.Principal;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Authenticates API requests, matches them to routes and runs their handlers on the worker pool. */
final class ApiRouter {

    static final String PREFIX = "/api/v1";

    private static final Logger LOG = LoggerFactory.getLogger(ApiRouter.class);
    private static final Logger AUDIT = LoggerFactory.getLogger("io.gq.console.audit");
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)application/(merge-patch\\+)?json\\s*(;.*)?");
    private static final int BODIES_BYTES_MAX = 32 << 20;

    private final Vertx vertx;
    private final HttpSettings settings;
    private final Supplier<Routes> routes;
    private final Consumer<Principal> admission;
    private final Executor workers;
    private final ByteBudget bodies = new ByteBudget(BODIES_BYTES_MAX);
    private final Set<Exchange> open = ConcurrentHashMap.newKeySet();
    private volatile boolean draining;
    private @Nullable Router router; // confined to the event loop

    ApiRouter(
            Vertx vertx,
            HttpSettings settings,
            Supplier<Routes> routes,
            Consumer<Principal> admission,
            Executor workers) {
        this.vertx = vertx;
        this.settings = settings;
        this.routes = routes;
        this.admission = admission;
        this.workers = workers;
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
        Principal principal = authenticate(request);
        admission.accept(principal);
        // A page on another site cannot send this type without a preflight request, which is never granted.
        if (!AccessPolicy.reads(request)
                && !request.method().equals(HttpMethod.DELETE)
                && !JSON_TYPE
                        .matcher(requireNonNullElse(request.getHeader("Content-Type"), ""))
                        .matches()) {
            reject(context, 415, "Send the header Content-Type: application/json.");
            return;
        }
        Exchange exchange = new Exchange(context, route, principal, settings.access() == HttpSettings.Access.WRITE);
        BodyReader body = new BodyReader(bodies);
        open.add(exchange);
        var unused = body.read(vertx, request)
                .thenComposeAsync(exchange::run, workers)
                .whenCompleteAsync(
                        (result, failure) -> {
                            body.release();
                            open.remove(exchange);
                            int status = exchange.respond(failure == null ? result : problem(failure));
                            if (route.audited() || AUDIT.isDebugEnabled()) {
                                AUDIT.atLevel(route.audited() ? Level.INFO : Level.DEBUG)
                                        .log(
                                                "api request principal={} client={} method={} path={} status={}",
                                                principal,
                                                request.remoteAddress(),
                                                route.method(),
                                                request.path().replaceAll("[^!-~]", "?"),
                                                status);
                            }
                        },
                        workers);
    }

    private Principal authenticate(HttpServerRequest request) {
        Optional<X509Certificate> certificate;
        try {
            certificate = request.isSSL()
                    ? Optional.of((X509Certificate) request.sslSession().getPeerCertificates()[0])
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            certificate = Optional.empty();
        }
        return settings.authenticator().apply(certificate);
    }

    private static Problem problem(Throwable failure) {
        if (Failures.cause(failure).code() == ErrorCode.INTERNAL) {
            LOG.error("api request failed", failure);
        }
        return Problem.of(failure);
    }
}
