package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValuesTest {

    private static final long NOW_MS = 1_800_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "1796130000, 1796130000000", // ten digits: seconds
        "1796130000123, 1796130000123",
        "0, 0",
        "2026-01-31T12:00:00Z, 1769860800000",
        "-10m, 1799999400000",
        "-36500d, 0"
    })
    void shouldReadTimesAsPeopleWriteThem(String text, long ms) {
        assertThat(Values.time(text, NOW_MS)).isEqualTo(ms);
    }

    @ParameterizedTest
    @CsvSource({"10s", "90s", "10m", "500ms", "60s"})
    void shouldWriteDurationsAsItReadsThem(String text) {
        assertThat(Values.text(Values.duration(text))).isEqualTo(text);
    }
}
