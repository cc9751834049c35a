package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.Issuer;
import io.gq.core.security.ProviderHttp;
import io.gq.core.security.ProviderUrls;
import io.gq.core.time.Scheduler;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** Reads the discovery documents and keys of identity providers. Thread-safe; no method blocks. */
public final class ProviderClient {

    private static final JsonMapper JSON = new JsonMapper();

    /** A token that is sent only to the server of {@code origin}, because an issuer's URLs are not the operator's choice. */
    public record Bearer(Path file, URI origin) {}

    private final ProviderHttp http;
    private final Optional<Bearer> bearer;
    private final Executor files;
    private final Scheduler timer;

    /** @param files reads the files of the settings before each request, because they are renewed */
    public ProviderClient(ProviderHttp http, Optional<Bearer> bearer, Executor files, Scheduler timer) {
        this.http = http;
        this.bearer = bearer;
        this.files = files;
        this.timer = timer;
    }

    public CompletableFuture<SigningKeys> keys(Issuer issuer) {
        CompletableFuture<URI> location = issuer.keysUrl().isEmpty()
                ? discover(issuer.url()).thenApply(document -> endpoint(issuer.url(), document, "jwks_uri"))
                : CompletableFuture.completedFuture(URI.create(issuer.keysUrl()));
        return location.thenCompose(this::get).thenApply(SigningKeys::published);
    }

    /** Returns the discovery document of the issuer with this URL. */
    CompletableFuture<JsonNode> discover(String url) {
        URI location = URI.create(url.replaceFirst("/$", "") + "/.well-known/openid-configuration");
        return get(location).thenApply(body -> {
            JsonNode document;
            try {
                document = JSON.readTree(body);
            } catch (IOException e) {
                throw failure(location + " did not return JSON");
            }
            if (!document.path("issuer").asText().equals(url)) {
                throw failure("issuer in " + location + ": '"
                        + quote(document.path("issuer").asText()) + "' (expected: '" + url + "')");
            }
            return document;
        });
    }

    /** A remote provider must not direct the broker to its own loopback interface without TLS. */
    static URI endpoint(String url, JsonNode document, String name) {
        URI endpoint = ProviderUrls.check(
                name + " in the discovery document", document.path(name).asText());
        if (url.startsWith("https:") && !endpoint.getScheme().equals("https")) {
            throw failure(name + " in the discovery document: '" + quote(endpoint) + "' (expected: an https URL)");
        }
        return endpoint;
    }

    /** May read the CA file. */
    CompletableFuture<ProviderHttp.Response> send(HttpRequest.Builder request) {
        return http.send(request, timer);
    }

    private CompletableFuture<String> get(URI location) {
        return CompletableFuture.completedFuture(location)
                .thenComposeAsync(same -> send(request(location)), files)
                .thenApply(response -> {
                    if (response.status() != 200) {
                        throw failure(location + " responded with HTTP status " + response.status()
                                + (response.status() / 100 == 3 ? "; redirects are not followed" : ""));
                    }
                    return response.body();
                });
    }

    private HttpRequest.Builder request(URI location) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(location).header("Accept", "application/json, application/jwk-set+json");
        bearer.filter(token -> sameServer(token.origin(), location)).ifPresent(token -> {
            try {
                request.header(
                        "Authorization",
                        "Bearer " + Files.readString(token.file()).strip());
            } catch (IOException | IllegalArgumentException e) {
                throw failure("security.oidc.bearer_file " + token.file() + " is not readable, or holds no token");
            }
        });
        return request;
    }

    private static boolean sameServer(URI one, URI other) {
        return one.getScheme().equals(other.getScheme())
                && one.getRawAuthority().equalsIgnoreCase(other.getRawAuthority());
    }

    private static BrokerException failure(String message) {
        return new BrokerException(ErrorCode.NOT_READY, message);
    }

    /** The cause of a failed result, for an operator. */
    static String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        return cause instanceof BrokerException ? String.valueOf(cause.getMessage()) : cause.toString();
    }
}
