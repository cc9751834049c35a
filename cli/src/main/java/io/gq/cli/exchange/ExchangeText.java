package io.gq.cli.exchange;

import io.gq.cli.support.JsonObject;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Exchanges and bindings as the commands print them. */
final class ExchangeText {

    private ExchangeText() {}

    static JsonObject json(Exchange exchange) {
        return JsonObject.of("name", exchange.name())
                .with("type", exchange.type())
                .with("durable", exchange.durable())
                .with("auto_delete", exchange.autoDelete())
                .with("internal", exchange.internal())
                .with("alternate", exchange.alternate().isEmpty() ? null : exchange.alternate())
                .with("delayed", exchange.delayed());
    }

    static JsonObject json(Binding binding) {
        return JsonObject.of("source", binding.source())
                .with("queue", binding.toQueue() ? binding.destination() : null)
                .with("exchange", binding.toQueue() ? null : binding.destination())
                .with("routing_key", binding.routingKey())
                .with("arguments", binding.arguments());
    }

    /** Lists those of the names whose value is true. */
    static String flags(JsonObject json, String... names) {
        return orDash(Stream.of(names)
                .filter(name -> Objects.equals(json.get(name), true))
                .map(name -> name.replace('_', '-'))
                .collect(Collectors.joining(",")));
    }

    static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
