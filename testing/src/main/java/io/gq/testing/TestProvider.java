package io.gq.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gq.core.security.Issuer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * An identity provider on loopback that signs whatever a test asks for, including what a real provider would not. It serves discovery, its
 * keys, and the client-credentials and code grants for any client whose secret is {@link #SECRET}. Thread-safe.
 */
public final class TestProvider implements AutoCloseable {

    public static final String AUDIENCE = "gq";
    public static final String SECRET = "client-secret";

    private final InstantSource clock;
    private final HttpServer server;
    private final List<ECKey> keys = new CopyOnWriteArrayList<>();
    private final AtomicInteger keyIds = new AtomicInteger();
    private final AtomicInteger issued = new AtomicInteger();
    private final TestCodes codes = new TestCodes();
    private volatile Duration lifetime = Duration.ofHours(1);
    private volatile List<String> groups = List.of();
    private volatile boolean down;

    public TestProvider(InstantSource clock) {
        this.clock = clock;
        rotate();
        try {
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext(
                "/.well-known/openid-configuration",
                exchange -> respond(
                        exchange,
                        200,
                        JSONObjectUtils.toJSONString(Map.of(
                                "issuer",
                                url(),
                                "jwks_uri",
                                url() + "/keys",
                                "token_endpoint",
                                tokenUrl(),
                                "authorization_endpoint",
                                url() + "/authorize"))));
        server.createContext("/keys", exchange -> respond(exchange, 200, publicKeys()));
        server.createContext("/token", this::grant);
        server.start();
    }

    public String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public String tokenUrl() {
        return url() + "/token";
    }

    /** Reads roles from the claim {@code groups}, and allows no clock skew. */
    public Issuer issuer(String alias) {
        return Issuer.of(alias, url(), AUDIENCE)
                .withClaims("/sub", "/groups")
                .withTimes(Issuer.LIFETIME_MAX_DEFAULT, Duration.ZERO);
    }

    public String publicKeys() {
        return new JWKSet(List.<JWK>copyOf(keys)).toString();
    }

    /** Publishes a new key, and signs with it from now on. */
    public void rotate() {
        try {
            keys.add(
                    0,
                    new ECKeyGenerator(Curve.P_256)
                            .keyID("key-" + keyIds.incrementAndGet())
                            .generate());
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
    }

    public void withdrawOldKeys() {
        keys.retainAll(List.of(keys.get(0)));
    }

    /** While it is down, every request gets the status 503. */
    public void setDown(boolean unavailable) {
        down = unavailable;
    }

    /** Applies to the tokens that are issued from now on, like {@link #setGroups}. */
    public void setLifetime(Duration next) {
        lifetime = next;
    }

    public void setGroups(String... next) {
        groups = List.of(next);
    }

    /** The number of tokens so far. */
    public int issued() {
        return issued.get();
    }

    public String token(String subject) {
        return token(subject, claims -> {});
    }

    /** @param edit changes the claims before they are signed */
    public String token(String subject, Consumer<Map<String, Object>> edit) {
        long now = clock.instant().getEpochSecond();
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                url(),
                "sub",
                subject,
                "aud",
                AUDIENCE,
                "iat",
                now,
                "exp",
                now + lifetime.toSeconds(),
                "groups",
                groups,
                "jti",
                "t" + issued.incrementAndGet()));
        edit.accept(claims);
        return sign(JSONObjectUtils.toJSONString(claims));
    }

    /**
     * Stands for a user who signs in at the page of an authorization request, and returns the parameters of the redirect.
     *
     * @param edit changes the claims of the ID token
     */
    public Map<String, String> approve(URI location, String subject, Consumer<Map<String, Object>> edit) {
        Map<String, String> request = TestCodes.parameters(location);
        String idToken = token(subject, claims -> {
            claims.put("aud", request.get("client_id"));
            claims.put("nonce", request.get("nonce"));
            edit.accept(claims);
        });
        return Map.of("code", codes.issue(request, idToken), "state", request.getOrDefault("state", ""));
    }

    public String sign(String payload) {
        ECKey key = keys.get(0);
        JWSObject token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(), new Payload(payload));
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new IllegalStateException(e);
        }
        return token.serialize();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void grant(HttpExchange exchange) throws IOException {
        Map<String, String> form =
                TestCodes.parameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        if (!exchange.getRequestHeaders().containsKey("Authorization")) {
            redeem(exchange, form.getOrDefault("client_id", ""), form);
            return;
        }
        String basic = exchange.getRequestHeaders().getFirst("Authorization").substring("Basic ".length());
        String[] login = new String(Base64.getDecoder().decode(basic), UTF_8).split(":", 2);
        if (down || !login[1].equals(SECRET)) {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
        } else if (form.containsKey("code")) {
            redeem(exchange, login[0], form);
        } else {
            respond(
                    exchange,
                    200,
                    JSONObjectUtils.toJSONString(Map.of(
                            "access_token",
                            token(login[0]),
                            "token_type",
                            "Bearer",
                            "expires_in",
                            lifetime.toSeconds())));
        }
    }

    private void redeem(HttpExchange exchange, String client, Map<String, String> form) throws IOException {
        Optional<String> idToken = codes.redeem(client, form);
        respond(
                exchange,
                idToken.isPresent() ? 200 : 400,
                JSONObjectUtils.toJSONString(
                        idToken.isPresent() ? Map.of("id_token", idToken.get()) : Map.of("error", "invalid_grant")));
    }

    private void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = (down ? "unavailable" : body).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(down ? 503 : status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
