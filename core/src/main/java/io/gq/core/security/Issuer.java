package io.gq.core.security;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An identity provider whose JWTs the cluster accepts. The constructor throws INVALID_REQUEST for an invalid one.
 *
 * @param alias its users are named {@code ALIAS:SUBJECT}, and their roles {@code ALIAS:GROUP}
 * @param url must equal the claim {@code iss}, and locates the discovery document
 * @param audiences the claim {@code aud} must contain one of them
 * @param userClaim a JSON pointer
 * @param rolesClaim a JSON pointer, or empty if its users have no roles
 * @param requiredClaims the value that the claim at each JSON pointer must have, or contain if it is an array
 * @param keysUrl replaces discovery; otherwise empty
 * @param keys a JWK set of public keys that replaces discovery; otherwise empty
 * @param lifetimeMax a token that expires later than this from now is rejected
 * @param clockSkew how long a token is accepted after its expiry and before its start
 */
public record Issuer(
        String alias,
        String url,
        List<String> audiences,
        String userClaim,
        String rolesClaim,
        Map<String, String> requiredClaims,
        String keysUrl,
        String keys,
        Duration lifetimeMax,
        Duration clockSkew) {

    public static final String USER_CLAIM_DEFAULT = "/sub";
    public static final Duration LIFETIME_MAX_DEFAULT = Duration.ofHours(24);
    public static final Duration CLOCK_SKEW_DEFAULT = Duration.ofSeconds(60);

    private static final char SEPARATOR = ':';
    /** The excluded words would be read as the type of a principal. */
    private static final Pattern ALIAS = Pattern.compile("(?!(?i:user|role|broker)$)[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    private static final int TEXT_MAX = 1024;
    private static final int ITEMS_MAX = 32;
    private static final int KEYS_LENGTH_MAX = 32 << 10;

    public Issuer {
        checkAlias(alias);
        SecurityNames.checkText("url", url, 1, TEXT_MAX);
        audiences = audiences.stream().distinct().toList();
        checkCount("audiences", audiences.size(), 1);
        audiences.forEach(audience -> SecurityNames.checkText("audience", audience, 1, TEXT_MAX));
        checkPointer("user claim", userClaim);
        if (!rolesClaim.isEmpty()) {
            checkPointer("roles claim", rolesClaim);
        }
        requiredClaims = Collections.unmodifiableMap(new TreeMap<>(requiredClaims));
        checkCount("required claims", requiredClaims.size(), 0);
        requiredClaims.forEach((claim, value) -> {
            checkPointer("required claim", claim);
            SecurityNames.checkText("value of " + claim, value, 1, TEXT_MAX);
        });
        checkKeySource(url, keysUrl, keys);
        checkRange("maximum lifetime", lifetimeMax, Duration.ofSeconds(1), Duration.ofDays(366), "1s to 366d");
        checkRange("clock skew", clockSkew, Duration.ZERO, Duration.ofMinutes(10), "0 to 10m");
    }

    /** An issuer with default settings, whose keys are found by discovery. */
    public static Issuer of(String alias, String url, String... audiences) {
        return new Issuer(
                alias,
                url,
                List.of(audiences),
                USER_CLAIM_DEFAULT,
                "",
                Map.of(),
                "",
                "",
                LIFETIME_MAX_DEFAULT,
                CLOCK_SKEW_DEFAULT);
    }

    /** Returns a copy that reads the user and the roles from these claims. */
    public Issuer withClaims(String user, String roles) {
        return new Issuer(alias, url, audiences, user, roles, requiredClaims, keysUrl, keys, lifetimeMax, clockSkew);
    }

    public Issuer withRequiredClaims(Map<String, String> claims) {
        return new Issuer(alias, url, audiences, userClaim, rolesClaim, claims, keysUrl, keys, lifetimeMax, clockSkew);
    }

    public Issuer withKeysUrl(String location) {
        return new Issuer(
                alias, url, audiences, userClaim, rolesClaim, requiredClaims, location, "", lifetimeMax, clockSkew);
    }

    public Issuer withKeys(String jwkSet) {
        return new Issuer(
                alias, url, audiences, userClaim, rolesClaim, requiredClaims, "", jwkSet, lifetimeMax, clockSkew);
    }

    public Issuer withTimes(Duration lifetime, Duration skew) {
        return new Issuer(alias, url, audiences, userClaim, rolesClaim, requiredClaims, keysUrl, keys, lifetime, skew);
    }

    /** The name in the cluster of one of the provider's users or groups. */
    public String qualify(String name) {
        return alias + SEPARATOR + name;
    }

    /** Whether the ACL is for one of this issuer's users or roles. */
    public boolean owns(Acl acl) {
        return acl.principal().startsWith(Acl.USER + qualify(""))
                || acl.principal().startsWith(Acl.ROLE + qualify(""));
    }

    /** Whether the quota is for one of this issuer's users. */
    public boolean owns(QuotaEntity entity) {
        return entity.user() != null && entity.user().startsWith(qualify(""));
    }

    /** The alias in a qualified name. Local users and roles have none. */
    public static Optional<String> aliasOf(String name) {
        int end = name.indexOf(SEPARATOR);
        return end < 0 ? Optional.empty() : Optional.of(name.substring(0, end));
    }

    /** Returns the alias, or throws INVALID_REQUEST. */
    public static String checkAlias(String alias) {
        if (!ALIAS.matcher(alias).matches()) {
            throw SecurityNames.invalid(
                    "alias",
                    alias,
                    "1 to 64 characters of [A-Za-z0-9._-] that start with a letter or digit, and not user, role or broker");
        }
        return alias;
    }

    /** Without discovery, the URL is only a name. */
    private static void checkKeySource(String url, String keysUrl, String keys) {
        if (keys.length() > KEYS_LENGTH_MAX) {
            throw SecurityNames.invalid("length of the keys", Integer.toString(keys.length()), "<= " + KEYS_LENGTH_MAX);
        }
        if (!keysUrl.isEmpty() && !keys.isEmpty()) {
            throw SecurityNames.invalid("keys URL", keysUrl, "none, because the issuer has fixed keys");
        }
        if (!keysUrl.isEmpty()) {
            SecurityNames.checkText("keys URL", keysUrl, 1, TEXT_MAX);
            ProviderUrls.check("keys URL", keysUrl);
        } else if (keys.isEmpty()
                && (ProviderUrls.check("url", url).getRawQuery() != null || url.contains("/.well-known/"))) {
            throw SecurityNames.invalid("url", url, "the value of the claim iss, without a query or /.well-known/");
        }
    }

    private static void checkPointer(String what, String pointer) {
        SecurityNames.checkText(what, pointer, 1, TEXT_MAX);
        if (!pointer.startsWith("/")) {
            throw SecurityNames.invalid(what, pointer, "a JSON pointer, such as /groups or /realm_access/roles");
        }
    }

    private static void checkCount(String what, int count, int min) {
        if (count < min || count > ITEMS_MAX) {
            throw SecurityNames.invalid("number of " + what, Integer.toString(count), min + " to " + ITEMS_MAX);
        }
    }

    private static void checkRange(String what, Duration value, Duration min, Duration max, String expected) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw SecurityNames.invalid(what, value.toSeconds() + "s", expected);
        }
    }
}
