package io.gq.cli.records;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.cli.support.UsageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonRecordsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"key\":\"k\",\"valu\":\"v\"}       | field 'valu'",
                "{\"value\":{\"a\":1}}               | value: {\"a\":1} (expected: a string or null",
                "{\"value_base64\":\"%\"}            | value_base64: \"%\" (expected: base64)",
                "{\"value\":\"a\",\"value_base64\":\"\"} | no value when value_base64 is set",
                "{\"value\":\"a\",\"value\":\"b\"}    | Duplicate field 'value'",
                "{\"value\":\"\\ud800\"}             | valid Unicode",
                "{\"value\":\"a\",\"timestamp_ms\":\"now\"} | timestamp_ms: \"now\"",
                "{\"value\":\"a\",\"headers\":{\"a\":\"b\"}} | headers: ",
                "[1]                                  | not a JSON object",
                "plain text                           | not JSON",
                "{\"value\":\"a\"} {}                | more than one value",
                "{\"value\":                         | ends too early"
            })
    void shouldSayWhatIsWrongWithALine(String json, String message) {
        ByteBuffer line = ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8));

        assertThatThrownBy(() -> JsonRecords.parser("logs").record(line))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }
}
