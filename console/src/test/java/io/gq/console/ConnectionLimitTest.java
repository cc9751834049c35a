package io.gq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.service.Address;
import io.gq.core.service.HealthReport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A listener whose only regular connection is taken. */
@Timeout(60)
class ConnectionLimitTest {

    private final BlockingQueue<Runnable> pages = new LinkedBlockingQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private final List<Socket> sockets = new ArrayList<>();
    private HttpListener listener;
    private Socket regular;

    @BeforeEach
    void start() throws Exception {
        listener = HttpListener.start(
                new HttpSettings(new Address("127.0.0.1", 0), null, HttpSettings.Access.READ, List.of(), 1, 1 << 20),
                new MonitoringPages(
                        pages::add, () -> HealthReport.of(List.of()), Map.of("/metrics", () -> "gq_some 1")),
                refused::incrementAndGet);
        regular = request("/health/live");
        pages.take().run();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        listener.stop();
    }

    @Test
    void shouldServeOneMonitoringRequestOnASpareConnection() throws Exception {
        for (String path : List.of("/health/live", "/health/ready", "/metrics")) {
            Socket probe = request(path);
            pages.take().run();
            assertThat(readUntilClosed(probe)).startsWith("HTTP/1.1 200").containsIgnoringCase("connection: close");
        }
        assertThat(refused).hasValue(0);
    }

    @Test
    void shouldRejectAndCountOtherRequests() throws IOException {
        assertThat(readUntilClosed(request("/api/v1/topics")))
                .startsWith("HTTP/1.1 503")
                .contains("server.connections_max", "\"retriable\":true");
        assertThat(refused).hasValue(1);
    }

    @Test
    void shouldCloseAndCountASpareConnectionWithoutARequest() throws IOException {
        assertThat(readUntilClosed(connect())).isEmpty();
        assertThat(refused).hasValue(1);
    }

    @Test
    void shouldServeHealthChecksWhileOtherClientsKeepConnecting() throws Exception {
        Socket slow = request("/health/live");
        Runnable slowPage = pages.take();
        int excess = 20;
        for (int i = 0; i < ConnectionLimit.WAITING_MAX + excess; i++) {
            connect();
        }

        Socket probe = request("/health/live");
        pages.take().run();
        slowPage.run();

        assertThat(refused.get()).isGreaterThanOrEqualTo(excess);
        assertThat(readUntilClosed(probe)).startsWith("HTTP/1.1 200");
        assertThat(readUntilClosed(slow)).startsWith("HTTP/1.1 200");
    }

    @Test
    void shouldAdmitAClientOnceARegularConnectionHasClosed() throws IOException {
        regular.close();

        String response;
        do {
            Socket client = connect();
            send(client, "GET /console HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
            response = readUntilClosed(client);
        } while (response.startsWith("HTTP/1.1 503"));

        assertThat(response).startsWith("HTTP/1.1 302");
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), listener.port());
        sockets.add(socket);
        socket.setSoTimeout(30_000);
        return socket;
    }

    private Socket request(String path) throws IOException {
        Socket socket = connect();
        send(socket, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
        return socket;
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(UTF_8));
    }

    private static String readUntilClosed(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
