package io.gq.client.internal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Optional;

/** The top-level strings and numbers of a JSON object. */
public final class JsonFields {

    private final JsonObject object;

    private JsonFields(JsonObject object) {
        this.object = object;
    }

    /** A text that is not a JSON object has no fields. */
    public static JsonFields parse(String text) {
        try {
            JsonElement parsed = JsonParser.parseString(text);
            return new JsonFields(parsed.isJsonObject() ? parsed.getAsJsonObject() : new JsonObject());
        } catch (JsonParseException e) {
            return new JsonFields(new JsonObject());
        }
    }

    public Optional<String> text(String name) {
        return primitive(name).filter(JsonPrimitive::isString).map(JsonPrimitive::getAsString);
    }

    Optional<Double> number(String name) {
        return primitive(name).filter(JsonPrimitive::isNumber).map(JsonPrimitive::getAsDouble);
    }

    private Optional<JsonPrimitive> primitive(String name) {
        return object.get(name) instanceof JsonPrimitive value ? Optional.of(value) : Optional.empty();
    }
}
