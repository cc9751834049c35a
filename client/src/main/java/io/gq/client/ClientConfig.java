package io.gq.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Connection settings shared by everything created from one {@link GqClient}.
 *
 * @param bootstrap the brokers to contact first; the client discovers the others through them
 * @param clientName the name that the client reports to brokers
 * @param clusterId the expected cluster id; if empty, the client adopts that of the first broker to respond
 * @param connectTimeout the time limit for opening a connection, including the handshake
 * @param requestTimeout how long to wait for a response before retrying the request, if a retry is safe
 * @param metadataMaxAge the age at which cluster metadata is refreshed even if no request has failed
 * @param keepAlive the idle time after which a connection with an open call is pinged
 * @param retryBackoff the initial backoff between retries
 * @param retryBackoffMax the maximum backoff between retries
 * @param tls the TLS settings, or empty for plaintext
 */
public record ClientConfig(
        List<BrokerAddress> bootstrap,
        String clientName,
        Optional<String> clusterId,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration metadataMaxAge,
        Duration keepAlive,
        Duration retryBackoff,
        Duration retryBackoffMax,
        Optional<ClientTls> tls) {

    public ClientConfig {
        bootstrap = List.copyOf(bootstrap);
        if (bootstrap.isEmpty()) {
            throw new IllegalArgumentException("bootstrap: [] (expected: at least one broker address)");
        }
        positive("connectTimeout", connectTimeout);
        positive("requestTimeout", requestTimeout);
        positive("metadataMaxAge", metadataMaxAge);
        positive("keepAlive", keepAlive);
        positive("retryBackoff", retryBackoff);
        positive("retryBackoffMax", retryBackoffMax);
        if (retryBackoffMax.compareTo(retryBackoff) < 0) {
            throw new IllegalArgumentException(
                    "retryBackoffMax: " + retryBackoffMax + " (expected: >= retryBackoff, " + retryBackoff + ")");
        }
    }

    /** Returns the default settings with the given bootstrap brokers. */
    public static ClientConfig of(List<BrokerAddress> bootstrap) {
        return new ClientConfig(
                bootstrap,
                "gq-java",
                Optional.empty(),
                Duration.ofSeconds(2),
                Duration.ofSeconds(2),
                Duration.ofSeconds(60),
                Duration.ofSeconds(10),
                Duration.ofMillis(20),
                Duration.ofSeconds(1),
                Optional.empty());
    }

    private static void positive(String name, Duration value) {
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: > 0)");
        }
    }
}
