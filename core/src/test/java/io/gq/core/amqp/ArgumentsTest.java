package io.gq.core.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArgumentsTest {

    @Test
    void shouldGiveDifferentValuesDifferentText() {
        List<String> texts = Stream.of(
                        5,
                        "5",
                        "(integer) 5",
                        true,
                        "true",
                        null,
                        "(void)",
                        "",
                        "(text) (",
                        "(",
                        Long.MIN_VALUE,
                        "a\nb")
                .map(value -> Arguments.text(value).orElseThrow())
                .toList();

        assertThat(texts).doesNotHaveDuplicates().allMatch(Arguments::isValue);
        assertThat(Arguments.text((short) 5)).isEqualTo(Arguments.text(5L));
        assertThat(Arguments.text(1.5)).isEmpty();
    }

    @Test
    void shouldRejectTextThatNoValueHas() {
        assertThat(List.of("(integer) 05", "(integer) -0", "(boolean) yes", "(text) plain", "(draft)"))
                .noneMatch(Arguments::isValue);
    }
}
