package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Gq;
import io.gq.cli.GqAdmin;
import io.gq.cli.Tool;
import io.gq.cli.support.Terminal;
import io.gq.client.Credentials;
import io.gq.client.GqClient;
import io.gq.client.admin.Security;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.TopicPartition;
import io.gq.core.security.Acl;
import io.gq.core.security.AclFilter;
import io.gq.core.security.UserDescription;
import io.gq.it.cluster.ClusterFixture;
import io.gq.testing.Ports;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** A command must not act on an object that took the name while the operator read the prompt, or while a response was lost. */
@Tag("node")
class ReplacedObjectsTest {

    /** These have tests of their own, below or in {@code AmqpOperatorTest}. */
    private static final Pattern TESTED_SEPARATELY =
            Pattern.compile("gq-admin (abort-transaction|resolve-half-messages|revoke|delete-quota|delete-exchange"
                    + "|delete-temporary-queue)|gq (jobs )?dead");

    /** The design notes on commands give the reason for each. */
    private static final Pattern NOT_PINNED = Pattern.compile(
            "gq-admin (finalize-upgrade|drain|undrain|remove-broker|rebalance|recover-partitions|promote|prune-backups|set-replicas"
                    + "|adopt-store|delete-binding|revoke-token|set-security-mode)|gq (consume|jobs retry)");

    /** @param create sets the object up, and does so again after {@code remove}; NAME stands for a new name */
    record Case(String command, List<String> create, List<String> remove) {
        @Override
        public String toString() {
            return command;
        }
    }

    private static final String TOPIC = "gq-admin create-topic NAME --partitions 1";
    private static final String DELETE_TOPIC = "gq-admin delete-topic NAME";
    private static final String QUEUE = "gq-admin create-queue NAME --partitions 1 --dead-letters letters";
    private static final String DELETE_QUEUE = "gq-admin delete-queue NAME";
    private static final String ROUTE =
            "gq-admin create-route NAME --from source --default target --dead-letter-topic letters";
    private static final String DELETE_ROUTE = "gq-admin delete-route NAME";
    private static final String USER = "gq-admin create-user NAME --certificate";
    private static final String DELETE_USER = "gq-admin delete-user NAME";
    private static final String TENANT = "gq-admin set-tenant NAME";
    private static final String DELETE_TENANT = "gq-admin delete-tenant NAME";
    private static final String ISSUER = "gq-admin set-issuer NAME --url http://127.0.0.1:CLOSED/NAME --audience gq";
    private static final String DELETE_ISSUER = "gq-admin delete-issuer NAME";
    private static final String SCHEDULE = "gq schedule create source v --name NAME --every 30d";
    private static final String DELETE_SCHEDULE = "gq schedule delete source --name NAME";
    private static final String JOB = "gq jobs enqueue --queue NAME --batch b <<< {\"id\": \"1\"%s}";

    @TempDir
    static Path folder;

    private static LossyRelay relay;
    private static LocalBroker broker;
    private static GqClient client;
    private static GqClient admin;
    private static int closedPort;

    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void start() throws Exception {
        ClusterFixture cluster = LocalBroker.newCluster();
        relay = new LossyRelay(cluster.node(1).ports().grpc());
        String relayed = "127.0.0.1:" + relay.port();
        cluster.node(1).set("listeners.grpc.advertised", relayed);
        broker = new LocalBroker(cluster, relayed, folder);
        client = broker.client();
        admin = GqClient.builder()
                .bootstrap(cluster.bootstrap())
                .credentials(Credentials.password("admin", LocalBroker.PASSWORD))
                .build();
        closedPort = Ports.free();
        Stream.of("source", "target", "letters").forEach(topic -> broker.ok(TOPIC.replace("NAME", topic)));
    }

    @AfterAll
    static void stop() throws Exception {
        admin.close();
        broker.close();
        relay.close();
    }

