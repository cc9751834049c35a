package io.gq.core.definitions;

import static io.gq.core.definitions.Documents.entry;
import static io.gq.core.definitions.Documents.map;
import static io.gq.core.definitions.Documents.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExchangePlannerTest {

    private final FakeCluster cluster = new FakeCluster();
    private List<String> created = List.of();

    /** Returns the calls that changed the cluster. */
    private List<String> apply(Map<String, Object> document, boolean prune) {
        cluster.changes.clear();
        Plan plan = Planner.plan(cluster, read(document), prune).join();
        assertThat(plan.apply(cluster, change -> {}).join().error()).isNull();
        return List.copyOf(cluster.changes);
    }

    @BeforeEach
    void create() {
        created = apply(
                map(
                        "bindings",
                        List.of(
                                entry("source=events queue=orders routing_key=order.*"),
                                entry("source=amq.match exchange=events", "arguments", entry("region=eu"))),
                        "exchanges",
                        List.of(entry("name=events type=topic internal=true")),
                        "queues",
                        List.of(entry("name=orders")),
                        "topics",
                        List.of(entry("name=orders partitions=1"))),
                false);
    }

    @Test
    void shouldCreateBindingsAfterTheirEndsAndExportThemUnchanged() {
        assertThat(created)
                .endsWith(
                        "create exchange events",
                        "bind events -> queue orders with key 'order.*'",
                        "bind amq.match -> exchange events {region=eu}");
        assertThat(apply(
                        DocumentWriter.write(
                                Export.of(cluster, false, "--partial").join()),
                        true))
                .isEmpty();
    }

    @Test
    void shouldDeleteOnlyWhenItPrunes() {
        Map<String, Object> none = map("exchanges", List.of(), "bindings", List.of());

        assertThat(apply(none, false)).isEmpty();
        assertThat(apply(none, true))
                .containsExactlyInAnyOrder(
                        "delete exchange events",
                        "unbind events -> queue orders with key 'order.*'",
                        "unbind amq.match -> exchange events {region=eu}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "exchanges | name=events type=fanout internal=true | type",
                "exchanges | name=other type=random | expected: one of direct",
                "exchanges | name=shop.amq.topic type=topic | predeclared",
                "bindings | source=missing queue=orders | Exchange missing does not exist",
                "bindings | source=events exchange=missing | Exchange missing does not exist",
                "bindings | source=events queue=missing | Queue missing does not exist",
                "bindings | source=events queue=orders exchange=events | either a queue or an exchange"
            })
    void shouldRejectWhatItCannotApply(String section, String fields, String reason) {
        assertThatThrownBy(() -> apply(map(section, List.of(entry(fields))), false))
                .hasMessageContaining(reason);
        assertThat(cluster.changes).isEmpty();
    }
}
