package io.gq.cli.definitions;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.core.BrokerException;
import io.gq.core.amqp.AmqpNames;
import io.gq.core.amqp.Arguments;
import io.gq.core.amqp.Binding;
import io.gq.core.amqp.Exchange;
import io.gq.core.amqp.QueueRules;
import io.gq.core.definitions.ClusterAccess;
import io.gq.core.definitions.Definitions;
import io.gq.core.definitions.QueueEntry;
import io.gq.core.definitions.TopicEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Turns RabbitMQ's definitions into what its clients would declare in gq. It only adds: whatever the cluster has is left as it is. */
final class RabbitMqMapping {

    /** What to do instead, by the section that has no equivalent. */
    private static final List<Section> UNMAPPED = List.of(
            new Section(
                    "users",
                    "user",
                    "name",
                    "RabbitMQ's password hashes cannot be converted. Use gq-admin create-user"),
            new Section(
                    "permissions",
                    "permissions of",
                    "user",
                    "ACLs match prefixes instead of regular expressions. Use gq-admin grant"),
            new Section("topic_permissions", "topic permissions of", "user", "ACLs do not depend on routing keys"),
            new Section(
                    "policies",
                    "policy",
                    "name",
                    "gq has no policies, so its settings do not apply. Declare the queues with those arguments"),
            new Section(
                    "parameters",
                    "parameter",
                    "name",
                    "gq has no shovels, federation, operator policies or limits of virtual hosts"));

    private record Section(String field, String kind, String nameField, String reason) {}

    /** What the cluster has, by name. */
    record Existing(
            Map<String, ClusterAccess.Topic> topics, Map<String, QueueEntry> queues, Map<String, Exchange> exchanges) {}

    private final Existing existing;
    private final String defaultHost;
    private final List<TopicEntry> topics = new ArrayList<>();
    private final Map<String, QueueEntry> queues = new LinkedHashMap<>();
    private final Map<String, Exchange> exchanges = new LinkedHashMap<>();
    private final Set<Binding> bindings = new LinkedHashSet<>();
    private final List<String> unmapped = new ArrayList<>();

    private RabbitMqMapping(Existing existing, String defaultHost) {
        this.existing = existing;
        this.defaultHost = defaultHost;
    }

    /**
     * Returns a document whose warnings name what it lacks.
     *
     * @param defaultHost the virtual host of the items that name none
     */
    static Definitions map(JsonNode export, String defaultHost, Existing existing) {
        return new RabbitMqMapping(existing, defaultHost).map(export);
    }

    private Definitions map(JsonNode export) {
        export.path("queues").forEach(queue -> add("queue " + quoted(queue, "name"), queue, this::queue));
        export.path("exchanges")
                .forEach(exchange -> add("exchange " + quoted(exchange, "name"), exchange, this::exchange));
        export.path("bindings")
                .forEach(binding -> add(
                        "binding " + quoted(binding, "source") + " -> " + quoted(binding, "destination"),
                        binding,
                        this::binding));
        for (Section section : UNMAPPED) {
            export.path(section.field())
                    .forEach(item ->
                            skip(section.kind() + " " + quoted(item, section.nameField()), item, section.reason()));
        }
        return new Definitions(
                false,
                unmapped,
                Map.of(),
                topics,
                List.copyOf(queues.values()),
                null,
                null,
                null,
                Map.of(),
                List.copyOf(exchanges.values()),
                List.copyOf(bindings));
    }

    private void add(String what, JsonNode item, BiConsumer<JsonNode, AmqpNames> mapping) {
        try {
            mapping.accept(item, AmqpNames.of(item.path("vhost").asText(defaultHost)));
        } catch (IllegalArgumentException | BrokerException e) {
            skip(what, item, String.valueOf(e.getMessage()));
        }
    }

    private void skip(String what, JsonNode item, String reason) {
        unmapped.add(what + (item.has("vhost") ? " in vhost " + quoted(item, "vhost") : "") + ": "
                + reason.replaceFirst("\\.$", "") + ".");
    }

    private static String quoted(JsonNode item, String field) {
        return "'" + item.path(field).asText() + "'";
    }

