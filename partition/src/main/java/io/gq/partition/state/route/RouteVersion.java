package io.gq.partition.state.route;

import io.gq.core.BrokerException;
import io.gq.core.TopicName;
import io.gq.core.route.RouteDefinition;
import io.gq.partition.table.Decoder;
import io.gq.partition.table.Encoder;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Everything that decides where a record goes. The source partition logs it, so that every attempt to route a record makes the same
 * decision.
 *
 * @param destinations the targets and the dead-letter topic, by name
 */
public record RouteVersion(long revision, RouteDefinition definition, Map<String, Destination> destinations) {
    /** @param needsKey whether the topic is compacted */
    public record Destination(int partitions, int batchBytesMax, boolean needsKey) {
        public Destination {
            if (partitions < 1 || batchBytesMax < 1) {
                throw new IllegalArgumentException(
                        "partitions: " + partitions + ", batchBytesMax: " + batchBytesMax + " (expected: >= 1)");
            }
        }
    }

    public RouteVersion {
        destinations = Map.copyOf(destinations);
        if (!destinations.keySet().equals(definition.destinations())) {
            throw new IllegalArgumentException(
                    "destinations: " + destinations.keySet() + " (expected: " + definition.destinations() + ")");
        }
    }

    public Destination destination(String topic) {
        return Objects.requireNonNull(destinations.get(topic), topic);
    }

    Encoder encode(Encoder out) {
        out.i64(revision)
                .list(
                        definition.rules(),
                        (rule, to) -> to.text(rule.condition()).text(rule.target()));
        out.flag(definition.allMatches()).text(definition.defaultTarget()).text(definition.deadLetterTopic());
        for (String topic : definition.destinations()) {
            Destination destination = destination(topic);
            out.i32(destination.partitions()).i32(destination.batchBytesMax()).flag(destination.needsKey());
        }
        return out;
    }

    static RouteVersion decode(Decoder in) {
        long revision = in.i64();
        RouteDefinition definition;
        try {
            definition = new RouteDefinition(
                    in.list(rule -> new RouteDefinition.Rule(rule.text(), rule.text())),
                    in.flag(),
                    in.text(),
                    TopicName.check(in.text()));
        } catch (BrokerException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        Map<String, Destination> destinations = new HashMap<>();
        for (String topic : definition.destinations()) {
            destinations.put(topic, new Destination(in.i32(), in.i32(), in.flag()));
        }
        return new RouteVersion(revision, definition, destinations);
    }
}
