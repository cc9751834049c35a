package io.gq.it.amqp;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Connects RabbitMQ's Java client to the brokers of a cluster, and closes the connections afterwards. */
final class AmqpClients implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ClusterFixture cluster;
    private final List<Connection> connections = new ArrayList<>();

    /** A call that may fail its channel. */
    interface ChannelCall {
        void run(Channel channel) throws Exception;
    }

    /** What a consumer receives. */
    record Inbox(String tag, BlockingQueue<Delivery> deliveries, CompletableFuture<String> cancelled) {

        Delivery next() throws InterruptedException {
            return Objects.requireNonNull(
                    deliveries.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "no message was delivered");
        }

        List<String> texts(int count) throws InterruptedException {
            List<String> texts = new ArrayList<>();
            while (texts.size() < count) {
                texts.add(text(next()));
            }
            return texts;
        }
    }

    AmqpClients(ClusterFixture cluster) {
        this.cluster = cluster;
    }

    /** It does not recover, so a test notices every disconnection. */
    ConnectionFactory factory(int node) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(cluster.node(node).amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setChannelRpcTimeout((int) PATIENCE.toMillis());
        return factory;
    }

    /** Opens a connection of its own. */
    Channel channel(int node) throws Exception {
        return channel(factory(node));
    }

    Channel channel(ConnectionFactory factory) throws Exception {
        Connection connection = factory.newConnection();
        connections.add(connection);
        return connection.createChannel();
    }

    /** Returns the code and text with which the broker closes a new channel of the same connection. */
    static String failureOf(Channel sibling, ChannelCall call) throws IOException {
        Channel channel = sibling.getConnection().createChannel();
        assertThatThrownBy(() -> {
            call.run(channel);
            channel.exchangeDeclarePassive("");
        });
        Object reason = channel.getCloseReason().getReason();
        return reason instanceof AMQP.Channel.Close close
                ? close.getReplyCode() + " " + close.getReplyText()
                : "connection " + ((AMQP.Connection.Close) reason).getReplyText();
    }

    static Inbox consume(Channel channel, String queue, boolean autoAck) throws IOException {
        BlockingQueue<Delivery> deliveries = new LinkedBlockingQueue<>();
        CompletableFuture<String> cancelled = new CompletableFuture<>();
        String tag = channel.basicConsume(
                queue, autoAck, (same, delivery) -> deliveries.add(delivery), same -> cancelled.complete(same));
        return new Inbox(tag, deliveries, cancelled);
    }

    /** Returns once they are stored, because a method with a response waits for that. */
    static void publish(Channel channel, String exchange, String key, String... texts) throws IOException {
        for (String text : texts) {
            channel.basicPublish(exchange, key, null, text.getBytes(UTF_8));
        }
        channel.queueDeclarePassive("amq.rabbitmq.reply-to");
    }

    /** Removes and returns all messages. */
    static List<String> drain(Channel channel, String queue) throws IOException {
        List<String> texts = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true)) {
            texts.add(new String(next.getBody(), UTF_8));
        }
        return texts;
    }

    static String text(Delivery delivery) {
        return new String(delivery.getBody(), UTF_8);
    }

    @Override
    public void close() {
        connections.forEach(connection -> connection.abort((int) PATIENCE.toMillis()));
        connections.clear();
    }
}
