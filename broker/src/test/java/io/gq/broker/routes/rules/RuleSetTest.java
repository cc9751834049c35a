package io.gq.broker.routes.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.record.Record;
import io.gq.core.record.RecordHeader;
import io.gq.core.route.RouteDefinition;
import io.gq.partition.leader.route.RouteMatcher;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RuleSetTest {
    private static final String ORDER = """
            {"total": 120.50, "id": "7", "paid": true, "note": null, "a/b": 1, "first name": "Zoë",
             "customer": {"country": "de"}, "items": [{"sku": "x"}, {"sku": "y"}], "big": 9007199254740993}
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            key = eu-007                                       | true
            key == "eu-007" AND key starts-with eu-            | true
            key starts-with eu-0070                            | false
            key > 5                                            | false
            header:type = order                                | true
            header:type = draft                                | false
            header:type != draft                               | true
            header:missing != draft                            | false
            not header:missing = draft                         | true
            header:size>=10 and header:size<10.5               | true
            header:size = 10.0                                 | false
            header:empty exists and header:empty = null        | true
            json:/total = 120.5 and json:/total > 1e2          | true
            json:/total <= 120.49                              | false
            json:/id = 7                                       | false
            json:/id = '7'                                     | true
            json:/id < 8                                       | false
            json:/paid = true and json:/note = null            | true
            json:/paid = "true"                                | false
            json:/a~1b = 1 and json:"/first name" = Zoë        | true
            json:/customer exists and json:/customer/country in (fr, de) | true
            json:/customer = de                                | false
            json:/items/1/sku = y and not json:/items/2 exists | true
            json:/big = 9007199254740992                       | false
            key exists or key = a and key = b                  | true
            (key exists or key = a) and key = b                | false
            key in ('it\\'s', "a\\\\b")                        | false
            """)
    void shouldEvaluateConditions(String condition, boolean matches) {
        assertThat(rules(condition).match(record(ORDER)).targets()).hasSize(matches ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                       | column 1: the condition ends (expected: key, header:NAME
            type = order             | column 1: 'type = order' (expected: key, header:NAME
            header:type order        | column 13: 'order' (expected: =, !=
            header:type =            | column 14: the condition ends (expected: a value)
            json:total > 1           | column 6: 'total > 1' (expected: a JSON pointer
            json:/a~b exists         | column 6:
            json:/total > high       | column 15: 'high' (expected: a number)
            key = 'open              | column 7: ''open' (expected: a closing quote
            key = a && key = b       | column 9: '&& key = b' (expected: 'and', 'or'
            (key exists              | column 12: the condition ends (expected: 'and', 'or' or ')')
            key in (a b)             | column 11: 'b)' (expected: ',' or ')')
            """)
    void shouldReportTheColumnOfAMistake(String condition, String message) {
        assertThatThrownBy(() -> rules("key exists", condition)).hasMessageStartingWith("rule 2, " + message);
    }

    @Test
    void shouldRejectDeepNestingButNotLongLists() {
        assertThatThrownBy(() -> rules("(".repeat(7_000))).hasMessageContaining("32 levels");
        assertThat(rules("key = a or ".repeat(700) + "key exists")
                        .match(record(""))
                        .targets())
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "plain text",
                "{\"a\": 1",
                "{\"a\": 1} trailing",
                "{\"a\": 1}{\"a\": 1}",
                "{\"a\": 1, \"b\": [}"
            })
    void shouldMatchNeitherATestNorItsOppositeIfTheValueIsNotJson(String value) {
        assertThat(rules("json:/a = 1", "not json:/a = 1").match(record(value)))
                .isEqualTo(new RouteMatcher.Match(List.of(), true));
        assertThat(rules("json:/a = 1 or key exists").match(record(value)).targets())
                .hasSize(1);
    }

    @Test
    void shouldReadJsonWithAByteOrderMarkAndSurviveDeepNesting() {
        assertThat(rules("json:/a = 1").match(record("\uFEFF{\"a\": 1}\r\n")).targets())
                .hasSize(1);
        assertThat(rules("json:/a = 1").match(record("[".repeat(100_000))).unparsable())
                .isTrue();
    }

    @Test
    void shouldTreatATestedNumberThatIsTooLongAsUnparsable() {
        RuleSet rules = rules("json:/a > 1", "not json:/a > 1");
        for (String number : List.of("1e99999999999", "9".repeat(101), "9".repeat(2_000))) {
            assertThat(rules.match(record("{\"a\": " + number + "}")))
                    .isEqualTo(new RouteMatcher.Match(List.of(), true));
        }
        assertThat(rules("json:/a > 1")
                        .match(record("{\"a\": " + "9".repeat(100) + ", \"b\": " + "9".repeat(2_000) + "}"))
                        .targets())
                .hasSize(1);
    }

    @Test
    void shouldApplyTheFirstOrEveryMatchOrTheDefault() {
        List<RouteDefinition.Rule> rules = List.of(
                new RouteDefinition.Rule("json:/n > 1", "a"),
                new RouteDefinition.Rule("json:/n > 2", "b"),
                new RouteDefinition.Rule("json:/n > 0", "a"));
        RuleSet first = new RuleSet(new RouteDefinition(rules, false, "rest", ""));
        RuleSet every = new RuleSet(new RouteDefinition(rules, true, "rest", ""));

        assertThat(first.match(record("{\"n\": 3}")).targets()).containsExactly("a");
        assertThat(every.match(record("{\"n\": 3}")).targets()).containsExactly("a", "b");
        assertThat(every.match(record("{\"n\": 0}")).targets()).containsExactly("rest");
        assertThat(every.match(new Record(0, 0, null, null, List.of())))
                .isEqualTo(new RouteMatcher.Match(List.of("rest"), false));
    }

    private static RuleSet rules(String... conditions) {
        return new RuleSet(new RouteDefinition(
                Stream.of(conditions)
                        .map(condition -> new RouteDefinition.Rule(condition, "target"))
                        .toList(),
                false,
                "",
                ""));
    }

    private static Record record(String value) {
        return new Record(
                0,
                0,
                bytes("eu-007"),
                bytes(value),
                List.of(
                        new RecordHeader("type", bytes("draft")),
                        new RecordHeader("type", bytes("order")),
                        new RecordHeader("size", bytes("10")),
                        new RecordHeader("empty", null)));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
