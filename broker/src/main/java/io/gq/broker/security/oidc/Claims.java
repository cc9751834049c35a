package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.invalid;
import static io.gq.broker.security.oidc.TokenRejectedException.quote;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gq.core.security.Issuer;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The claims of a JWT, and an issuer's rules for them. Each method throws {@link TokenRejectedException} for a claim that breaks one. */
record Claims(JsonNode json) {

    private static final int ROLES_MAX = 200;
    /** Including the alias. A quota's user can be no longer. */
    private static final int NAME_MAX = 255;

    /** Two readers of a token must never see different claims. */
    private static final JsonMapper STRICT = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    static Claims parse(byte[] payload) {
        try {
            return new Claims(STRICT.readTree(payload));
        } catch (IOException e) {
            throw invalid("the claims are not valid JSON, or repeat a name");
        }
    }

    /** Empty if the claim is missing. */
    String issuer() {
        return json.path("iss").isTextual() ? json.path("iss").asText() : "";
    }

    /** Applies every rule except that the token has not expired, which the caller checks at each use. */
    JwtIdentity identify(Issuer issuer, String key, List<String> audiences, Instant now) {
        if (!isFor(audiences)) {
            throw unexpected("aud", json.path("aud"), "one of " + audiences);
        }
        Instant expiry = time("exp");
        Instant latestNow = now.plus(issuer.clockSkew());
        if (expiry.isAfter(latestNow.plus(issuer.lifetimeMax()))) {
            throw invalid("the token expires at " + expiry + ", later than the issuer's maximum lifetime of "
                    + issuer.lifetimeMax().toSeconds() + " s allows");
        }
        if (json.has("nbf") && time("nbf").isAfter(latestNow)) {
            throw invalid("the token is not valid before " + time("nbf") + ", and the broker's time is " + now);
        }
        issuer.requiredClaims().forEach((pointer, required) -> {
            JsonNode claim = json.at(pointer);
            if (values(claim)
                    .noneMatch(value -> value.isValueNode()
                            && !value.isNull()
                            && value.asText().equals(required))) {
                throw unexpected(pointer, claim, required);
            }
        });
        String user = name(issuer, issuer.userClaim(), json.at(issuer.userClaim()));
        return new JwtIdentity(issuer, key, user, roles(issuer), expiry);
    }

    /** The rules that an ID token must meet besides those of its issuer. */
    void checkSignIn(ConsoleClient client, String nonce) {
        if (!issuer().equals(client.issuerUrl())) {
            throw unexpected("iss", json.path("iss"), client.issuerUrl());
        }
        if (!isRequestedBy(client)) {
            throw unexpected("azp", json.path("azp"), client.id());
        }
        if (!json.path("nonce").asText().equals(nonce)) {
            throw invalid("the claim nonce is missing, or belongs to another sign-in");
        }
    }

    /** Whether this is an ID token for the console of this broker, or from a sign-in at any broker. */
    boolean isConsoleIdToken(Optional<ConsoleClient> console) {
        return json.path("nonce").asText().startsWith(PendingSignIns.NONCE_PREFIX)
                || console.filter(client -> issuer().equals(client.issuerUrl())
                                && isFor(List.of(client.id()))
                                && isRequestedBy(client))
                        .isPresent();
    }

    private boolean isRequestedBy(ConsoleClient client) {
        return !json.has("azp") || json.path("azp").asText().equals(client.id());
    }

    private boolean isFor(List<String> audiences) {
        return values(json.path("aud"))
                .anyMatch(audience -> audience.isTextual() && audiences.contains(audience.asText()));
    }

    /** An incomplete list is rejected, because an omitted role may have a denial. */
    private List<String> roles(Issuer issuer) {
        String pointer = issuer.rolesClaim();
        if (pointer.isEmpty()) {
            return List.of();
        }
        JsonNode claim = json.at(pointer);
        if (claim.isMissingNode() || claim.isNull()) {
            if (json.path("_claim_names").has(JsonPointer.compile(pointer).getMatchingProperty())
                    || (pointer.equals("/groups") && json.path("hasgroups").asBoolean())) {
                throw invalid("the provider omitted the claim " + pointer + ", because the user has too many groups");
            }
            return List.of();
        }
        List<String> roles = elements(pointer, claim)
                .map(role -> name(issuer, pointer, role))
                .distinct()
                .sorted()
                .toList();
        if (roles.size() > ROLES_MAX) {
            throw invalid("roles in the claim " + pointer + ": " + roles.size() + " (expected: <= " + ROLES_MAX + ")");
        }
        return roles;
    }

    /** OAuth lists scopes in one string, separated by spaces. Any other string is one role, which may contain spaces. */
    private static Stream<JsonNode> elements(String pointer, JsonNode claim) {
        if (claim.isTextual() && (claim.asText().isEmpty() || pointer.equals("/scope") || pointer.equals("/scp"))) {
            return Arrays.stream(claim.asText().split(" ", -1))
                    .filter(scope -> !scope.isEmpty())
                    .map(STRICT.getNodeFactory()::textNode);
        }
        return values(claim);
    }

    private static String name(Issuer issuer, String pointer, JsonNode claim) {
        String name = issuer.qualify(claim.asText());
        // A lone surrogate would become a question mark in a forwarded call, and thus another name.
        if (!claim.isTextual()
                || claim.asText().isEmpty()
                || name.length() > NAME_MAX
                || name.codePoints()
                        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw unexpected(
                    pointer,
                    claim,
                    "a string of 1 to " + (NAME_MAX - issuer.qualify("").length())
                            + " characters, without control characters");
        }
        return name;
    }

    private Instant time(String name) {
        JsonNode claim = json.path(name);
        if (!claim.isNumber()) {
            throw unexpected(name, claim, "seconds since 1970");
        }
        return Instant.ofEpochMilli((long) (claim.asDouble() * 1000));
    }

    private static Stream<JsonNode> values(JsonNode claim) {
        if (!claim.isArray()) {
            return Stream.of(claim);
        }
        List<JsonNode> elements = new ArrayList<>();
        claim.forEach(elements::add);
        return elements.stream();
    }

    private static TokenRejectedException unexpected(String name, JsonNode claim, String expected) {
        return invalid("claim " + name + ": " + (claim.isMissingNode() ? "missing" : quote(claim)) + " (expected: "
                + expected + ")");
    }
}
