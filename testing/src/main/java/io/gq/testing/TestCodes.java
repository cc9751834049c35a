package io.gq.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.security.ScramMechanism;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/** The authorization codes of a {@link TestProvider}. Each works once, for its client, redirect URL and PKCE challenge. Thread-safe. */
final class TestCodes {

    private record Grant(Map<String, String> request, String idToken) {}

    private final Map<String, Grant> grants = new ConcurrentHashMap<>();

    static Map<String, String> parameters(String form) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : form.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        return parameters;
    }

    static Map<String, String> parameters(URI request) {
        return parameters(request.getRawQuery());
    }

    String issue(Map<String, String> request, String idToken) {
        String code = UUID.randomUUID().toString();
        grants.put(code, new Grant(request, idToken));
        return code;
    }

    /** Returns the ID token. */
    Optional<String> redeem(String client, Map<String, String> form) {
        byte[] hash = ScramMechanism.SCRAM_SHA_256.hash(
                form.getOrDefault("code_verifier", "").getBytes(UTF_8));
        Map<String, String> expected = Map.of(
                "client_id",
                client,
                "redirect_uri",
                form.getOrDefault("redirect_uri", ""),
                "code_challenge_method",
                "S256",
                "code_challenge",
                Base64.getUrlEncoder().withoutPadding().encodeToString(hash));
        return Optional.ofNullable(grants.remove(form.getOrDefault("code", "")))
                .filter(grant -> grant.request().entrySet().containsAll(expected.entrySet()))
                .map(Grant::idToken);
    }
}
