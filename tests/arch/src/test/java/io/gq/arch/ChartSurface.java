package io.gq.arch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What a values file may contain, one fact per line: each value of the Helm chart's schema, with its types and constants. */
final class ChartSurface {

    private final JsonNode root;
    private final NavigableSet<String> lines = new TreeSet<>();

    private ChartSurface(JsonNode root) {
        this.root = root;
    }

    static NavigableSet<String> list() throws IOException {
        ChartSurface surface = new ChartSurface(new ObjectMapper()
                .readTree(Code.ROOT.resolve("deploy/helm/gq/values.schema.json").toFile()));
        surface.root.path("properties").forEachEntry(surface::add);
        return surface.lines;
    }

    private void add(String path, JsonNode schema) {
        lines.add(path);
        if (schema.has("$ref")) {
            add(path, root.requiredAt(schema.get("$ref").asText().substring(1)));
        }
        JsonNode type = schema.path("type");
        (type.isTextual() ? Stream.of(type) : type.valueStream()).forEach(one -> lines.add(path + " " + one.asText()));
        schema.path("enum").forEach(constant -> lines.add(path + " = " + constant));
        if (schema.has("const")) {
            lines.add(path + " = " + schema.get("const"));
        }
        schema.path("properties").forEachEntry((name, property) -> add(path + "." + name, property));
        if (schema.has("items")) {
            add(path + "[]", schema.get("items"));
        }
        Stream.of("allOf", "anyOf", "oneOf")
                .forEach(keyword -> schema.path(keyword).forEach(part -> add(path, part)));
    }
}
