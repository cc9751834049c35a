package io.gq.it;

import static io.gq.core.security.Operation.READ;
import static io.gq.core.security.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.gq.broker.EmbeddedBroker;
import io.gq.cli.Tool;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.Security;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.Operation;
import io.gq.core.security.Resource;
import io.gq.core.security.User;
import io.gq.core.security.UserChange;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.SecureCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An enforced cluster, used through the SDK and the command-line tools. */
@Tag("node")
class SecurityClusterTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(200);

    private static SecureCluster secure;
    private static Security security;

    @BeforeAll
    static void start() throws Exception {
        secure = SecureCluster.start(ClusterFixture.named("security").set("groups.shards", "1"));
        security = secure.admin().security();
        List.of("orders", "payroll").forEach(topic -> secure.admin().admin().createTopic(NewTopic.of(topic, 1, 3)));
    }

    @AfterAll
    static void findNoSecretsAndStop() throws IOException {
        try (SecureCluster stopping = secure) {
            for (FixtureBroker broker : stopping.cluster().brokers()) {
                SecurityRestartTest.assertNoSecretsIn(broker, SecureCluster.password("admin"), "not-the-password");
            }
        }
    }

    @Test
    void shouldRejectCallersWithoutValidCredentials() {
        try (GqClient anonymous = secure.anonymous().build();
                GqClient wrong = secure.anonymous()
                        .credentials(Credentials.password("admin", "not-the-password"))
                        .build();
                GqClient unknown = secure.connect("stranger");
                Producer producer = wrong.producer().build()) {
            assertFails(ErrorCode.UNAUTHENTICATED, anonymous.admin()::listTopics);
            assertThat(assertFails(ErrorCode.UNAUTHENTICATED, wrong.admin()::listTopics))
                    .hasMessage(assertFails(ErrorCode.UNAUTHENTICATED, unknown.admin()::listTopics)
                            .getMessage());
            assertFails(ErrorCode.UNAUTHENTICATED, () -> producer.sendAndWait(ProducerRecord.ofText("orders", "x")));
        }
    }

    @Test
    void shouldServeOnlyWhatTheAclsAllow() {
        secure.createUser(
                "alice", topic("alice", WRITE, "orders"), topic("alice", READ, "orders"), group("alice", "billing"));
        try (GqClient alice = secure.connect("alice");
                Producer producer = alice.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("orders", "first"));
            assertThat(alice.admin().listTopics())
                    .extracting(TopicDescription::name)
                    .containsExactly("orders");
            assertFails(ErrorCode.UNAUTHORIZED, () -> producer.sendAndWait(ProducerRecord.ofText("payroll", "x")));
            assertFails(ErrorCode.UNAUTHORIZED, () -> alice.admin().describeTopic("no-such-topic"));
            assertFails(ErrorCode.UNAUTHORIZED, () -> alice.admin().deleteTopic("orders"));
            assertFails(ErrorCode.UNAUTHORIZED, alice.security()::users);
        }
        assertThat(ok(Tool.GQ, "alice", "consume orders --group billing --from-beginning --max 1"))
                .isNotBlank();
        assertThat(secure.run(Tool.GQ, "alice", "consume", "orders", "--group", "other", "--max", "1")
                        .err())
                .contains("GQ-1501");
    }

    @Test
    void shouldFailTheDryRunOfAFailoverForAUserWhoMayNotOpenTheCopy() {
        secure.admin().loads().create(NewTopic.of("copy", 1, 3), "kafka:east/topic");
        secure.createUser("rita", topic("rita", READ, "copy"));
        String dryRun = "promote --source-lost --topics copy --dry-run";

        assertThat(secure.run(Tool.GQ_ADMIN, "rita", dryRun.split(" ", -1)).err())
                .contains("GQ-1501", "ALTER");
        assertThat(ok(Tool.GQ_ADMIN, "admin", dryRun)).contains("copy");
    }

    @Test
    void shouldFailTheDryRunOfAnImportForAUserWhoMayNotVerifyItOrCommitItsOffsets(@TempDir Path data) throws Exception {
        List<String> small =
                List.of("storage.preallocate_bytes=256KB", "storage.disk_reserve_bytes=16MB", "groups.shards=1");
        try (EmbeddedBroker kafka = EmbeddedBroker.start(data, small);
                GqClient source = GqClient.connect(kafka.bootstrap());
                Producer producer = source.producer().build()) {
            source.admin().createTopic(NewTopic.of("imported", 1, 1));
            producer.sendAndWait(ProducerRecord.ofText("imported", "record"));
            secure.createUser(
                    "ida", topic("ida", Operation.CREATE, "imported"), topic("ida", Operation.ALTER, "imported"));
            String[] dryRun = {"import-kafka", "--topics", "imported", "--dry-run", "--from", kafka.kafkaBootstrap()};
            assertThat(secure.run(Tool.GQ_ADMIN, "ida", dryRun).err()).contains("GQ-1501", "READ on topic:imported");

            source.groups().setOffsets("importers", Map.of(new TopicPartition("imported", 0), 1L));
            security.createAcls(List.of(topic("ida", READ, "imported")));
            secure.awaitPropagation();
            assertThat(secure.run(Tool.GQ_ADMIN, "ida", dryRun).err()).contains("GQ-1501", "READ on group:importers");

            security.createAcls(List.of(Acl.allow("ida", READ, Resource.group("importers"))));
            secure.awaitPropagation();
            assertThat(ok(Tool.GQ_ADMIN, "ida", String.join(" ", dryRun))).containsPattern("imported +create");
        }
    }

    @Test
    void shouldInterruptAWaitingConsumerWhenItLosesItsPermissionOrLogin() {
        Acl read = topic("bob", READ, "payroll");
        secure.createUser("bob", read);
        try (GqClient bob = secure.connect("bob");
                Producer producer = secure.admin().producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("payroll", "first"));
            assertInterrupted(bob, ErrorCode.UNAUTHORIZED, () -> security.deleteAcls(List.of(AclFilter.of(read))));
            security.createAcls(List.of(read));
            secure.awaitPropagation();
            assertInterrupted(
                    bob, ErrorCode.UNAUTHENTICATED, () -> security.alterUser("bob", UserChange.disable(true)));
        }
    }

    @Test
    void shouldStopAProducerAndAWorkerWhoseUserIsDisabled() {
        secure.admin().admin().createTopic(NewTopic.of("tasks", 1, 3));
        ok(Tool.GQ_ADMIN, "admin", "create-queue tasks --topic tasks");
        secure.createUser("gina", topic("gina", Operation.ALL, "tasks"), group("gina", "tasks"));
        try (GqClient gina = secure.connect("gina");
                Producer producer = gina.producer().build();
                QueueConsumer worker = gina.queueConsumer("tasks").build()) {
            producer.sendAndWait(ProducerRecord.ofText("tasks", "first"));
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .until(() -> !worker.poll(POLL, 1).isEmpty());
            security.alterUser("gina", UserChange.disable(true));
            secure.awaitPropagation();

            assertThatThrownBy(() -> producer.sendAndWait(ProducerRecord.ofText("tasks", "second")))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.deadlineOver()).isFalse());
            assertFails(ErrorCode.UNAUTHENTICATED, () -> producer.sendAndWait(ProducerRecord.ofText("tasks", "third")));
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .untilAsserted(() -> assertFails(ErrorCode.UNAUTHENTICATED, () -> worker.poll(POLL, 1)));
        }
    }

    @Test
    void shouldLogInWithATokenUntilItIsRevoked() {
        secure.createUser("dave", topic("dave", READ, "payroll"));
        String token =
                ok(Tool.GQ_ADMIN, "dave", "create-token dave --expires 1d").strip();
        String id = token.substring(3, 19);
        secure.awaitPropagation();
        try (GqClient dave =
                        secure.anonymous().credentials(Credentials.token(token)).build();
                Producer producer = secure.admin().producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("payroll", "first"));
            assertThat(ok(Tool.GQ_ADMIN, "admin", "list-tokens")).contains(id).doesNotContain(token);
            assertFails(ErrorCode.UNAUTHORIZED, () -> dave.security().createToken("dave", "", Duration.ZERO));
            assertInterrupted(dave, ErrorCode.UNAUTHENTICATED, () -> ok(Tool.GQ_ADMIN, "admin", "revoke-token " + id));
        }
    }

    @Test
    void shouldIdentifyCertificatesAndTrustOnlyThatOfABroker() {
        assertThat(ok(Tool.GQ_ADMIN, "admin", "grant carol --operation describe --topic ord --prefix"))
                .contains("User:carol", "prefixed");
        secure.awaitPropagation();
        try (GqClient carol = secure.connectWithCertificate(SecureCluster.CLIENT);
                GqClient broker = secure.connectWithCertificate(SecureCluster.BROKER)) {
            assertThat(carol.admin().listTopics())
                    .extracting(TopicDescription::name)
                    .containsExactly("orders");
            assertFails(
                    ErrorCode.UNAUTHORIZED, () -> carol.security().createUser(User.superuser("root"), "long enough"));
            broker.security().createUser(User.superuser("root"), "long enough");
        }
        assertThat(ok(Tool.GQ_ADMIN, "admin", "list-acls --topic orders -o json"))
                .contains("\"User:carol\"");
        assertThat(ok(Tool.GQ_ADMIN, "admin", "revoke carol --all")).contains("describe");
        assertThat(secure.run(Tool.GQ_ADMIN, "admin", "revoke", "carol", "--all")
                        .exit())
                .isEqualTo(3);
    }

    @Test
    void shouldRequirePermissionOnTheDeadLetterTopicToCreateAQueue() {
        secure.createUser(
                "erin", topic("erin", READ, "orders"), topic("erin", WRITE, "orders"), group("erin", "shipping"));
        assertThat(secure.run(Tool.GQ_ADMIN, "erin", "create-queue", "shipping", "--topic", "orders")
                        .err())
                .contains("GQ-1501", "shipping-dead");
        ok(Tool.GQ_ADMIN, "admin", "grant erin --operation write,create --topic shipping-dead");
        secure.awaitPropagation();
        ok(Tool.GQ_ADMIN, "erin", "create-queue shipping --topic orders");
        try (GqClient erin = secure.connect("erin");
                Producer producer = erin.producer().build()) {
            producer.sendAndWait(ProducerRecord.ofText("orders", "parcel"));
        }
        assertThat(ok(Tool.GQ, "erin", "consume --queue shipping --max 1")).contains("parcel");

        try (GqClient erin = secure.connect("erin");
                Producer producer = erin.producer().build();
                QueueConsumer worker = erin.queueConsumer("shipping").build()) {
            producer.sendAndWait(ProducerRecord.ofText("orders", "letter"));
            worker.acknowledge(worker.poll(PATIENCE, 1).get(0)).join();
            ok(Tool.GQ_ADMIN, "admin", "revoke erin --operation read --topic orders");
            assertFails(ErrorCode.UNAUTHORIZED, () -> worker.poll(PATIENCE, 1));
        }
    }

    /** No record is written meanwhile, so only the change can end the consumer's fetch. */
    private static void assertInterrupted(GqClient client, ErrorCode code, Runnable change) {
        try (Consumer consumer = client.consumer().build()) {
            consumer.assignTopics(List.of("payroll"));
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .until(() -> !consumer.poll(POLL).isEmpty());
            change.run();
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .untilAsserted(() -> assertFails(code, () -> consumer.poll(POLL)));
        }
    }

    private static String ok(Tool tool, String user, String line) {
        Tool.Run run = secure.run(tool, user, line.split(" ", -1));
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private static GqException assertFails(ErrorCode code, ThrowingCallable call) {
        GqException failure = catchThrowableOfType(GqException.class, call);
        assertThat(failure).isNotNull();
        assertThat(failure.code()).as(failure.getMessage()).isEqualTo(code);
        return failure;
    }

    private static Acl topic(String user, Operation operation, String name) {
        return Acl.allow(user, operation, Resource.topic(name));
    }

    private static Acl group(String user, String name) {
        return Acl.allow(user, READ, Resource.group(name));
    }
}
