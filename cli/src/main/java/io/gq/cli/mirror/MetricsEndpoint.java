package io.gq.cli.mirror;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gq.cli.support.Parallel;
import io.gq.client.BrokerAddress;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** Serves a mirror's metrics to Prometheus at {@code /metrics}. */
final class MetricsEndpoint implements AutoCloseable {

    private final HttpServer server;
    private final ExecutorService threads = Executors.newFixedThreadPool(4, Parallel.daemons("gq-import"));

    MetricsEndpoint(String address, Supplier<String> metrics) {
        // Without a limit, clients that never finish their requests would occupy all threads.
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        BrokerAddress parsed = BrokerAddress.parse(address);
        try {
            server = HttpServer.create(new InetSocketAddress(parsed.host(), parsed.port()), 0);
        } catch (IOException e) {
            throw new BrokerException(
                    ErrorCode.ADDRESS_IN_USE, "Could not serve metrics on " + address + ": " + e.getMessage(), e);
        }
        server.createContext("/metrics", exchange -> respond(exchange, metrics.get()));
        server.setExecutor(threads);
        server.start();
    }

    private static void respond(HttpExchange exchange, String text) throws IOException {
        try (exchange) {
            byte[] body = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
