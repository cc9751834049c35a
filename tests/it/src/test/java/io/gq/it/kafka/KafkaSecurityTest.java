package io.gq.it.kafka;

import static io.gq.core.security.Operation.DESCRIBE;
import static io.gq.core.security.Operation.READ;
import static io.gq.core.security.Operation.WRITE;
import static io.gq.it.kafka.KafkaTestBroker.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gq.client.GqClient;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.Operation;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.Tenant;
import io.gq.core.security.Token;
import io.gq.core.security.UserChange;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawKafkaClient;
import io.gq.it.cluster.SecureCluster;
import io.gq.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's Java client against one broker in enforced mode, with a plaintext and a TLS listener. */
@Tag("cluster")
class KafkaSecurityTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TLS = "127.0.0.1:" + Ports.free();

    private static SecureCluster secure;
    private static String plaintext;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.build(
                ClusterFixture.named("kafka-security").nodes(1).kafka().set("groups.shards", "1"));
        FixtureBroker broker = secure.cluster().node(1);
        broker.set("listeners.secure.api", "kafka");
        broker.set("listeners.secure.bind", TLS);
        broker.set("listeners.secure.tls.client_auth", "optional");
        secure.useTls(broker, "secure");
        secure.startAll();
        plaintext = secure.cluster().kafkaBootstrap();
        admin = Admin.create(login(SecureCluster.ADMIN));
        topic("hidden");
    }

    @AfterAll
    static void stop() {
        admin.close();
        secure.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"})
    void shouldLogInOverTlsAndGiveAWrongPasswordAndAnUnknownUserTheSameError(String mechanism) {
        String user = owner(mechanism);
        Map<String, Object> settings = overTls(sasl(mechanism, user, SecureCluster.password(user)), "SASL_SSL");
        try (var producer = TextClients.producer(TLS, settings);
                var consumer = TextClients.consumer(TLS, user, settings)) {
            get(producer.send(TextClients.record(user, "hello")));
            assertThat(TextClients.readTo(consumer, 1))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("hello");
        }
        assertThat(failedLogin(mechanism, user))
                .isInstanceOf(SaslAuthenticationException.class)
                .hasMessage(failedLogin(mechanism, "nobody").getMessage());
    }

    @Test
    void shouldCheckTheTransactionalIdTheTopicsAndTheGroupOfATransaction() {
        String user = writer(
                "teller",
                Acl.allow("teller", Operation.WRITE, Resource.transactionalId("teller")),
                Acl.allow("teller", Operation.DESCRIBE, Resource.transactionalId("watched")),
                Acl.allow("teller", Operation.DESCRIBE, Resource.topic("vault")),
                Acl.allow("teller", Operation.DESCRIBE, Resource.group("vault")));
        topic("vault");
        for (String id : List.of("foreign", "watched")) {
            try (var producer = transactional(user, id)) {
                assertThatThrownBy(producer::initTransactions)
                        .isInstanceOf(TransactionalIdAuthorizationException.class);
            }
        }
        try (var producer = transactional(user, "teller");
                GqClient outsider = secure.connect(writer("outsider"))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThatThrownBy(() -> get(producer.send(TextClients.record("vault", "denied"))))
                    .isInstanceOf(TopicAuthorizationException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            var offsets = Map.of(new TopicPartition("vault", 0), new OffsetAndMetadata(0));
            Map<String, Object> member = login(user);
            member.put("group.id", "vault");
            try (var consumer = TextClients.consumer(plaintext, "vault", member)) {
                assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()))
                        .isInstanceOf(GroupAuthorizationException.class);
            }
            producer.abortTransaction();

            producer.beginTransaction();
            get(producer.send(TextClients.record(user, "allowed")));
            var partition = new io.gq.core.TopicPartition(user, 0);
            long producerId =
                    secure.admin().transactions().list(partition).get(0).producerId();
            assertThat(outsider.transactions().listAll()).isEmpty();
            List<ThrowingCallable> denied = List.of(
                    () -> outsider.producer().buildTransactional("teller"),
                    () -> outsider.transactions().abort("teller"),
                    () -> outsider.transactions().list(new io.gq.core.TopicPartition("outsider", 0)),
                    () -> outsider.transactions().abort(new io.gq.core.TopicPartition("outsider", 0), producerId));
            denied.forEach(
                    call -> assertThatThrownBy(call).hasFieldOrPropertyWithValue("code", ErrorCode.UNAUTHORIZED));
            producer.commitTransaction();
        }
    }

    @Test
    void shouldIdentifyAClientByItsCertificateAndServeNoAnonymousOne() throws IOException {
        topic("by-certificate");
        secure.admin()
                .security()
                .createAcls(List.of(Acl.allow(SecureCluster.CLIENT, DESCRIBE, Resource.topic("by-certificate"))));
        Map<String, Object> settings = overTls(Map.of(), "SSL");
        settings.put("bootstrap.servers", TLS);
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.key", Files.readString(secure.certificates().keyFile(SecureCluster.CLIENT)));
        settings.put(
                "ssl.keystore.certificate.chain",
                Files.readString(secure.certificates().certFile(SecureCluster.CLIENT)));
        try (Admin client = Admin.create(settings);
                RawKafkaClient anonymous = new RawKafkaClient(plaintext)) {
            assertThat(get(client.listTopics().names())).containsExactly("by-certificate");
            anonymous.send(new MetadataRequestData(), 12);
            assertThat(anonymous.awaitClosed()).isTrue();
        }
    }

    @Test
    void shouldReportEachDenialWithItsOwnErrorAndListThePermittedOperations() {
        String user = owner("limited");
        try (Admin client = Admin.create(login(user));
                var producer = TextClients.producer(plaintext, login(user))) {
            assertThat(get(client.listTopics().names())).containsExactly(user);
            for (String topic : List.of("hidden", "missing")) {
                assertThatThrownBy(
                                () -> get(client.describeTopics(List.of(topic)).allTopicNames()))
                        .isInstanceOf(TopicAuthorizationException.class);
                assertThatThrownBy(() -> get(producer.send(TextClients.record(topic, "x"))))
                        .isInstanceOf(TopicAuthorizationException.class);
                assertThatThrownBy(() -> get(client.createTopics(List.of(new NewTopic(topic, 1, (short) 1)))
                                .all()))
                        .isInstanceOf(TopicAuthorizationException.class);
            }
            assertThatThrownBy(
                            () -> get(client.listConsumerGroupOffsets("other").all()))
                    .isInstanceOf(GroupAuthorizationException.class);
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThatThrownBy(() -> get(client.describeConfigs(List.of(broker)).all()))
                    .isInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(
                            () -> get(client.describeAcls(AclBindingFilter.ANY).values()))
                    .isInstanceOf(ClusterAuthorizationException.class);
            assertThatThrownBy(() -> get(client.describeUserScramCredentials().all()))
                    .isInstanceOf(ClusterAuthorizationException.class);

            assertThat(get(client.describeTopics(
                                            List.of(user),
                                            new DescribeTopicsOptions().includeAuthorizedOperations(true))
                                    .allTopicNames())
                            .get(user)
                            .authorizedOperations())
                    .containsExactlyInAnyOrder(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE);
            assertThat(get(client.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                            .authorizedOperations()))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldNeedReadOnTheGroupToJoinIt(String protocol) {
        String user = owner("member-" + protocol);
        try (var producer = TextClients.producer(plaintext, login(user));
                var denied = member(user, "other", protocol);
                var allowed = member(user, user, protocol);
                Admin client = Admin.create(login(user))) {
            get(producer.send(TextClients.record(user, "hello")));
            assertThatThrownBy(() -> denied.poll(PATIENCE)).isInstanceOf(GroupAuthorizationException.class);
            assertThat(allowed.poll(PATIENCE)).hasSize(1);
            allowed.commitSync();
            assertThat(get(client.describeConsumerGroups(
                                            List.of(user),
                                            new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true))
                                    .all())
                            .get(user)
                            .authorizedOperations())
                    .containsExactlyInAnyOrder(AclOperation.READ, AclOperation.DESCRIBE);
        }
    }

    @Test
    void shouldRejectAReplicaFetchAndCloseTheConnectionOfADisabledUser() {
        String user = owner("disabled");
        try (RawKafkaClient client = raw(user, SecureCluster.password(user))) {
            var fetch = new RecordRequests(user, Uuid.ZERO_UUID).fetch(0).setReplicaId(1);
            assertThat(client.call(fetch, 12, FetchResponseData.class)
                            .responses()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            secure.admin().security().alterUser(user, UserChange.disable(true));
            assertThat(client.awaitClosed()).isTrue();
        }
    }

    @Test
    void shouldAcceptACredentialThatKafkasClientSet() {
        get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "imported", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096), "pässword")))
                .all());
        try (Admin client = Admin.create(sasl("SCRAM-SHA-512", "imported", "pässword"))) {
            assertThat(get(client.listTopics().names())).isEmpty();
        }
    }

    @Test
    void shouldCloseAConnectionWhenItsTokenExpiresUnlessItHasReauthenticated() {
        String user = owner("renewing");
        Duration lifetime = Duration.ofMinutes(2);
        Token.Issued issued = secure.admin().security().createToken(user, "", lifetime);
        try (RawKafkaClient idle = raw(issued.token().id(), issued.text());
                RawKafkaClient renewed = new RawKafkaClient(plaintext)) {
            assertThat(authenticate(renewed, issued.token().id(), issued.text()))
                    .isBetween(1L, lifetime.toMillis());
            assertThat(authenticate(renewed, user, SecureCluster.password(user)))
                    .isZero();
            secure.cluster().advance(lifetime);
            assertThat(idle.awaitClosed()).isTrue();
            assertThat(renewed.call(new MetadataRequestData().setTopics(null), 12, MetadataResponseData.class)
                            .topics())
                    .hasSize(1);
        }
    }

    @Test
    void shouldThrottleAProducerAndAConsumerWithoutFailingThem() {
        String user = owner("throttled");
        secure.admin()
                .security()
                .alterQuota(
                        QuotaEntity.ofUser(user),
                        Map.of("producer_byte_rate", 100_000.0, "consumer_byte_rate", 100_000.0),
                        Set.of());
        try (var producer = TextClients.producer(plaintext, login(user));
                var consumer = TextClients.consumer(plaintext, user, login(user))) {
            long start = System.nanoTime();
            List<Future<?>> sends = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                sends.add(producer.send(TextClients.record(user, "x".repeat(1000))));
            }
            sends.forEach(KafkaTestBroker::get);
            // Two seconds of the quota, less the burst and the last request.
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1300));
            start = System.nanoTime();
            assertThat(TextClients.readTo(consumer, 200)).hasSize(200);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(900));
        }
    }

    @Test
    void shouldReportATenantLimitAsAPolicyViolation() {
        secure.admin().security().putTenant(new Tenant("acme", 1, 0, 0));
        topic("acme.one");
        assertThatThrownBy(() -> topic("acme.two"))
                .isInstanceOf(PolicyViolationException.class)
                .hasMessageContaining("1 of at most 1 topics");
    }

    /** Creates a user who may use the topic and the group of the same name. */
    private static String owner(String name) {
        topic(name);
        secure.createUser(
                name,
                Acl.allow(name, READ, Resource.topic(name)),
                Acl.allow(name, WRITE, Resource.topic(name)),
                Acl.allow(name, READ, Resource.group(name)));
        return name;
    }

    private static void topic(String name) {
        get(admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all());
    }

    private static Throwable failedLogin(String mechanism, String user) {
        try (Admin client = Admin.create(sasl(mechanism, user, "wrong password"))) {
            return catchThrowable(() -> get(client.listTopics().names()));
        }
    }

    private static KafkaConsumer<String, String> member(String user, String group, String protocol) {
        Map<String, Object> settings = login(user);
        settings.putAll(Map.of(
                "group.id",
                group,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                20));
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(user));
        return consumer;
    }

    /** Returns a user with these ACLs, and with Write on the topic of the same name. */
    private static String writer(String user, Acl... acls) {
        topic(user);
        secure.createUser(
                user,
                Stream.concat(Stream.of(Acl.allow(user, Operation.WRITE, Resource.topic(user))), Stream.of(acls))
                        .toArray(Acl[]::new));
        return user;
    }

    private static KafkaProducer<String, String> transactional(String user, String transactionalId) {
        Map<String, Object> settings = login(user);
        settings.put("transactional.id", transactionalId);
        return TextClients.producer(plaintext, settings);
    }

    private static Map<String, Object> login(String user) {
        return sasl("SCRAM-SHA-256", user, SecureCluster.password(user));
    }

    private static Map<String, Object> sasl(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                plaintext,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"%s\" password=\"%s\";"
                        .formatted(module, user, password)));
    }

    private static Map<String, Object> overTls(Map<String, Object> settings, String protocol) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("security.protocol", protocol);
        all.put("ssl.truststore.type", "PEM");
        all.put("ssl.truststore.location", secure.certificates().caFile().toString());
        return all;
    }

    private static RawKafkaClient raw(String user, String password) {
        RawKafkaClient client = new RawKafkaClient(plaintext);
        authenticate(client, user, password);
        return client;
    }

    /** Returns the lifetime of the session. */
    private static long authenticate(RawKafkaClient client, String user, String password) {
        assertThat(client.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1, SaslHandshakeResponseData.class)
                        .errorCode())
                .isZero();
        var request = new SaslAuthenticateRequestData().setAuthBytes(("\0" + user + "\0" + password).getBytes(UTF_8));
        var response = client.call(request, 2, SaslAuthenticateResponseData.class);
        assertThat(response.errorCode()).isZero();
        return response.sessionLifetimeMs();
    }
}
