package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of AMQP's clients, and what clients see of the operators' changes. */
@Tag("cluster")
class AmqpOperatorTest {

    private static final String RABBITMQ = "src/test/resources/rabbitmq-definitions.json";

    private static ClusterFixture cluster;

    private final AmqpClients clients = new AmqpClients(cluster);

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-operator").amqp().start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void clear() throws IOException {
        clients.close();
        ok(
                cluster,
                "apply",
                "--prune",
                "--yes",
                "--file",
                file("{topics: [], queues: [], exchanges: [], bindings: []}"));
    }

    private static String ok(ClusterFixture target, String... command) {
        Tool.Run run = new AdminTool(target).run(command);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "definitions", ""), text)
                .toString();
    }

    private static ClusterFixture emptyCluster() {
        return ClusterFixture.named("amqp-copy")
                .nodes(1)
                .set("topics.replicas", "1")
                .amqp()
                .start();
    }

    /** An application's declarations, which fail unless whatever exists is equivalent. */
    private static void declare(Channel channel) throws IOException {
        channel.exchangeDeclare("Shop:Events", "topic", true);
        channel.queueDeclare(
                "orders:eu",
                true,
                false,
                false,
                Map.of("x-queue-type", "quorum", "x-max-length", 100, "x-dead-letter-exchange", "retry"));
        channel.queueDeclare("reports", true, false, false, null);
        channel.queueBind("orders:eu", "Shop:Events", "order.*");
        channel.exchangeBind("amq.headers", "Shop:Events", "#");
        channel.queueBind("reports", "amq.headers", "", Map.of("x-match", "all", "pages", 5, "note", "(draft)"));
    }

    private static Channel shop(AmqpClients connections) throws Exception {
        ConnectionFactory factory = connections.factory(1);
        factory.setVirtualHost("shop");
        return connections.channel(factory);
    }

    /** Publishes before it declares anything, and then shows that the declarations add nothing. */
    private static void assertServesTheApplication(ClusterFixture target) throws Exception {
        try (AmqpClients connections = new AmqpClients(target);
                GqClient sdk = target.connect()) {
            Channel channel = shop(connections);
            for (Object pages : List.of(5L, "5", 6)) {
                channel.basicPublish(
                        "Shop:Events",
                        "report",
                        new AMQP.BasicProperties.Builder()
                                .headers(Map.of("pages", pages, "note", "(draft)"))
                                .build(),
                        pages.getClass().getSimpleName().getBytes(UTF_8));
            }
            publish(channel, "Shop:Events", "order.new", "order");
            assertThat(drain(channel, "reports")).containsExactly("Long");
            assertThat(drain(channel, "orders:eu")).endsWith("order");

            declare(channel);
            assertThat(sdk.admin().exchanges().bindings(true)).hasSize(3);
        }
    }

    @Test
    void shouldRouteByAnOperatorsBindingOnEveryBrokerUntilItIsDeleted() throws Exception {
        Channel channel = clients.channel(3);
        ok(cluster, "create-queue", "plain", "--partitions", "1");
        ok(cluster, "create-exchange", "events", "--type", "topic");
        ok(cluster, "create-binding", "events", "--queue", "plain", "--key", "a.#");
        publish(channel, "events", "a.b", "routed");

        ok(cluster, "delete-binding", "events", "--queue", "plain", "--key", "a.#");
        publish(channel, "events", "a.b", "dropped");

        assertThat(drain(channel, "plain")).containsExactly("routed");
    }

    @Test
    void shouldListTheConsumersAndTemporaryQueuesOfClients() throws Exception {
        Channel channel = clients.channel(2);
        channel.queueDeclare("work", true, false, false, null);
        channel.queueDeclare("inbox", false, true, false, null);
        channel.queueDeclare("feed", false, false, true, null);
        consume(channel, "work", false);
        consume(channel, "feed", true);
        publish(channel, "", "inbox", "one", "two");

        assertThat(ok(cluster, "list-temporary-queues"))
                .containsPattern("feed +2 +auto-delete +0 +1")
                .containsPattern("inbox +2 +exclusive +2 +0");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(Tool.GQ
                                .run("jobs", "workers", "--queue", "work", "--bootstrap", cluster.bootstrap())
                                .out())
                        .contains("amqp-127.0.0.1-"));
    }

    @Test
    void shouldListMoreBindingsThanFitOnAPage() throws Exception {
        String bindings = IntStream.range(0, 520)
                .mapToObj(key -> "{source: amq.topic, exchange: amq.fanout, routing_key: k" + key + "}")
                .collect(Collectors.joining(", "));
        ok(cluster, "apply", "--file", file("bindings: [" + bindings + "]"));

        try (GqClient sdk = cluster.connect()) {
            assertThat(sdk.admin().exchanges().bindings(false)).hasSize(520).doesNotHaveDuplicates();
        }
    }

    @Test
    void shouldExportWhatAnotherClusterNeedsAndPruneNoTemporaryBinding() throws Exception {
        Channel channel = shop(clients);
        declare(channel);
        String temporary = channel.queueDeclare().getQueue();
        channel.queueBind(temporary, "Shop:Events", "#");

        Tool.Run export = new AdminTool(cluster).run("export");
        String exported = file(export.out());

        assertThat(export.out()).contains("pages: (integer) 5").doesNotContain(temporary);
        assertThat(ok(cluster, "apply", "--prune", "--yes", "--file", exported))
                .contains("0 created, 0 updated, 0 deleted");
        try (ClusterFixture copy = emptyCluster()) {
            ok(copy, "apply", "--file", exported);
            assertServesTheApplication(copy);
        }
    }

    @Test
    void shouldRejectDefinitionsThatChangeAnExchangeOrBindToNothing() throws Exception {
        ok(cluster, "create-exchange", "events");

        Tool.Run run = new AdminTool(cluster)
                .run(
                        "apply",
                        "--file",
                        file("{exchanges: [{name: events, type: topic}], bindings: [{source: none, queue: gone}]}"));

        assertThat(run.err())
                .contains(
                        "type cannot change from direct to topic",
                        "Exchange none does not exist",
                        "Queue gone does not exist",
                        "Nothing was changed");
    }

    @Test
    void shouldRestoreExchangesAndBindingsWithTheirQueues() throws Exception {
        Channel channel = shop(clients);
        declare(channel);
        channel.queueBind(channel.queueDeclare().getQueue(), "Shop:Events", "#");
        channel.exchangeDeclare("unrelated", "fanout");
        String backup = folder.resolve("backup").toString();
        ok(cluster, "backup", "--to", backup);

        try (ClusterFixture copy = emptyCluster()) {
            assertThat(ok(
                            copy,
                            "restore",
                            "--from",
                            backup,
                            "--topics",
                            "shop.reports",
                            "--rename",
                            "shop.reports=old"))
                    .contains("bindings of these renamed queues are not restored: shop.reports");
            assertThat(ok(copy, "restore", "--from", backup, "--topics", "shop.reports", "--dry-run"))
                    .contains("1 exchange, 2 bindings");
            assertThat(ok(copy, "restore", "--from", backup)).contains("2 exchanges, 3 bindings");
            assertServesTheApplication(copy);
        }
    }

    @Test
    void shouldImportRabbitMqsDefinitionsAndNameWhatItCannotMap() throws Exception {
        assertThat(ok(cluster, "import-rabbitmq", "--file", RABBITMQ)
                        .lines()
                        .filter(line -> line.startsWith("not imported: ")))
                .map(line -> line.replaceFirst("not imported: (.*?)( in vhost 'shop')?: .*", "$1"))
                .containsExactly(
                        "queue 'replies'",
                        "queue 'history'",
                        "exchange 'spread'",
                        "binding 'Shop:Events' -> 'history'",
                        "user 'guest'",
                        "permissions of 'guest'",
                        "policy 'expire'");

        assertServesTheApplication(cluster);
        assertThat(ok(cluster, "import-rabbitmq", "--file", RABBITMQ))
                .contains("0 created, 0 updated, 0 deleted, 6 unchanged");
    }

    @Test
    void shouldLeaveAnExistingQueueAloneAndRejectAnotherKindOfFile() throws Exception {
        shop(clients).queueDeclare("reports", true, false, false, Map.of("x-message-ttl", 60_000));

        assertThat(ok(cluster, "import-rabbitmq", "--file", RABBITMQ))
                .contains("queue shop.reports exists with other arguments", "0 updated");
        for (String text : List.of("", "[]", "queues: []", "{\"queues\": {}}")) {
            assertThat(new AdminTool(cluster)
                            .run("import-rabbitmq", "--file", file(text))
                            .exit())
                    .as(text)
                    .isEqualTo(2);
        }
    }

    @Test
    void shouldDeleteATemporaryQueueButNotItsSuccessor() throws Exception {
        Channel channel = clients.channel(2);
        channel.queueDeclare("inbox", false, true, false, null);
        Tool.Run replaced = Tool.GQ_ADMIN.confirmingAfter(
                () -> assertThatCode(() -> {
                            channel.queueDelete("inbox");
                            channel.queueDeclare("inbox", false, true, false, null);
                        })
                        .doesNotThrowAnyException(),
                "delete-temporary-queue",
                "inbox",
                "--bootstrap",
                cluster.bootstrap());
        assertThat(replaced.err()).contains("CONFLICT");
        channel.queueBind("inbox", "amq.topic", "#");
        publish(channel, "", "inbox", "one", "two");
        assertThat(ok(cluster, "delete-temporary-queue", "inbox", "--dry-run"))
                .contains("2 waiting messages", "1 binding");
        AmqpClients.Inbox inbox = consume(channel, "inbox", true);

        assertThat(ok(cluster, "delete-temporary-queue", "inbox", "--yes", "-o", "json"))
                .containsPattern("\"deleted\" *: *\"inbox\"");

        assertThat(inbox.cancelled()).succeedsWithin(PATIENCE);
        assertThat(ok(cluster, "list-temporary-queues") + ok(cluster, "list-bindings"))
                .doesNotContain("inbox");
    }
}
