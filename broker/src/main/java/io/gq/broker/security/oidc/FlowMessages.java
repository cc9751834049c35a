package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.quote;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.JSONObjectUtils;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import io.gq.broker.security.oidc.PendingSignIns.Pending;
import io.gq.core.security.ProviderHttp;
import io.gq.core.security.SignInException;
import io.gq.core.security.SignInException.Reason;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes and reads the messages of the authorization-code flow. A response that reports a failure throws {@link SignInException}. */
record FlowMessages(ConsoleClient client) {

    URI authorizationRequest(JsonNode discovery, Pending pending) {
        return new AuthenticationRequest.Builder(
                        ResponseType.CODE,
                        Scope.parse(client.scopes()),
                        new ClientID(client.id()),
                        client.redirectUrl())
                .endpointURI(ProviderClient.endpoint(client.issuerUrl(), discovery, "authorization_endpoint"))
                .state(new State(pending.state()))
                .nonce(new Nonce(pending.nonce()))
                .codeChallenge(new CodeVerifier(pending.codeVerifier()), CodeChallengeMethod.S256)
                .build()
                .toURI();
    }

    String code(Map<String, String> response) {
        String issuer = response.getOrDefault("iss", client.issuerUrl());
        if (!issuer.equals(client.issuerUrl())) {
            throw new SignInException(
                    Reason.FAILED, "parameter iss: '" + quote(issuer) + "' (expected: '" + client.issuerUrl() + "')");
        }
        String error = response.get("error");
        if (error != null) {
            Reason reason = switch (error) {
                case "access_denied" -> Reason.DENIED;
                case "server_error", "temporarily_unavailable" -> Reason.UNAVAILABLE;
                default -> Reason.FAILED;
            };
            throw new SignInException(
                    reason, "the provider returned " + describe(error, response.get("error_description")));
        }
        String code = response.getOrDefault("code", "");
        if (code.isBlank()) {
            throw new SignInException(Reason.FAILED, "the provider returned neither a code nor an error");
        }
        return code;
    }

    HttpRequest.Builder tokenRequest(JsonNode discovery, Pending pending, String code, Optional<String> secret) {
        URI endpoint = ProviderClient.endpoint(client.issuerUrl(), discovery, "token_endpoint");
        AuthorizationCodeGrant grant = new AuthorizationCodeGrant(
                new AuthorizationCode(code), client.redirectUrl(), new CodeVerifier(pending.codeVerifier()));
        HTTPRequest message = secret.map(
                        text -> new TokenRequest.Builder(endpoint, authentication(discovery, text), grant))
                .orElseGet(() -> new TokenRequest.Builder(endpoint, new ClientID(client.id()), grant))
                .build()
                .toHTTPRequest();
        HttpRequest.Builder request = HttpRequest.newBuilder(endpoint)
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(message.getBody()));
        message.getHeaderMap().forEach((name, values) -> values.forEach(value -> request.header(name, value)));
        return request;
    }

    /** Returns the token as it was sent, so that only {@link TokenVerifier} interprets it. The response's other tokens are discarded. */
    String idToken(ProviderHttp.Response response) {
        String status = "the token endpoint responded with HTTP status " + response.status();
        if (response.status() >= 500 || response.status() == 429) {
            throw new SignInException(Reason.UNAVAILABLE, status);
        }
        try {
            var body = JSONObjectUtils.parse(response.body());
            if (response.status() == 200) {
                return JSONObjectUtils.getString(body, "id_token");
            }
            ErrorObject error = ErrorObject.parse(body);
            throw new SignInException(
                    Reason.FAILED, status + " and " + describe(error.getCode(), error.getDescription()));
        } catch (ParseException e) {
            // The library's message may quote a token.
            throw new SignInException(Reason.FAILED, status + ", but without an ID token");
        }
    }

    private ClientAuthentication authentication(JsonNode discovery, String secret) {
        List<String> methods = discovery
                .path("token_endpoint_auth_methods_supported")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
        return methods.contains("client_secret_post") && !methods.contains("client_secret_basic")
                ? new ClientSecretPost(new ClientID(client.id()), new Secret(secret))
                : new ClientSecretBasic(new ClientID(client.id()), new Secret(secret));
    }

    private static String describe(@Nullable String error, @Nullable String description) {
        return (error == null ? "no error code" : quote(error))
                + (description == null ? "" : ": " + quote(description));
    }
}
