package io.gq.objects;

import static io.gq.objects.FakeS3.element;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.objects.ObjectStore;
import io.gq.objects.LoopbackServer.Request;
import io.gq.objects.LoopbackServer.Response;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WebIdentityTest {

    private static final String ROLE = "arn:aws:iam::123456789012:role/backup";
    private static final Response DELETED = Response.of(204, "");

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private Path token;
    private String sts;

    @BeforeEach
    void mountToken(@TempDir Path directory) throws IOException {
        token = Files.writeString(directory.resolve("token"), "first-token");
        sts = "127.0.0.1:" + s3.listen(ServerSocketFactory.getDefault());
        s3.environment.clear();
        s3.environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
        s3.environment.put("AWS_ROLE_ARN", ROLE);
        s3.environment.put("AWS_ENDPOINT_URL_STS", "http://" + sts);
    }

    private static Response keys(String id, Duration lifetime) {
        String keys = element("AccessKeyId", id)
                + element("SecretAccessKey", "secret")
                + element("SessionToken", id + "-session")
                + element("Expiration", Instant.now().plus(lifetime));
        String user = element("Arn", "arn:aws:sts::123456789012:assumed-role/backup/gq-admin");
        return Response.of(
                200,
                element(
                        "AssumeRoleWithWebIdentityResponse",
                        element(
                                "AssumeRoleWithWebIdentityResult",
                                element("Credentials", keys) + element("AssumedRoleUser", user))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldExchangeTheCurrentTokenWheneverTheKeysAreAboutToExpire(boolean instanceRole) throws IOException {
        s3.instanceRole = instanceRole;
        s3.respond(keys("first", Duration.ofSeconds(30)), DELETED, keys("second", Duration.ofHours(1)));
        ObjectStore store = s3.open();

        store.delete("a");
        Files.writeString(token, "second-token");
        store.delete("a");
        store.delete("a");

        List<Request> requests = s3.requests();
        assertThat(requests)
                .extracting(request -> request.header("X-Amz-Security-Token"))
                .containsExactly("", "first-session", "", "second-session", "second-session");
        assertThat(requests.get(0).header("Host")).isEqualTo(sts);
        assertThat(FakeS3.parameters(requests.get(0).body()))
                .containsEntry("Action", "AssumeRoleWithWebIdentity")
                .containsEntry("RoleArn", ROLE)
                .containsEntry("WebIdentityToken", "first-token");
        assertThat(FakeS3.parameters(requests.get(2).body())).containsEntry("WebIdentityToken", "second-token");
    }

    @Test
    void shouldReportARejectedTokenAndTryNoOtherRole() {
        s3.instanceRole = true;
        s3.respond(Response.of(
                403,
                element(
                        "ErrorResponse",
                        element("Error", element("Code", "AccessDenied") + element("Message", "Not trusted.")))));

        assertThatIOException()
                .isThrownBy(() -> s3.open().delete("a"))
                .withMessageContainingAll(ROLE, "Not trusted. (HTTP 403, AccessDenied)");
        assertThat(s3.requests()).hasSize(1);
    }

    @Test
    void shouldReportATokenThatDisappears() throws IOException {
        ObjectStore store = s3.open();
        Files.delete(token);

        assertThatIOException()
                .isThrownBy(() -> store.delete("a"))
                .withMessageContaining("AWS_WEB_IDENTITY_TOKEN_FILE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"AWS_ROLE_ARN", "AWS_ENDPOINT_URL_STS"})
    void shouldNameAMissingVariable(String variable) {
        s3.environment.remove(variable);

        assertThatThrownBy(s3::open).isInstanceOf(StoreSettingsException.class).hasMessageContaining(variable);
    }
}
