package io.gq.cli.support;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EscapesTest {

    @Test
    void shouldShowControlCharactersOfOthersInTables() {
        String table = new Table("NAME").row("a\u001b[2J\nb\u009b").text();

        assertThat(table).isEqualTo("NAME\na\\u001b[2J\\nb\\u009b\n");
    }

    @Test
    void shouldKeepBackslashesNobodyKnows() {
        assertThat(Escapes.read("a\\t\\|\\\\\\", key -> "\\" + key)).isEqualTo("a\t\\|\\\\");
    }
}
