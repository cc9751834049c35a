package io.gq.broker.security.oidc;

import io.gq.core.security.Issuer;
import java.time.Instant;
import java.util.List;

/**
 * What a verified JWT proves.
 *
 * @param issuer as it was when the token was verified
 * @param key the thumbprint of the key that signed the token
 * @param user qualified with the issuer's alias, like the roles
 * @param roles sorted
 */
public record JwtIdentity(Issuer issuer, String key, String user, List<String> roles, Instant expiry) {

    /** The expiry, with the issuer's allowance for clock skew. */
    public Instant acceptedUntil() {
        return expiry.plus(issuer.clockSkew());
    }
}
