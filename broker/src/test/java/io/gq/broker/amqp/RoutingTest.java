package io.gq.broker.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.amqp.model.Message;
import io.gq.amqp.model.MessageProperties;
import io.gq.controller.image.AmqpImage;
import io.gq.controller.topic.QueueControl;
import io.gq.core.TopicName;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.Binding;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoutingTest {

    private static AmqpExchange.Builder exchange(String name, String type) {
        return AmqpExchange.newBuilder().setName(name).setType(type);
    }

    private static AmqpBinding.Builder binding(String source, String key, String queue) {
        return AmqpBinding.newBuilder()
                .setSource(source)
                .setRoutingKey(key)
                .setDestination(queue)
                .setToQueue(true);
    }

    private static Set<String> route(AmqpImage topology, String exchange, String key, Map<String, ?> headers) {
        Message message = Message.published(
                exchange, key, MessageProperties.PERSISTENT.withHeaders(headers, Set.of()), ByteBuffer.allocate(0));
        return Routing.queues(topology, topology.exchange(exchange).orElseThrow(), message);
    }

    @Test
    void shouldMatchTopicsLikeAComparisonWithEachPattern() {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<String> patterns = Stream.generate(() -> words(random, "a", "ab", "", "*", "#"))
                    .limit(20)
                    .toList();
            AmqpImage topology = AmqpImage.EMPTY.with(
                    binding("amq.topic.other", "#", "other").build());
            for (String pattern : patterns) {
                topology = topology.with(binding("amq.topic", pattern, pattern).build());
            }
            for (int i = 0; i < 20; i++) {
                String key = words(random, "a", "ab", "", "c");
                assertThat(route(topology, "amq.topic", key, Map.of()))
                        .as("'%s' in %s", key, patterns)
                        .isEqualTo(patterns.stream()
                                .filter(pattern -> matches(split(pattern), split(key)))
                                .collect(Collectors.toSet()));
            }
        }
    }

    private static String words(Random random, String... choices) {
        return Stream.generate(() -> choices[random.nextInt(choices.length)])
                .limit(random.nextInt(5))
                .collect(Collectors.joining("."));
    }

    private static List<String> split(String key) {
        return key.isEmpty() ? List.of() : List.of(key.split("\\.", -1));
    }

    private static boolean matches(List<String> pattern, List<String> key) {
        if (pattern.isEmpty()) {
            return key.isEmpty();
        }
        List<String> rest = pattern.subList(1, pattern.size());
        if (pattern.get(0).equals("#")) {
            return IntStream.rangeClosed(0, key.size())
                    .anyMatch(skipped -> matches(rest, key.subList(skipped, key.size())));
        }
        return !key.isEmpty()
                && List.of("*", key.get(0)).contains(pattern.get(0))
                && matches(rest, key.subList(1, key.size()));
    }

    /** Backtracking would not end in the lifetime of this test. */
    @Test
    void shouldMatchAPatternOfManyWildcards() {
        AmqpImage topology = AmqpImage.EMPTY.with(
                binding("amq.topic", "#.".repeat(120) + "z", "q").build());

        assertThat(route(topology, "amq.topic", "a.".repeat(120) + "y", Map.of()))
                .isEmpty();
    }

    @Test
    void shouldMatchHeaders() {
        AmqpImage topology = AmqpImage.EMPTY;
        for (String mode : Binding.MATCHES) {
            var arguments = TopologyMessages.toProto(new Binding(
                            "",
                            "",
                            "",
                            true,
                            Map.of("x-match", mode, "size", "(integer) 1", "kind", "pdf", "x-zone", "eu")))
                    .getArgumentsList();
            topology = topology.with(
                    binding("amq.headers", "", mode).addAllArguments(arguments).build());
        }

        assertThat(route(topology, "amq.headers", "", Map.of("size", 1L, "kind", "pdf")))
                .containsExactlyInAnyOrder("all", "any", "any-with-x");
        assertThat(route(topology, "amq.headers", "", Map.of("x-zone", "eu", "size", "1")))
                .containsExactly("any-with-x");
    }

    @Test
    void shouldFollowCyclesOnceAndUseAnAlternateOnlyWithoutAMatch() {
        AmqpImage topology = AmqpImage.EMPTY
                .with(exchange("a", "direct").setAlternate("amq.fanout").build())
                .with(exchange("b", "fanout").build())
                .with(binding("a", "key", "b").setToQueue(false).build())
                .with(binding("b", "", "a").setToQueue(false).build())
                .with(binding("b", "", "q").build())
                .with(binding("amq.fanout", "", "unmatched").build());

        assertThat(route(topology, "a", "key", Map.of())).containsExactly("q");
        assertThat(route(topology, "a", "other", Map.of())).containsExactly("unmatched");
    }

    @Test
    void shouldGiveEveryNameADistinctLegalOne() {
        List<String> names = List.of(
                "a", "a b", "a_b", "", ".", "..", "__consumer_offsets", "\u20ac", "x".repeat(255), "x".repeat(254));
        List<String> qualified = Stream.of("/", "shop", "/shop", "v".repeat(255))
                .flatMap(host -> names.stream().map(AmqpNames.of(host)::qualify))
                .toList();

        assertThat(qualified)
                .doesNotHaveDuplicates()
                .contains("a", "shop.a")
                .allMatch(name -> TopicName.isLegal(name)
                        && QueueControl.nameError(name).isEmpty()
                        && TopicName.allowsAutoCreation(name));
    }
}
