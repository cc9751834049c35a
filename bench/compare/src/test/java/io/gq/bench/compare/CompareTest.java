package io.gq.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CompareTest {

    @ParameterizedTest
    @ValueSource(strings = {"--pairs", "--time", "--warm-up"})
    void shouldRejectANegativeValueBeforeStartingAnything(String option, @TempDir Path dir) {
        Compare compare = new Compare();
        new CommandLine(compare)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(option + "=-1", "--dir=" + dir, "--home=" + dir, "--kafka-jars=" + dir, "--kafka-version=0");

        assertThat(compare.call()).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(dir).isEmptyDirectory();
    }
}
