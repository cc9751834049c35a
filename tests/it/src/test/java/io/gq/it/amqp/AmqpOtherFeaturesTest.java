package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.failureOf;
import static io.gq.it.amqp.AmqpClients.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.client.queue.QueueConsumer;
import io.gq.client.queue.QueueDescription;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** AMQP's queues where they meet gq's own workers, topics, routes and tools. */
@Tag("node")
class AmqpOtherFeaturesTest {

    private static ClusterFixture cluster;
    private static GqClient sdk;

    private final AmqpClients clients = new AmqpClients(cluster);

    @TempDir
    Path folder;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-other-features")
                .nodes(1)
                .set("topics.replicas", "1")
                .amqp()
                .start();
        sdk = cluster.connect();
    }

    @AfterAll
    static void stop() {
        sdk.close();
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    private static Tool.Run run(String line) {
        return new AdminTool(cluster).run(line.split(" ", -1));
    }

    private static String ok(String line) {
        Tool.Run run = run(line);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out() + run.err();
    }

    private Channel declare(String queue, Map<String, Object> arguments) throws Exception {
        Channel channel = clients.channel(1);
        channel.queueDeclare(queue, true, false, false, arguments);
        return channel;
    }

    private static List<String> queues() {
        return sdk.queues().list().stream().map(QueueDescription::name).toList();
    }

    @Test
    void shouldNotExpireAQueueWhileAWorkerOfAnotherProtocolUsesIt() throws Exception {
        Channel channel = declare("worked", Map.of("x-expires", 5_000));
        try (QueueConsumer worker = sdk.queueConsumer("worked").build()) {
            channel.queueDeclare("unused", true, false, false, Map.of("x-expires", 7_000));
            await().pollInSameThread()
                    .atMost(PATIENCE)
                    .until(() -> worker.poll(Duration.ofMillis(200), 1).isEmpty() && !queues().contains("unused"));

            assertThat(queues()).contains("worked");
        }
        ok("alter-queue worked --lease 20s");
        await().atMost(PATIENCE).until(() -> sdk.admin().findTopic("worked").isEmpty());
    }

    @Test
    void shouldKeepATopicThatResemblesItsOwnOrThatARouteUses() throws Exception {
        ok("create-topic fresh --partitions 1 --config retention_ms=1h");
        Channel channel = declare("fresh", Map.of());
        declare("routed", Map.of());
        ok("create-route copy --from routed --default fresh");

        channel.queueDelete("routed");
        ok("delete-route copy");
        channel.queueDelete("fresh");

        assertThat(List.of("fresh", "routed"))
                .allMatch(topic -> sdk.admin().findTopic(topic).isPresent());
    }

    @Test
    void shouldNotAddPartitionsToAQueueThatAmqpUses() throws Exception {
        declare("declared", Map.of());
        ok("create-queue bound --partitions 1");
        ok("create-binding amq.topic --queue bound");

        for (String topic : List.of("declared", "bound")) {
            assertThat(run("add-partitions " + topic + " --partitions 3").err()).contains("INVALID_PARTITIONS", "AMQP");
        }
    }

    @Test
    void shouldStoreOneCopyForTheQueuesOfOneTopic() throws Exception {
        ok("create-topic shared --partitions 1");
        Channel channel = clients.channel(1);
        for (String queue : List.of("billing", "shipping")) {
            ok("create-queue " + queue + " --topic shared");
            channel.queueBind(queue, "amq.direct", "order");
        }

        publish(channel, "amq.direct", "order", "once");

        assertThat(drain(channel, "billing"))
                .isEqualTo(drain(channel, "shipping"))
                .containsExactly("once");
    }

    @Test
    void shouldRejectWhatItCouldNotStoreOrDeadLetterLater() throws Exception {
        ok("create-topic table --partitions 1 --config cleanup_policy=compact");
        Channel channel = declare("large", Map.of("x-dead-letter-exchange", "amq.fanout"));

        assertThat(failureOf(channel, other -> other.queueDeclare("table", true, false, false, null)))
                .startsWith("406")
                .contains("compacted");
        assertThat(failureOf(channel, other -> publish(other, "", "large", "x".repeat((1 << 20) - 300))))
                .startsWith("406")
                .contains("x-death");
    }

    @Test
    void shouldNotCallAQueueWithADelayedMessageEmpty() throws Exception {
        Channel channel = declare("later", Map.of());
        channel.exchangeDeclare("delays", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.queueBind("later", "delays", "");
        channel.basicPublish(
                "delays",
                "",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("x-delay", 3_600_000))
                        .build(),
                new byte[1]);
        channel.queueDeclarePassive("later");

        assertThat(failureOf(channel, other -> other.queueDelete("later", false, true)))
                .contains("not empty");
    }

    @Test
    void shouldNotShareAQueueBetweenVirtualHostsWhoseNamesOverlap() throws Exception {
        ConnectionFactory factory = clients.factory(1);
        factory.setVirtualHost("shop.eu");
        clients.channel(factory).queueDeclare("orders", true, false, false, null);
        factory.setVirtualHost("shop");

        assertThat(failureOf(clients.channel(factory), other -> other.basicGet("eu.orders", true)))
                .startsWith("406")
                .contains("shop.eu");
    }

    @Test
    void shouldShowExportAndKeepWhatAClientDeclared() throws Exception {
        declare("share.prices", Map.of());
        Path file = Files.writeString(folder.resolve("bare.yaml"), "queues: [{name: share.prices}]");

        assertThat(ok("list-queues")).containsPattern("share.prices +share.prices +10s +unlimited +- ");
        assertThat(ok("export")).contains("amqp.name: share.prices");
        assertThat(run("apply --file " + file).err()).contains("An AMQP client has declared it", "Nothing was changed");
    }

    @Test
    void shouldNameTheDeadLetterExchangeThatARestoreLeavesOut() throws Exception {
        Channel channel = declare("saved", Map.of("x-dead-letter-exchange", "graveyard"));
        channel.exchangeDeclare("graveyard", "fanout");
        ok("backup --to " + folder);
        channel.queueDelete("saved");
        channel.exchangeDelete("graveyard");

        assertThat(ok("restore --from " + folder + " --topics saved")).containsPattern("are dropped.*graveyard");
    }
}
