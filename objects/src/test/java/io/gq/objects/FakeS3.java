package io.gq.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gq.core.objects.ObjectStore;
import io.gq.objects.LoopbackServer.Request;
import io.gq.objects.LoopbackServer.Response;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One bucket on loopback, with the responses of Amazon S3 that MinIO cannot produce. During a test, the instance metadata service is
 * disabled, and every default endpoint and the proxy for all other hosts point to this server, so that no request can leave the machine.
 */
public final class FakeS3 implements BeforeEachCallback, AfterEachCallback {

    private static final int PAGE_OBJECTS = 5;

    public enum Storage {
        STANDARD("STANDARD", true),
        GLACIER_INSTANT("GLACIER_IR", true),
        GLACIER("GLACIER", false),
        DEEP_ARCHIVE("DEEP_ARCHIVE", false),
        RETRIEVING("GLACIER", false),
        RETRIEVED("GLACIER", true),
        TIERING("INTELLIGENT_TIERING", true),
        TIERING_ARCHIVE("INTELLIGENT_TIERING", false);

        private final String storageClass;
        private final boolean readable;

        Storage(String storageClass, boolean readable) {
            this.storageClass = storageClass;
            this.readable = readable;
        }
    }

    private record Stored(String content, Storage storage, Instant modified) {}

    String endpoint = "";
    String addressing = "";
    String caFile = "";
    String credentialsFile = "";
    boolean instanceRole;
    String checksum = "";
    String encryption = "";
    String kmsKeyId = "";
    int attempts = 6;
    Duration readTimeout = Duration.ofMinutes(1);
    Duration attemptTimeout = Duration.ofMinutes(2);
    final Map<String, String> environment = new HashMap<>();

    private final Map<String, Stored> objects = new TreeMap<>();
    private final Queue<Response> scripted = new ArrayDeque<>();
    private final List<Request> requests = new ArrayList<>();
    private final Map<String, String> properties = new HashMap<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private int port;

    @Override
    public void beforeEach(ExtensionContext context) throws IOException {
        port = listen(ServerSocketFactory.getDefault());
        endpoint = url();
        environment.put("AWS_ACCESS_KEY_ID", "id");
        environment.put("AWS_SECRET_ACCESS_KEY", "secret");
        set("aws.disableEc2Metadata", "true");
        for (String property : List.of(
                "endpointUrl",
                "ec2MetadataServiceEndpoint",
                "containerServiceEndpoint",
                "containerCredentialsFullUri")) {
            set("aws." + property, url() + "/unexpected");
        }
        for (String scheme : List.of("http", "https")) {
            set(scheme + ".proxyHost", "127.0.0.1");
            set(scheme + ".proxyPort", String.valueOf(port));
        }
        set("http.nonProxyHosts", "127.0.0.1");
    }

    private void set(String property, String value) {
        properties.put(property, System.setProperty(property, value));
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
        properties.forEach((property, before) -> System.getProperties().compute(property, (key, now) -> before));
    }

    /** Serves the bucket on another port, which it returns. */
    int listen(ServerSocketFactory sockets) throws IOException {
        LoopbackServer server = new LoopbackServer(sockets, this::handle);
        opened.add(server);
        return server.port();
    }

    int port() {
        return port;
    }

    private String url() {
        return "http://127.0.0.1:" + port;
    }

    public ObjectStore open() {
        return open("backups");
    }

    ObjectStore open(String bucket) {
        ObjectStore store = S3Store.open(
                new StoreLocation.Bucket(bucket, ""),
                new S3Options(
                        endpoint,
                        "us-east-1",
                        addressing,
                        caFile,
                        credentialsFile,
                        instanceRole,
                        checksum,
                        encryption,
                        kmsKeyId),
                new S3Caller("test", option -> "<" + option + ">", attempts, readTimeout, attemptTimeout),
                environment);
        opened.add(store);
        return store;
    }

    /** Acts like a lifecycle rule on an object that is 100 days old. */
    public synchronized void transition(String name, Storage storage) {
        String content = Objects.requireNonNull(objects.get(name), name).content();
        objects.put(name, new Stored(content, storage, Instant.now().minus(100, ChronoUnit.DAYS)));
    }