    private void queue(JsonNode item, AmqpNames names) {
        require(
                !item.path("auto_delete").asBoolean() && !item.path("exclusive").asBoolean(),
                "it is temporary, so its client must declare it");
        require(!item.path("type").asText().equals("stream"), "gq has no streams. Use a topic");
        String name = names.qualify(text(item, "name"));
        require(!queues.containsKey(name), "another queue of the file has the same name in gq, " + name);
        Map<String, @Nullable Object> arguments = arguments(item);
        arguments.remove(
                "x-queue-type", "undefined"); // as some versions export a queue that was declared without a type
        QueueRules rules = QueueRules.declared(
                names, text(item, "name"), item.path("durable").asBoolean(true), arguments);
        QueueEntry present = existing.queues().get(name);
        ClusterAccess.Topic topic = existing.topics().get(present == null ? name : present.topic());
        require(topic == null || topic.partitions() == 1, "its topic " + name + " exists with several partitions");
        if (present != null) {
            require(
                    !present.policy().jobs()
                            && new QueueRules(present.policy().config())
                                    .arguments()
                                    .equals(rules.arguments()),
                    "queue " + name + " exists with other arguments");
            queues.put(name, present);
            return;
        }
        if (topic == null) {
            topics.add(new TopicEntry(name, 1, 0, QueueRules.TOPIC_CONFIG));
        }
        queues.put(name, new QueueEntry(name, name, rules.policy(topic == null), false, null));
    }

    private void exchange(JsonNode item, AmqpNames names) {
        if (item.path("name").asText("?").isEmpty()
                || Exchange.predeclaredType(text(item, "name")).isPresent()) {
            return;
        }
        require(!text(item, "name").startsWith("amq."), "gq lacks this built-in exchange");
        JsonNode arguments = item.path("arguments");
        boolean delayed = text(item, "type").equals("x-delayed-message");
        String alternate = arguments.path("alternate-exchange").asText();
        Exchange exchange = new Exchange(
                        names.qualify(text(item, "name")),
                        delayed ? text(arguments, "x-delayed-type") : text(item, "type"),
                        item.path("durable").asBoolean(true),
                        item.path("auto_delete").asBoolean(),
                        item.path("internal").asBoolean(),
                        alternate.isEmpty() ? "" : names.qualify(alternate),
                        delayed)
                .validated();
        require(
                existing.exchanges().getOrDefault(exchange.name(), exchange).equals(exchange),
                "exchange " + exchange.name() + " exists with other properties");
        require(
                exchanges.putIfAbsent(exchange.name(), exchange) == null,
                "another exchange of the file has the same name in gq, " + exchange.name());
    }

    private void binding(JsonNode item, AmqpNames names) {
        boolean toQueue = !item.path("destination_type").asText().equals("exchange");
        String source = names.qualify(text(item, "source"));
        String destination = names.qualify(text(item, "destination"));
        require(hasExchange(source), "its source is not imported");
        require(
                toQueue ? queues.containsKey(destination) : hasExchange(destination),
                "its destination is not imported");
        require(
                !arguments(item).containsValue("undefined"),
                "RabbitMQ exports the text 'undefined' and a void argument alike, so its client must declare it");
        Map<String, String> arguments = new HashMap<>();
        arguments(item)
                .forEach(
                        (name, value) -> arguments.put(
                                name,
                                Arguments.text(value)
                                        .orElseThrow(
                                                () -> new IllegalArgumentException(
                                                        "its argument '" + name
                                                                + "' is not text, an integer or a truth value, so its client must declare it"))));
        bindings.add(
                new Binding(source, item.path("routing_key").asText(), destination, toQueue, arguments).validated());
    }

    private boolean hasExchange(String name) {
        return exchanges.containsKey(name) || Exchange.predeclaredType(name).isPresent();
    }

    private static Map<String, @Nullable Object> arguments(JsonNode item) {
        Map<String, @Nullable Object> arguments = new HashMap<>();
        item.path("arguments").forEachEntry((name, value) -> arguments.put(name, value(value)));
        return arguments;
    }

    private static @Nullable Object value(JsonNode value) {
        return switch (value.getNodeType()) {
            case STRING -> value.textValue();
            case BOOLEAN -> value.booleanValue();
            case NUMBER -> value.numberValue();
            case NULL -> null;
            default -> value;
        };
    }

    private static String text(JsonNode item, String field) {
        require(item.path(field).isTextual() && !item.get(field).textValue().isEmpty(), "it lacks the field " + field);
        return item.get(field).textValue();
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw new IllegalArgumentException(reason);
        }
    }
}
