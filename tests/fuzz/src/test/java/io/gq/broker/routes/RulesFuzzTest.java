package io.gq.broker.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.gq.broker.routes.rules.RuleSet;
import io.gq.core.BrokerException;
import io.gq.core.record.Record;
import io.gq.core.route.RouteDefinition;
import io.gq.fuzz.Bounded;
import io.gq.partition.leader.route.RouteMatcher;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** The conditions of routes, and the record values that they read. */
public final class RulesFuzzTest {
    private static final String CONDITION =
            "not (key starts-with 'a\\'' or header:h in (1, b)) and json:/a/0/b >= -1.5e3 or json:\"\" exists";
    private static final String VALUE = "{\"a\": [{\"b\": 1.5}, null], \"c\": \"\\u00e4\"}";

    public static Map<String, byte[]> seeds() {
        return Map.of("condition/every-test", CONDITION.getBytes(UTF_8), "value/nested", VALUE.getBytes(UTF_8));
    }

    /** A condition is rejected with a position, or it can be evaluated. */
    @FuzzTest
    void condition(byte[] data) throws Exception {
        Bounded.check((1 << 20) + 1024L * data.length, () -> {
            RuleSet rules;
            try {
                rules = rules(new String(data, UTF_8));
            } catch (BrokerException expected) {
                assertThat(expected.getMessage()).containsPattern("^(rule 1, column \\d+|characters in conditions): ");
                return;
            }
            assertThat(rules.match(record(VALUE.getBytes(UTF_8))).unparsable()).isFalse();
        });
    }

    /** No value throws, since that would stall its route. The whole document exists if and only if it is valid. */
    @FuzzTest
    void value(byte[] data) throws Exception {
        Bounded.check((1 << 20) + 1024L * data.length, () -> {
            RouteMatcher.Match match = rules(CONDITION).match(record(data));
            assertThat(match.targets().isEmpty()).isEqualTo(match.unparsable());
        });
    }

    private static RuleSet rules(String condition) {
        return new RuleSet(new RouteDefinition(List.of(new RouteDefinition.Rule(condition, "t")), false, "", ""));
    }

    private static Record record(byte[] value) {
        return new Record(0, 0, ByteBuffer.wrap(value), ByteBuffer.wrap(value), List.of());
    }
}
