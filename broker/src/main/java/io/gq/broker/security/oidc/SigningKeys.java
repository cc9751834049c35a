package io.gq.broker.security.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The keys of a JWK set that can verify RSA and ECDSA signatures. Immutable. */
public final class SigningKeys {

    static final SigningKeys NONE = new SigningKeys(List.of());

    private static final int RSA_BITS_MIN = 2048;

    static final String NONE_USABLE =
            "The JWK set has no EC key, and no RSA key of at least " + RSA_BITS_MIN + " bits.";

    /** Checked before a key is parsed, because an issuer's fixed keys are stored as given, including those that are skipped. */
    private static final Set<String> SECRET_PARAMETERS = Set.of("d", "p", "q", "dp", "dq", "qi", "oth", "k", "priv");

    /** A token without a key id is tried with each. */
    private static final int COUNT_MAX = 100;

    private record Key(JWK jwk, String thumbprint, JWSVerifier verifier) {

        String id() {
            return Objects.requireNonNullElse(jwk.getKeyID(), thumbprint);
        }

        boolean verifies(JWSObject signed) {
            try {
                return (jwk.getAlgorithm() == null
                                || jwk.getAlgorithm().equals(signed.getHeader().getAlgorithm()))
                        && verifier.verify(signed.getHeader(), signed.getSigningInput(), signed.getSignature());
            } catch (JOSEException e) {
                return false; // the algorithm needs another type of key
            }
        }
    }

    private final List<Key> keys;

    private SigningKeys(List<Key> keys) {
        this.keys = keys;
    }

    /** @throws BrokerException INVALID_REQUEST if the set is malformed, has a private or symmetric key, or has no usable key */
    public static SigningKeys parse(String jwkSet) {
        SigningKeys parsed = published(jwkSet);
        if (parsed.keys.isEmpty()) {
            throw unusable(NONE_USABLE);
        }
        return parsed;
    }

    /** As {@link #parse}, but accepts a set without usable keys, with which a provider withdraws its last one. */
    public static SigningKeys published(String jwkSet) {
        List<Map<?, ?>> all = members(jwkSet);
        if (all.stream().anyMatch(key -> SECRET_PARAMETERS.stream().anyMatch(name -> key.get(name) != null))) {
            throw unusable("The JWK set contains a private or symmetric key. Give only public keys.");
        }
        List<Key> usable = all.stream().flatMap(SigningKeys::usable).toList();
        if (usable.size() > COUNT_MAX) {
            throw unusable("signing keys in the JWK set: " + usable.size() + " (expected: <= " + COUNT_MAX + ")");
        }
        return new SigningKeys(usable);
    }

    private static List<Map<?, ?>> members(String jwkSet) {
        try {
            List<Map<?, ?>> members = new ArrayList<>();
            for (Object member :
                    Objects.requireNonNull(JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(jwkSet), "keys"))) {
                if (member instanceof Map<?, ?> key) {
                    members.add(key);
                }
            }
            return members;
        } catch (ParseException | RuntimeException e) {
            throw unusable("The keys are not a JWK set, which is a JSON object with an array named keys.");
        }
    }

    private static Stream<Key> usable(Map<?, ?> member) {
        Map<String, Object> parameters = new HashMap<>();
        member.forEach((name, value) -> parameters.put(String.valueOf(name), value));
        try {
            JWK jwk = JWK.parse(parameters);
            if (jwk.getKeyUse() != null && !jwk.getKeyUse().equals(KeyUse.SIGNATURE)) {
                return Stream.empty();
            }
            String thumbprint = jwk.computeThumbprint().toString();
            if (jwk instanceof RSAKey rsa
                    && rsa.getModulus().decodeToBigInteger().bitLength() >= RSA_BITS_MIN) {
                return Stream.of(new Key(jwk, thumbprint, new RSASSAVerifier(rsa)));
            }
            return jwk instanceof ECKey ec
                    ? Stream.of(new Key(jwk, thumbprint, new ECDSAVerifier(ec)))
                    : Stream.empty();
        } catch (ParseException | JOSEException | RuntimeException e) {
            return Stream.empty(); // one malformed or unsupported key must not make the others unusable
        }
    }

    private static BrokerException unusable(String message) {
        return new BrokerException(ErrorCode.INVALID_REQUEST, message);
    }

    /** Returns the thumbprint of the key that signed the token. The token's header can only select among these keys. */
    Optional<String> signer(SignedToken token) {
        return keys.stream()
                .filter(key -> token.keyId().isEmpty()
                        || key.jwk().getKeyID() == null
                        || key.id().equals(token.keyId()))
                .filter(key -> key.verifies(token.signed()))
                .map(Key::thumbprint)
                .findFirst();
    }

    boolean contains(String thumbprint) {
        return keys.stream().anyMatch(key -> key.thumbprint().equals(thumbprint));
    }

    public List<String> ids() {
        return keys.stream().map(Key::id).toList();
    }

    String toJson() {
        return new JWKSet(keys.stream().map(Key::jwk).toList()).toString();
    }
}
