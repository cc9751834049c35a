package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.fake.FakeCluster;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProfileCommandTest {

    private final AdminRuns admin = new AdminRuns();

    @TempDir
    Path home;

    @BeforeEach
    void setHome() {
        admin.environment.put("HOME", home.toString());
    }

    private Path file() {
        return home.resolve(".config/gq/profiles.json");
    }

    @Test
    void shouldConnectToTheSelectedCluster() {
        try (FakeCluster one = FakeCluster.start(1);
                FakeCluster two = FakeCluster.start(1)) {
            assertThat(admin.run("profile create one --use --bootstrap", one.bootstrap()))
                    .startsWith("exit 0");
            assertThat(admin.run("profile create two --bootstrap", two.bootstrap()))
                    .startsWith("exit 0");
            admin.run("create-topic first --partitions 1 --replicas 1");
            admin.run("--profile two create-topic second --partitions 1 --replicas 1");

            assertThat(admin.run("list-topics")).contains("first").doesNotContain("second");
            admin.run("profile use two");
            assertThat(admin.run("list-topics")).contains("second").doesNotContain("first");
            assertThat(admin.run("profile list")).containsPattern("one +no ").containsPattern("two +yes ");
            admin.run("profile delete two");
            assertThat(admin.run("profile show")).startsWith("exit 2").contains("No profile is current");
        }
    }

    @Test
    void shouldStorePathsInAPrivateFile() throws IOException {
        Path password = Files.writeString(home.resolve("my \"pass\" ü"), "open sesame\n");
        Path token = Files.writeString(home.resolve("token"), "gq_01_ab\n");
        admin.environment.putAll(Map.of("GQ_BOOTSTRAP", "127.0.0.1:14101", "GQ_USER", "ops"));

        assertThat(admin.run(
                        "profile create prod --login-password-file",
                        Path.of("").toAbsolutePath().relativize(password)))
                .startsWith("exit 0");

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file())))
                .isEqualTo("rw-------");
        assertThat(Files.readString(file()))
                .contains("\"ops\"", "\"login_password_file\" : \"/")
                .doesNotContain("sesame");
        assertThat(admin.run("profile alter prod -o json --login-token-file", token))
                .contains("\"login_user\":null", token.toString());
        assertThat(admin.run("profile alter prod -o json --unset login_token_file"))
                .contains("\"login_token_file\":null");
        assertThat(admin.run("profile use prod")).contains("warning: GQ_BOOTSTRAP is set");
    }

    @ParameterizedTest
    @ValueSource(strings = {"show", "show prod", "list", "use prod", "alter prod --bootstrap 127.0.0.1:14103"})
    void shouldNameTheVariablesThatOverrideTheCurrentProfile(String command) {
        admin.run("profile create prod --use --bootstrap 127.0.0.1:14101");
        assertThat(admin.run("profile " + command)).doesNotContain("warning");

        admin.environment.put("GQ_TOKEN", "gq_01_ab");
        admin.environment.put("GQ_TLS_CA", "system");
        assertThat(admin.run("profile " + command))
                .contains("override the profile in this shell: GQ_TLS_CA, GQ_TOKEN.")
                .doesNotContain("gq_01_ab");

        admin.environment.put("GQ_BOOTSTRAP", "127.0.0.1:14102");
        assertThat(admin.run("profile " + command)).startsWith("exit 0").contains("warning: GQ_BOOTSTRAP is set");
    }

    @Test
    void shouldShowTheProfileThatAnOptionOrAVariableSelects() {
        admin.run("profile create prod --use --bootstrap 127.0.0.1:14101");
        admin.run("profile create test --bootstrap 127.0.0.1:14102");
        assertThat(admin.run("profile show --profile test")).contains("127.0.0.1:14102");

        admin.environment.put("GQ_PROFILE", "test");
        assertThat(admin.run("profile show")).contains("127.0.0.1:14102").doesNotContain("warning");
        assertThat(admin.run("profile list")).contains("commands in this shell use profile test");
        assertThat(admin.run("profile show prod")).contains("commands in this shell use profile test");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"profiles\": {}}", "[]", "}", "# a note"})
    void shouldRejectAndKeepAFileWithTextAfterTheDocument(String appended) throws IOException {
        admin.run("profile create prod --bootstrap 127.0.0.1:14101");
        String text = Files.readString(file()) + appended;
        Files.writeString(file(), text);

        assertThat(admin.run("profile use prod")).startsWith("exit 2").contains(file() + ":9");
        assertThat(admin.run("profile list")).startsWith("exit 2");
        assertThat(file()).hasContent(text);
    }

    @Test
    void shouldPrintTheReleasedJsonFields() {
        String profile =
                "{\"name\":\"p\",\"current\":false,\"bootstrap\":\"127.0.0.1:14101\",\"tls_ca\":null,\"tls_cert\":null,\"tls_key\":null,\"login_user\":null,\"login_password_file\":null,\"login_token_file\":null}";

        assertThat(admin.run("profile create p -o json --bootstrap 127.0.0.1:14101"))
                .contains(profile);
        assertThat(admin.run("profile show p -o json")).contains(profile);
        assertThat(admin.run("profile list -o json")).contains("[" + profile + "]");
        assertThat(admin.run("profile use p -o json")).contains("{\"current\":\"p\"}");
        assertThat(admin.run("profile delete p -o json")).contains("{\"deleted\":\"p\"}");
    }

    @Test
    void shouldRejectMistakesAndKeepTheFile() throws IOException {
        admin.run("profile create prod --bootstrap 127.0.0.1:14101");
        String before = Files.readString(file());

        assertThat(admin.run("profile create prod --bootstrap 127.0.0.1:14102"))
                .startsWith("exit 2")
                .contains("already exists");
        assertThat(admin.run("profile create other")).contains("Add --bootstrap");
        assertThat(admin.run("profile create ../x --bootstrap 127.0.0.1:14102")).contains("NAME: '../x'");
        assertThat(admin.run("profile alter prod --tls-ca", home.resolve("missing")))
                .contains("--tls-ca", "a readable file");
        assertThat(admin.run("profile alter prod --unset bootstrap")).contains("Add --bootstrap");
        assertThat(admin.run("profile use prd")).contains("The profiles are: prod.");
        admin.environment.put("GQ_TOKEN", "gq_01_ab");
        assertThat(admin.run("profile create other --bootstrap 127.0.0.1:14102"))
                .contains("stores no secret")
                .doesNotContain("gq_01_ab");
        assertThat(file()).hasContent(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadTheFileAsEditorsSaveIt(String charset) throws IOException {
        admin.run("profile create prod --bootstrap 127.0.0.1:14101");
        String text = "\uFEFF" + Files.readString(file()).replace("\n", "\r\n");

        Files.writeString(file(), text, Charset.forName(charset));
        assertThat(admin.run("profile show prod")).contains("127.0.0.1:14101");

        Files.writeString(file(), text.replace("\"bootstrap\" ", "\"bootstrap\"\u00a0"), Charset.forName(charset));
        assertThat(admin.run("profile show prod")).startsWith("exit 2").contains(file() + ":5", "no-break space");

        Files.writeString(file(), text.replace("bootstrap", "password"), Charset.forName(charset));
        assertThat(admin.run("profile show prod"))
                .contains(file() + ":5: field 'password' (expected: one of bootstrap");
    }
}
