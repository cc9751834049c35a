package io.gq.it.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.half.Decision;
import io.gq.client.half.HalfMessage;
import io.gq.client.half.HalfMessageProducer;
import io.gq.client.producer.ProducerRecord;
import io.gq.client.producer.TransactionalProducer;
import io.gq.client.queue.QueueConsumer;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SecureCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs each command as a dry run, which must change nothing, and then for real, which must end in the same way. */
@Tag("node")
@Timeout(600)
class DryRunTest {

    /** A line starts with the expected exit code. */
    private static final String COMMANDS = """
            0 gq-admin create-topic logs --partitions 2
            1 gq-admin create-topic logs
            0 gq-admin alter-topic logs --config retention_ms=1h --unset segment_ms
            1 gq-admin alter-topic logs --config retention_ms=soon
            1 gq-admin alter-topic logs --config durability=replicated
            1 gq-admin alter-topic logs --unset retention
            3 gq-admin alter-topic none --config retention_ms=1h
            0 gq-admin add-partitions logs --partitions 3
            1 gq-admin add-partitions logs --partitions 3
            1 gq-admin add-partitions logs --partitions 1000000
            0 gq produce logs <<< one
            2 gq produce logs --key-separator : <<< one
            3 gq produce logs --partition 7 --timeout 2s <<< one
            0 gq-admin create-topic table --partitions 1 --config cleanup_policy=compact --config max_message_size=1KB
            1 gq produce table <<< keyless
            1 gq produce table --key-separator : <<< key:LONG
            0 gq-admin reset-offsets readers --topic logs --to-earliest --undo-file FOLDER/undo.json
            0 gq-admin delete-group readers
            3 gq-admin delete-group readers
            0 gq-admin transfer-leader logs --partition 0
            1 gq-admin transfer-leader logs --partition 0 --to 2
            3 gq-admin transfer-leader logs --partition 9
            0 gq-admin balance-leaders
            0 gq-admin set-replicas logs 1
            1 gq-admin set-replicas logs 2
            3 gq-admin move-replica logs --partition 0 --from 1 --to 2
            1 gq-admin move-replica logs --partition 0 --from 2 --to 3
            0 gq-admin cancel-moves --all
            3 gq-admin cancel-moves none
            0 gq-admin undrain 1
            1 gq-admin undrain 2
            0 gq-admin rebalance --cancel
            0 gq-admin create-queue mail --jobs --partitions 1
            1 gq-admin create-queue mail --jobs
            1 gq-admin create-queue logs --jobs
            1 gq-admin create-queue other --lease 1ms
            1 gq-admin create-queue other --topic logs --dead-letters table
            3 gq-admin create-queue other --topic none
            1 gq-admin add-partitions mail --partitions 2
            1 gq-admin alter-topic mail-dead --config cleanup_policy=compact
            0 gq-admin alter-queue mail --max-attempts 1 --rate 100/s
            1 gq-admin alter-queue mail --retry 1h
            0 gq-admin pause-queue mail
            0 gq-admin resume-queue mail
            3 gq-admin pause-queue none
            0 gq jobs enqueue --queue mail --batch b <<< [{"id": "1"}, {"id": "2"}]
            0 gq jobs enqueue --queue fresh --partitions 1 <<< {"id": "1"}
            2 gq jobs enqueue --queue mail --rate 1/s <<< {"id": "3"}
            3 gq jobs retry 1 --queue mail
            0 gq jobs batch cancel b --queue mail
            3 gq jobs batch cancel none --queue mail
            0 gq jobs enqueue --queue mail --batch open <<< {"id": "4"}
            0 gq jobs batch seal open --queue mail
            0 gq jobs enqueue --queue mail <<< [{"id": "5"}, {"id": "6", "delay_ms": 86400000}, {"id": "7", "delay_ms": 86400000}]
            0 gq jobs signal 5 approval --queue mail
            3 gq jobs signal none approval --queue mail
            0 gq jobs cancel 5 --queue mail
            0 gq jobs run-now 6 --queue mail
            0 gq jobs cancel --state scheduled --queue mail
            0 gq-admin create-topic spare --partitions 1
            0 gq-admin create-route copy --from logs --rule 'header:region = eu -> spare'
            0 gq-admin pause-route copy
            0 gq-admin resume-route copy
            0 gq-admin delete-route copy
            0 gq-admin create-exchange events --type topic
            1 gq-admin create-exchange events --type fanout
            1 gq-admin create-exchange other --type round-robin
            0 gq-admin create-binding events --exchange amq.fanout --key a.b
            1 gq-admin create-binding events --queue mail
            3 gq-admin create-binding events --queue none
            3 gq-admin create-binding none --exchange events
            0 gq-admin delete-binding events --exchange amq.fanout --key a.b
            3 gq-admin delete-binding events --exchange amq.fanout --key a.b
            0 gq-admin delete-exchange events
            3 gq-admin delete-exchange events
            1 gq-admin delete-exchange amq.topic
            3 gq-admin delete-temporary-queue none
            0 gq-admin import-rabbitmq <<< {"queues": [{"name": "imported"}]}
            0 gq-admin purge-queue fresh
            0 gq schedule create logs v --name nightly --every 30d
            1 gq schedule create logs v --name never --cron '61 * * * *'
            1 gq schedule create logs v --cron '61 * * * *'
            0 gq schedule create logs v --cron '0 0 29 2 *'
            0 gq schedule pause logs --name nightly
            0 gq schedule fire logs --name nightly
            0 gq schedule resume logs --name nightly
            3 gq schedule pause logs --name none
            0 gq schedule delete logs --name nightly
            0 gq produce logs --delay 30d --key-separator : <<< later:v
            0 gq schedule delete logs --key later
            3 gq schedule delete logs --key later
            3 gq schedule deliver logs 0-99
            3 gq-admin abort-transaction none
            1 gq-admin abort-transaction --topic logs --partition 0 --producer-id 7
            0 gq-admin resolve-half-messages logs --group shop --dead --recheck
            0 gq-admin delete-queue mail
            3 gq-admin delete-queue mail
            0 gq-admin delete-topic mail
            3 gq-admin delete-topic mail
            0 gq-admin delete-topic mail --if-exists
            0 gq-admin set-tenant acme --max-topics 5
            1 gq-admin set-tenant share
            0 gq-admin set-tenant small --max-partitions 2
            0 gq-admin create-topic small.logs --partitions 2
            1 gq-admin add-partitions small.logs --partitions 3
            0 gq-admin create-user acme.ann --tenant-admin
            1 gq-admin create-user acme.ann
            3 gq-admin create-user bob --tenant-admin
            0 gq-admin alter-user acme.ann --roles staff
            1 gq-admin alter-user admin --superuser false
            1 gq-admin disable-user admin
            0 gq-admin disable-user acme.ann
            0 gq-admin enable-user acme.ann
            0 gq-admin set-password acme.ann --password-out FOLDER/ann.password
            2 gq-admin set-password acme.ann --password-out FOLDER/ann.password
            3 gq-admin set-password bob
            0 gq-admin create-token acme.ann
            3 gq-admin create-token bob
            3 gq-admin revoke-token 0123456789abcdef
            0 gq-admin grant acme.ann --operation read --topic acme.logs
            0 gq-admin revoke acme.ann --all
            3 gq-admin revoke acme.ann --all
            0 gq-admin set-quota --user acme.ann --request-rate 5
            1 gq-admin set-quota --ip 127.0.0.9 --request-rate 5
            0 gq-admin delete-quota --user acme.ann
            1 gq-admin delete-tenant acme
            1 gq-admin delete-user admin
            0 gq-admin delete-user acme.ann
            0 gq-admin delete-tenant acme
            3 gq-admin delete-tenant acme
            0 gq-admin set-security-mode observe
            """;