    /** Sends these responses to the next requests, whatever they are. */
    synchronized void respond(Response... responses) {
        scripted.addAll(List.of(responses));
    }

    synchronized List<Request> requests() {
        return List.copyOf(requests);
    }

    public synchronized long count(String method, String name) {
        return requests.stream()
                .filter(request ->
                        request.method().equals(method) && keyOf(request).equals(name))
                .count();
    }

    static Response error(int status, String code, String message) {
        return Response.of(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>");
    }

    static Map<String, String> parameters(String encoded) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : encoded.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
        }
        return parameters;
    }

    private static String keyOf(Request request) {
        return request.uri().getPath().replaceFirst("^(/backups)?/?", "");
    }

    private synchronized Response handle(Request request) {
        requests.add(request);
        if (!scripted.isEmpty()) {
            return scripted.remove();
        }
        String key = keyOf(request);
        Stored stored = objects.get(key);
        if (key.isEmpty()) {
            return list(request);
        } else if (request.method().equals("DELETE")) {
            objects.remove(key);
            return Response.of(204, "");
        } else if (request.method().equals("PUT")) {
            if (stored != null && request.header("If-None-Match").equals("*")) {
                return error(412, "PreconditionFailed", "The object exists.");
            }
            objects.put(key, new Stored(request.body(), Storage.STANDARD, Instant.now()));
            return Response.of(200, "");
        } else if (stored == null) {
            return error(404, "NoSuchKey", "The key does not exist.");
        } else if (request.method().equals("HEAD")) {
            return stored.storage() == Storage.TIERING_ARCHIVE
                    ? Response.of(200, "", "x-amz-archive-status: ARCHIVE_ACCESS")
                    : Response.of(200, "");
        }
        return stored.storage().readable
                ? range(stored.content(), request.header("Range"))
                : error(403, "InvalidObjectState", "The storage class does not allow this.");
    }

    private static Response range(String content, String range) {
        if (range.isEmpty()) {
            return Response.of(200, content);
        }
        String[] bounds = range.split("[=-]", -1);
        int first = Integer.parseInt(bounds[1]);
        int last = (int) Math.min(Long.parseLong(bounds[2]), content.length() - 1);
        return first > last
                ? error(416, "InvalidRange", "The range is not satisfiable.")
                : Response.of(
                        206,
                        content.substring(first, last + 1),
                        "Content-Range: bytes " + first + "-" + last + "/" + content.length());
    }

    private Response list(Request request) {
        Map<String, String> query = parameters(request.uri().getRawQuery());
        List<String> keys = objects.keySet().stream()
                .filter(key -> key.startsWith(query.getOrDefault("prefix", ""))
                        && key.compareTo(query.getOrDefault("continuation-token", "")) > 0)
                .toList();
        boolean truncated = keys.size() > PAGE_OBJECTS;
        boolean withStatus = request.header("x-amz-optional-object-attributes").equals("RestoreStatus");
        StringBuilder xml = new StringBuilder("<ListBucketResult><Name>backups</Name>");
        xml.append(element("IsTruncated", truncated));
        if (truncated) {
            xml.append(element("NextContinuationToken", keys.get(PAGE_OBJECTS - 1)));
        }
        keys.stream().limit(PAGE_OBJECTS).forEach(key -> xml.append(contents(key, objects.get(key), withStatus)));
        return Response.of(200, xml + "</ListBucketResult>");
    }

    private static String contents(String key, Stored stored, boolean withStatus) {
        Storage storage = stored.storage();
        String status = withStatus && (storage == Storage.RETRIEVING || storage == Storage.RETRIEVED)
                ? element("RestoreStatus", element("IsRestoreInProgress", !storage.readable))
                : "";
        return element(
                "Contents",
                element("Key", key)
                        + element("Size", stored.content().length())
                        + element("LastModified", stored.modified())
                        + element("StorageClass", storage.storageClass)
                        + status);
    }

    static String element(String name, Object content) {
        return "<" + name + ">" + content + "</" + name + ">";
    }
}
