package io.gq.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFileTest {

    @Test
    void shouldLeaveOnlyWrittenFilesIfTheProcessIsTerminated(@TempDir Path dir) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Waiting.class.getName(),
                        dir.toString())
                .start();
        try (BufferedReader out = process.inputReader(UTF_8)) {
            assertThat(out.readLine()).isEqualTo("waiting");

            assertThat(process.toHandle().destroy()).isTrue();
            process.waitFor();

            assertThat(dir.resolve("empty")).doesNotExist();
            assertThat(dir.resolve("written")).hasContent("secret");
        } finally {
            process.destroyForcibly();
        }
    }

    /** Like a command that waits for its confirmation. */
    static final class Waiting {
        private Waiting() {}

        public static void main(String[] args) throws IOException {
            try (PrivateFile empty = PrivateFile.create(Path.of(args[0], "empty"));
                    PrivateFile written = PrivateFile.create(Path.of(args[0], "written"))) {
                written.write("secret");
                System.out.println("waiting");
                empty.write(new String(System.in.readAllBytes(), UTF_8));
            }
        }
    }
}
