package io.gq.broker.security.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gq.broker.security.oidc.PendingSignIns.Pending;
import io.gq.core.security.ProviderHttp.Response;
import io.gq.core.security.SignInException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FlowMessagesTest {

    private static final String ISSUER = "https://login.test";

    private final FlowMessages messages = new FlowMessages(
            new ConsoleClient(ISSUER, "console", Optional.empty(), URI.create("https://gq.test/"), List.of("openid")));
    private final Pending pending = new PendingSignIns(InstantSource.system(), new Random(1)).start();
    private final ObjectNode discovery = JsonNodeFactory.instance
            .objectNode()
            .put("authorization_endpoint", ISSUER + "/authorize?policy=staff")
            .put("token_endpoint", ISSUER + "/token");

    private HttpRequest tokenRequest() {
        return messages.tokenRequest(discovery, pending, "code", Optional.of("a:b"))
                .build();
    }

    @Test
    void shouldKeepTheQueryOfTheAuthorizationEndpoint() {
        assertThat(messages.authorizationRequest(discovery, pending))
                .hasParameter("policy", "staff")
                .hasParameter("state", pending.state());
    }

    @Test
    void shouldSendTheSecretInTheBodyOnlyIfTheProviderRequiresIt() {
        HttpRequest basic = tokenRequest();
        discovery.putArray("token_endpoint_auth_methods_supported").add("client_secret_post");
        HttpRequest post = tokenRequest();

        assertThat(basic.headers().firstValue("Authorization"))
                .hasValue("Basic " + Base64.getEncoder().encodeToString("console:a%3Ab".getBytes(UTF_8)));
        assertThat(post.headers().firstValue("Authorization")).isEmpty();
        assertThat(post.bodyPublisher().orElseThrow().contentLength())
                .isEqualTo(basic.bodyPublisher().orElseThrow().contentLength()
                        + "&client_id=console&client_secret=a%3Ab".length());
    }

    @Test
    void shouldNotSendTheSecretWithoutTls() {
        discovery.put("token_endpoint", "http://127.0.0.1/token");

        assertThatThrownBy(this::tokenRequest).hasMessageContaining("expected: an https URL");
    }

    @Test
    void shouldReportAnyResponseWithoutAnIdTokenButNotItsTokens() {
        for (String body : List.of(
                "",
                "null",
                "[]",
                "<html>",
                "{\"access_token\":\"hidden\"}",
                "{\"id_token\":1}",
                "{\"error\":\"\\\"\"}")) {
            for (int status : List.of(200, 302, 400)) {
                assertThatThrownBy(() -> messages.idToken(new Response(status, body)))
                        .as("%d %s", status, body)
                        .isInstanceOfSatisfying(
                                SignInException.class,
                                e -> assertThat(e.detail())
                                        .contains("status " + status)
                                        .doesNotContain("hidden"));
            }
        }
    }
}
