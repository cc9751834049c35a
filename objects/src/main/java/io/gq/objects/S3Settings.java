package io.gq.objects;

import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.regions.Region;

/**
 * How to reach S3, resolved from options and the environment.
 *
 * @param pathStyle whether the bucket is a part of the path instead of the host name
 * @param trust empty for Java's CAs
 * @param proxy empty unless the endpoint has TLS and {@code HTTPS_PROXY} is usable
 */
record S3Settings(
        Optional<URI> endpoint,
        Region region,
        boolean pathStyle,
        Optional<TlsTrustManagersProvider> trust,
        Optional<ProxyConfiguration> proxy,
        S3Uploads uploads,
        S3Caller caller) {

    static S3Settings of(S3Options options, String bucket, S3Caller caller, Map<String, String> environment) {
        Optional<URI> endpoint = first(options.endpoint(), environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                .map(text -> endpoint(caller.spell("endpoint"), text));
        String region = first(options.region(), environment, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> endpoint.map(compatible -> "us-east-1"))
                .orElseThrow(
                        () -> new StoreSettingsException("Specify the bucket's region with " + caller.spell("region")
                                + " or AWS_REGION, or an S3-compatible server with " + caller.spell("endpoint") + "."));
        if (!S3Options.isRegion(region)) {
            throw new StoreSettingsException(
                    caller.spell("region") + ": " + region + " (expected: " + S3Options.REGION_EXPECTED + ")");
        }
        Optional<TlsTrustManagersProvider> trust = first(options.caFile(), environment, "AWS_CA_BUNDLE")
                .map(file -> {
                    TrustManager[] managers = CaFile.trustManagers(caller.spell("ca-file"), Path.of(file));
                    return () -> managers;
                });
        boolean pathStyle = isPathStyle(caller.spell("addressing"), options.addressing(), bucket, endpoint);
        boolean tls = endpoint.map(uri -> uri.getScheme().equals("https")).orElse(true);
        Optional<ProxyConfiguration> proxy = tls ? HttpsProxy.of(environment, endpoint) : Optional.empty();
        return new S3Settings(
                endpoint, Region.of(region), pathStyle, trust, proxy, S3Uploads.of(options, caller), caller);
    }

    private static boolean isPathStyle(String setting, String addressing, String bucket, Optional<URI> endpoint) {
        return switch (addressing) {
            case "" -> endpoint.isPresent();
            case "path" -> true;
            case "virtual" -> {
                // The SDK would silently use the path in these cases.
                if (!bucket.matches("[a-z0-9][a-z0-9-]{1,61}[a-z0-9]")
                        || endpoint.filter(uri -> uri.getHost().matches("[0-9.]+|\\[.*"))
                                .isPresent()) {
                    throw new StoreSettingsException(setting + " virtual needs an endpoint with a host name, and a"
                            + " bucket name of 3 to 63 lowercase letters, digits and hyphens.");
                }
                yield false;
            }
            default -> throw new StoreSettingsException(setting + ": " + addressing + " (expected: path or virtual)");
        };
    }

    /** @param setting names the value's source in errors */
    static URI endpoint(String setting, String text) {
        if (S3Options.isEndpoint(text)) {
            return URI.create(text);
        }
        throw new StoreSettingsException(
                text.contains("@")
                        ? setting + " must not contain credentials."
                        : setting + ": " + text + " (expected: " + S3Options.ENDPOINT_EXPECTED + ")");
    }

    /** Returns the option, or else the first of the variables that is not blank. */
    static Optional<String> first(String option, Map<String, String> environment, String... variables) {
        return Stream.concat(Stream.of(option), Stream.of(variables).map(name -> environment.getOrDefault(name, "")))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .findFirst();
    }
}