    static Stream<Case> cases() {
        return Stream.of(
                ofTopic(DELETE_TOPIC, TOPIC),
                ofTopic("gq-admin alter-topic NAME --config retention_ms=1h", TOPIC),
                ofTopic("gq-admin add-partitions NAME --partitions 2", TOPIC + " --config cleanup_policy=compact"),
                ofTopic("gq-admin delete-records NAME --all", TOPIC, "gq produce NAME <<< v"),
                ofTopic("gq-admin apply <<< topics: [{name: NAME, config: {retention_ms: 1h}}]", TOPIC),
                ofTopic("gq schedule delete NAME 0-0", TOPIC, "gq produce NAME --delay 30d <<< v"),
                ofTopic(
                        "gq schedule delete NAME --key k",
                        TOPIC,
                        "gq produce NAME --delay 30d --key-separator : <<< k:v"),
                new Case(DELETE_SCHEDULE, List.of(SCHEDULE), List.of(DELETE_SCHEDULE)),
                new Case(DELETE_USER, List.of(USER), List.of(DELETE_USER)),
                new Case("gq-admin set-password NAME --password-file PASSWORD", List.of(USER), List.of(DELETE_USER)),
                new Case(DELETE_TENANT, List.of(TENANT), List.of(DELETE_TENANT)),
                new Case(DELETE_ISSUER, List.of(ISSUER), List.of(DELETE_ISSUER)),
                new Case("gq-admin set-issuer NAME --audience other", List.of(ISSUER), List.of(DELETE_ISSUER)),
                new Case(DELETE_QUEUE, List.of(QUEUE), List.of(DELETE_QUEUE)),
                ofTopic("gq-admin purge-queue NAME", QUEUE, "gq produce NAME <<< v"),
                ofTopic("gq jobs cancel --all --queue NAME", QUEUE + " --jobs", JOB.formatted("")),
                ofTopic(
                        "gq jobs run-now --all --queue NAME",
                        QUEUE + " --jobs",
                        JOB.formatted(", \"delay_ms\": 86400000")),
                ofTopic("gq jobs batch cancel b --queue NAME", QUEUE + " --jobs", JOB.formatted("")),
                new Case(DELETE_ROUTE, List.of(ROUTE), List.of(DELETE_ROUTE)),
                ofTopic(
                        "gq-admin delete-group NAME",
                        TOPIC,
                        "gq-admin reset-offsets NAME --topic NAME --to-earliest --undo-file UNDO"));
    }

    private static Case ofTopic(String command, String... create) {
        return new Case(command, List.of(create), List.of(DELETE_TOPIC));
    }

    @Test
    void shouldCoverEveryCommandThatAsksForConfirmation() {
        Terminal silent =
                new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err, false, false);

