package io.gq.objects;

import java.net.ProxySelector;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;

/** What all clients of Amazon's services share: timeouts, retries, trusted CAs and the wording of failures. */
final class S3Clients {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** More than any caller has threads, so that no call waits for a connection. */
    private static final int CONNECTIONS_MAX = 1024;

    /** Servers close idle connections, and a request on a closed one uses up an attempt. */
    private static final Duration CONNECTION_IDLE_MAX = Duration.ofSeconds(15);

    /** New connections follow changes in DNS. */
    private static final Duration CONNECTION_AGE_MAX = Duration.ofMinutes(5);

    /** Transient errors that the SDK does not retry. */
    private static final Set<String> RETRIED_CODES = Set.of("ConditionalRequestConflict", "OperationAborted");

    private S3Clients() {}

    /** The caller must set the credentials. With those and the values set here, the SDK never probes for instance metadata. */
    static <B extends AwsClientBuilder<B, C> & AwsSyncClientBuilder<B, C>, C> B configure(
            B builder, S3Settings settings) {
        return builder.region(settings.region())
                .defaultsMode(DefaultsMode.STANDARD)
                .httpClientBuilder(http(settings))
                .overrideConfiguration(client -> client.defaultProfileFile(
                                ProfileFile.aggregator().build())
                        .addExecutionInterceptor(new RetryBrokenResponse())
                        .apiCallAttemptTimeout(settings.caller().attemptTimeout())
                        .retryStrategy(AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                .maxAttempts(settings.caller().attempts())
                                .retryOnException(S3Clients::isTransient)
                                .build()));
    }

    /** The JDK's client keeps only five idle connections, and cannot abort an upload that a TLS server has stopped reading. */
    private static Apache5HttpClient.Builder http(S3Settings settings) {
        Apache5HttpClient.Builder http = Apache5HttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(settings.caller().readTimeout())
                .maxConnections(CONNECTIONS_MAX)
                .connectionMaxIdleTime(CONNECTION_IDLE_MAX)
                .connectionTimeToLive(CONNECTION_AGE_MAX)
                .expectContinueEnabled(false);
        settings.trust().ifPresent(http::tlsTrustManagersProvider);
        if (settings.proxy().isPresent()) {
            http.proxyConfiguration(settings.proxy().get());
        } else if (ProxyConfiguration.builder().build().host() == null) {
            // The SDK reads http_proxy and http.proxyHost, but not https.proxyHost.
            http.httpRoutePlanner(new SystemDefaultRoutePlanner(ProxySelector.getDefault()));
        }
        return http;
    }

    /** A response that is cut off surfaces as malformed XML. */
    private static boolean isTransient(Throwable failure) {
        return RETRIED_CODES.contains(errorCode(failure))
                || cause(failure, XMLStreamException.class).isPresent();
    }

    /** Returns the code in an error response, or the empty string. */
    static String errorCode(Throwable failure) {
        return failure instanceof AwsServiceException response
                        && response.awsErrorDetails() != null
                        && response.awsErrorDetails().errorCode() != null
                ? response.awsErrorDetails().errorCode()
                : "";
    }

    static String describe(SdkException failure, S3Caller caller) {
        if (failure instanceof AwsServiceException response) {
            String code = errorCode(response);
            String message = code.isEmpty() ? null : response.awsErrorDetails().errorMessage();
            return (message == null ? "The server gave no reason." : message) + " (HTTP " + response.statusCode()
                    + (code.isEmpty() ? "" : ", " + code) + ")";
        }
        return failure.getMessage()
                + (cause(failure, CertPathBuilderException.class).isPresent()
                        ? ". If the server's certificate is from a private CA, use " + caller.spell("ca-file") + "."
                        : "");
    }

    static <T extends Throwable> Optional<T> cause(Throwable failure, Class<T> type) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }
}
