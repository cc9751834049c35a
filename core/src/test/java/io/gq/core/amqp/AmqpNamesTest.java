package io.gq.core.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.TopicName;
import java.util.List;
import org.junit.jupiter.api.Test;

class AmqpNamesTest {

    @Test
    void shouldPrefixAValidNameWithItsVirtualHost() {
        assertThat(AmqpNames.of("/").qualify("Orders_1.eu-west")).isEqualTo("Orders_1.eu-west");
        assertThat(AmqpNames.of("shop").qualify("orders")).isEqualTo("shop.orders");
    }

    @Test
    void shouldMapOtherNamesToDistinctValidOnes() {
        List<String> names = List.of("a b", "a/b", "a_b", ".", "..", "é", "x".repeat(254), "x".repeat(255));

        for (String host : List.of("/", "/shop", "h".repeat(255))) {
            assertThat(names)
                    .map(AmqpNames.of(host)::qualify)
                    .doesNotHaveDuplicates()
                    .allSatisfy(TopicName::check);
        }
    }

    @Test
    void shouldNotReachAnInternalTopic() {
        assertThat(AmqpNames.of("/").qualify("__consumer_offsets")).matches("__consumer_offsets-\\p{XDigit}{20}");
    }
}
