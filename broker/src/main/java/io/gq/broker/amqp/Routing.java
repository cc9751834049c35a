package io.gq.broker.amqp;

import io.gq.amqp.model.Message;
import io.gq.amqp.model.Tables;
import io.gq.controller.image.AmqpImage;
import io.gq.core.amqp.Arguments;
import io.gq.core.amqp.Binding;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Finds the queues that receive a message. */
final class Routing {

    static final String DIRECT = "direct";
    static final String TOPIC = "topic";
    static final String HEADERS = "headers";

    private final AmqpImage topology;
    private final Message message;
    private final List<String> keys;

    /** A large header is converted once, however many bindings ask for it. */
    private final Map<String, String> headers = new HashMap<>();

    private Routing(AmqpImage topology, Message message) {
        this.topology = topology;
        this.message = message;
        this.keys = message.routingKeys();
    }

    /**
     * Follows bindings and alternate exchanges, and visits each exchange once.
     *
     * @return the names of the queues in gq, each once
     */
    static Set<String> queues(AmqpImage topology, AmqpExchange first, Message message) {
        Routing routing = new Routing(topology, message);
        Set<String> queues = new LinkedHashSet<>();
        Set<String> seen = new HashSet<>(Set.of(first.getName()));
        Deque<AmqpExchange> exchanges = new ArrayDeque<>(List.of(first));
        Consumer<String> visit =
                name -> topology.exchange(name).filter(next -> seen.add(name)).ifPresent(exchanges::add);
        while (!exchanges.isEmpty()) {
            AmqpExchange exchange = exchanges.remove();
            List<AmqpBinding> matches = routing.matches(exchange);
            for (AmqpBinding binding : matches) {
                if (binding.getToQueue()) {
                    queues.add(binding.getDestination());
                } else {
                    visit.accept(binding.getDestination());
                }
            }
            if (matches.isEmpty() && exchange.hasAlternate()) {
                visit.accept(exchange.getAlternate());
            }
        }
        return queues;
    }

    /** Whether a headers exchange knows the binding's kind of match. */
    static boolean canMatch(AmqpExchange source, Binding binding) {
        return !source.getType().equals(HEADERS)
                || Binding.MATCHES.contains(binding.arguments().getOrDefault(Binding.MATCH, "all"));
    }

    private List<AmqpBinding> matches(AmqpExchange exchange) {
        String source = exchange.getName();
        List<AmqpBinding> found = new ArrayList<>();
        switch (exchange.getType()) {
            case DIRECT -> keys.forEach(key -> found.addAll(topology.bindingsFrom(source, key)));
            case TOPIC -> keys.forEach(key -> new TopicWalk(source, key, found).visit("", 0));
            case HEADERS ->
                topology.bindingsFrom(source).stream()
                        .filter(this::matchesHeaders)
                        .forEach(found::add);
            default -> found.addAll(topology.bindingsFrom(source));
        }
        return found;
    }

    private boolean matchesHeaders(AmqpBinding binding) {
        String mode = binding.getArgumentsList().stream()
                .filter(argument -> argument.getName().equals(Binding.MATCH))
                .map(AmqpBinding.Argument::getValue)
                .findAny()
                .orElse("all");
        Stream<AmqpBinding.Argument> conditions = binding.getArgumentsList().stream()
                .filter(argument -> !argument.getName().equals(Binding.MATCH)
                        && (mode.endsWith("with-x") || !argument.getName().startsWith("x-")));
        return mode.startsWith("any") ? conditions.anyMatch(this::hasHeader) : conditions.allMatch(this::hasHeader);
    }

    private boolean hasHeader(AmqpBinding.Argument wanted) {
        return message.properties().hasHeader(wanted.getName())
                && (wanted.getValue().equals(Arguments.VOID)
                        || wanted.getValue()
                                .equals(headers.computeIfAbsent(
                                        wanted.getName(),
                                        name -> Tables.argument(
                                                message.properties().header(name)))));
    }

    /** Walks an exchange's sorted binding keys as a trie, so that the cost depends on the matching patterns, and not on all. */
    private final class TopicWalk {
        private record Position(String pattern, int word) {}

        private final String source;
        private final List<String> words;
        private final List<AmqpBinding> found;
        private final Set<Position> visited = new HashSet<>();

        TopicWalk(String source, String key, List<AmqpBinding> found) {
            this.source = source;
            this.words = key.isEmpty() ? List.of() : List.of(key.split("\\.", -1));
            this.found = found;
        }

        /** @param pattern the words of a binding key that have matched those before {@code word}, each followed by a dot */
        void visit(String pattern, int word) {
            if (!visited.add(new Position(pattern, word))) {
                return;
            }
            if (word == words.size()) {
                found.addAll(topology.bindingsFrom(source, pattern.substring(0, Math.max(0, pattern.length() - 1))));
            } else {
                for (String next : List.of(words.get(word), "*")) {
                    if (topology.hasBindingFrom(source, pattern + next)) {
                        visit(pattern + next + ".", word + 1);
                    }
                }
            }
            if (topology.hasBindingFrom(source, pattern + "#")) {
                for (int rest = word; rest <= words.size(); rest++) {
                    visit(pattern + "#.", rest);
                }
            }
        }
    }
}
