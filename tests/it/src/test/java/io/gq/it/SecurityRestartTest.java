package io.gq.it;

import static io.gq.core.security.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.Security;
import io.gq.client.admin.TopicDescription;
import io.gq.core.ErrorCode;
import io.gq.core.security.Acl;
import io.gq.core.security.Resource;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SecureCluster;
import io.gq.testing.TestCertificates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An enforced cluster whose brokers are killed and replaced. */
@Tag("cluster")
class SecurityRestartTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static SecureCluster secure;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.build(ClusterFixture.named("security-restart")
                .profile(Profile.PROCESSES)
                .set("groups.shards", "1")
                .set("raft.controller_snapshot_entries", "100"));
        secure.cluster().brokers().forEach(broker -> TestCertificates.FAST_KEY_STORES.forEach(broker::property));
        secure.startAll();
    }

    @AfterAll
    static void stop() {
        secure.close();
    }

    @Test
    void shouldStayEnforcedAfterARestartASnapshotAndAReplacedBroker() throws IOException {
        Security security = secure.admin().security();
        List.of("orders", "payroll").forEach(topic -> secure.admin().admin().createTopic(NewTopic.of(topic, 1, 3)));
        secure.createUser("frank", read("frank", "payroll"));
        String token = security.createToken("frank", "", Duration.ZERO).text();
        // Enough bytes and entries for the controller to delete the start of its log.
        List<Acl> large = IntStream.range(0, 1000)
                .mapToObj(i -> read("bulk", i + "x".repeat(500)))
                .toList();
        for (int i = 0; i < 5; i++) {
            security.createAcls(large);
        }
        for (int i = 0; i < 120; i++) {
            security.createAcls(List.of(read("filler", "topic-" + i)));
        }
        ClusterFixture cluster = secure.cluster();
        cluster.killAll();
        cluster.brokers().forEach(broker -> {
            broker.set("security.mode", "open");
            broker.set(
                    "security.admin_password_file",
                    secure.passwordFile("intruder").toString());
        });
        FixtureBroker replaced = cluster.node(3);
        replaced.wipe();

        cluster.node(1).start();
        cluster.node(1).awaitListening();
        try (GqClient early =
                secure.anonymous().bootstrap(cluster.node(1).address()).build()) {
            await("a broker without a quorum refuses clients")
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(assertFails(
                                    ErrorCode.NOT_READY, early.admin().within(Duration.ofSeconds(1))::listTopics))
                            .hasMessageContaining("credentials"));
        }
        secure.startAll();

        assertThat(cluster.node(1).output()).contains("controller state restored");
        assertThat(replaced.output()).contains("controller snapshot installed");
        for (FixtureBroker broker : cluster.brokers()) {
            try (GqClient anonymous =
                            secure.anonymous().bootstrap(broker.address()).build();
                    GqClient frank = secure.anonymous()
                            .bootstrap(broker.address())
                            .credentials(Credentials.token(token))
                            .build()) {
                assertFails(ErrorCode.UNAUTHENTICATED, anonymous.admin()::listTopics);
                assertThat(frank.admin().listTopics())
                        .extracting(TopicDescription::name)
                        .containsExactly("payroll");
            }
            assertThat(broker.metric("gq_security_mode{mode=\"enforced\"")).contains(1.0);
            assertNoSecretsIn(broker, token, SecureCluster.password("frank"), SecureCluster.password("admin"));
        }

        replaced.kill();
        replaced.set("listeners.raft.protocol", "plaintext");
        replaced.set("listeners.raft.tls.cert_file", "");
        replaced.start();
        assertThat(replaced.awaitExit()).isNotZero();
        assertThat(replaced.output()).contains("The cluster is in enforced mode");
    }

    static void assertNoSecretsIn(FixtureBroker broker, String... secrets) throws IOException {
        assertThat(broker.output()).doesNotContain(secrets);
        try (Stream<Path> tree = Files.walk(broker.dataDir())) {
            for (Path file : tree.filter(Files::isRegularFile).toList()) {
                try {
                    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
                    assertThat(secrets).as("%s", file).noneMatch(content::contains);
                } catch (NoSuchFileException deleted) {
                    // the broker is running
                }
            }
        }
    }

    private static GqException assertFails(ErrorCode code, ThrowingCallable call) {
        GqException failure = catchThrowableOfType(GqException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.code()).as(failure.getMessage()).isEqualTo(code);
        return failure;
    }

    private static Acl read(String user, String topic) {
        return Acl.allow(user, READ, Resource.topic(topic));
    }
}
