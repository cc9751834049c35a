package io.gq.core.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ProviderProxyTest {

    private static final URI PROVIDER = URI.create("https://login.example.invalid/keys");

    @Test
    void shouldTunnelThroughTheProxyAndNameItInAFailure() throws Exception {
        try (ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            String address = "127.0.0.1:" + proxy.getLocalPort();
            ProviderHttp http = new ProviderHttp(
                    Optional.empty(), Duration.ofSeconds(30), Map.of("HTTPS_PROXY", "http://" + address));
            var response = CompletableFuture.supplyAsync(() -> http.sendAndWait(HttpRequest.newBuilder(PROVIDER)));

            proxy.setSoTimeout(30_000);
            try (Socket tunnel = proxy.accept()) {
                assertThat(new BufferedReader(new InputStreamReader(tunnel.getInputStream(), UTF_8)).readLine())
                        .isEqualTo("CONNECT login.example.invalid:443 HTTP/1.1");
                tunnel.getOutputStream().write("HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));

                assertThatThrownBy(response::join).hasMessageContainingAll("403", "through the proxy " + address);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    https://login.example.com      | ''                     | true
                    http://127.0.0.1:8080          | ''                     | false
                    https://localhost              | ''                     | false
                    https://login.example.com      | *                      | false
                    https://login.example.com      | other.org, Example.com | false
                    https://login.example.com      | .example.com           | false
                    https://login.example.com      | *.example.com          | false
                    https://login.example.com      | ample.com,10.0.0.0/8   | true
                    https://login.example.com      | example.com:443        | false
                    https://login.example.com:8443 | example.com:443        | true
                    https://10.96.0.1              | 10.96.0.1              | false
                    https://10.96.0.1              | 10.96.0.0/12           | false
                    https://10.112.0.1             | 10.96.0.0/12,fd00::/8  | true
                    https://[fd00::1]              | fd00::/8               | false
                    """)
    void shouldBypassTheProxyOnlyForLoopbackAndExceptions(URI url, String exceptions, boolean proxied) {
        ProviderProxy proxy = new ProviderProxy(Map.of("https_proxy", "proxy:3128", "no_proxy", exceptions));

        assertThat(proxy.remark(url)).isEqualTo(proxied ? " (through the proxy proxy:3128)" : "");
    }

    @Test
    void shouldPreferTheProxyOfTheJvm() {
        System.setProperty("https.proxyHost", "jvm");
        try {
            assertThat(new ProviderProxy(Map.of("HTTPS_PROXY", "proxy:3128")).remark(PROVIDER))
                    .contains("jvm:443");
        } finally {
            System.clearProperty("https.proxyHost");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://proxy:1080", "http://ann:hunter2@proxy:3128", "http://proxy:99999", "a proxy"})
    void shouldIgnoreAnUnusableProxyWithoutShowingIt(String url) {
        ProviderProxy proxy = new ProviderProxy(Map.of("HTTPS_PROXY", url));

        assertThat(proxy.select(PROVIDER)).containsExactly(Proxy.NO_PROXY);
        assertThat(proxy.remark(PROVIDER)).contains("http://HOST:PORT").doesNotContain("hunter2");
    }
}
