package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;

/** Checks traffic against {@code openapi.yaml}. Unlike a JSON Schema validator, it rejects fields that are not described. */
final class OpenApi {

    private static final JsonNode ROOT = load();

    private OpenApi() {}

    private static JsonNode load() {
        try (InputStream in = OpenApi.class.getResourceAsStream("/io/gq/console/openapi.yaml")) {
            return new YAMLMapper().readTree(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void check(String method, String target, JsonNode request, int status, JsonNode response) {
        if (status >= 400) {
            checkValue(target, ROOT.at("/components/schemas/Problem"), response);
            return;
        }
        JsonNode operation = ROOT.get("paths")
                .propertyStream()
                .filter(path -> target.matches(path.getKey().replaceAll("\\{\\w+}", "[^/?]+") + "(\\?.*)?"))
                .findFirst()
                .orElseThrow()
                .getValue()
                .get(method.toLowerCase(Locale.ROOT));
        assertThat(operation.get("responses").has(Integer.toString(status)))
                .as("%s %s describes %d", method, target, status)
                .isTrue();
        if (!request.isMissingNode()) {
            checkValue(target, operation.requiredAt("/requestBody/content/application~1json/schema"), request);
        }
        if (status != 204) {
            checkValue(
                    target,
                    operation.requiredAt("/responses/" + status + "/content/application~1json/schema"),
                    response);
        }
    }

    private static void checkValue(String place, JsonNode declared, JsonNode value) {
        assertThat(declared.isObject()).as("%s is described", place).isTrue();
        JsonNode schema =
                declared.has("$ref") ? ROOT.at(declared.get("$ref").asText().substring(1)) : declared;
        String type = schema.path("type").asText();
        if (type.isEmpty()) {
            return;
        }
        assertThat(value.isIntegralNumber() ? "integer" : value.getNodeType().name())
                .as(place)
                .isEqualToIgnoringCase(type);
        if (schema.has("enum")) {
            assertThat(schema.get("enum")).as(place).contains(value);
        }
        schema.path("required")
                .forEach(name -> assertThat(value.has(name.asText()))
                        .as("%s has %s", place, name)
                        .isTrue());
        if (value.isArray()) {
            value.forEach(item -> checkValue(place + "[]", schema.get("items"), item));
        }
        value.forEachEntry((name, field) -> checkValue(
                place + "." + name,
                schema.has("properties") ? schema.get("properties").path(name) : schema.get("additionalProperties"),
                field));
    }
}
