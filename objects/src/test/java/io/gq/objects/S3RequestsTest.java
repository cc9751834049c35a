package io.gq.objects;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.objects.LoopbackServer.Request;
import io.gq.objects.LoopbackServer.Response;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** What servers, bucket policies and proxies demand of a request. */
class S3RequestsTest {

    @RegisterExtension
    final FakeS3 s3 = new FakeS3();

    private Request upload() throws IOException {
        s3.open().put("a", UTF_8.encode("abc"));
        return s3.requests().get(0);
    }

    @Test
    void shouldSendCrc32cAndRequestNoEncryptionByDefault() throws IOException {
        Request put = upload();

        assertThat(put.header("x-amz-checksum-crc32c")).isEqualTo("Nks/tw==");
        assertThat(put.header("x-amz-server-side-encryption")).isEmpty();
    }

    @Test
    void shouldSendMd5InsteadOfAnyNewerChecksum() throws IOException {
        s3.checksum = "md5";

        Request put = upload();

        assertThat(put.header("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(put.headers().keySet()).noneMatch(name -> name.matches("(?i).*checksum.*"));
    }

    @Test
    void shouldRequestEncryptionWithAKey() throws IOException {
        s3.encryption = "aws:kms";
        s3.kmsKeyId = "alias/gq";

        Request put = upload();

        assertThat(put.header("x-amz-server-side-encryption")).isEqualTo("aws:kms");
        assertThat(put.header("x-amz-server-side-encryption-aws-kms-key-id")).isEqualTo("alias/gq");
    }

    @ParameterizedTest
    @CsvSource({"sha1, '', '', <checksum>: sha1", "'', kms, '', <encryption>: kms", "'', AES256, k, <kms-key-id> needs"
    })
    void shouldRejectAnInvalidOption(String checksum, String encryption, String key, String message) {
        s3.checksum = checksum;
        s3.encryption = encryption;
        s3.kmsKeyId = key;

        assertThatThrownBy(s3::open).isInstanceOf(StoreSettingsException.class).hasMessageContaining(message);
    }

    /** The proxy rejects the tunnel, so the endpoint's host name is never resolved. */
    @Test
    void shouldAskTheHttpsProxyForATunnel() throws Exception {
        List<Request> tunnels = new CopyOnWriteArrayList<>();
        try (LoopbackServer proxy = new LoopbackServer(ServerSocketFactory.getDefault(), request -> {
            tunnels.add(request);
            return Response.of(403, "");
        })) {
            s3.endpoint = "https://store.invalid";
            s3.attempts = 1;
            s3.environment.put("HTTPS_PROXY", "http://127.0.0.1:" + proxy.port());

            assertThatIOException().isThrownBy(() -> s3.open().get("a"));
        }

        assertThat(tunnels).extracting(Request::method).containsOnly("CONNECT");
        assertThat(s3.requests()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "corp.invalid, true",
        "s3.corp.invalid, true",
        "a.b-c.invalid, true",
        "127.0.0.1, true",
        "mycorp.invalid, false",
        "corpxinvalid, false"
    })
    void shouldExemptTheDomainsInNoProxy(String host, boolean direct) {
        ProxyConfiguration proxy = proxy(
                        "https://store.invalid",
                        Map.of("https_proxy", "ann:a%3Ab@proxy.invalid:3128", "NO_PROXY", "Corp.invalid, .b-c.invalid"))
                .orElseThrow();

        assertThat(proxy.nonProxyHosts().stream().anyMatch(host::matches)).isEqualTo(direct);
        assertThat(List.of(proxy.host(), proxy.username(), proxy.password()))
                .containsExactly("proxy.invalid", "ann", "a:b");
    }

    @ParameterizedTest
    @CsvSource({
        "https://10.96.0.7:9000, 10.96.0.0/12, true",
        "https://10.112.0.7:9000, 10.96.0.0/12, false",
        "https://minio.invalid:9000, minio.invalid:9000, true",
        "https://minio.invalid:9000, minio.invalid:443, false"
    })
    void shouldExemptAnEndpointByItsNetworkOrPort(URI endpoint, String exceptions, boolean direct) {
        ProxyConfiguration proxy = proxy(
                        endpoint.toString(), Map.of("HTTPS_PROXY", "proxy.invalid", "NO_PROXY", exceptions))
                .orElseThrow();

        assertThat(proxy.nonProxyHosts().stream().anyMatch(endpoint.getHost()::matches))
                .isEqualTo(direct);
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://proxy.invalid:1080", "a proxy"})
    void shouldIgnoreAnUnusableProxy(String url) {
        assertThat(proxy("https://store.invalid", Map.of("HTTPS_PROXY", url))).isEmpty();
    }

    private static Optional<ProxyConfiguration> proxy(String endpoint, Map<String, String> environment) {
        S3Options options = new S3Options(endpoint, "", "", "", "", false, "", "", "");
        S3Caller caller = new S3Caller("test", option -> option, 1, Duration.ofSeconds(1), Duration.ofSeconds(1));
        return S3Settings.of(options, "bucket", caller, environment).proxy();
    }
}
