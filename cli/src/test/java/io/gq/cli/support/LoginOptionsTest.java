package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoginOptionsTest {

    private static final String TOKEN = "gq_01_ab";

    private final LoginOptions options = new LoginOptions();

    @Test
    void shouldPreferOptionsToTheTokenAndTheTokenToTheUser(@TempDir Path dir) throws IOException {
        String file = Files.writeString(dir.resolve("password"), "\uFEFFopen sesame\r\n")
                .toString();
        Map<String, String> both = Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", file, "GQ_TOKEN", TOKEN + "\n");

        assertThat(options.credentials(Map.of())).isEmpty();
        assertThat(options.credentials(Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", file)))
                .contains(Credentials.password("ann", "open sesame"));
        assertThat(options.credentials(both)).contains(Credentials.token(TOKEN));
        options.user = "bob";
        assertThat(options.credentials(both)).contains(Credentials.password("bob", "open sesame"));
    }

    @Test
    void shouldNameTheMistakeWithoutRepeatingASecret() {
        assertThatThrownBy(() -> options.credentials(Map.of("GQ_USER", "ann")))
                .hasMessageContaining("GQ_PASSWORD_FILE");
        assertThatThrownBy(() -> options.credentials(Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", "sesame")))
                .hasMessageContaining("does not exist")
                .hasMessageNotContaining("sesame");
        assertThatThrownBy(() -> options.credentials(Map.of("GQ_TOKEN", "sesame")))
                .hasMessageContaining("gq_ID_SECRET")
                .hasMessageNotContaining("sesame");
    }
}
