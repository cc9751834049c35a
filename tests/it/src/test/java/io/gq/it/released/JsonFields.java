package io.gq.it.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Flattens what a command prints with {@code -o json}. */
final class JsonFields {

    private static final ObjectMapper JSON = new ObjectMapper();

    private JsonFields() {}

    /** Returns each scalar and empty container by its path, such as {@code [0].partitions[2].leader}. The first index is the line. */
    static Map<String, JsonNode> of(String output) {
        Map<String, JsonNode> fields = new LinkedHashMap<>();
        List<String> lines = output.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                add("[" + i + "]", JSON.readTree(lines.get(i)), fields);
            } catch (IOException e) {
                throw new UncheckedIOException("This line is not JSON: " + lines.get(i), e);
            }
        }
        return fields;
    }

    private static void add(String path, JsonNode value, Map<String, JsonNode> fields) {
        if (value.isEmpty()) {
            fields.put(path, value);
        } else if (value.isArray()) {
            for (int i = 0; i < value.size(); i++) {
                add(path + "[" + i + "]", value.get(i), fields);
            }
        } else {
            value.forEachEntry((name, field) -> add(path + "." + name, field, fields));
        }
    }
}
