package io.gq.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqException;
import io.gq.core.security.ScramMechanism;
import org.junit.jupiter.api.Test;

class ScramClientTest {

    private static final String NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String COMBINED = NONCE + "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = ",s=W22ZaJ0SNY7soEsUEjb6gQ==";

    private final ScramClient client = new ScramClient(ScramMechanism.SCRAM_SHA_256, "user", NONCE);

    @Test
    void shouldFollowTheExampleOfRfc7677() {
        assertThat(client.first()).isEqualTo("n,,n=user,r=" + NONCE);
        assertThat(client.last(
                        client.challenged("r=" + COMBINED + SALT + ",i=4096").apply("pencil")))
                .isEqualTo("c=biws,r=" + COMBINED + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=");
        client.verify("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assertThatThrownBy(() -> client.verify("v=AAAA")).hasMessageContaining("could not prove");
    }

    @Test
    void shouldRejectAWeakOrReplayedChallenge() {
        assertThatThrownBy(() -> client.challenged("r=" + COMBINED + SALT + ",i=1"))
                .isInstanceOf(GqException.class);
        assertThatThrownBy(() -> client.challenged("r=other" + SALT + ",i=4096"))
                .isInstanceOf(GqException.class);
    }
}
