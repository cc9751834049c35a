package io.gq.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.security.ProviderHttp;
import io.gq.core.security.ProviderUrls;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Obtains access tokens from an identity provider with OAuth's client-credentials grant. This class is immutable and thread-safe.
 *
 * <pre>{@code
 * Credentials.bearer(ClientCredentialsGrant.of(tokenUrl, "billing", secret).with("scope", "gq"))
 * }</pre>
 */
public final class ClientCredentialsGrant implements Supplier<String> {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** The statuses with which a provider rejects a request. Any other may be an outage of the provider or of a proxy. */
    private static final Set<Integer> REJECTIONS = Set.of(400, 401, 403);

    private final URI tokenUrl;
    private final String clientId;
    private final String clientSecret;
    private final String form;
    private final ProviderHttp http;

    private ClientCredentialsGrant(URI tokenUrl, String clientId, String clientSecret, String form, ProviderHttp http) {
        this.tokenUrl = tokenUrl;
        this.clientId = clientId;
        this.clientSecret = clientSecret;
        this.form = form;
        this.http = http;
    }

    /**
     * Creates a grant that authenticates with HTTP Basic.
     *
     * @param tokenUrl the provider's token endpoint
     * @throws IllegalArgumentException unless the URL uses HTTPS, or HTTP on loopback
     */
    public static ClientCredentialsGrant of(String tokenUrl, String clientId, String clientSecret) {
        try {
            return new ClientCredentialsGrant(
                    ProviderUrls.check("tokenUrl", tokenUrl),
                    Objects.requireNonNull(clientId),
                    Objects.requireNonNull(clientSecret),
                    "grant_type=client_credentials",
                    new ProviderHttp(Optional.empty(), TIMEOUT));
        } catch (BrokerException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns a copy that also sends a parameter, such as {@code scope}, {@code audience} or {@code resource}. */
    public ClientCredentialsGrant with(String name, String value) {
        return new ClientCredentialsGrant(
                tokenUrl, clientId, clientSecret, form + "&" + encode(name) + "=" + encode(value), http);
    }

    /** Returns a copy that trusts the certificates in a PEM file, in addition to the system trust store. */
    public ClientCredentialsGrant trusting(Path caFile) {
        return new ClientCredentialsGrant(
                tokenUrl, clientId, clientSecret, form, new ProviderHttp(Optional.of(caFile), TIMEOUT));
    }

    /**
     * Requests a new token, and blocks for at most 10 seconds.
     *
     * @throws GqException UNAUTHENTICATED if the provider rejects the request, INVALID_CONFIG if the CA file is unusable, and otherwise the
     *     retriable LOGIN_EXPIRED
     */
    @Override
    public String get() {
        ProviderHttp.Response response = send();
        String body = response.body();
        if (response.status() == 200) {
            return field(body, "access_token").orElseThrow(() -> unavailable(tokenUrl + " returned no access_token"));
        }
        Optional<String> error = field(body, "error");
        if (!REJECTIONS.contains(response.status()) || error.isEmpty()) {
            throw unavailable(tokenUrl + " responded with HTTP status " + response.status());
        }
        String reason = error.get()
                + field(body, "error_description")
                        .map(text -> " (" + text + ")")
                        .orElse("");
        throw new GqException(
                ErrorCode.UNAUTHENTICATED, "The identity provider rejected the token request: " + sanitized(reason));
    }

    /** Some providers quote the request in their errors. */
    private String sanitized(String text) {
        String rest = text;
        for (String secret : List.of(login(), encode(clientSecret), clientSecret)) {
            rest = secret.isEmpty() ? rest : rest.replace(secret, "...");
        }
        return rest.replaceAll("\\p{Cc}", " ");
    }

    private String login() {
        return Base64.getEncoder().encodeToString((encode(clientId) + ":" + encode(clientSecret)).getBytes(UTF_8));
    }

    private ProviderHttp.Response send() {
        try {
            return http.sendAndWait(HttpRequest.newBuilder(tokenUrl)
                    .header("Authorization", "Basic " + login())
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .header("Accept", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(form)));
        } catch (BrokerException e) {
            String message = String.valueOf(e.getMessage());
            throw e.code() == ErrorCode.NOT_READY ? unavailable(message) : new GqException(e.code(), message, e);
        }
    }

    private static Optional<String> field(String json, String name) {
        try {
            return JsonParser.parseString(json) instanceof JsonObject body
                            && body.get(name) instanceof JsonPrimitive value
                    ? Optional.of(value.getAsString())
                    : Optional.empty();
        } catch (JsonParseException e) {
            return Optional.empty();
        }
    }

    private static GqException unavailable(String reason) {
        return new GqException(ErrorCode.LOGIN_EXPIRED, "Cannot obtain a token: " + reason + ".");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }
}
