package io.gq.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SignInConfigTest {

    private static final String ISSUER = "https://login.test";
    private static final String REDIRECT = "https://gq.test/brokers/1/api/v1/session/oidc/callback";

    private static SignInConfig config(String issuer, String client, String redirect, String scope) {
        return new SignInConfig(issuer, client, Optional.empty(), redirect, List.of(scope));
    }

    @Test
    void shouldBeCompleteOrAbsent() {
        assertThat(config("", "", "", "openid").enabled()).isFalse();
        assertThat(config(ISSUER, "console", REDIRECT, "openid").enabled()).isTrue();
        assertThatThrownBy(() -> config("", "console", "", "openid"))
                .hasMessageContainingAll("console.issuer_url", "console.redirect_url");
    }

    @Test
    void shouldNameTheSettingThatCannotWork() {
        assertThatThrownBy(() -> config("corp", "console", REDIRECT, "openid")).hasMessageContaining("issuer_url");
        assertThatThrownBy(() -> config(ISSUER, "", REDIRECT, "openid")).hasMessageContaining("client_id");
        assertThatThrownBy(() -> config(ISSUER, "console", REDIRECT, "openid groups"))
                .hasMessageContaining("scopes");
        for (String redirect : List.of(
                "https://gq.test/console/", REDIRECT.replace("https", "http"), REDIRECT.replace("/brokers", "?a="))) {
            assertThatThrownBy(() -> config(ISSUER, "console", redirect, "openid"))
                    .hasMessageContaining("redirect_url");
        }
    }
}
