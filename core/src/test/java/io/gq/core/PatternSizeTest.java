package io.gq.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PatternSizeTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "orders\\..*", "x{1000}y{1000}z{1,1000}", "([0-9a-f]{4}-){3}[0-9a-f]{12}"})
    void shouldAcceptOrdinaryPatterns(String pattern) {
        assertThat(PatternSize.isTooLarge(pattern)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "((a{1,999}){2,999}){999,}",
                "((a{1000})\\Q\\E{1000})\\Q\\E{1000}",
                "(((((((a{9}){9}){9}){9}){9}){9}){9}){9}"
            })
    void shouldRejectNestedRepetitions(String pattern) {
        assertThat(PatternSize.isTooLarge(pattern)).isTrue();
    }
}
