package io.gq.cli.jobs;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.Terminal;
import io.gq.cli.support.UsageException;
import io.gq.core.queue.StepLimits;
import io.gq.core.queue.StepValue;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SignalValueOptionsTest {

    private static StepValue read(byte[] input, String... arguments) {
        SignalValueOptions options = new SignalValueOptions();
        new CommandLine(options).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(arguments);
        return options.read(new Terminal(
                new ByteArrayInputStream(input), OutputStream.nullOutputStream(), System.err, false, false));
    }

    private static StepValue read(String... arguments) {
        return read(new byte[0], arguments);
    }

    @Test
    void shouldSendTrueByDefault() {
        assertThat(read()).isEqualTo(StepValue.TRUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "null", "1.10", "9007199254740993", "{\"a\": [1e400]}"})
    void shouldKeepJsonAsWrittenUnlessTextIsRequested(String value) {
        assertThat(read("--value", value)).isEqualTo(new StepValue(value, false));
        assertThat(read("--value", value, "--format", "text")).isEqualTo(new StepValue(value, true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"approved", "007", "1 2", "true story", "\"open"})
    void shouldSendAnythingElseAsTextUnlessJsonIsRequested(String value) {
        assertThat(read("--value", value)).isEqualTo(new StepValue(value, true));
        assertThatThrownBy(() -> read("--value", value, "--format", "json")).isInstanceOf(UsageException.class);
    }

    @Test
    void shouldSendTheContentsOfAJsonString() {
        assertThat(read("--value", "\"4\\n2\"")).isEqualTo(new StepValue("4\n2", true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "{\"a\": 1", " [1,]", "{a: 1}", "{} {}"})
    void shouldRejectALikelyMistakeUnlessTextIsRequested(String value) {
        assertThatThrownBy(() -> read("--value", value)).hasMessageContaining("valid JSON, or --format text");
        assertThat(read("--value", value, "--format", "text")).isEqualTo(new StepValue(value, true));
    }

    @Test
    void shouldReadStandardInputWithoutItsFinalLineBreak() {
        String largest = "x".repeat(StepLimits.VALUE_BYTES_MAX);

        assertThat(read("a\n\n".getBytes(UTF_8), "--file", "-")).isEqualTo(new StepValue("a\n", true));
        assertThat(read("[\"é\"]\r\n".getBytes(UTF_16), "--file", "-")).isEqualTo(new StepValue("[\"é\"]", false));
        assertThat(read((largest + "\r\n").getBytes(UTF_8), "--file", "-").content())
                .isEqualTo(largest);
    }

    @Test
    void shouldRejectInvalidInput() {
        assertThatThrownBy(() -> read(new byte[70_000], "--file", "-")).hasMessageContaining("at most 65536 bytes");
        assertThatThrownBy(() -> read(new byte[] {'a', (byte) 0xc3}, "--file", "-"))
                .hasMessageContaining("UTF-8");
        assertThatThrownBy(() -> read("--file", ".")).hasMessageContaining("not a directory");
        assertThatThrownBy(() -> read("--file", "-", "--value", "1")).hasMessageContaining("either");
        assertThatThrownBy(() -> read("--format", "text")).hasMessageContaining("needs --value or --file");
    }
}
