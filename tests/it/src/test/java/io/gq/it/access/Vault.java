package io.gq.it.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gq.broker.grpc.TlsContexts;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.RouteRules;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.core.security.Issuer;
import io.gq.core.security.Operation;
import io.gq.core.security.PatternType;
import io.gq.core.security.Permission;
import io.gq.core.security.ResourceType;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SecureCluster;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.AclList;
import io.gq.proto.v1.BrokerGrpc;
import io.gq.proto.v1.CreateTokenRequest;
import io.gq.proto.v1.CreateUserRequest;
import io.gq.proto.v1.MetadataRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.proto.v1.UserInfo;
import io.gq.testing.TestProvider;
import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * What the access tests guard: a topic, group, queue, leased job, schedule, route, open transaction and user that are all named {@link #VAULT},
 * on a {@link SecureCluster} of two. It issues tokens, and reaches each broker over gRPC, Kafka and HTTP without a client library.
 */
final class Vault implements AutoCloseable {

    static final String VAULT = "vault";

    /** The contents of the records, jobs and schedules. */
    static final String SECRET = "crown-jewels";

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final SecureCluster secure;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private SecurityGrpc.SecurityBlockingStub security;
    private String adminToken = "";
    private ByteBuffer topicId;
    private GqClient client;
    private String lease;
    private String operation;
    private String offsetReset;

    private Vault(SecureCluster secure) {
        this.secure = secure;
    }

    static Vault start() throws Exception {
        return start(Profile.EMBEDDED);
    }

    static Vault start(Profile profile) throws Exception {
        Vault vault = new Vault(SecureCluster.start(ClusterFixture.named("access")
                .profile(profile)
                .nodes(2)
                .kafka()
                .set("groups.shards", "1")
                .set("topics.replicas", "1")
                .set("kafka.auto_create_topics", "true")));
        try {
            vault.populate();
            return vault;
        } catch (IOException | RuntimeException | Error e) {
            vault.close();
            throw e;
        }
    }

    private void populate() throws IOException {
        ManagedChannel asBroker =
                channel(1, TlsContexts.client(secure.certificates().files(SecureCluster.BROKER)));
        security = SecurityGrpc.newBlockingStub(asBroker);
        adminToken = token(SecureCluster.ADMIN);
        user(VAULT);
        grant(VAULT, Operation.READ, ResourceType.TOPIC, VAULT);
        admin("PUT", "/queues/vault", "{'jobs':true,'partitions':1}");
        admin("POST", "/queues/vault/jobs", "{'id':'vault','payload':'" + SECRET + "'}");
        admin("PUT", "/topics/vault/schedules/vault", "{'cron':'0 0 29 2 *','job':{'payload':'" + SECRET + "'}}");
        lease = post("/queues/vault/leases", "{'worker':'w','wait_ms':30000}")
                .at("/items/0/lease")
                .asText();
        admin("POST", "/queues/vault/leases/" + lease + "/extend", "{'lease_ms':3600000}");
        JsonNode plan = post("/groups/vault/offsets", "{'topic':'vault','to':'earliest','dry_run':true}");
        admin("POST", "/groups/vault/offsets", "{'approved':" + plan.get("plan") + "}");
        offsetReset = "{'approved':"
                + post("/groups/vault/offsets", "{'topic':'vault','to':'latest','dry_run':true}")
                        .get("plan") + "}";
        operation =
                post("/leaders/balance", "{'approved':{'moves':[]}}").get("id").asText();
        client = connect(Credentials.token(adminToken));
        TransactionalProducer producer =
                client.producer().transactionTimeout(Duration.ofHours(1)).buildTransactional(VAULT);
        admin("PUT", "/topics/ledger", "{}");
        admin("POST", "/exchanges", "{'name':'vault.in','type':'direct'}");
        admin("POST", "/bindings", "{'source':'vault.in','exchange':'amq.fanout'}");
        client.admin()
                .routes()
                .create(new NewRoute(
                        VAULT,
                        VAULT,
                        RouteRules.firstMatch().when("key = none", "ledger").deadLettersTo("unrouted")));
        producer.begin();
        producer.send(ProducerRecord.ofText("ledger", SECRET)).join();
        topicId = BrokerGrpc.newBlockingStub(asBroker)
                .metadata(MetadataRequest.newBuilder().addTopics(VAULT).build())
                .getTopics(0)
                .getId()
                .asReadOnlyByteBuffer();
    }

    /** Adds an issuer, and waits until both brokers accept its tokens. */
    void trust(TestProvider provider, Issuer issuer) {
        secure.admin().security().within(PATIENCE).issuers().put(issuer);
        for (int node : List.of(1, 2)) {
            await().atMost(PATIENCE)
                    .until(() -> send(node, provider.token("probe"), "GET", "/session", "")
                            .startsWith("200"));
        }
    }

    GqClient connect(Credentials credentials) {
        return secure.connect(credentials);
    }

    /** Moves the brokers' clocks forward. */
    void advance(Duration by) {
        secure.cluster().advance(by);
    }

    /** Creates a user without permissions, and returns a token of theirs. */
    String user(String name) {
        security.createUser(CreateUserRequest.newBuilder()
                .setUser(UserInfo.newBuilder().setName(name))
                .build());
        return token(name);
    }

    String token(String owner) {
        String token = security.createToken(
                        CreateTokenRequest.newBuilder().setOwner(owner).build())
                .getText();
        await().atMost(PATIENCE)
                .until(() -> send(2, token, "GET", "/session", "").startsWith("200"));
        return token;
    }

    void grant(String user, Operation operation, ResourceType type, String name) {
        bind("User:" + user, Permission.ALLOW, operation, type, name);
    }

    void bind(String principal, Permission permission, Operation operation, ResourceType type, String name) {
        security.createAcls(AclList.newBuilder()
                .addAcls(AclBinding.newBuilder()
                        .setPrincipal(principal)
                        .setHost("*")
                        .setPermission(permission.code())
                        .setOperation(operation.code())
                        .setResourceType(type.code())
                        .setPattern(PatternType.LITERAL.code())
                        .setName(name))
                .build());
    }

    SecurityGrpc.SecurityBlockingStub security() {
        return security;
    }

    String adminToken() {
        return adminToken;
    }

    private JsonNode post(String path, String body) throws IOException {
        return new ObjectMapper().readTree(admin("POST", path, body));
    }

    /** The id of an operation that the superuser started. */
    String operation() {
        return operation;
    }

    /** An approved plan that would move the group's offsets. */
    String offsetReset() {
        return offsetReset;
    }

    String lease() {
        return lease;
    }

    ByteBuffer topicIdBytes() {
        return topicId.duplicate();
    }

    FixtureBroker broker(int node) {
        return secure.cluster().node(node);
    }

    int kafkaPort(int node) {
        return Integer.parseInt(broker(node).kafkaAddress().replaceFirst(".*:", ""));
    }

    /** A channel that presents no certificate. */
    ManagedChannel channel(int node) throws Exception {
        return channel(
                node,
                GrpcSslContexts.forClient()
                        .trustManager(secure.certificates().caFile().toFile())
                        .build());
    }

    private ManagedChannel channel(int node, SslContext tls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", broker(node).ports().grpc())
                .sslContext(tls)
                .build();
        channels.add(channel);
        return channel;
    }

    static ByteBuffer batch() {
        return MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(1L, VAULT.getBytes(UTF_8), VAULT.getBytes(UTF_8)))
                .buffer();
    }

    /** @param body JSON with single quotes */
    HttpResponse<Stream<String>> stream(
            int node, String token, String method, String path, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + broker(node).ports().http() + "/api/v1" + path))
                .timeout(PATIENCE)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join();
    }

    /** Returns the status, a space and the body. */
    String send(int node, String token, String method, String path, String body) {
        HttpResponse<Stream<String>> response = stream(node, token, method, path, body);
        return response.statusCode() + " " + response.body().collect(Collectors.joining());
    }

    /** Like {@link #admin}, but logged in with the password, because a token cannot create credentials. */
    String adminInBrowser(String method, String path, String body) {
        HttpResponse<Stream<String>> login = stream(
                1,
                "",
                "POST",
                "/session",
                "{'user':'admin','password':'" + SecureCluster.password(SecureCluster.ADMIN) + "'}");
        HttpResponse<Stream<String>> response = stream(
                1,
                "",
                method,
                path,
                body,
                "Cookie",
                login.headers().firstValue("Set-Cookie").orElseThrow().replaceFirst(";.*", ""),
                "X-CSRF-Token",
                login.body().collect(Collectors.joining()).replaceAll(".*\"csrf_token\":\"([^\"]+)\".*", "$1"));
        String text = response.body().collect(Collectors.joining());
        assertThat(response.statusCode()).as(text).isBetween(200, 204);
        return text;
    }

    String admin(String method, String path, String body) {
        String response = send(1, adminToken, method, path, body);
        assertThat(response).as("%s %s", method, path).startsWith("20");
        return response.substring(response.indexOf(' ') + 1);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        if (client != null) {
            client.close();
        }
        secure.close();
    }
}