    /** Changes for which a login that can see and read everything lacks the permission. */
    private static final String FORBIDDEN = """
            gq-admin alter-topic logs --config retention_ms=1h
            gq-admin add-partitions logs --partitions 2
            gq-admin delete-topic mail-dead
            gq-admin transfer-leader logs --partition 0
            gq-admin balance-leaders
            gq-admin set-replicas logs 1
            gq-admin cancel-moves --all
            gq-admin undrain 1
            gq-admin rebalance --cancel
            gq-admin delete-group readers
            gq-admin reset-offsets closed --topic logs --to-latest --undo-file FOLDER/closed.json
            gq-admin create-queue other --topic logs --dead-letters mail-dead
            gq-admin alter-queue mail --max-attempts 2
            gq-admin pause-queue mail
            gq-admin resume-queue mail
            gq-admin purge-queue mail
            gq-admin delete-queue mail
            gq-admin pause-route copy
            gq-admin resume-route copy
            gq-admin delete-route copy
            gq-admin create-exchange events
            gq-admin delete-exchange events
            gq-admin delete-temporary-queue inbox
            gq-admin create-binding amq.topic --exchange amq.fanout
            gq-admin delete-binding amq.topic --exchange amq.fanout
            gq-admin abort-transaction --topic logs --partition 0 --producer-id 7
            gq-admin create-user eve --no-password
            gq-admin alter-user viewer --roles staff
            gq-admin disable-user viewer
            gq-admin delete-user viewer
            gq-admin create-token admin
            gq-admin grant viewer --operation write --topic logs
            gq-admin revoke viewer --all
            gq-admin set-quota --user viewer --request-rate 5
            gq-admin set-tenant acme
            gq-admin delete-issuer corp
            gq-admin set-security-mode open
            gq-admin apply <<< topics: [{name: logs, config: {retention_ms: 30d}}]
            gq produce logs <<< one
            gq dead redrive mail
            gq dead discard mail
            gq jobs enqueue --queue mail <<< {"id": "2"}
            gq jobs cancel 1 --queue mail
            gq jobs cancel --all --queue mail
            gq jobs run-now 1 --queue mail
            gq jobs batch seal b --queue mail
            gq jobs batch cancel b --queue mail
            gq schedule create logs v --every 30d
            gq schedule create logs v --name other --every 30d
            gq schedule pause logs --name nightly
            gq schedule resume logs --name nightly
            gq schedule fire logs --name nightly
            gq schedule delete logs --name nightly
            """;

