package io.gq.chaos.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.gq.client.GqClient;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.load.Pace;
import io.gq.testing.history.CheckResult;
import io.gq.testing.history.FindingKind;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** RabbitMQ's Java client publishes numbers to an exchange with confirms, and consumes them through another connection. */
public final class AmqpWorkload implements Workload {

    private static final String NAME = "amqp";
    private static final TopicPartition PARTITION = new TopicPartition(NAME, 0);
    private static final int BATCH = 5;
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** After this, a client tries another broker. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ClusterFixture cluster;
    private final List<FixtureBroker> brokers;
    private final Workers workers = new Workers();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final Set<String> unflagged = ConcurrentHashMap.newKeySet();
    private final Line publisher = new Line(0, channel -> channel.confirmSelect());
    private final Line consumer = new Line(1, this::subscribe);

    public AmqpWorkload(ClusterFixture cluster, Pace pace) {
        this.cluster = cluster;
        this.brokers = List.copyOf(cluster.brokers());
        boolean declared = Workers.await(() -> publisher.attempt(channel -> {
            channel.exchangeDeclare(NAME, "fanout", true);
            channel.queueDeclare(NAME, true, false, false, null);
            channel.queueBind(NAME, NAME, "");
        }));
        if (!declared) {
            throw new IllegalStateException("The AMQP queue could not be declared.");
        }
        workers.repeat(
                "amqp-publisher", pace, INTERVAL, number -> publisher.attempt(channel -> publish(channel, number)));
        workers.repeat("amqp-consumer", pace, INTERVAL, number -> consumer.attempt(channel -> {}));
    }

    /** A body is {@code CONNECTION:NUMBER}, because only the messages of one connection have an order. */
    private void publish(Channel channel, long batch) throws IOException, InterruptedException, TimeoutException {
        List<String> bodies = LongStream.range(batch * BATCH, (batch + 1) * BATCH)
                .mapToObj(number -> publisher.connections + ":" + number)
                .toList();
        for (String body : bodies) {
            channel.basicPublish(NAME, "", null, body.getBytes(UTF_8));
        }
        if (channel.waitForConfirms(TIMEOUT.toMillis())) {
            confirmed.addAll(bodies);
        }
    }

    private void subscribe(Channel channel) throws IOException {
        channel.basicQos(100);
        channel.basicConsume(
                NAME,
                false,
                (tag, delivery) -> {
                    String body = new String(delivery.getBody(), UTF_8);
                    received.add(body);
                    if (!delivery.getEnvelope().isRedeliver() && !unflagged.add(body)) {
                        workers.error("AMQP message " + body + " was repeated without the flag redelivered");
                    }
                    channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                },
                tag -> workers.error("the broker cancelled the AMQP consumer"));
    }

    @Override
    public void stop() {
        workers.stop();
    }

    @Override
    public Report finish() {
        workers.join();
        var unused = Workers.await(() -> consumer.attempt(channel -> {}) && received.containsAll(confirmed));
        CheckResult.Builder result = new CheckResult.Builder();
        result.expectSome("confirmed AMQP messages", confirmed.size());
        confirmed.stream()
                .filter(body -> !received.contains(body))
                .forEach(body -> result.add(
                        FindingKind.QUEUE_LOST, PARTITION, -1, "confirmed message " + body + " was never delivered"));
        Map<String, Long> last = new HashMap<>();
        try (GqClient client = cluster.connect()) {
            for (ConsumedRecord record : TopicRead.all(client, NAME)) {
                String[] parts = record.valueText().split(":", 2);
                Long earlier = last.put(parts[0], Long.valueOf(parts[1]));
                if (earlier != null && earlier >= Long.parseLong(parts[1])) {
                    result.add(
                            FindingKind.PRODUCER_ORDER,
                            PARTITION,
                            record.offset(),
                            record.valueText() + " is stored after number " + earlier);
                }
            }
        }
        return new Report(
                result.build().and(workers.doubts()),
                "AMQP: " + confirmed.size() + " confirmed and " + received.size() + " received, on "
                        + (publisher.connections + consumer.connections) + " connections",
                List.copyOf(confirmed));
    }

    @Override
    public void close() {
        workers.close();
        publisher.close();
        consumer.close();
    }

    private interface Step {
        void run(Channel channel) throws IOException, InterruptedException, TimeoutException;
    }

    /** A connection that moves to the next broker after a failure. One thread uses it at a time. */
    private final class Line {

        private final int firstBroker;
        private final Step onConnect;
        private volatile @Nullable Connection connection;
        private @Nullable Channel channel;
        private int connections;

        Line(int firstBroker, Step onConnect) {
            this.firstBroker = firstBroker;
            this.onConnect = onConnect;
        }

        boolean attempt(Step step) {
            try {
                if (channel == null || !channel.isOpen()) {
                    channel = connect();
                }
                step.run(channel);
                return true;
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                close();
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        private Channel connect() throws IOException, InterruptedException, TimeoutException {
            close();
            FixtureBroker broker = brokers.get((firstBroker + connections++) % brokers.size());
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(Address.parseAddress(broker.address()).getHost());
            factory.setPort(broker.amqpPort());
            factory.setAutomaticRecoveryEnabled(false);
            factory.setRequestedHeartbeat((int) TIMEOUT.toSeconds());
            factory.setConnectionTimeout((int) TIMEOUT.toMillis());
            factory.setChannelRpcTimeout((int) TIMEOUT.toMillis());
            Connection opened = factory.newConnection();
            connection = opened;
            Channel created = opened.createChannel();
            onConnect.run(created);
            return created;
        }

        void close() {
            Connection open = connection;
            if (open != null) {
                open.abort((int) INTERVAL.toMillis());
            }
        }
    }
}
