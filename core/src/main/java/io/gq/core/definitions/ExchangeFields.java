package io.gq.core.definitions;

import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads and writes the exchanges and bindings of a document. */
final class ExchangeFields {

    static final List<String> EXCHANGE =
            List.of("name", "type", "durable", "auto_delete", "internal", "alternate", "delayed");

    private static final List<String> BINDING = List.of("source", "queue", "exchange", "routing_key", "arguments");

    private ExchangeFields() {}

    static Exchange exchange(Node node) {
        Fields fields = new Fields(node, "an exchange").only(EXCHANGE);
        Exchange exchange = new Exchange(
                fields.text("name"),
                fields.text("type"),
                fields.flag("durable", true),
                fields.flag("auto_delete", false),
                fields.flag("internal", false),
                fields.text("alternate", ""),
                fields.flag("delayed", false));
        if (Exchange.predeclaredType(exchange.name()).isPresent()) {
            throw fields.invalid(
                    "Exchange " + exchange.name() + " is predeclared. Bindings can use it without a definition.");
        }
        return fields.checked(exchange::validated);
    }

    static Binding binding(Node node) {
        Fields fields = new Fields(node, "a binding").only(BINDING);
        return fields.checked(() -> Binding.toEither(
                        fields.text("source"),
                        fields.text("routing_key", ""),
                        fields.text("queue", ""),
                        fields.text("exchange", ""),
                        DocumentReader.settings(fields, "arguments", (name, value) -> value))
                .validated());
    }

    static Map<String, Object> write(Exchange exchange) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", exchange.name());
        fields.put("type", exchange.type());
        fields.put("durable", exchange.durable());
        fields.put("auto_delete", exchange.autoDelete());
        fields.put("internal", exchange.internal());
        fields.put("alternate", exchange.alternate());
        fields.put("delayed", exchange.delayed());
        return fields;
    }

    static Map<String, Object> write(Binding binding) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("source", binding.source());
        fields.put(binding.toQueue() ? "queue" : "exchange", binding.destination());
        fields.put("routing_key", binding.routingKey());
        fields.put("arguments", binding.arguments());
        return fields;
    }
}
