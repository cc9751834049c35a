package io.gq.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The few calls to the Kubernetes API that these programs make, as the pod's service account. Thread-safe. */
final class KubernetesApi {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int NOT_FOUND = 404;

    private final HttpClient http;
    private final String server;
    private final Path token;
    private final String namespace;

    /** @param credentials a directory with the files token, ca.crt and namespace */
    KubernetesApi(String host, String port, Path credentials) throws IOException, GeneralSecurityException {
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .sslContext(trusting(credentials.resolve("ca.crt")))
                .build();
        server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        token = credentials.resolve("token");
        namespace = Files.readString(credentials.resolve("namespace")).strip();
    }

    String namespace() {
        return namespace;
    }

    /** Returns the StatefulSet with its pods, or empty if it does not exist. */
    Optional<BrokerSet> brokers(String name) throws IOException, InterruptedException {
        HttpResponse<String> set = send(request("/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + name));
        if (set.statusCode() == NOT_FOUND) {
            return Optional.empty();
        }
        JsonNode pods = body(send(request(pods() + "?labelSelector=app.kubernetes.io/name%3D" + name)));
        return Optional.of(BrokerSet.of(body(set), pods));
    }

    JsonNode nodeLabels(String node) throws IOException, InterruptedException {
        return body(send(request("/api/v1/nodes/" + node))).at("/metadata/labels");
    }

    /** Fails if the disruption budget allows no eviction. */
    void evict(BrokerPod pod) throws IOException, InterruptedException {
        change(
                "POST",
                pod.name() + "/eviction",
                Map.of(
                        "apiVersion",
                        "policy/v1",
                        "kind",
                        "Eviction",
                        "metadata",
                        Map.of("name", pod.name()),
                        "deleteOptions",
                        only(pod)));
    }

    void delete(BrokerPod pod) throws IOException, InterruptedException {
        change("DELETE", pod.name(), only(pod));
    }

    void label(BrokerPod pod, String key, String value) throws IOException, InterruptedException {
        change("PATCH", pod.name(), Map.of("metadata", Map.of("labels", Map.of(key, value))));
    }

    /** Adds {@link BrokerPod#CLUSTER_LABEL} to the pods that lack it. */
    void labelMembers(BrokerSet set) throws IOException, InterruptedException {
        for (BrokerPod pod : set.pods()) {
            if (!pod.labelled()) {
                label(pod, BrokerPod.CLUSTER_LABEL, set.name());
            }
        }
    }

    /** A pod's successor has the same name. */
    private static Map<String, Object> only(BrokerPod pod) {
        return Map.of("preconditions", Map.of("uid", pod.uid()));
    }

    private String pods() {
        return "/api/v1/namespaces/" + namespace + "/pods";
    }

    private void change(String method, String pod, Map<String, ?> content) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(pods() + "/" + pod)
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(content))));
        if (response.statusCode() != NOT_FOUND) {
            requireSuccess(response);
        }
    }

    /** Reads the token for every request, because Kubernetes rotates it. */
    private HttpRequest.Builder request(String path) throws IOException {
        return HttpRequest.newBuilder(URI.create(server + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + Files.readString(token).strip());
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new IOException("Cannot reach the Kubernetes API at " + server + ": " + e, e);
        }
    }

    private static JsonNode body(HttpResponse<String> response) throws IOException {
        requireSuccess(response);
        return JSON.readTree(response.body());
    }

    private static void requireSuccess(HttpResponse<String> response) throws IOException {
        if (response.statusCode() / 100 != 2) {
            String text = response.body().strip();
            throw new IOException("Kubernetes rejected " + response.request().method() + " "
                    + response.uri().getPath() + " with status " + response.statusCode() + ": "
                    + (text.startsWith("{")
                            ? JSON.readTree(text).path("message").asText()
                            : text));
        }
    }

    private static SSLContext trusting(Path authorities) throws IOException, GeneralSecurityException {
        KeyStore anchors = KeyStore.getInstance(KeyStore.getDefaultType());
        anchors.load(null, null);
        try (InputStream in = Files.newInputStream(authorities)) {
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                anchors.setCertificateEntry("ca" + anchors.size(), authority);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(anchors);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
