package io.gq.partition.table;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RowPrefixTest {

    @Test
    void shouldKeepTheReleasedLetters() {
        assertThat(letters(RowPrefix::restored)).isEqualTo("QqDwdenHIixgTR");
        assertThat(letters(prefix -> !prefix.restored())).isEqualTo("ACLOE");
    }

    @Test
    void shouldFindEachPrefixByItsOwnLetter() {
        assertThat(RowPrefix.values())
                .allMatch(prefix -> RowPrefix.of(new Row(prefix.key(1, 2), new byte[0])) == prefix);
        assertThat(RowPrefix.of(new Row(new byte[] {(byte) 0xfe}, new byte[0]))).isNull();
    }

    private static String letters(Predicate<RowPrefix> selected) {
        return Arrays.stream(RowPrefix.values())
                .filter(selected)
                .map(prefix -> new String(prefix.key(), US_ASCII))
                .collect(Collectors.joining());
    }
}