    @Test
    void shouldFailWithoutThePermissionForTheChange(@TempDir Path folder) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        try (SecureCluster secure =
                SecureCluster.start(ClusterFixture.named("dry-run").nodes(1))) {
            QuickLogin admin = login(secure, SecureCluster.ADMIN, folder);
            QuickLogin viewer = login(secure, "viewer", folder);
            List<String> setup = List.of(
                    admin.createToken(),
                    "gq-admin create-topic logs --partitions 1",
                    "gq-admin create-topic spare --partitions 1",
                    "gq-admin create-route copy --from logs --rule 'header:region = eu -> spare'",
                    "gq-admin reset-offsets readers --topic logs --to-earliest --undo-file " + folder.resolve("undo"),
                    "gq jobs enqueue --queue mail --partitions 1 --batch b <<< {\"id\": \"1\", \"delay_ms\": 86400000}",
                    "gq schedule create logs v --name nightly --every 30d",
                    "gq-admin create-user viewer --password-file " + viewer.passwordFile(),
                    viewer.createToken(),
                    "gq-admin grant viewer --operation describe --cluster",
                    "gq-admin grant viewer --operation read --topic *",
                    "gq-admin grant viewer --operation describe --group *",
                    "gq-admin grant viewer --operation read --group mail");
            for (String line : setup) {
                Tool.Run run = LocalBroker.run(line, admin.optionsFor(line), folder);
                assertThat(run.exit()).as("%s%n%s", line, run.err()).isZero();
            }
            for (String step : FORBIDDEN.lines().toList()) {
                String line = step.replace("FOLDER", folder.toString());
                for (String run : List.of(dry(line), line)) {
                    softly.assertThat(LocalBroker.run(run, viewer.optionsFor(run), folder)
                                    .err())
                            .as(run)
                            .contains("UNAUTHORIZED");
                }
            }
        }
        softly.assertAll();
    }

    @Test
    void shouldFailForATenantThatIsFull(@TempDir Path folder) throws Exception {
        try (LocalBroker broker = new LocalBroker(folder)) {
            broker.ok("gq-admin set-tenant acme --max-bytes 1KB", "gq-admin create-topic acme.logs --partitions 1");
            String produce = "gq produce acme.logs <<< " + "x".repeat(2_000);
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> broker.run(produce).err().contains("TENANT_LIMIT_EXCEEDED"));

            for (String line : List.of(produce, "gq schedule create acme.logs v --name nightly --every 30d")) {
                assertThat(broker.run(dry(line)).err()).as(line).contains("TENANT_LIMIT_EXCEEDED");
            }
        }
    }

    @Test
    void shouldCheckEachChangeOfADocumentWithoutMakingIt(@TempDir Path folder) throws Exception {
        try (LocalBroker broker = new LocalBroker(folder)) {
            broker.ok("gq-admin create-topic logs --partitions 1");
            String before = broker.state();
            String apply = "gq-admin apply --dry-run <<< {topics: [{name: fresh}, {name: logs, partitions: 2}],"
                    + " queues: [{name: mail, topic: fresh}],"
                    + " schedules: [{topic: fresh, name: a, every: 30d}, {topic: logs, name: b, cron: '%s'}]}";

            assertThat(broker.ok(apply.formatted("0 3 * * *"))).contains("fresh", "mail");
            assertThat(broker.run(apply.formatted("61 * * * *")).err()).contains("INVALID_REQUEST", "logs/b");
            assertThat(broker.state()).isEqualTo(before);
        }
    }

    @Test
    void shouldLeaveTransactionsHalfMessagesAndDeadLettersAlone(@TempDir Path folder) throws Exception {
        try (LocalBroker broker = new LocalBroker(folder)) {
            broker.ok(
                    "gq-admin create-topic logs --partitions 1",
                    "gq-admin create-queue mail --partitions 1",
                    "gq produce mail <<< one");
            GqClient client = broker.client();
            try (QueueConsumer worker = client.queueConsumer("mail").build();
                    TransactionalProducer billing = client.producer()
                            .transactionTimeout(Duration.ofMinutes(10))
                            .buildTransactional("billing");
                    HalfMessageProducer shop = client.halfMessages()
                            .producer("logs", "shop", message -> Decision.UNKNOWN)
                            .checkAfter(Duration.ofMinutes(10))
                            .build()) {
                worker.reject(worker.poll(Duration.ofMinutes(1), 1).get(0), "bad")
                        .join();
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> broker.ok("gq dead list mail").contains("bad"));
                HalfMessage order = shop.prepare(ProducerRecord.ofText("logs", "order"));
                billing.begin();
                billing.send(ProducerRecord.ofText("logs", "invoice")).join();
                long producerId = client.transactions()
                        .list(new TopicPartition("logs", 0))
                        .get(0)
                        .producerId();
                String before = broker.state();

                broker.ok(
                        "gq dead redrive mail --dry-run",
                        "gq dead discard mail --dry-run",
                        "gq-admin abort-transaction billing --dry-run",
                        "gq-admin abort-transaction --topic logs --partition 0 --dry-run --producer-id " + producerId,
                        "gq-admin resolve-half-messages logs --group shop --commit --dry-run " + order.id(),
                        "gq-admin resolve-half-messages logs --group shop --rollback --dry-run " + order.id());

                assertThat(broker.state()).isEqualTo(before);
                assertThat(broker.ok("gq dead list mail")).contains("bad");
                assertThat(client.halfMessages().find("logs", "shop", order.id()))
                        .isPresent();
                billing.commit();
            }
        }
    }

    /** A broker of an earlier release lacks every dry run in the same way. */
    @Test
    void shouldRejectAChangeThatHasNoDryRun(@TempDir Path folder) throws Exception {
        try (LocalBroker broker = new LocalBroker(folder)) {
            broker.ok("gq-admin create-topic logs --partitions 1");
            String before = broker.state();

            assertThatThrownBy(() -> broker.client()
                            .dryRun(Duration.ofMinutes(1), dry -> dry.scaling().rebalance(0)))
                    .isInstanceOfSatisfying(
                            GqException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION));
            assertThat(broker.state()).isEqualTo(before);
        }
    }

    private static QuickLogin login(SecureCluster secure, String user, Path folder) {
        List<String> connection = List.of(
                "--bootstrap",
                secure.cluster().bootstrap(),
                "--tls-ca",
                secure.certificates().caFile().toString());
        return new QuickLogin(connection, user, secure.passwordFile(user), folder.resolve(user + ".token"));
    }

    private static String dry(String line) {
        return line.replaceFirst(" <<< |$", " --dry-run$0");
    }

    @Test
    void shouldChangeNothingAndEndLikeTheRealRun(@TempDir Path folder) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        try (LocalBroker broker = new LocalBroker(folder)) {
            for (String step : COMMANDS.lines().toList()) {
                String line =
                        step.substring(2).replace("FOLDER", folder.toString()).replace("LONG", "x".repeat(2_000));
                String before = broker.state();

                Tool.Run dry = broker.run(dry(line));
                softly.assertThat(broker.state())
                        .as("state after the dry run of %s", step)
                        .isEqualTo(before);
                Tool.Run real = broker.run(line);

                softly.assertThat(List.of(dry.exit(), real.exit()))
                        .as("%s%n%s%s", step, dry.err(), real.err())
                        .containsOnly(step.charAt(0) - '0');
            }
            softly.assertThat(broker.anonymous("gq-admin grant ann --cluster --operation all --validate-only")
                            .err())
                    .contains("UNAUTHORIZED");
            assertThat(broker.ok("gq-admin delete-topic logs --validate-only -o json", "gq-admin list-topics"))
                    .contains("logs");
        }
        softly.assertAll();
    }
}
