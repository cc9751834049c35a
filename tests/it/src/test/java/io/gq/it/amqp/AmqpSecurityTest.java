package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.failureOf;
import static io.gq.it.amqp.AmqpClients.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.impl.AMQChannel;
import com.rabbitmq.client.impl.AMQConnection;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.LongStringHelper;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.queue.NewQueue;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Operation;
import io.gq.core.security.QuotaEntity;
import io.gq.core.security.Resource;
import io.gq.core.security.Tenant;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import io.gq.testing.TestProvider;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins, ACLs and quotas on a TLS listener of an enforced cluster. */
@Tag("cluster")
class AmqpSecurityTest {

    private static SecureCluster secure;

    private final AmqpClients clients = new AmqpClients(secure.cluster());

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.build(ClusterFixture.named("amqp-security").amqp());
        secure.cluster().brokers().forEach(broker -> {
            secure.useTls(broker, "amqp");
            broker.set("listeners.amqp.tls.client_auth", "optional");
        });
        secure.startAll();
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    private Channel channel(String user, String password, String virtualHost) throws Exception {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null);
        try (InputStream pem = Files.newInputStream(secure.certificates().caFile())) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        ConnectionFactory factory = clients.factory(1);
        factory.useSslProtocol(tls);
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setVirtualHost(virtualHost);
        return clients.channel(factory);
    }

    private Channel channel(String user) throws Exception {
        return channel(user, SecureCluster.password(user), "/");
    }

    private static Acl[] all(String user, String resource) {
        return new Acl[] {
            Acl.allow(user, Operation.ALL, Resource.topic(resource)),
            Acl.allow(user, Operation.ALL, Resource.group(resource))
        };
    }

    @Test
    void shouldRejectWrongCredentials() {
        assertThatThrownBy(() -> channel("guest", "guest", "/")).isInstanceOf(AuthenticationFailureException.class);
        assertThatThrownBy(() -> channel(SecureCluster.ADMIN, "wrong", "/")).hasMessageContaining("ACCESS_REFUSED");
    }

    @Test
    void shouldDenyEveryOperationOnTheObjectsOfOthers() throws Exception {
        Channel admin = channel(SecureCluster.ADMIN);
        admin.exchangeDeclare("secret-exchange", "fanout");
        admin.queueDeclare("secret", true, false, false, null);
        admin.queueDeclare("secret-memory", false, false, true, null);
        String generated = admin.queueDeclare("", false, false, true, null).getQueue();
        secure.createUser("eve", all("eve", "mine"));
        Channel eve = channel("eve");
        eve.exchangeDeclare("mine", "fanout");
        String own = eve.queueDeclare().getQueue();
        eve.queueBind(own, "mine", "");
        publish(eve, "mine", "", "allowed");
        assertThat(drain(eve, own)).containsExactly("allowed");
        List<AmqpClients.ChannelCall> calls = new ArrayList<>(List.of(
                other -> other.exchangeDeclare("new", "fanout"),
                other -> other.exchangeDeclarePassive("secret-exchange"),
                other -> other.exchangeDeclarePassive("missing"),
                other -> other.exchangeDelete("secret-exchange"),
                other -> publish(other, "secret-exchange", "", "m"),
                other -> other.queueBind(own, "secret-exchange", ""),
                other -> other.exchangeBind("secret-exchange", "mine", ""),
                other -> other.exchangeBind("mine", "secret-exchange", ""),
                other -> other.exchangeUnbind("secret-exchange", "mine", ""),
                other -> other.queueDeclare("new", true, false, false, null),
                other -> other.queueDeclare("new", false, true, false, null),
                other -> other.queueDeclare("", true, false, false, null),
                other ->
                        other.queueDeclare("", false, true, false, Map.of("x-dead-letter-exchange", "secret-exchange")),
                other -> other.queueDeclare("", false, true, false, Map.of("x-dead-letter-exchange", "")),
                other -> other.queueDeclare(
                        "",
                        false,
                        true,
                        false,
                        Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "secret"))));
        for (String queue : List.of("secret", "secret-memory", generated)) {
            calls.addAll(List.of(
                    other -> publish(other, "", queue, "m"),
                    other -> other.basicPublish(
                            "",
                            own,
                            new AMQP.BasicProperties.Builder()
                                    .headers(Map.of("BCC", List.of(queue)))
                                    .build(),
                            new byte[0]),
                    other -> other.basicGet(queue, true),
                    other -> consume(other, queue, true),
                    other -> other.queueDeclarePassive(queue),
                    other -> other.queueDeclare(queue, true, false, false, null),
                    other -> other.queueBind(queue, "mine", ""),
                    other -> other.queueUnbind(queue, "mine", ""),
                    other -> other.queuePurge(queue),
                    other -> other.queueDelete(queue)));
        }

        for (int i = 0; i < calls.size(); i++) {
            assertThat(failureOf(eve, calls.get(i)))
                    .as("call %d", i)
                    .startsWith("403")
                    .contains("eve");
        }
        try (GqClient sdk = secure.connect("eve")) {
            secure.admin().security().createAcls(List.of(all("eve", "mine-dead")));
            secure.awaitPropagation();
            NewQueue forwarding = NewQueue.builder("mine")
                    .config("amqp.x-dead-letter-exchange", "secret-exchange")
                    .build();
            assertThatThrownBy(() -> sdk.queues().create(forwarding)).hasMessageContaining("cluster");
        }
    }

    @Test
    void shouldCancelAConsumerThatLosesItsPermissionAndCloseADeletedUsersConnection() throws Exception {
        secure.createUser("bob", all("bob", "shop.work"));
        Channel bob = channel("bob", SecureCluster.password("bob"), "shop");
        bob.queueDeclare("work", true, false, false, null);
        AmqpClients.Inbox inbox = consume(bob, "work", true);

        secure.admin().security().deleteAcls(List.of(AclFilter.of(all("bob", "shop.work")[0])));
        assertThat(inbox.cancelled()).succeedsWithin(PATIENCE);
        secure.admin().security().deleteUser("bob");

        await().atMost(PATIENCE).until(() -> !bob.getConnection().isOpen());
        assertThat(bob.getConnection().getCloseReason()).hasMessageContaining("CONNECTION_FORCED");
    }

    /** Durations have only lower bounds, which a slow machine cannot break. */
    @Test
    void shouldSlowDownAUserAtItsByteRates() throws Exception {
        secure.createUser("slow", all("slow", "slow"));
        secure.admin()
                .security()
                .alterQuota(
                        QuotaEntity.ofUser("slow"),
                        Map.of("producer_byte_rate", 100_000.0, "consumer_byte_rate", 100_000.0),
                        Set.of());
        secure.awaitPropagation();
        Channel channel = channel("slow");
        channel.queueDeclare("slow", true, false, false, null);

        long startNs = System.nanoTime();
        publish(channel, "", "slow", Collections.nCopies(30, "x".repeat(10_000)).toArray(String[]::new));
        long publishedNs = System.nanoTime();
        consume(channel, "slow", true).texts(30);

        assertThat(Duration.ofNanos(publishedNs - startNs)).isGreaterThan(Duration.ofSeconds(2));
        assertThat(Duration.ofNanos(System.nanoTime() - publishedNs)).isGreaterThan(Duration.ofSeconds(2));
    }

    @Test
    void shouldLogInWithACertificate() throws Exception {
        secure.admin().security().createAcls(List.of(all(SecureCluster.CLIENT, "certified")));
        secure.awaitPropagation();
        ConnectionFactory factory = clients.factory(1);
        factory.useSslProtocol(secure.certificates().context(SecureCluster.CLIENT));
        factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        Channel channel = clients.channel(factory);

        channel.exchangeDeclare("certified", "fanout");

        assertThat(failureOf(channel, other -> other.exchangeDeclare("another", "fanout")))
                .startsWith("403")
                .contains(SecureCluster.CLIENT);
    }

    @Test
    void shouldLogInWithAJwtAndRenewItOnlyForTheSameUser() throws Exception {
        try (TestProvider provider = new TestProvider(InstantSource.system())) {
            secure.admin().security().issuers().put(provider.issuer("corp").withKeys(provider.publicKeys()));
            secure.admin().security().createAcls(List.of(all("corp:ann", "tickets")));
            secure.awaitPropagation();
            Channel channel = channel("ignored", provider.token("ann"), "/");

            renew(channel, provider.token("ann"));
            channel.exchangeDeclare("tickets", "fanout");

            assertThatThrownBy(() -> renew(channel, provider.token("ben")))
                    .rootCause()
                    .hasMessageContaining("cannot change the user");
        }
    }

    /** The client itself sends this method only on the timer of its refresh service. */
    private static void renew(Channel channel, String secret) throws Exception {
        Field control = AMQConnection.class.getDeclaredField("_channel0");
        control.setAccessible(true);
        ((AMQChannel) control.get(channel.getConnection()))
                .exnWrappingRpc(new AMQImpl.Connection.UpdateSecret(LongStringHelper.asLongString(secret), "renewal"));
    }

    @Test
    void shouldBlockPublishersWhileTheDisksAreFullAndThenStoreTheirMessages() throws Exception {
        Channel channel = channel(SecureCluster.ADMIN);
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        channel.getConnection().addBlockedListener(events::add, () -> events.add("unblocked"));
        channel.queueDeclare("full", true, false, false, null);
        channel.confirmSelect();
        List<String> sent = new ArrayList<>();

        secure.admin().admin().alterConfig(List.of(), Map.of("storage.disk_reserve_bytes", "100000GB"), List.of());
        try {
            await().pollInSameThread().atMost(PATIENCE).until(() -> {
                sent.add("m" + sent.size());
                channel.basicPublish("", "full", null, sent.get(sent.size() - 1).getBytes(UTF_8));
                return events.contains("low on disk space");
            });
        } finally {
            secure.admin().admin().alterConfig(List.of(), Map.of(), List.of("storage.disk_reserve_bytes"));
        }

        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        await().atMost(PATIENCE).until(() -> events.contains("unblocked"));
        assertThat(drain(channel, "full")).isEqualTo(sent);
    }

    @Test
    void shouldGrantNothingThroughTheUnusedDeadLetterTopicOfAQueue() throws Exception {
        secure.createUser("dan", all("dan", "dans"));
        secure.admin().security().createAcls(List.of(all("dan", "payroll-dead")));
        secure.awaitPropagation();
        channel("dan").queueDeclare("dans", true, false, false, null);
        channel(SecureCluster.ADMIN).queueDeclare("payroll", true, false, false, null);

        assertThat(secure.run(Tool.GQ_ADMIN, "dan", "alter-queue", "dans", "--config", "dead_letters=topic")
                        .err())
                .contains("UNAUTHORIZED", "dans-dead");
        assertThat(secure.run(Tool.GQ_ADMIN, "dan", "delete-queue", "payroll").err())
                .contains("UNAUTHORIZED");
    }

    @Test
    void shouldLeaveMemoryToOthersAndKeepStrangersOutOfATenantsVirtualHost() throws Exception {
        secure.admin().security().putTenant(new Tenant("acme", 0, 0, 0));
        secure.createUser("greedy", all("greedy", "none"));
        Channel greedy = channel("greedy");
        greedy.confirmSelect();
        for (int queue = 0; queue < 6; queue++) {
            String name = greedy.queueDeclare().getQueue();
            for (int i = 0; i < 18; i++) {
                greedy.basicPublish("", name, null, new byte[900_000]);
            }
        }
        assertThat(greedy.waitForConfirms(PATIENCE.toMillis())).isFalse();

        Channel other = channel(SecureCluster.ADMIN);
        other.confirmSelect();
        other.basicPublish("", other.queueDeclare().getQueue(), null, new byte[900_000]);

        assertThat(other.waitForConfirms(PATIENCE.toMillis())).isTrue();
        assertThat(failureOf(channel("greedy", SecureCluster.password("greedy"), "acme"), Channel::queueDeclare))
                .startsWith("403");
    }

    @Test
    void shouldAcceptATokenWithAnyUserNameAndAuditBindingsAndPurges() throws Exception {
        Tool.Run created = secure.run(Tool.GQ_ADMIN, SecureCluster.ADMIN, "create-token", SecureCluster.ADMIN);
        Channel channel = channel("anything", created.out().replaceFirst("(?s).*(gq_\\w{16}_\\w{64}).*", "$1"), "/");
        channel.queueDeclare("audited", true, false, false, null);

        channel.queueBind("audited", "amq.topic", "#");
        channel.queueUnbind("audited", "amq.topic", "#");
        channel.queuePurge("audited");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(secure.run(Tool.GQ_ADMIN, SecureCluster.ADMIN, "audit")
                                .out())
                        .contains("create-binding", "delete-binding", "purge-queue"));
    }

    @Test
    void shouldDenyAStrangerInTheSameWayWhetherOrNotAnObjectExists() throws Exception {
        secure.createUser("spy", all("spy", "own"));
        Channel spy = channel("spy");
        List<AmqpClients.ChannelCall> calls = new ArrayList<>(List.of(
                other -> other.exchangeDeclare("hidden-exchange", "fanout"),
                other -> other.exchangeDeclare("hidden-exchange", "topic")));
        for (String queue : List.of("hidden", "hidden-memory", "hidden-native", "hidden-topic")) {
            calls.addAll(List.of(
                    other -> other.queueDeclare(queue, true, false, false, null),
                    other -> other.queueDeclare(queue, false, true, false, null),
                    other -> other.queueDeclarePassive(queue),
                    other -> other.basicGet(queue, true),
                    other -> other.queueDelete(queue),
                    other -> publish(other, "", queue, "m"),
                    other -> other.queueDeclare(
                            "",
                            false,
                            true,
                            false,
                            Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", queue))));
        }
        List<String> before = new ArrayList<>();
        for (AmqpClients.ChannelCall call : calls) {
            before.add(failureOf(spy, call));
        }

        Channel admin = channel(SecureCluster.ADMIN);
        admin.exchangeDeclare("hidden-exchange", "fanout");
        admin.queueDeclare("hidden", true, false, false, null);
        admin.queueDeclare("hidden-memory", false, true, false, null);
        for (String line : List.of(
                "create-topic hidden-topic --partitions 1", "create-queue hidden-native --topic hidden-topic")) {
            assertThat(secure.run(Tool.GQ_ADMIN, SecureCluster.ADMIN, line.split(" ", -1))
                            .exit())
                    .isZero();
        }
        secure.awaitPropagation();

        assertThat(before).allMatch(failure -> failure.startsWith("403"));
        for (int i = 0; i < calls.size(); i++) {
            assertThat(failureOf(spy, calls.get(i))).as("call %d", i).isEqualTo(before.get(i));
        }
    }

    @Test
    void shouldCountEachBatchOfPublishesAsARequest() throws Exception {
        secure.createUser("chatty", all("chatty", "chatty"));
        Channel channel = channel("chatty");
        channel.queueDeclare("chatty", true, false, false, null);
        channel.confirmSelect();
        secure.admin().security().alterQuota(QuotaEntity.ofUser("chatty"), Map.of("request_rate", 2.0), Set.of());
        secure.awaitPropagation();

        long startNs = System.nanoTime();
        for (int i = 0; i < 8; i++) {
            channel.basicPublish("", "chatty", null, new byte[1]);
            channel.waitForConfirmsOrDie(PATIENCE.toMillis());
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(Duration.ofSeconds(2));

        // As single requests, these would take eight minutes.
        for (int i = 0; i < 1_000; i++) {
            channel.basicPublish("", "chatty", null, new byte[1]);
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    @Test
    void shouldRejectConnectionsAboveAUsersRateAsNotAllowed() {
        secure.createUser("restless", all("restless", "restless"));
        secure.admin()
                .security()
                .alterQuota(QuotaEntity.ofUser("restless"), Map.of("connection_creation_rate", 0.01), Set.of());
        secure.awaitPropagation();

        assertThatThrownBy(() -> {
                    for (int i = 0; i < 5; i++) {
                        var unused = channel("restless");
                    }
                })
                .rootCause()
                .hasMessageContaining("530")
                .hasMessageContaining("connection_creation_rate");
    }
}
