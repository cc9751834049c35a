package io.gq.broker.security.oidc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SigningKeysTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'kty':'EC','use':'enc','crv':'BP-256','x':'AQ','y':'Ag'}",
                "{'kty':'EC','crv':'P-256','x':'AQ','y':'Ag'}",
                "{'kty':'RSA','x5c':['AQ==']}",
                "{'kty':'RSA','use':'sig','key_ops':['encrypt'],'n':'AQ','e':'AQAB'}",
                "{'kty':'RSA','kid':7,'n':'AQ','e':'AQAB'}",
                "{'kty':'OKP','crv':'other','x':'AQ'}",
                "{'kty':'other'}",
                "{}",
                "null",
                "'text'"
            })
    void shouldSkipAKeyThatItCannotParse(String other) throws JOSEException {
        assertThat(SigningKeys.parse(set(other, usable(), other)).ids()).containsExactly("usable");
        assertThat(SigningKeys.published(set(other)).ids()).isEmpty();
        assertThatThrownBy(() -> SigningKeys.parse(set(other))).hasMessage(SigningKeys.NONE_USABLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'kty':'oct','k':'AQ'}",
                "{'kty':'EC','crv':'BP-256','x':'AQ','y':'Ag','d':'Aw'}",
                "{'kty':'RSA','p':'AQ'}"
            })
    void shouldRejectASecretEvenInAKeyThatItCannotParse(String secret) throws JOSEException {
        String set = set(usable(), secret);

        assertThatThrownBy(() -> SigningKeys.parse(set)).hasMessageContaining("private or symmetric");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{}", "{\"keys\":null}", "{\"keys\":{}}", "{\"keys\":["})
    void shouldNotTakeAnotherDocumentForAnEmptySet(String document) {
        assertThatThrownBy(() -> SigningKeys.published(document)).hasMessageContaining("not a JWK set");
    }

    private static String usable() throws JOSEException {
        return new ECKeyGenerator(Curve.P_256)
                .keyID("usable")
                .generate()
                .toPublicJWK()
                .toJSONString();
    }

    private static String set(String... keys) {
        return ("{'keys':[" + String.join(",", keys) + "]}").replace('\'', '"');
    }
}
