package io.gq.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.gq.console.http.Json;
import io.gq.gateway.Gateway;
import io.gq.gateway.cluster.Backend;
import io.gq.gateway.cluster.PeerJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds the routes to {@code openapi.yaml}, and the forwarded calls to what other versions send. */
class ContractTest {

    /** Defining routes and calls uses no service. */
    private final Backend none = new Backend(
            null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null, null);

    private final RestApi api = RestApi.create(Gateway.of(none), Gateway.forDryRuns(none));

    private static JsonNode specification() throws IOException {
        try (InputStream in = ContractTest.class.getResourceAsStream("/io/gq/console/openapi.yaml")) {
            return new YAMLMapper().readTree(in);
        }
    }

    @Test
    void shouldDescribeExactlyTheServedOperationsAndQueryParameters() throws IOException {
        JsonNode specification = specification();
        List<String> described = new ArrayList<>();
        specification
                .get("paths")
                .forEachEntry((path, item) -> item.forEachEntry((method, operation) -> {
                    if (!method.equals("parameters")) {
                        List<String> names = operation
                                .path("parameters")
                                .valueStream()
                                .map(parameter -> parameter.has("$ref")
                                        ? specification.at(
                                                parameter.get("$ref").asText().substring(1))
                                        : parameter)
                                .filter(parameter ->
                                        parameter.get("in").asText().equals("query"))
                                .map(parameter -> parameter.get("name").asText())
                                .sorted()
                                .toList();
                        described.add(method.toUpperCase(Locale.ROOT) + " " + path + names);
                    }
                }));

        assertThat(api.routes().all())
                .map(route -> route.method() + " " + route.path() + new TreeSet<>(route.parameters()))
                .containsExactlyInAnyOrderElementsOf(described);
    }

    @Test
    void shouldResolveEveryReference() throws IOException {
        JsonNode specification = specification();

        assertThat(specification.findValuesAsText("$ref"))
                .isNotEmpty()
                .allMatch(reference -> specification.at(reference.substring(1)).isObject());
        assertThat(specification.findValuesAsText("operationId")).doesNotHaveDuplicates();
    }

    @Test
    void shouldKeepTheFormatOfForwardedCalls() throws IOException {
        TypeFactory types = TypeFactory.defaultInstance();
        List<String> calls = api.cluster().calls().stream()
                .map(call -> call.name() + " " + shape(types.constructType(call.argument())) + " -> "
                        + shape(types.constructType(call.result())))
                .sorted()
                .toList();
        Path current = Files.write(Path.of("target", "forwarded-calls.txt"), calls);

        assertThat(current)
                .as("Brokers of neighbouring versions exchange these. Record only new calls and new optional fields.")
                .hasSameTextualContentAs(Path.of("src/test/resources/forwarded-calls.txt"));
    }

    @Test
    void shouldExchangeTheShardsOfAListingWithABrokerThatTakesNoArgument() {
        assertThat(PeerJson.read(Json.write(new Coordinators.Shards(List.of(1))), Void.class))
                .isNull();
        assertThat(Coordinators.numbers(PeerJson.read(Json.write(null), Coordinators.Shards.class)))
                .isEmpty();
    }

    private static String shape(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.isContainerType()) {
            return (type.isMapLikeType() ? "map[" : "[") + shape(type.getContentType()) + "]";
        }
        if (!raw.isRecord()) {
            return raw.isEnum() ? Arrays.toString(raw.getEnumConstants()) : raw.getSimpleName();
        }
        return Stream.of(raw.getRecordComponents())
                .map(field -> field.getName() + ":"
                        + shape(TypeFactory.defaultInstance()
                                .resolveMemberType(field.getGenericType(), type.getBindings())))
                .collect(Collectors.joining(" ", "{", "}"));
    }
}
