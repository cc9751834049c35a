package io.gq.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class ClientCredentialsGrantTest {

    @Test
    void shouldNotRepeatASecretThatTheProviderQuotes() throws IOException {
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/token", exchange -> {
            String quoted =
                    "my secret, my+secret, " + exchange.getRequestHeaders().getFirst("Authorization");
            byte[] body =
                    ("{\"error\": \"invalid_client\", \"error_description\": \"" + quoted + "\"}").getBytes(UTF_8);
            try (exchange) {
                exchange.sendResponseHeaders(401, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        provider.start();
        try {
            String url = "http://127.0.0.1:" + provider.getAddress().getPort() + "/token";
            ClientCredentialsGrant grant =
                    ClientCredentialsGrant.of(url, "shop", "my secret").with("scope", "gq");

            assertThatExceptionOfType(GqException.class)
                    .isThrownBy(grant::get)
                    .withMessageEndingWith("invalid_client (..., ..., Basic ...)");
        } finally {
            provider.stop(0);
        }
    }
}
