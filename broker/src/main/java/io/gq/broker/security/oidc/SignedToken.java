package io.gq.broker.security.oidc;

import static io.gq.broker.security.oidc.TokenRejectedException.invalid;
import static io.gq.broker.security.oidc.TokenRejectedException.quote;

import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import io.gq.core.security.JwtText;
import java.text.ParseException;

/** A parsed JWT whose signature has not been verified. */
record SignedToken(JWSObject signed, Claims claims) {

    /** @throws TokenRejectedException unless the token has an RSA or ECDSA signature */
    static SignedToken parse(String text) {
        if (text.length() > JwtText.LENGTH_MAX) {
            throw invalid("length of the token: " + text.length() + " (expected: <= " + JwtText.LENGTH_MAX + ")");
        }
        if (!JwtText.matches(text)) {
            throw invalid("the token is not a signed JWT; opaque and encrypted tokens are not supported");
        }
        JOSEObject parsed;
        try {
            parsed = JOSEObject.parse(text);
        } catch (ParseException | RuntimeException e) {
            // The library's message may quote the token.
            throw invalid("the token's header or signature is malformed");
        }
        if (parsed instanceof JWSObject signed
                && (JWSAlgorithm.Family.RSA.contains(signed.getHeader().getAlgorithm())
                        || JWSAlgorithm.Family.EC.contains(signed.getHeader().getAlgorithm()))) {
            return new SignedToken(signed, Claims.parse(signed.getPayload().toBytes()));
        }
        throw invalid("algorithm: " + quote(parsed.getHeader().getAlgorithm())
                + " (expected: RSA or ECDSA, such as RS256 or ES256)");
    }

    /** Empty if the header names no key. */
    String keyId() {
        String id = signed.getHeader().getKeyID();
        return id == null ? "" : id;
    }
}
