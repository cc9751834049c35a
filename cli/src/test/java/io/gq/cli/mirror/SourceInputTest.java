package io.gq.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceInputTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "ISO-8859-1, false"})
    void shouldReadPropertiesAsEditorsSaveThem(String charset, boolean mark) throws IOException {
        String text =
                (mark ? "\ufeff" : "") + "security.protocol=SSL\r\n# comment\r\nssl.key.password=gr\u00fc\\\r\n  n\r\n";
        Path file = Files.writeString(folder.resolve("client.properties"), text, Charset.forName(charset));

        assertThat(ClientProperties.read(file))
                .isEqualTo(Map.of("security.protocol", "SSL", "ssl.key.password", "gr\u00fcn"));
    }

    @ParameterizedTest
    @CsvSource({"sasl.username=ada, librdkafka", "ssl.truststore.location=C:\\users\\ada, backslash"})
    void shouldExplainAFileThatItCannotUse(String line, String explanation) throws IOException {
        Path file = Files.writeString(folder.resolve("client.properties"), line);

        assertThatThrownBy(() -> ClientProperties.read(file)).hasMessageContaining(explanation);
    }

    @Test
    void shouldMatchWholeNamesAgainstEachExpression() {
        assertThat(Stream.of("orders", "orders2", "log7", "log777")
                        .filter(new NamePattern("--topics", "orders, log\\d{1,2}")))
                .containsExactly("orders", "log7");
        assertThat(new NamePattern("--groups", "").test("")).isFalse();
        assertThatThrownBy(() -> new NamePattern("--topics", "*")).hasMessageContaining("'.*' for all");
    }
}
