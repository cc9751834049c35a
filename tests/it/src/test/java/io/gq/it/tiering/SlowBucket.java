package io.gq.it.tiering;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

/**
 * Just enough of S3 to measure the effect of its latency. A real store runs on other machines, so this one checks no signatures and no
 * checksums, which would take the brokers' processors. Its listings are empty.
 */
final class SlowBucket implements AutoCloseable {

    private final Path folder;
    private volatile Duration latency;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    SlowBucket(Path folder, Duration latency) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.latency = latency;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
        server.setExecutor(threads);
        server.createContext("/", this::respond);
        server.start();
    }

    /** Applies to later requests. */
    void latency(Duration next) {
        latency = next;
    }

    /** Makes the brokers use this bucket. */
    ClusterFixture.Builder serve(ClusterFixture.Builder brokers) throws IOException {
        Path keys = Files.writeString(
                folder.resolve("keys"), "[default]\naws_access_key_id = test\naws_secret_access_key = test\n");
        return brokers.set("tiering.location", "s3://slow")
                .set("tiering.s3.endpoint", endpoint())
                .set("tiering.s3.credentials_file", keys.toString());
    }

    private String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            LockSupport.parkNanos(latency.toNanos());
            Path file = folder.resolve(exchange.getRequestURI().getPath().replace('/', '_'));
            switch (exchange.getRequestMethod()) {
                case "PUT" -> {
                    try (OutputStream out = Files.newOutputStream(file)) {
                        copy(exchange.getRequestBody(), out, Long.MAX_VALUE);
                    }
                    exchange.sendResponseHeaders(200, -1);
                }
                case "DELETE" -> {
                    Files.deleteIfExists(file);
                    exchange.sendResponseHeaders(204, -1);
                }
                default -> get(exchange, file);
            }
        }
    }

    private static void get(HttpExchange exchange, Path file) throws IOException {
        if (!Files.exists(file)) {
            boolean lists = exchange.getRequestURI().getQuery() != null;
            String xml = lists
                    ? "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"
                    : "<Error><Code>NoSuchKey</Code></Error>";
            exchange.sendResponseHeaders(lists ? 200 : 404, xml.length());
            exchange.getResponseBody().write(xml.getBytes(StandardCharsets.US_ASCII));
            return;
        }
        long size = Files.size(file);
        String range = exchange.getRequestHeaders().getFirst("Range");
        long first = 0;
        long last = size - 1;
        if (range != null) {
            first = Long.parseLong(range.substring("bytes=".length(), range.indexOf('-')));
            last = Math.min(last, Long.parseLong(range.substring(range.indexOf('-') + 1)));
            exchange.getResponseHeaders().set("Content-Range", "bytes " + first + "-" + last + "/" + size);
        }
        exchange.sendResponseHeaders(range == null ? 200 : 206, last - first + 1);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(first);
            copy(in, exchange.getResponseBody(), last - first + 1);
        }
    }

    private static void copy(InputStream in, OutputStream out, long bytesMax) throws IOException {
        byte[] buffer = new byte[256 << 10];
        for (long left = bytesMax; left > 0; ) {
            int read = in.readNBytes(buffer, 0, (int) Math.min(buffer.length, left));
            if (read == 0) {
                return;
            }
            out.write(buffer, 0, read);
            left -= read;
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
