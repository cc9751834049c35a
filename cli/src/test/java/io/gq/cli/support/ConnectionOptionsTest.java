package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ConnectionOptionsTest {

    private static final String TOKEN = "gq_01_ab";

    @TempDir
    Path home;

    private String password = "";

    @BeforeEach
    void saveProfiles() throws IOException {
        password = Files.writeString(home.resolve("password"), "\uFEFFopen sesame\r\n")
                .toString();
        Profile prod = new Profile(
                "prod",
                Map.of(
                        ConnectionSetting.BOOTSTRAP,
                        "127.0.0.1:14101",
                        ConnectionSetting.TLS_CA,
                        "system",
                        ConnectionSetting.LOGIN_USER,
                        "ops",
                        ConnectionSetting.LOGIN_PASSWORD_FILE,
                        password));
        Profile test = new Profile("test", Map.of(ConnectionSetting.BOOTSTRAP, "127.0.0.1:14102"));
        var unused = ProfileFile.of(Map.of("HOME", home.toString()))
                .update(none -> none.with(prod).with(test).using("prod"));
    }

    private Connection resolve(Map<String, String> variables, String... options) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("HOME", home.toString());
        return CommandLine.populateCommand(new ConnectionOptions(), options).resolve(environment);
    }

    @Test
    void shouldPreferTheOptionToTheVariableAndThatToTheCurrentProfile() {
        assertThat(resolve(Map.of())).hasToString("profile prod (127.0.0.1:14101)");
        assertThat(resolve(Map.of()).credentials()).contains(Credentials.password("ops", "open sesame"));
        assertThat(resolve(Map.of("GQ_PROFILE", "test")).profile()).isEqualTo("test");
        assertThat(resolve(Map.of("GQ_PROFILE", "test"), "--profile", "prod").profile())
                .isEqualTo("prod");
        assertThat(resolve(Map.of("GQ_PROFILES_FILE", "/dev/null")).toString()).startsWith("127.0.0.1:9092,");
    }

    @Test
    void shouldUseNothingOfAProfileForAnotherCluster() {
        Map<ConnectionSetting, String> other = Map.of(ConnectionSetting.BOOTSTRAP, "127.0.0.1:14103");

        assertThat(List.of(
                        resolve(Map.of(), "--bootstrap", "127.0.0.1:14103"),
                        resolve(Map.of("GQ_PROFILE", "prod"), "--bootstrap", "127.0.0.1:14103"),
                        resolve(Map.of("GQ_PROFILE", "prod", "GQ_BOOTSTRAP", "127.0.0.1:14103"))))
                .containsOnly(new Connection("", other, ""));
        assertThatThrownBy(() -> resolve(Map.of(), "--profile", "prod", "--bootstrap", "127.0.0.1:14103"))
                .hasMessageContaining("only one");
    }

    @Test
    void shouldNotFallBackToAProfileIfTheAddressesAreEmpty() {
        assertThatThrownBy(() -> resolve(Map.of("GQ_BOOTSTRAP", "")).client())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> resolve(Map.of(), "--bootstrap", "").client())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> resolve(Map.of(), "--profile", ""))
                .hasMessageContaining("The profiles are: prod, test.");
    }

    @Test
    void shouldIgnoreTheVariablesOfAnotherClusterWithTheProfileOption() {
        Connection connection =
                resolve(Map.of("GQ_BOOTSTRAP", "127.0.0.1:14103", "GQ_TOKEN", TOKEN), "--profile", "test");

        assertThat(connection).hasToString("profile test (127.0.0.1:14102)");
        assertThat(connection.credentials()).isEmpty();
    }

    @Test
    void shouldReplaceTheLoginOfAProfileAsAWhole() {
        assertThat(resolve(Map.of("GQ_TOKEN", TOKEN)).credentials()).contains(Credentials.token(TOKEN));
        assertThatThrownBy(() -> resolve(Map.of(), "--login-user", "bob").credentials())
                .hasMessageContaining("--login-password-file");
    }

    @Test
    void shouldPreferOptionsToTheTokenAndTheTokenToTheUser() {
        Map<String, String> both = Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", password, "GQ_TOKEN", TOKEN + "\n");

        assertThat(resolve(Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", password))
                        .credentials())
                .contains(Credentials.password("ann", "open sesame"));
        assertThat(resolve(both).credentials()).contains(Credentials.token(TOKEN));
        assertThat(resolve(both, "--login-user", "bob").credentials())
                .contains(Credentials.password("bob", "open sesame"));
    }

    @Test
    void shouldPreferTheTokenToATokenFileAndThatToTheUser(@TempDir Path tokens) throws IOException {
        Path file = Files.writeString(tokens.resolve("token"), TOKEN);
        Map<String, String> both =
                Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", password, "GQ_TOKEN_FILE", file.toString());

        assertThat(resolve(both).credentials()).contains(Credentials.tokenFile(file));
        assertThat(resolve(both, "--login-user", "bob").credentials())
                .contains(Credentials.password("bob", "open sesame"));
        assertThat(resolve(Map.of("GQ_TOKEN", TOKEN, "GQ_TOKEN_FILE", "missing"))
                        .credentials())
                .contains(Credentials.token(TOKEN));
    }

    @Test
    void shouldNameTheMistakeWithoutRepeatingASecret() {
        assertThatThrownBy(() -> resolve(Map.of("GQ_USER", "ann")).credentials())
                .hasMessageContaining("GQ_PASSWORD_FILE");
        assertThatThrownBy(() -> resolve(Map.of("GQ_USER", "ann", "GQ_PASSWORD_FILE", "sesame"))
                        .credentials())
                .hasMessageContaining("does not exist")
                .hasMessageNotContaining("sesame");
        assertThatThrownBy(() -> resolve(Map.of("GQ_TOKEN", "sesame")).credentials())
                .hasMessageContaining("gq_ID_SECRET")
                .hasMessageNotContaining("sesame");
    }
}
