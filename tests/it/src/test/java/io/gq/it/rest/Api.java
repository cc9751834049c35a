package io.gq.it.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.it.cluster.FixtureBroker;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/** A client that checks every exchange against the specification. Bodies are written with single quotes. */
record Api(int port) {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final ObjectMapper JSON = new ObjectMapper();

    Api(FixtureBroker broker) {
        this(broker.ports().http());
    }

    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(assertion);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1" + path));
    }

    CompletableFuture<HttpResponse<String>> start(String method, String path, String body) {
        return HTTP.sendAsync(
                request(path)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    JsonNode send(int status, String method, String path, String body) {
        HttpResponse<String> response = start(method, path, body).join();
        assertThat(response.statusCode())
                .as("%s %s: %s", method, path, response.body())
                .isEqualTo(status);
        JsonNode json = parse(response.body());
        OpenApi.check(method, path, parse(body.replace('\'', '"')), status, json);
        return json;
    }

    JsonNode get(String path) {
        return send(200, "GET", path, "");
    }

    JsonNode post(int status, String path, String body) {
        return send(status, "POST", path, body);
    }

    /** Follows all pages of a path that has a query, and returns one field of each item. */
    List<String> all(String path, String pointer) {
        List<String> values = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = get(path + "&after=" + URLEncoder.encode(after, UTF_8));
            page.get("items").forEach(item -> values.add(item.at(pointer).asText()));
            after = page.path("next").asText();
        } while (!after.isEmpty());
        return values;
    }

    void awaitValue(String path, String pointer, Object expected) {
        eventually(() -> assertThat(get(path).at(pointer).asText())
                .as("%s %s", path, pointer)
                .isEqualTo(expected.toString()));
    }

    /** Applies a plan, and returns the number of items that it changed. */
    long apply(String path, JsonNode plan) {
        String operation = "/operations/"
                + post(202, path, "{'approved':" + plan + "}").get("id").asText();
        eventually(() -> assertThat(get(operation).get("state").asText()).isNotEqualTo("running"));
        JsonNode ended = get(operation);
        assertThat(ended.get("state").asText()).as(ended.toString()).isEqualTo("completed");
        return ended.get("done").asLong();
    }

    Stream<String> events(String query, String lastId) {
        return HTTP.sendAsync(
                        request("/events" + query)
                                .header("Last-Event-ID", lastId)
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .join()
                .body();
    }
}
