package io.gq.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;

/** Calls the REST API of one broker. A response that is not a success is an {@link IOException}. */
record RestSession(ClusterFixture cluster, FixtureBroker broker) {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    JsonNode get(String path) throws IOException, InterruptedException {
        return json(request(path));
    }

    /** @param body JSON with single quotes in place of double ones */
    JsonNode send(String method, String path, String body) throws IOException, InterruptedException {
        return json(request(path)
                .header("Content-Type", "application/json")
                .method(method, BodyPublishers.ofString(body.replace('\'', '"'))));
    }

    /** Opens a stream of events and disconnects, as a closed browser tab does. */
    void abandon(String path) throws IOException, InterruptedException {
        open(request(path)).close();
    }

    private JsonNode json(HttpRequest.Builder request) throws IOException, InterruptedException {
        try (InputStream body = open(request)) {
            return JSON.readTree(body);
        }
    }

    private InputStream open(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<InputStream> response = HTTP.send(request.build(), BodyHandlers.ofInputStream());
        if (response.statusCode() / 100 != 2) {
            try (InputStream body = response.body()) {
                throw new IOException(response + ": " + JSON.readTree(body));
            }
        }
        return response.body();
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(broker.uri("/api/v1" + path)).timeout(TIMEOUT);
        cluster.token().ifPresent(token -> request.header("Authorization", "Bearer " + token));
        return request;
    }
}
