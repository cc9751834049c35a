package io.gq.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.management.ThreadMXBean;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.gq.core.objects.ObjectStore;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a broker needs, against a server that keeps its connections open. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3ConnectionsTest {

    private static final int CALLS = 40;
    private static final int UPLOAD_BYTES = 32 << 20;

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    private HttpServer server;

    private ObjectStore open(HttpServer unbound, HttpHandler handler) throws IOException {
        server = unbound;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2 * CALLS);
        server.setExecutor(threads);
        server.createContext("/", handler);
        server.start();
        s3.endpoint = (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
        return s3.open();
    }

    @AfterEach
    void stop() {
        ended.complete(true);
        threads.shutdownNow();
        server.stop(0);
    }

    @Test
    void shouldRunCallsConcurrentlyAndReuseTheirConnections() throws Exception {
        Set<Integer> ports = ConcurrentHashMap.newKeySet();
        Phaser allArrived = new Phaser(CALLS);
        ObjectStore store = open(HttpServer.create(), exchange -> {
            ports.add(exchange.getRemoteAddress().getPort());
            allArrived.arriveAndAwaitAdvance();
            exchange.getResponseHeaders().add("Content-Range", "bytes 1-1/3");
            exchange.sendResponseHeaders(206, 1);
            exchange.getResponseBody().write(7);
            exchange.close();
        });
        Callable<Optional<byte[]>> read = () -> store.get("a", 1, 1);

        for (int round = 0; round < 3; round++) {
            for (Future<Optional<byte[]>> result : threads.invokeAll(Collections.nCopies(CALLS, read))) {
                assertThat(result.get()).hasValue(new byte[] {7});
            }
        }

        // A connection expires if the machine pauses, but a pool that keeps only a few needs almost three times as
        // many.
        assertThat(ports).hasSizeBetween(CALLS, 2 * CALLS);
    }

    @Test
    void shouldAbortAnUploadThatATlsServerStopsReading(@TempDir Path directory) throws Exception {
        TestCertificates certificates = TestCertificates.make(directory, "s3");
        HttpsServer tls = HttpsServer.create();
        tls.setHttpsConfigurator(new HttpsConfigurator(certificates.context("s3")));
        s3.caFile = certificates.caFile().toString();
        s3.attempts = 1;
        s3.attemptTimeout = Duration.ofSeconds(2);
        ObjectStore store = open(tls, exchange -> ended.join());

        assertThatIOException()
                .isThrownBy(() -> store.put("a", ByteBuffer.allocate(UPLOAD_BYTES)))
                .withMessageContainingAll("s3://backups/a", "timeout");
    }

    @Test
    void shouldNotDownloadTheRestOfAnObjectIfTheServerIgnoresTheRange() throws IOException {
        s3.readTimeout = Duration.ofMinutes(2);
        ObjectStore store = open(HttpServer.create(), exchange -> {
            exchange.sendResponseHeaders(200, UPLOAD_BYTES);
            exchange.getResponseBody().write(new byte[] {1, 2, 3});
            exchange.getResponseBody().flush();
            ended.join();
        });

        assertThat(store.get("a", 1, 1)).hasValue(new byte[] {2});
    }

    @Test
    void shouldFailEveryCallThatGetsNoResponse() throws IOException {
        s3.attempts = 1;
        s3.readTimeout = Duration.ofMillis(100);
        ObjectStore store = open(HttpServer.create(), exchange -> ended.join());

        assertThatIOException().isThrownBy(() -> store.get("a", 0, 1)).withMessageContaining("timed out");
        assertThatIOException().isThrownBy(() -> store.delete("a")).withMessageContaining("timed out");
        assertThatIOException().isThrownBy(() -> store.list("", entry -> {})).withMessageContaining("timed out");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUploadABufferWithoutCopyingIt(boolean direct) throws IOException {
        ObjectStore store = open(HttpServer.create(), exchange -> {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        store.put("loads-classes", ByteBuffer.allocate(1));
        ByteBuffer content = direct ? ByteBuffer.allocateDirect(UPLOAD_BYTES) : ByteBuffer.allocate(UPLOAD_BYTES);
        ThreadMXBean allocations = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = allocations.getCurrentThreadAllocatedBytes();

        store.put("a", content.asReadOnlyBuffer());

        assertThat(allocations.getCurrentThreadAllocatedBytes() - before).isLessThan(UPLOAD_BYTES / 2);
    }
}
