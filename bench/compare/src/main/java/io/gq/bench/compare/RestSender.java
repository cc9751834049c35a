package io.gq.bench.compare;

import io.gq.bench.load.Driver;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Sends each record in a request of its own, to the brokers in turn, as the processes of a web application do. It opens a connection
 * whenever all are busy, gives up after {@link #TIMEOUT}, and never retries.
 */
final class RestSender implements Driver.RecordSender {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int CONNECTIONS_MAX = 1_000;
    private static final int THROTTLED = 429;
    private static final int UNAVAILABLE = 503;

    /** The broker stored nothing, and invites a retry. */
    static final class RejectedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        RejectedException(String problem) {
            super(problem, null, false, false);
        }
    }

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .executor(Runnable::run)
            .build();
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    private final List<URI> brokers;
    private int next;

    /** @param brokers the URL of the topic's records on each */
    RestSender(List<URI> brokers) {
        this.brokers = brokers;
    }

    @Override
    public void send(byte[] value, Driver.Answer answer) {
        next = (next + 1) % brokers.size();
        HttpRequest request = HttpRequest.newBuilder(brokers.get(next))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"value_base64\":\"" + Base64.getEncoder().encodeToString(value) + "\"}"))
                .build();
        connections.acquireUninterruptibly();
        var unused = http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenAccept(RestSender::check)
                .whenComplete((none, failure) -> {
                    answer.answered(failure == null ? null : failure.getCause());
                    connections.release();
                });
    }

    private static void check(HttpResponse<String> response) {
        int status = response.statusCode();
        if (status == THROTTLED || status == UNAVAILABLE) {
            throw new RejectedException(response.body());
        }
        if (status / 100 != 2) {
            throw new CompareFailure("status " + status + ": " + response.body());
        }
    }

    @Override
    public void flush() {
        connections.acquireUninterruptibly(CONNECTIONS_MAX);
        connections.release(CONNECTIONS_MAX);
    }

    @Override
    public void close() {
        flush();
    }
}
