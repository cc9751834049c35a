package io.gq.cli.support;

import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** An object in a command's JSON output. Fields are printed in the order in which they are added, and null values are printed too. */
public final class JsonObject extends LinkedHashMap<String, Object> {

    private JsonObject() {}

    public static JsonObject of(String name, @Nullable Object value) {
        return new JsonObject().with(name, value);
    }

    /** Adds a field to this object and returns it. */
    public JsonObject with(String name, @Nullable Object value) {
        put(name, value);
        return this;
    }
}