        assertThat(Stream.of(Gq.commandLine(silent), GqAdmin.commandLine(silent))
                        .flatMap(ReplacedObjectsTest::asking)
                        .filter(TESTED_SEPARATELY
                                .asMatchPredicate()
                                .or(NOT_PINNED.asMatchPredicate())
                                .negate())
                        .filter(command ->
                                cases().noneMatch(tested -> tested.command().startsWith(command + " "))))
                .as("commands that must pin their object, and need a case here")
                .isEmpty();
    }

    private static Stream<String> asking(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec())
                        .filter(spec -> spec.findOption("--yes") != null)
                        .map(spec -> spec.qualifiedName()),
                command.getSubcommands().values().stream().flatMap(ReplacedObjectsTest::asking));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldSpareASuccessorAndChangeOnlyWhatWasShown(Case tested) {
        run(tested.create());

        assertSpares(tested.command(), () -> {
            run(tested.remove());
            run(tested.create());
        });
    }

    @Test
    void shouldNotDiscardTheDeadLettersOfASuccessor() {
        Runnable create = () -> {
            run(List.of(QUEUE, "gq produce NAME <<< v"));
            try (QueueConsumer worker = client.queueConsumer(name).build()) {
                worker.reject(worker.poll(Duration.ofMinutes(1), 1).get(0), "bad")
                        .join();
            }
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> broker.ok("gq dead list " + name).contains("bad"));
        };
        create.run();

        assertSpares("gq dead discard NAME", () -> {
            run(List.of(DELETE_TOPIC));
            create.run();
        });
    }

    @Test
    void shouldNotResolveAHalfMessageInASuccessor() {
        run(List.of(TOPIC));
        try (HalfMessageProducer shop = client.halfMessages()
                .producer(name, "shop", message -> Decision.UNKNOWN)
                .checkAfter(Duration.ofMinutes(10))
                .build()) {
            String id = shop.prepare(ProducerRecord.ofText(name, "v")).id();

            assertRejected(
                    "gq-admin resolve-half-messages " + name + " --group shop --rollback " + id,
                    () -> run(List.of(DELETE_TOPIC, TOPIC)));
        }
    }

    @Test
    void shouldNotAbortATransactionThatStartedAtThePrompt() {
        run(List.of(TOPIC));
        try (TransactionalProducer producer = producer()) {
            begin(producer);

            for (String selection : List.of(name, "--topic " + name + " --partition 0 --producer-id " + producerId())) {
                Tool.Run run = broker.confirmingAfter(
                        () -> {
                            producer.commit();
                            begin(producer);
                        },
                        "gq-admin abort-transaction " + selection);

                assertThat(run.err()).contains("CONFLICT", "has started another transaction");
            }
            producer.commit();
            assertThat(broker.confirmingAfter(() -> begin(producer), "gq-admin abort-transaction " + name)
                            .err())
                    .contains("has no open transaction", "CONFLICT");
            assertThat(broker.answering("yes", "gq-admin abort-transaction " + name)
                            .err())
                    .contains("aborted the transaction");
        }
    }

    @Test
    void shouldNotAbortTheNextTransactionInARetry() {
        run(List.of(TOPIC));
        try (TransactionalProducer producer = producer()) {
            begin(producer);

            for (String selection : List.of(name, "--topic NAME --partition 0 --producer-id " + producerId())) {
                for (boolean next : List.of(false, true)) {
                    Tool.Run run = losingResponse(
                            "gq-admin abort-transaction " + selection,
                            () -> client.transactions()
                                    .list(new TopicPartition(name, 0))
                                    .isEmpty(),
                            () -> {
                                producer.abort();
                                if (next) {
                                    begin(producer);
                                }
                            });

                    assertThat(run.err()).contains("aborted the transaction");
                    if (next) {
                        producer.commit();
                    }
                    begin(producer);
                }
            }
        }
    }

    @Test
    void shouldNotChangeAUserTenantIssuerOrScheduleThatTookTheNameBeforeARetry() {
        Security security = admin.security();
        assertThat(List.of(
                        assertRetrySpares(USER, DELETE_USER, () -> user().isPresent()),
                        assertRetrySpares(
                                TENANT,
                                DELETE_TENANT,
                                () -> security.tenants().toString().contains(name)),
                        assertRetrySpares(
                                ISSUER,
                                DELETE_ISSUER,
                                () -> security.issuers().list().toString().contains(name))))
                .extracting(Tool.Run::exit)
                .containsOnly(0);
        assertRetrySpares(
                SCHEDULE,
                DELETE_SCHEDULE,
                () -> client.schedules().next("source", 100).toString().contains(name));
    }

    @Test
    void shouldRepeatAPasswordChangeOnlyForTheSameUser() {
        String command = "gq-admin set-password NAME --password-file PASSWORD";
        BooleanSupplier hasPassword =
                () -> !user().orElseThrow().scramIterations().isEmpty();
        run(List.of(USER));
        assertThat(losingResponse(command, hasPassword, () -> {}).exit()).isZero();
        run(List.of(DELETE_USER, USER));

        Tool.Run late = losingResponse(command, hasPassword, () -> run(List.of(DELETE_USER, USER)));

        assertThat(late.err()).contains("was deleted and created again");
        assertThat(hasPassword.getAsBoolean()).isFalse();
    }

    @Test
    void shouldCreateNoTokenForASuccessorInARetry() {
        BooleanSupplier hasToken = () -> admin.security().tokens().stream()
                .anyMatch(token -> token.owner().equals(name));
        run(List.of(USER));

        Tool.Run late = losingResponse("gq-admin create-token NAME", hasToken, () -> run(List.of(DELETE_USER, USER)));

        assertThat(late.err()).contains("was deleted and created again");
        assertThat(hasToken.getAsBoolean()).isFalse();
    }

    @Test
    void shouldRevokeNoLaterAclInARetry() {
        run(List.of("gq-admin grant NAME --operation read --topic first"));

        Tool.Run revoked = losingResponse(
                "gq-admin revoke NAME --all",
                () -> grantedTopics().isEmpty(),
                () -> run(List.of("gq-admin grant NAME --operation read --topic later")));

        assertThat(revoked.exit()).as(revoked.err()).isZero();
        assertThat(revoked.out()).contains("first").doesNotContain("later");
        assertThat(grantedTopics()).containsExactly("later");
    }

    @Test
    void shouldNotCancelADelayedRecordOrAJobOfASuccessorInARetry() {
        List<String> delayed = List.of(TOPIC, "gq produce NAME --delay 30d <<< v");
        BooleanSupplier none = () -> client.schedules().next(name, 1).next().isEmpty();
        run(delayed);
        losingResponse("gq schedule delete NAME 0-0", none, () -> replaceTopic(delayed));
        assertThat(none.getAsBoolean()).as("the new record is gone").isFalse();

        List<String> job = List.of(QUEUE + " --jobs", JOB.formatted(""));
        BooleanSupplier cancelled = () -> client.queues().depth(name).cancelled() > 0;
        replaceTopic(job);
        losingResponse("gq jobs cancel 1 --queue NAME", cancelled, () -> replaceTopic(job));
        assertThat(cancelled.getAsBoolean()).as("the new job is cancelled").isFalse();
    }

    @Test
    void shouldDeleteOnlyTheLimitsAndAclsThatWereShown() {
        String quota = "gq-admin set-quota --user NAME --request-rate ";
        run(List.of(quota + 5, "gq-admin grant NAME --operation read --topic shown"));

        assertSpares("gq-admin delete-quota --user NAME", () -> run(List.of(quota + 6)));
        Tool.Run revoked = broker.confirmingAfter(
                () -> run(List.of("gq-admin grant NAME --operation read --topic later")),
                expand("gq-admin revoke NAME --all"));

        assertThat(revoked.exit()).as(revoked.err()).isZero();
        assertThat(grantedTopics()).containsExactly("later");
    }

    @Test
    void shouldDeleteAnExchangeOnlyWithTheBindingsThatWereShown() {
        run(List.of(QUEUE, "gq-admin create-exchange NAME --type topic"));

        assertSpares(
                "gq-admin delete-exchange NAME",
                () -> run(List.of("gq-admin create-binding NAME --queue NAME --key later")));
    }

    @Test
    void shouldTellWhoCreatesATopicThatAQueueSendsItsDeadLettersThere() {
        run(List.of("gq-admin create-queue NAME --partitions 1", DELETE_TOPIC + "-dead"));

        assertThat(broker.run(expand("gq-admin create-topic NAME-dead")).err())
                .contains("Queue " + name + " writes its dead letters to this topic");
        assertThat(broker.run(expand("gq-admin create-topic NAME-other")).err()).doesNotContain("dead letters");
    }

    @Test
    void shouldNotDeleteASuccessorInARetry() {
        run(List.of(TOPIC, QUEUE, ROUTE));

        assertThat(List.of(
                        assertRetrySpares(
                                ROUTE,
                                DELETE_ROUTE,
                                () -> client.admin().routes().list().stream()
                                        .anyMatch(route -> route.route().name().equals(name))),
                        assertRetrySpares(
                                QUEUE,
                                DELETE_QUEUE,
                                () -> client.queues().find(name).isPresent()),
                        assertRetrySpares(
                                TOPIC,
                                DELETE_TOPIC,
                                () -> client.admin().listTopics().stream()
                                        .anyMatch(topic -> topic.name().equals(name)))))
                .extracting(Tool.Run::exit)
                .containsOnly(0);
    }

    @Test
    void shouldReportAGroupThatStillExistsAfterARetry() {
        String commit = "gq-admin reset-offsets NAME --topic NAME --to-%s --undo-file UNDO";
        run(List.of(TOPIC, "gq produce NAME <<< v", commit.formatted("earliest")));
        BooleanSupplier noGroup = () -> !client.groups().list().toString().contains(name);
        relay.loseResponse(noGroup, () -> run(List.of(commit.formatted("latest"))));

        Tool.Run deletion = broker.run("gq-admin delete-group " + name + " --timeout 1m");

        assertThat(deletion.err()).contains("CONFLICT", "still exists");
        assertThat(deletion.exit()).isNotZero();
        assertThat(noGroup.getAsBoolean()).as("the new group is gone").isFalse();
    }

    @Test
    void shouldKeepARouteBacklogFromANewTopicThatALaterRuleNames() {
        String route = "gq-admin %s-route NAME";
        run(List.of(
                TOPIC,
                TOPIC.replace("NAME", "NAME-in"),
                route.formatted("create") + " --from NAME-in --default NAME --dead-letter-topic letters",
                route.formatted("pause"),
                "gq produce NAME-in <<< backlog",
                route.formatted("alter") + " --default target",
                DELETE_TOPIC,
                TOPIC,
                route.formatted("alter") + " --default NAME",
                "gq produce NAME-in <<< later",
                route.formatted("resume")));

        assertThat(broker.ok("gq consume " + name + " --from-beginning --max 1"))
                .isEqualTo("later\n");
    }

    private Tool.Run losingResponse(String command, BooleanSupplier tookEffect, Runnable beforeRetry) {
        relay.loseResponse(tookEffect, beforeRetry);
        Tool.Run run = broker.run(expand(command + " --timeout 1m"));
        assertThat(relay.hasLost()).as(run.err()).isTrue();
        return run;
    }

    private Tool.Run assertRetrySpares(String create, String delete, BooleanSupplier exists) {
        if (!exists.getAsBoolean()) {
            run(List.of(create));
        }
        Tool.Run run = losingResponse(delete, () -> !exists.getAsBoolean(), () -> run(List.of(create)));
        assertThat(exists.getAsBoolean())
                .as("the successor survives %s", delete)
                .isTrue();
        return run;
    }

    private void replaceTopic(List<String> create) {
        run(List.of(DELETE_TOPIC));
        run(create);
    }

    private Optional<UserDescription> user() {
        return admin.security().users().stream()
                .filter(found -> found.user().name().equals(name))
                .findFirst();
    }

    private List<String> grantedTopics() {
        return admin.security().acls(AclFilter.ANY).stream()
                .filter(acl -> acl.principal().endsWith(name))
                .map(Acl::name)
                .toList();
    }

    private long producerId() {
        return client.transactions().describe(name).producerId();
    }

    /** The command must fail for the successor that appears at its prompt, and succeed once it has shown that successor. */
    private void assertSpares(String command, Runnable replace) {
        String line = expand(command);
        assertRejected(line, replace);
        Tool.Run again = broker.answering("yes", line);
        assertThat(again.exit()).as(again.err()).isZero();
    }

    private void assertRejected(String line, Runnable replace) {
        AtomicReference<String> replaced = new AtomicReference<>();

        Tool.Run late = broker.confirmingAfter(
                () -> {
                    replace.run();
                    replaced.set(broker.state());
                },
                line);

        assertThat(late.err()).contains("Type yes").containsAnyOf("CONFLICT", "UNKNOWN_TOPIC_ID");
        assertThat(late.exit()).isNotZero();
        assertThat(broker.state()).isEqualTo(replaced.get());
    }

    private TransactionalProducer producer() {
        return client.producer().transactionTimeout(Duration.ofMinutes(10)).buildTransactional(name);
    }

    private void begin(TransactionalProducer producer) {
        producer.begin();
        producer.send(ProducerRecord.ofText(name, "v")).join();
    }

    private void run(List<String> lines) {
        lines.forEach(line -> broker.ok(expand(line)));
    }

    private String expand(String line) {
        return line.replace("UNDO", folder.resolve(UUID.randomUUID().toString()).toString())
                .replace("PASSWORD", folder.resolve("admin.password").toString())
                .replace("CLOSED", Integer.toString(closedPort))
                .replace("NAME", name);
    }
}
