package io.gq.core.security;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserClaimsTest {

    @ParameterizedTest
    @CsvSource({
        "https://login.microsoftonline.com/directory/v2.0, oid",
        "https://sts.windows.net/directory/, oid",
        "https://acme.okta.com/oauth2/default, custom claim",
        "https://login.example.com/oauth2/aus1234567890abcdefg, custom claim"
    })
    void shouldWarnUntilAnotherClaimNamesTheUser(String url, String remedy) {
        Issuer issuer = Issuer.of("corp", url, "gq");

        assertThat(UserClaims.warning(issuer).orElseThrow()).contains(remedy);
        assertThat(UserClaims.warning(issuer.withClaims("/oid", ""))).isEmpty();
    }

    @Test
    void shouldNotWarnAboutOtherProviders() {
        assertThat(UserClaims.warning(Issuer.of("corp", "https://login.example.com/realms/okta.com", "gq")))
                .isEmpty();
    }
}
