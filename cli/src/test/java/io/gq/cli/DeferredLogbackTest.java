package io.gq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** In processes of their own, because SLF4J selects its provider once. */
class DeferredLogbackTest {

    @TempDir
    Path folder;

    @Test
    void shouldPrintOnlyWarningsByDefault() throws Exception {
        assertThat(log("-Dunrelated=1"))
                .containsPattern("^[0-9:.]+ WARN  Example: slow broker=2\\Rjava.io.IOException: reset")
                .doesNotContain("details", "of Kafka");
    }

    @Test
    void shouldPrintTheLevelThatTheUserSelects() throws Exception {
        assertThat(log("-Dgq.log=debug")).contains("DEBUG Example: details", "slow broker=2");
    }

    private String log(String property) throws Exception {
        // Logback prefers a file of this name, and the tests' class path has another.
        Files.copy(Path.of("src/main/resources/logback.xml"), folder.resolve("logback-test.xml"));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        property,
                        "-cp",
                        folder + File.pathSeparator + System.getProperty("java.class.path"),
                        Example.class.getName())
                .start();
        String log = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(log).isZero();
        return log;
    }

    static final class Example {

        private Example() {}

        public static void main(String[] args) {
            DeferredLogback.install();
            Logger log = LoggerFactory.getLogger("io.gq.Example");
            log.debug("details");
            log.warn("slow broker={}", 2, new IOException("reset"));
            LoggerFactory.getLogger("org.apache.kafka.Example").warn("of Kafka");
        }
    }
}
