package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.time.Scheduler;
import io.gq.core.tls.Trust;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Sends requests to identity providers. It follows no redirect, and limits the time and size of a response. Thread-safe. */
public final class ProviderHttp {

    private static final int RESPONSE_BYTES_MAX = 512 << 10;

    /** A complete response. */
    public record Response(int status, String body) {}

    private final Optional<Path> caFile;
    private final Duration timeout;
    private final ProviderProxy proxy;
    private byte[] authorities = {};
    private @Nullable HttpClient client;

    /** @param caFile certificates in PEM format that are trusted besides the system's; read before each request */
    public ProviderHttp(Optional<Path> caFile, Duration timeout) {
        this(caFile, timeout, System.getenv());
    }

    ProviderHttp(Optional<Path> caFile, Duration timeout, Map<String, String> environment) {
        this.proxy = new ProviderProxy(environment);
        this.caFile = caFile;
        this.timeout = timeout;
    }

    /** Fails with NOT_READY if no complete response arrives, and throws INVALID_CONFIG if the CA file is unusable. */
    public CompletableFuture<Response> send(HttpRequest.Builder builder, Scheduler timer) {
        HttpRequest request = builder.timeout(timeout).build();
        CompletableFuture<Response> response = start(request);
        // The request's own timeout ends with the response's headers.
        Scheduler.Cancellable limit =
                timer.after(timeout, () -> response.completeExceptionally(new TimeoutException()));
        return response.handle((complete, failure) -> {
            limit.cancel();
            if (failure != null) {
                throw unanswered(request, failure);
            }
            return complete;
        });
    }

    /** Blocks, and throws what {@link #send} reports. */
    public Response sendAndWait(HttpRequest.Builder builder) {
        HttpRequest request = builder.timeout(timeout).build();
        CompletableFuture<Response> response = start(request);
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unanswered(request, e);
        } catch (ExecutionException | TimeoutException e) {
            throw unanswered(request, e);
        } finally {
            response.cancel(false);
        }
    }

    /** Failing the result closes the connection. */
    private CompletableFuture<Response> start(HttpRequest request) {
        CompletableFuture<HttpResponse<String>> exchange = client().sendAsync(request, info -> new LimitedBody());
        CompletableFuture<Response> response =
                exchange.thenApply(received -> new Response(received.statusCode(), received.body()));
        var unused = response.whenComplete((complete, failure) -> exchange.cancel(true));
        return response;
    }

    private BrokerException unanswered(HttpRequest request, Throwable failure) {
        return new BrokerException(
                ErrorCode.NOT_READY, explain(request.uri(), failure) + proxy.remark(request.uri()), failure);
    }

    private synchronized HttpClient client() {
        try {
            byte[] current = caFile.isPresent() ? Files.readAllBytes(caFile.get()) : new byte[0];
            if (client == null || !Arrays.equals(current, authorities)) {
                HttpClient.Builder builder = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(timeout)
                        .proxy(proxy);
                if (caFile.isPresent()) {
                    builder.sslContext(Trust.systemAnd(new String(current, UTF_8)));
                }
                client = builder.build();
                authorities = current;
            }
            return client;
        } catch (IOException | GeneralSecurityException e) {
            throw new BrokerException(
                    ErrorCode.INVALID_CONFIG,
                    "The CA file " + caFile.orElseThrow() + " "
                            + (e instanceof IOException ? "is missing or not readable" : e.getMessage()) + ".",
                    e);
        }
    }

    private String explain(URI location, Throwable failure) {
        String reason = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
                return location + " did not respond within " + timeout.toSeconds() + " s";
            } else if (cause instanceof SSLException) {
                return "the TLS handshake with " + location + " failed: " + cause.getMessage();
            } else if (cause instanceof UnresolvedAddressException) {
                return "the host name of " + location + " does not resolve";
            } else if (cause instanceof ConnectException) {
                reason = "cannot connect to " + location;
            } else if (cause instanceof IOException && reason.isEmpty()) {
                reason = "cannot read " + location + ": " + cause.getMessage();
            }
        }
        return reason.isEmpty() ? "cannot read " + location + ": " + failure : reason;
    }

    private static final class LimitedBody implements HttpResponse.BodySubscriber<String> {

        private final CompletableFuture<String> body = new CompletableFuture<>();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public CompletionStage<String> getBody() {
            return body;
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var unused = body.exceptionally(failure -> {
                subscription.cancel();
                return "";
            });
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                if (bytes.size() + buffer.remaining() > RESPONSE_BYTES_MAX) {
                    onError(new IOException("the response is larger than " + (RESPONSE_BYTES_MAX >> 10) + " KB"));
                    return;
                }
                byte[] part = new byte[buffer.remaining()];
                buffer.get(part);
                bytes.writeBytes(part);
            }
        }

        @Override
        public void onError(Throwable failure) {
            body.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            body.complete(bytes.toString(UTF_8));
        }
    }
}
