package io.gq.it.cluster;

import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.ClientTls;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.core.security.Acl;
import io.gq.core.security.Token;
import io.gq.core.security.User;
import io.gq.proto.v1.AclBinding;
import io.gq.proto.v1.DeleteAclsRequest;
import io.gq.proto.v1.SecurityGrpc;
import io.gq.testing.TestCertificates;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/**
 * A cluster in enforced mode, with the superuser {@code admin}. Its gRPC and Raft listeners use TLS, and client certificates are optional. The
 * HTTP and Kafka listeners are plaintext on loopback unless the test changes them.
 */
public final class SecureCluster implements AutoCloseable {

    public static final String ADMIN = "admin";
    /** The common name of the certificate that all brokers share. */
    public static final String BROKER = "broker";
    /** The common name of a client certificate. */
    public static final String CLIENT = "carol";

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String JAAS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\";";

    private final ClusterFixture cluster;
    private final TestCertificates certificates;
    private final Path keys;
    private final GqClient admin;

    private SecureCluster(ClusterFixture.Builder builder) throws Exception {
        cluster = builder.build();
        // RawClient caches its TLS contexts by file name, and a later cluster may have the same directory.
        keys = Files.createTempDirectory(cluster.dir(), "keys");
        certificates = TestCertificates.make(keys, BROKER, CLIENT);
        cluster.brokers().forEach(this::secure);
        admin = connect(ADMIN);
    }

    /** Configures the brokers without starting them. */
    public static SecureCluster build(ClusterFixture.Builder builder) throws Exception {
        return new SecureCluster(builder);
    }

    public static SecureCluster start(ClusterFixture.Builder builder) throws Exception {
        SecureCluster secure = build(builder);
        try {
            secure.startAll();
            return secure;
        } catch (RuntimeException | Error e) {
            e.addSuppressed(new AssertionError(secure.cluster.outputs(60)));
            secure.close();
            throw e;
        }
    }

    /** Starts the brokers that are not running, and waits until each accepts the admin's login. */
    public void startAll() {
        cluster.startAll();
        try (GqClient client = connect(ADMIN)) {
            patiently().ignoreException(GqException.class).untilAsserted(client.security()::status);
        }
        awaitPropagation();
    }

    /** Gives a broker the cluster's security settings, such as one from {@link ClusterFixture#add}. */
    public void secure(FixtureBroker broker) {
        broker.set("peer_identities", BROKER);
        broker.set("security.mode", "enforced");
        broker.set("security.admin_password_file", passwordFile(ADMIN).toString());
        for (String listener : List.of("grpc", "raft", "raft_replicated", "controller")) {
            useTls(broker, listener);
        }
        broker.set("listeners.grpc.tls.client_auth", "optional");
        broker.connectWith(showing(BROKER));
    }

    public void useTls(FixtureBroker broker, String listener) {
        String prefix = "listeners." + listener + ".";
        broker.set(prefix + "protocol", "tls");
        broker.set(prefix + "tls.cert_file", certificates.certFile(BROKER).toString());
        broker.set(prefix + "tls.key_file", certificates.keyFile(BROKER).toString());
        broker.set(prefix + "tls.ca_file", certificates.caFile().toString());
    }

    public ClusterFixture cluster() {
        return cluster;
    }

    public TestCertificates certificates() {
        return certificates;
    }

    /** The superuser's client, which this fixture closes. */
    public GqClient admin() {
        return admin;
    }

    public static String password(String user) {
        return "secret-of-" + user;
    }

    public Path passwordFile(String user) {
        try {
            Path file = keys.resolve(user + ".password");
            return Files.exists(file) ? file : Files.writeString(file, password(user) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates a user with {@link #password} and the ACLs, and waits until every running broker has them. */
    public void createUser(String name, Acl... acls) {
        admin.security().createUser(User.named(name), password(name));
        admin.security().createAcls(List.of(acls));
        awaitPropagation();
    }

    /** Waits until every running broker has applied the changes made so far. */
    public void awaitPropagation() {
        cluster.brokers().stream().filter(FixtureBroker::alive).forEach(SecureCluster::awaitLatestImage);
    }

    /** A broker responds to a deletion only once it has the controller's latest image. */
    private static void awaitLatestImage(FixtureBroker broker) {
        DeleteAclsRequest nothing = DeleteAclsRequest.newBuilder()
                .addFilters(AclBinding.newBuilder().setPrincipal("User:nobody").setName("nothing"))
                .build();
        try (RawClient client = broker.connect()) {
            patiently()
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(() -> SecurityGrpc.newBlockingStub(client.channel())
                            .withDeadlineAfter(PATIENCE)
                            .deleteAcls(nothing));
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(PATIENCE).pollDelay(Duration.ZERO);
    }

    /** A builder that trusts the brokers and has no credentials. */
    public GqClient.Builder anonymous() {
        return GqClient.builder().bootstrap(cluster.bootstrap()).tls(ClientTls.trusting(certificates.caFile()));
    }

    public GqClient connect(String user) {
        return connect(Credentials.password(user, password(user)));
    }

    public GqClient connect(Credentials credentials) {
        return anonymous().credentials(credentials).build();
    }

    /** Connects with the certificate of {@link #BROKER} or {@link #CLIENT}. */
    public GqClient connectWithCertificate(String name) {
        return anonymous().tls(showing(name)).build();
    }

    private ClientTls showing(String name) {
        return ClientTls.trusting(certificates.caFile())
                .showing(certificates.certFile(name), certificates.keyFile(name));
    }

    /**
     * Makes the clients of {@link ClusterFixture#connect} and {@link ClusterFixture#kafkaConfig} log in with a token, and
     * {@link AdminTool} as the superuser. A Kafka listener must use TLS without requiring a certificate.
     */
    public void logInWith(Token.Issued token) {
        cluster.login(new ClientLogin(
                builder -> builder.tls(ClientTls.trusting(certificates.caFile()))
                        .credentials(Credentials.token(token.text())),
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", certificates.caFile().toString(),
                        "sasl.mechanism", "PLAIN",
                        "sasl.jaas.config", JAAS.formatted(token.token().id(), token.text())),
                toolLogin(ADMIN),
                Optional.of(token.text())));
    }

    private List<String> toolLogin(String user) {
        return List.of(
                "--tls-ca",
                certificates.caFile().toString(),
                "--login-user",
                user,
                "--login-password-file",
                passwordFile(user).toString());
    }

    /** Runs {@code gq} or {@code gq-admin} as a user. */
    public Tool.Run run(Tool tool, String user, String... arguments) {
        Stream<String> login = Stream.concat(Stream.of("--bootstrap", cluster.bootstrap()), toolLogin(user).stream());
        return tool.run(Stream.concat(Stream.of(arguments), login).toArray(String[]::new));
    }

    @Override
    public void close() {
        admin.close();
        cluster.close();
    }
}
