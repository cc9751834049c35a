package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.failureOf;
import static io.gq.it.amqp.AmqpClients.publish;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.gq.client.GqClient;
import io.gq.it.cluster.ClusterFixture;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Exchanges, bindings, direct replies and virtual hosts, across brokers. */
@Tag("cluster")
class AmqpExchangesTest {

    private static ClusterFixture cluster;

    private final AmqpClients clients = new AmqpClients(cluster);
    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-exchanges").amqp().start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    @Test
    void shouldRouteByANewBindingOnEveryBrokerAtOnce() throws Exception {
        List<Channel> channels = List.of(clients.channel(1), clients.channel(2), clients.channel(3));
        String queue =
                channels.get(0).queueDeclare("", false, false, true, null).getQueue();
        for (int i = 0; i < 150; i++) {
            channels.get(i % 3).queueBind(queue, "amq.direct", name + i);
            publish(channels.get((i + 1) % 3), "amq.direct", name + i, "m");
        }

        assertThat(channels.get(0).messageCount(queue)).isEqualTo(150);
    }

    @Test
    void shouldCopyAMessageOnceToEachQueueAndReturnWhatMatchesNone() throws Exception {
        Channel channel = clients.channel(1);
        channel.exchangeDeclare(name, "topic");
        channel.exchangeDeclare(name + "-all", "fanout", false, false, true, null);
        channel.exchangeBind(name + "-all", name, "orders.#");
        channel.queueDeclare(name, true, false, false, null);
        channel.queueBind(name, name, "*.eu");
        channel.queueBind(name, name + "-all", "");
        String temporary = channel.queueDeclare().getQueue();
        channel.queueBind(temporary, name, "#.eu");
        Channel publisher = clients.channel(2);
        List<String> returned = new CopyOnWriteArrayList<>();
        publisher.addReturnListener(message -> returned.add(message.getReplyText() + " " + message.getRoutingKey()));
        publisher.confirmSelect();

        for (String key : List.of("orders.eu", "orders", "users.us")) {
            publisher.basicPublish(name, key, true, null, key.getBytes(UTF_8));
        }

        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isTrue();
        assertThat(returned).containsExactly("NO_ROUTE users.us");
        assertThat(drain(channel, name)).containsExactly("orders.eu", "orders");
        assertThat(drain(channel, temporary)).containsExactly("orders.eu");
        assertThat(failureOf(channel, other -> publish(other, name + "-all", "", "m")))
                .startsWith("403")
                .contains("internal");
    }

    @Test
    void shouldRemoveTheBindingsOfAQueueThatAnOperatorDeletes() throws Exception {
        Channel channel = clients.channel(1);
        channel.exchangeDeclare(name, "fanout", true, true, null);
        channel.queueDeclare(name, true, false, false, null);
        channel.queueBind(name, name, "");
        AmqpClients.Inbox inbox = consume(channel, name, true);

        try (GqClient sdk = cluster.connect()) {
            sdk.queues().delete(name);
        }

        assertThat(inbox.cancelled()).succeedsWithin(PATIENCE);
        assertThat(failureOf(channel, other -> other.exchangeDeclarePassive(name)))
                .startsWith("404");
    }

    @Test
    void shouldReplyDirectlyThroughAnotherBroker() throws Exception {
        Channel client = clients.channel(1);
        Channel server = clients.channel(2);
        String requests = server.queueDeclare().getQueue();
        AmqpClients.Inbox served = consume(server, requests, true);
        var asking = new AMQP.BasicProperties.Builder()
                .replyTo("amq.rabbitmq.reply-to")
                .build();
        assertThat(failureOf(client, other -> other.basicPublish("", requests, asking, new byte[0])))
                .endsWith("fast reply consumer does not exist");
        AmqpClients.Inbox replies = consume(client, "amq.rabbitmq.reply-to", true);

        client.basicPublish("", requests, asking, new byte[0]);
        String address = served.next().getProperties().getReplyTo();
        publish(server, "", address, "reply");

        assertThat(replies.texts(1)).containsExactly("reply");
        assertThat(server.queueDeclarePassive(address).getConsumerCount()).isOne();
        client.close();
        publish(server, "", address, "too late");
        assertThat(failureOf(server, other -> other.queueDeclarePassive(address)))
                .startsWith("404");
    }

    @Test
    void shouldKeepVirtualHostsApart() throws Exception {
        ConnectionFactory factory = clients.factory(1);
        factory.setVirtualHost("shop");
        Channel shop = clients.channel(factory);
        Channel root = clients.channel(2);
        shop.queueDeclare(name, true, false, false, null);
        shop.queueBind(name, "amq.fanout", "");

        publish(root, "amq.fanout", "", "root");
        publish(shop, "amq.fanout", "", "shop");

        assertThat(shop.basicGet(name, true).getEnvelope().getExchange()).isEqualTo("amq.fanout");
        assertThat(drain(shop, name)).isEmpty();
        assertThat(failureOf(root, other -> other.queueDeclarePassive(name))).startsWith("404");
        try (GqClient sdk = cluster.connect()) {
            assertThat(sdk.admin().findTopic("shop." + name)).isPresent();
        }
    }

    @Test
    void shouldFailWithRabbitMqsCodes() throws Exception {
        Channel channel = clients.channel(1);
        channel.exchangeDeclare(name, "direct");

        assertThat(failureOf(channel, other -> other.exchangeDeclare(name, "topic")))
                .isEqualTo("406 PRECONDITION_FAILED - inequivalent arg 'type' for exchange '" + name
                        + "' in vhost '/': received 'topic' but current is 'direct'");
        assertThat(failureOf(channel, other -> other.exchangeDeclare("amq.mine", "topic")))
                .startsWith("403");
        assertThat(failureOf(channel, other -> other.exchangeDelete("amq.topic")))
                .startsWith("403");
        assertThat(failureOf(channel, other -> publish(other, "missing", "", "m")))
                .isEqualTo("404 NOT_FOUND - no exchange 'missing' in vhost '/'");
        assertThat(failureOf(channel, other -> other.basicAck(9, false)))
                .isEqualTo("406 PRECONDITION_FAILED - unknown delivery tag 9");
        assertThat(failureOf(channel, other -> other.basicPublish("", "q", null, new byte[10 << 20])))
                .contains("larger than configured max size");
        assertThat(failureOf(
                        channel,
                        other -> other.basicPublish(
                                "",
                                "q",
                                new AMQP.BasicProperties.Builder()
                                        .userId("admin")
                                        .build(),
                                new byte[0])))
                .contains("user_id");
        assertThat(failureOf(channel, Channel::txCommit)).endsWith("channel is not transactional");
        assertThat(failureOf(channel, other -> other.basicRecover(false)))
                .isEqualTo("connection NOT_IMPLEMENTED - requeue=false");
    }
}
