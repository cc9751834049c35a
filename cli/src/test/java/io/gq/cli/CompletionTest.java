package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.support.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionTest {

    @Test
    void shouldCompleteCommandsAndOptionsInBash(@TempDir Path dir) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal =
                new Terminal(new ByteArrayInputStream(new byte[0]), out, new PrintStream(out), false, false);
        assertThat(Gq.run(terminal, "generate-completion")).isZero();
        Path script = Files.write(dir.resolve("gq completion"), out.toByteArray());

        assertThat(completed(script, "gq", "con")).isEqualTo("consume\n");
        assertThat(completed(script, "gq", "consume", "--from-b")).isEqualTo("--from-beginning\n");
    }

    /** What bash offers for the last of the words. */
    private static String completed(Path script, String... words) throws IOException {
        String line =
                ". \"$0\"; COMP_WORDS=(\"$@\"); COMP_CWORD=$(($# - 1)); _complete_gq; printf '%s\\n' \"${COMPREPLY[@]}\"";
        String[] command = new String[words.length + 4];
        command[0] = "bash";
        command[1] = "-c";
        command[2] = line;
        command[3] = script.toString();
        System.arraycopy(words, 0, command, 4, words.length);
        Process bash = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
