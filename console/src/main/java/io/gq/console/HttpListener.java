package io.gq.console;

import static java.util.Objects.requireNonNullElse;

import io.gq.console.http.Routes;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.SecurityMode;
import io.gq.core.service.Address;
import io.gq.gateway.cluster.Problem;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server. It answers probes from the start, and API requests once it has been given the API. Thread-safe. */
public final class HttpListener {

    static final String CONSOLE = "/console/";

    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);
    private static final String CONTENT_POLICY =
            "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";

    /** A record cursor holds an offset for every partition. */
    private static final int LINE_BYTES_MAX = 64 << 10;

    /** Longer than the longest poll. */
    private static final int IDLE_TIMEOUT_S = 120;

    private final HttpSettings settings;
    private final MonitoringPages monitoring;
    private final StaticFiles files = new StaticFiles();
    private final Vertx vertx;
    private final ConnectionLimit connections;
    private volatile int port;
    private volatile @Nullable ApiRouter api;

    private HttpListener(HttpSettings settings, MonitoringPages monitoring, Runnable refusals) {
        this.settings = settings;
        this.monitoring = monitoring;
        this.vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false)));
        this.connections = new ConnectionLimit(vertx, settings.connectionsMax(), refusals);
    }

    /** Starts a listener that does not count the connections that it rejects. */
    public static HttpListener start(HttpSettings settings, MonitoringPages monitoring) throws IOException {
        return start(settings, monitoring, () -> {});
    }

    /**
     * @param refusals called for each connection that is rejected at the limit
     * @throws IOException if the address cannot be bound
     * @throws BrokerException INVALID_CONFIG if the TLS files are unusable
     */
    public static HttpListener start(HttpSettings settings, MonitoringPages monitoring, Runnable refusals)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(
                InetAddress.getByName(settings.bind().host()), settings.bind().port());
        HttpListener listener = new HttpListener(settings, monitoring, refusals);
        try {
            listener.listen(address);
            return listener;
        } catch (CompletionException e) {
            listener.stop();
            if (e.getCause() instanceof SocketException || settings.tls() == null) {
                throw new IOException(e.getCause().getMessage(), e);
            }
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "Cannot load the PEM files of listeners.http.tls: "
                            + e.getCause().getMessage(),
                    e);
        }
    }

    private void listen(InetSocketAddress address) {
        HttpServerOptions options = new HttpServerOptions()
                .setHttp2ClearTextEnabled(false)
                .setHandle100ContinueAutomatically(true)
                .setMaxInitialLineLength(LINE_BYTES_MAX)
                .setMaxHeaderSize(LINE_BYTES_MAX)
                .setIdleTimeout(IDLE_TIMEOUT_S);
        Optional<HttpTls> tls = Optional.ofNullable(settings.tls()).map(HttpTls::new);
        tls.ifPresent(present -> present.configure(options));
        HttpServer server = vertx.createHttpServer(options)
                .connectionHandler(this::admit)
                .exceptionHandler(HttpListener::logFailure)
                .requestHandler(this::handle)
                .listen(SocketAddress.inetSocketAddress(address))
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        tls.ifPresent(present -> present.updateOnReload(server));
        port = server.actualPort();
        LOG.info(
                "listening listener=http address={} api={}",
                new Address(settings.bind().host(), port),
                settings.access());
    }

    private void admit(HttpConnection connection) {
        connection.exceptionHandler(HttpListener::logFailure).closeHandler(closed -> {
            connections.closed(connection);
            Optional.ofNullable(api).ifPresent(router -> router.closed(connection));
        });
        connections.opened(connection);
    }

    private static void logFailure(Throwable failure) {
        LOG.debug("http connection failed error={}", failure.toString());
    }

    private void handle(HttpServerRequest request) {
        String path = requireNonNullElse(request.path(), "");
        request.response().putHeader("Cache-Control", "no-store");
        if (!connections.admits(request, monitoring.has(path))) {
            return;
        }
        boolean home = path.equals("/console") || (path.equals("/") && settings.access() != HttpSettings.Access.OFF);
        if (monitoring.has(path) || !(home || path.startsWith(CONSOLE) || path.startsWith("/api/"))) {
            monitoring.handle(request, path);
            return;
        }
        request.response()
                .putHeader("Content-Security-Policy", CONTENT_POLICY)
                .putHeader("X-Content-Type-Options", "nosniff")
                .putHeader("Cross-Origin-Resource-Policy", "same-origin")
                .putHeader("Referrer-Policy", "same-origin");
        try {
            ApiRouter router = api;
            AccessPolicy.checkEnabled(settings, router == null ? SecurityMode.ENFORCED : router.mode());
            AccessPolicy.checkSite(settings, request);
            if (home) {
                request.response()
                        .setStatusCode(302)
                        .putHeader("Location", "console/")
                        .end();
            } else if (path.startsWith(CONSOLE)) {
                files.send(
                        request, "static/" + (path.equals(CONSOLE) ? "index.html" : path.substring(CONSOLE.length())));
            } else if (path.equals(ApiRouter.PREFIX + "/openapi.yaml")) {
                files.send(request, "openapi.yaml");
            } else if (router == null) {
                throw new BrokerException(ErrorCode.NOT_READY, "The broker is starting.");
            } else {
                router.handle(request);
            }
        } catch (RuntimeException e) {
            Exchange.reject(request.response(), Problem.of(e));
        }
    }

    /**
     * Starts to serve the API.
     *
     * @param routes called for the first request, which keeps the API's classes out of the broker's startup time
     */
    public void serve(Supplier<Routes> routes, HttpEnvironment env) {
        api = new ApiRouter(vertx, settings, routes, env);
    }

    public int port() {
        return port;
    }

    /** Ends long polls and event streams, and rejects further API requests. */
    public void drain() {
        ApiRouter router = api;
        if (router != null) {
            router.drain();
        }
    }

    public void stop() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
