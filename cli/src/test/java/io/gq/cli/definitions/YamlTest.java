package io.gq.cli.definitions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.gq.cli.support.JsonText;
import io.gq.cli.support.UsageException;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.DocumentWriter;
import io.gq.core.definitions.ScheduleEntry;
import io.gq.core.record.Repeat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class YamlTest {

    private static final String FILE = """
            topics:
              - name: no
                partitions: 3
              - name: 010
            schedules:
              - topic: no
                name: Grüße
                every: 1h
                key: 1e3
                value: |
                  one
                  two
            """;

    private static Definitions read(byte[] bytes) throws IOException {
        return YamlInput.read(new ByteArrayInputStream(bytes), "f.yaml");
    }

    private static Definitions read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    @Test
    void shouldKeepTextThatYamlWouldReadAsATruthValueOrNumber() throws IOException {
        assertThat(DocumentWriter.write(read(FILE)).toString())
                .contains("[{name=no, partitions=3}, {name=010}]", "key=1e3, value=one\ntwo\n");
    }

    @Test
    void shouldReadFilesAsPeopleSaveThem() throws IOException {
        String windows = FILE.replace("\n", "\r\n");
        for (byte[] variant : List.of(
                ("\ufeff" + FILE).getBytes(UTF_8),
                windows.getBytes(UTF_8),
                FILE.replace('\n', '\r').getBytes(UTF_8),
                ("\ufeff" + windows).getBytes(UTF_16LE),
                ("\ufeff" + FILE).getBytes(UTF_16BE),
                FILE.getBytes(UTF_16LE),
                ("---\n" + FILE + "---\n").getBytes(UTF_8))) {
            assertThat(DocumentWriter.write(read(variant))).isEqualTo(DocumentWriter.write(read(FILE)));
        }
        assertThatThrownBy(() -> read(FILE.getBytes(ISO_8859_1)))
                .hasMessage("f.yaml: line 7: This is not valid UTF-8; save the file as UTF-8.");
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments("# nothing\n", 1, "empty"),
                arguments("topics:\n", 1, "topics: no value"),
                arguments("topics: []\nqueues: []\ntopics: []\n", 3, "already set on line 1"),
                arguments("topics: []\n---\nqueues: []\n", 3, "second document"),
                arguments("acls:\n  - name: *\n", 2, "put it in quotes"),
                arguments("schedules:\n  - cron: */5 * * * *\n", 2, "put it in quotes"),
                arguments("schedules:\n  - cron: @daily\n", 2, "must be in quotes"),
                arguments("topics:\n\t- name: a\n", 2, "indent with spaces"),
                arguments("topics:\n  - name: 'a\n  - name: b\n", 2, "quoted scalar"),
                arguments("topics:\n  - name: a: b\n", 2, "in quotes"),
                arguments("topics:\n  - name:\u00a0a\n", 2, "no-break space"),
                arguments("topics:\n  - name:\u00a0a\n    partitions: 3\n", 3, "Line 2 contains a no-break space"),
                arguments("topics:\n\u00a0\u00a0- name: a\n", 2, "no-break space"),
                arguments("acls:\n  - name: orders\u00a0\n", 2, "no-break space"),
                arguments("acls:\n  - name: \u201c*\u201d\n", 2, "typographic quote"),
                arguments("topics:\n  - name: a\u0001\n", 2, "U+0001"),
                arguments("topics:\n  - name: !!binary YQ==\n", 2, "value_base64"),
                arguments("topics:\n  - name: !!java.io.File a\n", 2, "tags are not supported"),
                arguments("topics: &all\n  - *all\n", 1, "alias of itself"),
                arguments("topics:\n  - &a {name: a}\n  - <<: *a\n", 3, "Merge keys"),
                arguments("topics:\n  - name: {{ name }}\n", 2, "in quotes"),
                arguments("topics:\n  - name: null\n", 2, "name: no value"),
                arguments(
                        "schedules:\n  - {topic: t, name: s, every: 1h,\n     value: {a: 1}}\n", 3, "put it in quotes"),
                arguments("topics: " + "[".repeat(10_000), 1, "Nesting Depth"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void shouldNameTheLineAndTheCause(String text, int line, String cause) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("f.yaml: line " + line + ": ")
                .hasMessageContaining(cause);
    }

    @Test
    void shouldReadEveryPayloadAsItWasWrittenInYamlAndJson() throws IOException {
        Stream<ByteBuffer> texts = Stream.of(
                        "",
                        " ",
                        "no",
                        "010",
                        "~",
                        "null",
                        "*",
                        "<<",
                        "=",
                        "1:30",
                        "2027-01-31",
                        "a: b",
                        "a #b",
                        "- x",
                        "'",
                        "\"",
                        "\\",
                        "{\"a\": 1}",
                        " x\n\n",
                        "a\r\nb",
                        "\ttab",
                        "\u00a0",
                        "\u201cq\u201d",
                        "\u2028",
                        "\ufeff",
                        "\uffff",
                        "😀",
                        "\u0085",
                        "word ".repeat(90))
                .map(UTF_8::encode);
        List<ByteBuffer> values = Stream.concat(
                        texts, IntStream.range(0, 256).mapToObj(b -> ByteBuffer.wrap(new byte[] {(byte) b})))
                .toList();
        List<ScheduleEntry> schedules = IntStream.range(0, values.size())
                .mapToObj(i -> new ScheduleEntry(
                        "t",
                        "s" + i,
                        new Repeat("*/5 * * * *", "UTC", 0),
                        null,
                        values.get(i),
                        List.of(),
                        null,
                        false,
                        null))
                .toList();
        Map<String, Object> document = DocumentWriter.write(
                new Definitions(false, List.of(), Map.of(), null, null, null, schedules, null, Map.of()));

        assertThat(read(YamlOutput.text(document)).schedules()).isEqualTo(schedules);
        assertThat(read(JsonText.of(document)).schedules()).isEqualTo(schedules);
    }

    @Test
    void shouldReadManyAliasesWithoutExpandingThem() throws IOException {
        String shared = IntStream.range(0, 10_000)
                .mapToObj(i -> "  - {name: t" + i + ", config: *short}\n")
                .collect(Collectors.joining("", "topic_defaults: &short {retention_ms: 1h}\ntopics:\n", ""));
        String doubling = IntStream.range(0, 100)
                .mapToObj(i -> "  - &a" + (i + 1) + " [*a" + i + ", *a" + i + "]\n")
                .collect(Collectors.joining("", "topics:\n  - &a0 []\n", ""));

        assertThat(read(shared).topics())
                .hasSize(10_000)
                .allMatch(topic -> topic.config().containsKey("retention_ms"));
        assertThatThrownBy(() -> read(doubling)).hasMessageContaining("line 2: a topic: a list");
        assertThatThrownBy(() -> read(new byte[40 << 20])).hasMessageContaining("larger than 32 MB");
    }
}
