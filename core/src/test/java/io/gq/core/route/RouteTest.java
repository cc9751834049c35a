package io.gq.core.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.BrokerException;
import io.gq.core.route.RouteDefinition.Rule;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RouteTest {

    private static final RouteDefinition DEFINITION = new RouteDefinition(
            List.of(new Rule("key = b", "b"), new Rule("key = a", "a"), new Rule("key = c", "b")), false, "rest", "");

    @Test
    void shouldListEachDestinationOnceInTheOrderOfTheRules() {
        RouteDefinition complete = DEFINITION.orDeadLetterTopic(Route.defaultDeadLetterTopic("by-key"));

        assertThat(complete.targets()).containsExactly("b", "a", "rest");
        assertThat(complete.destinations()).containsExactly("b", "a", "rest", "by-key-dead");
        assertThat(complete.orDeadLetterTopic("other")).isEqualTo(complete);
    }

    @Test
    void shouldRejectADefinitionWithoutATargetOrWithDeadLettersInATarget() {
        assertThatThrownBy(() -> rules(0, i -> new Rule("key exists", "a"))).hasMessageContaining("at least one rule");
        assertThatThrownBy(() -> DEFINITION.orDeadLetterTopic("rest")).hasMessageContaining("cannot be both");
    }

    @Test
    void shouldAcceptEachLimitAndRejectOneMore() {
        assertThat(rules(100, i -> new Rule("k".repeat(80), "t" + i % 32)).targets())
                .hasSize(32);

        assertThatThrownBy(() -> rules(101, i -> new Rule("key exists", "a")))
                .hasMessageContaining("rules: 101 (expected: <= 100)");
        assertThatThrownBy(() -> rules(33, i -> new Rule("key exists", "t" + i)))
                .hasMessageContaining("targets: 33 (expected: <= 32)");
        assertThatThrownBy(() -> rules(1, i -> new Rule("k".repeat(8_001), "a")))
                .hasMessageContaining("conditions: 8001 (expected: <= 8000)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a b", "a/b"})
    void shouldRejectAnInvalidName(String name) {
        assertThatThrownBy(() -> route(name))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("route: '" + name + "'");
    }

    @Test
    void shouldShortenALongNameInAnError() {
        assertThat(Route.unknown("x".repeat(10_000))).hasMessageContaining("'" + "x".repeat(64) + "...'");
    }

    @Test
    void shouldReadOnlyAddedPartitionsFromTheStart() {
        assertThat(route("r").readsFromStart(2)).isFalse();
        assertThat(route("r").readsFromStart(3)).isTrue();
    }

    @Test
    void shouldRaiseTheRevisionForNewRulesButNotForAPause() {
        Route paused = route("r").withPaused(true);

        assertThat(paused.revision()).isEqualTo(1);
        assertThat(paused.revised(paused.definition()))
                .extracting(Route::revision, Route::paused)
                .containsExactly(2L, true);
    }

    private static RouteDefinition rules(int count, IntFunction<Rule> rule) {
        return new RouteDefinition(IntStream.range(0, count).mapToObj(rule).toList(), false, "", "");
    }

    private static Route route(String name) {
        return new Route(
                new RouteId(new UUID(1, 2)), name, "source", DEFINITION.orDeadLetterTopic("dead"), false, 3, 1, false);
    }
}
