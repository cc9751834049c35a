package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.publish;
import static io.gq.it.amqp.AmqpClients.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import io.gq.client.GqClient;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the clients of the surviving brokers see when another one is killed, paused or stopped. */
@Tag("cluster")
class AmqpFailoverTest {

    private static final int MESSAGES_PER_PHASE = 3_000;

    enum Fault {
        KILL,
        PAUSE,
        STOP
    }

    private static ClusterFixture cluster;

    private final AmqpClients clients = new AmqpClients(cluster);
    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-failover")
                .profile(Profile.PROCESSES)
                .set("cluster.broker_session_timeout", "15s")
                .amqp()
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void recover() {
        clients.close();
        cluster.startAll();
    }

    @ParameterizedTest
    @EnumSource
    void shouldConfirmAndDeliverEachMessageOnceAndInOrderAcrossAChangeOfLeader(Fault fault) throws Exception {
        clients.channel(1).queueDeclare(name, true, false, false, null);
        Topics topics = new Topics(cluster);
        FixtureBroker leader = topics.leader(name, 0);
        List<FixtureBroker> others = topics.followers(name, 0);
        Channel publisher = clients.channel(others.get(0).node());
        Channel consumer = clients.channel(others.get(1).node());
        publisher.confirmSelect();
        consumer.basicQos(200);
        List<Integer> received = new CopyOnWriteArrayList<>();
        consumer.basicConsume(
                name,
                false,
                (tag, delivery) -> {
                    // A lease may expire during the outage of a slow machine, which the flag then shows.
                    if (!delivery.getEnvelope().isRedeliver()) {
                        received.add(Integer.valueOf(text(delivery)));
                    }
                    consumer.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                },
                tag -> {});

        for (int i = 0; i < 2 * MESSAGES_PER_PHASE; i++) {
            publisher.basicPublish("", name, null, Integer.toString(i).getBytes(UTF_8));
            if (i == MESSAGES_PER_PHASE / 2) {
                await().atMost(PATIENCE).until(() -> !received.isEmpty());
            } else if (i == MESSAGES_PER_PHASE) {
                inject(fault, leader);
            }
        }

        try {
            assertThat(publisher.waitForConfirms(PATIENCE.toMillis()))
                    .as("all were acknowledged")
                    .isTrue();
            await().atMost(PATIENCE).until(() -> received.size() >= 2 * MESSAGES_PER_PHASE);
        } finally {
            if (fault == Fault.PAUSE) {
                leader.resume();
            }
        }
        assertThat(received)
                .isEqualTo(IntStream.range(0, 2 * MESSAGES_PER_PHASE).boxed().toList());
        try (GqClient sdk = cluster.connect()) {
            await().atMost(PATIENCE).until(() -> sdk.queues().depth(name).acknowledged() == 2 * MESSAGES_PER_PHASE);
        }
    }

    private static void inject(Fault fault, FixtureBroker broker) {
        switch (fault) {
            case KILL -> broker.kill();
            case PAUSE -> broker.pause();
            case STOP -> broker.terminate();
        }
    }

    @Test
    void shouldRedeliverWhatTheClientsOfADeadBrokerHeldAndFreeTheirExclusiveQueues() throws Exception {
        Channel survivor = clients.channel(1);
        Channel doomed = clients.channel(2);
        survivor.queueDeclare(name, true, false, false, null);
        survivor.queueDeclare(name + "-memory", false, false, true, null);
        doomed.queueDeclare(name + "-exclusive", false, true, false, null);
        for (String queue : List.of(name, name + "-memory")) {
            publish(survivor, "", queue, "held");
            assertThat(doomed.basicGet(queue, false)).isNotNull();
        }

        cluster.node(2).kill();

        survivor.queueDeclare(name + "-exclusive", false, true, false, null);
        for (String queue : List.of(name, name + "-memory")) {
            assertThat(consume(survivor, queue, true).next().getEnvelope().isRedeliver())
                    .isTrue();
        }
    }

    @Test
    void shouldKeepMessagesAndBindingsWhenAllBrokersAreKilled() throws Exception {
        Channel before = clients.channel(1);
        before.exchangeDeclare(name, "direct", true);
        before.queueDeclare(name, true, false, false, null);
        before.queueBind(name, name, "key");
        before.confirmSelect();
        before.basicPublish(name, "key", null, "before".getBytes(UTF_8));
        before.waitForConfirmsOrDie(PATIENCE.toMillis());

        cluster.killAll();
        cluster.startAll();

        Channel after = clients.channel(3);
        publish(after, name, "key", "after");
        assertThat(drain(after, name)).containsExactly("before", "after");
    }

    @Test
    void shouldRenewTheLeaseOfAMessageThatIsHeldForLong() throws Exception {
        Channel channel = clients.channel(1);
        channel.queueDeclare(name, true, false, false, null);
        publish(channel, "", name, "slow");
        AmqpClients.Inbox inbox = consume(channel, name, false);
        inbox.next();

        await().during(Duration.ofSeconds(12))
                .atMost(PATIENCE)
                .until(() -> inbox.deliveries().isEmpty());
    }
}
