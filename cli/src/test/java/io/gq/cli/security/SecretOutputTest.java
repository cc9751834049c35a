package io.gq.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.Terminal;
import io.gq.client.GqException;
import io.gq.core.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretOutputTest {

    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();
    private final Terminal terminal = new Terminal(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            new PrintStream(messages, true, UTF_8),
            false,
            false);

    @Test
    void shouldKeepAPasswordOnlyIfTheClusterMayHaveAdoptedIt(@TempDir Path folder) {
        fail(folder.resolve("rejected"), ErrorCode.UNAUTHORIZED);
        fail(folder.resolve("uncertain"), ErrorCode.OUTCOME_UNKNOWN);

        assertThat(folder.resolve("rejected")).doesNotExist();
        assertThat(folder.resolve("uncertain")).hasContent("generated");
        assertThat(messages.toString(UTF_8)).contains("may have been made").doesNotContain("generated");

        fail(null, ErrorCode.OUTCOME_UNKNOWN);
        assertThat(messages.toString(UTF_8)).contains("generated");
    }

    private void fail(Path file, ErrorCode code) {
        try (SecretOutput output = SecretOutput.open("--password-out", file)) {
            assertThatThrownBy(() -> output.set("generated", terminal, () -> {
                        throw new GqException(code, "failed");
                    }))
                    .isInstanceOf(GqException.class);
        }
    }
}
