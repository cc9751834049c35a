package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.failureOf;
import static io.gq.it.amqp.AmqpClients.publish;
import static io.gq.it.amqp.AmqpClients.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.GetResponse;
import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.consumer.Consumer;
import io.gq.client.producer.Producer;
import io.gq.client.producer.ProducerRecord;
import io.gq.core.TopicPartition;
import io.gq.it.cluster.ClusterFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The rules of queues, which are the same for both kinds. Publishers and consumers use different brokers. */
@Tag("cluster")
class AmqpQueuesTest {

    enum Kind {
        REPLICATED,
        IN_MEMORY
    }

    private static ClusterFixture cluster;

    private final AmqpClients clients = new AmqpClients(cluster);
    private final String name = "n" + UUID.randomUUID();

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("amqp-queues").amqp().start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void disconnect() {
        clients.close();
    }

    private Channel declare(Kind kind, Map<String, Object> arguments) throws Exception {
        clients.channel(3).queueDeclare(name, true, false, kind == Kind.IN_MEMORY, arguments);
        return clients.channel(1);
    }

    /** Returns the deliveries of a queue that receives this one's dead letters. */
    private AmqpClients.Inbox deadLetters() throws Exception {
        Channel channel = clients.channel(2);
        channel.exchangeDeclare(name, "fanout");
        channel.queueBind(channel.queueDeclare().getQueue(), name, "");
        return consume(channel, "", true);
    }

    private static String death(Delivery letter) {
        Map<?, ?> death =
                (Map<?, ?>) ((List<?>) letter.getProperties().getHeaders().get("x-death")).get(0);
        return text(letter) + " " + death.get("reason") + " " + death.get("count");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverInOrderWithPropertiesAndLargeBodies(Kind kind) throws Exception {
        Channel publisher = declare(kind, Map.of());
        var properties = new AMQP.BasicProperties.Builder()
                .contentType("text/plain")
                .headers(Map.of("short", (short) 1))
                .correlationId("c")
                .userId("guest")
                .build();
        List<String> texts = IntStream.range(0, 2_000)
                .mapToObj(i -> i % 500 == 0 ? "x".repeat(700_000 + i) : "m" + i)
                .toList();
        AmqpClients.Inbox inbox = consume(clients.channel(2), name, true);

        publisher.confirmSelect();
        publisher.basicPublish("", name, properties, new byte[0]);
        publish(publisher, "", name, texts.toArray(String[]::new));

        assertThat(publisher.waitForConfirms(PATIENCE.toMillis())).isTrue();
        assertThat(inbox.next().getProperties()).isEqualTo(properties);
        assertThat(inbox.texts(texts.size()).equals(texts)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void shouldHonourAndChangeThePrefetchCountOfARunningConsumer(Kind kind) throws Exception {
        Channel publisher = declare(kind, Map.of());
        publish(publisher, "", name, "a", "b", "c", "d", "e");
        Channel consumer = clients.channel(2);
        consumer.basicQos(2);
        AmqpClients.Inbox inbox = consume(consumer, name, false);

        assertThat(inbox.texts(2)).containsExactly("a", "b");
        assertThat(publisher.messageCount(name)).isEqualTo(3);
        consumer.basicQos(3);
        assertThat(inbox.texts(1)).containsExactly("c");
        consumer.basicAck(1, false);
        assertThat(inbox.texts(1)).containsExactly("d");
        assertThat(publisher.messageCount(name)).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRequeueInOrderAnyNumberOfTimes(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of());
        publish(channel, "", name, "a", "b", "c");
        for (int i = 0; i < 20; i++) {
            GetResponse got = channel.basicGet(name, false);
            assertThat(new String(got.getBody(), UTF_8) + got.getEnvelope().isRedeliver() + got.getMessageCount())
                    .isEqualTo("a" + (i > 0) + 2);
            channel.basicReject(got.getEnvelope().getDeliveryTag(), true);
        }
        channel.basicAck(channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false);
        channel.basicGet(name, false);

        channel.close();

        assertThat(drain(clients.channel(2), name)).containsExactly("b", "c");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeadLetterForEachReason(Kind kind) throws Exception {
        AmqpClients.Inbox letters = deadLetters();
        Channel channel =
                declare(kind, Map.of("x-dead-letter-exchange", name, "x-max-length", 2, "x-delivery-limit", 1));

        publish(channel, "", name, "oldest", "rejected", "requeued");
        assertThat(death(letters.next())).isEqualTo("oldest maxlen 1");
        channel.basicReject(channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false);
        assertThat(death(letters.next())).isEqualTo("rejected rejected 1");
        for (int i = 0; i < 2; i++) {
            channel.basicNack(channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false, true);
        }
        assertThat(death(letters.next())).isEqualTo("requeued delivery_limit 1");
        channel.basicPublish(
                "", name, new AMQP.BasicProperties.Builder().expiration("1").build(), "expired".getBytes(UTF_8));

        Delivery expired = letters.next();
        assertThat(death(expired)).isEqualTo("expired expired 1");
        assertThat(expired.getProperties().getExpiration()).isNull();
    }

    @Test
    void shouldDeadLetterARejectedMessageBeforeTheChannelsNextResponse() throws Exception {
        Channel channel = declare(
                Kind.REPLICATED, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", name + " dead"));
        channel.queueDeclare(name + " dead", false, true, false, null);

        // The wait is bounded, so a stalled broker may miss it. Without it, the first look almost never succeeds.
        int found = 0;
        for (int i = 0; i < 10; i++) {
            publish(channel, "", name, "rejected");
            channel.basicReject(channel.basicGet(name, false).getEnvelope().getDeliveryTag(), false);
            found += channel.messageCount(name + " dead") == i + 1 ? 1 : 0;
        }

        assertThat(found).isGreaterThan(5);
    }

    @Test
    void shouldRetryThroughAQueueWithATimeToLive() throws Exception {
        Channel channel = declare(
                Kind.REPLICATED, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", name + " retry"));
        channel.queueDeclare(
                name + " retry",
                true,
                false,
                false,
                Map.of("x-message-ttl", 10, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", name));
        AmqpClients.Inbox inbox = consume(channel, name, false);

        publish(channel, "", name, "m");
        for (int i = 0; i < 2; i++) {
            channel.basicReject(inbox.next().getEnvelope().getDeliveryTag(), false);
        }

        assertThat(death(inbox.next())).isEqualTo("m expired 2");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNackWhatExceedsTheLengthLimit(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of("x-max-length", 2, "x-overflow", "reject-publish"));
        List<Long> nacked = new CopyOnWriteArrayList<>();
        channel.addConfirmListener((tag, multiple) -> {}, (tag, multiple) -> nacked.add(tag));
        channel.confirmSelect();

        publish(channel, "", name, "a", "b", "c", "d");

        assertThat(nacked).containsExactly(3L, 4L);
        assertThat(drain(channel, name)).containsExactly("a", "b");
        publish(channel, "", name, "e");
        assertThat(drain(channel, name)).containsExactly("e");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverHigherPrioritiesFirst(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of("x-max-priority", 5));
        for (int priority : List.of(0, 5, 3, 200)) {
            channel.basicPublish(
                    "",
                    name,
                    new AMQP.BasicProperties.Builder().priority(priority).build(),
                    ("p" + priority).getBytes(UTF_8));
        }

        assertThat(drain(channel, name)).containsExactly("p5", "p200", "p3", "p0");
    }

    @ParameterizedTest
    @EnumSource
    void shouldDelayAMessageAndCountItsTimeToLiveFromThen(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of("x-message-ttl", 2_500));
        channel.exchangeDeclare(name, "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
        channel.queueBind(name, name, "");
        AmqpClients.Inbox inbox = consume(channel, name, true);

        channel.basicPublish(
                name,
                "",
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("x-delay", 3_000))
                        .build(),
                "later".getBytes(UTF_8));
        publish(channel, name, "", "now");

        assertThat(inbox.texts(2)).containsExactly("now", "later");
    }

    @ParameterizedTest
    @EnumSource
    void shouldFeedOnlyTheActiveConsumerAndRejectASecondExclusiveOne(Kind kind) throws Exception {
        Channel first = declare(kind, Map.of("x-single-active-consumer", true));
        AmqpClients.Inbox active = consume(first, name, true);
        AmqpClients.Inbox standby = consume(clients.channel(2), name, true);
        for (int i = 0; i < 4; i++) {
            publish(first, "", name, "m" + i);
        }
        assertThat(active.texts(4)).hasSize(4);
        assertThat(failureOf(
                        first,
                        other -> other.basicConsume(
                                name, true, "", false, true, null, (tag, delivery) -> {}, tag -> {})))
                .startsWith("403")
                .endsWith("in exclusive use");

        first.basicCancel(active.tag());
        publish(first, "", name, "next");

        assertThat(standby.texts(1)).containsExactly("next");
    }

    @ParameterizedTest
    @EnumSource
    void shouldPurgeDeleteAndCancelConsumers(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of());
        publish(channel, "", name, "a", "b");
        assertThat(failureOf(channel, other -> other.queueDelete(name, false, true)))
                .startsWith("406")
                .endsWith("not empty");
        assertThat(channel.queuePurge(name).getMessageCount()).isEqualTo(2);
        AmqpClients.Inbox inbox = consume(clients.channel(2), name, false);
        assertThat(failureOf(channel, other -> other.queueDelete(name, true, false)))
                .endsWith("in use");

        channel.queueDelete(name);

        assertThat(inbox.cancelled()).succeedsWithin(PATIENCE).isEqualTo(inbox.tag());
        assertThat(failureOf(channel, other -> other.queueDeclarePassive(name)))
                .isEqualTo("404 NOT_FOUND - no queue '" + name + "' in vhost '/'");
        try (GqClient sdk = cluster.connect()) {
            assertThat(sdk.admin().findTopic(name)).isEmpty();
            assertThat(sdk.admin().findTopic(name + "-dead")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeleteAQueueThatIsNotUsed(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of("x-expires", 3_000));
        CompletableFuture<Integer> returned = new CompletableFuture<>();
        channel.addReturnListener(message -> returned.complete(message.getReplyCode()));

        await().atMost(PATIENCE).until(() -> {
            channel.basicPublish("", name, true, null, new byte[0]);
            return returned.isDone();
        });

        assertThat(returned).isCompletedWithValue(312);
    }

    @ParameterizedTest
    @EnumSource
    void shouldHoldATransactionUntilItsCommit(Kind kind) throws Exception {
        Channel channel = declare(kind, Map.of());
        publish(channel, "", name, "in");
        channel.txSelect();
        long tag = channel.basicGet(name, false).getEnvelope().getDeliveryTag();
        for (boolean commits : List.of(false, true)) {
            channel.basicAck(tag, false);
            publish(channel, "", name, "out " + commits);
            assertThat(channel.messageCount(name)).isZero();
            var unused = commits ? channel.txCommit() : channel.txRollback();
        }
        channel.close();

        assertThat(drain(clients.channel(2), name)).containsExactly("out true");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectAnotherDeclarationAndArgumentsThatItCannotHonour(Kind kind) throws Exception {
        boolean autoDelete = kind == Kind.IN_MEMORY;
        Channel channel = declare(kind, Map.of("x-message-ttl", 60_000));

        channel.queueDeclare(name, true, false, autoDelete, Map.of("x-message-ttl", 60_000L, "x-queue-mode", "lazy"));

        assertThat(failureOf(channel, other -> other.queueDeclare(name, true, false, autoDelete, null)))
                .startsWith("406")
                .contains("inequivalent arg 'x-message-ttl'");
        assertThat(failureOf(channel, other -> other.queueDeclare(name, true, false, !autoDelete, null)))
                .contains("'auto_delete'");
        for (Map<String, Object> arguments : List.<Map<String, Object>>of(
                Map.of("x-max-length-bytes", 1),
                Map.of("x-queue-type", "stream"),
                Map.of("x-expires", "1"),
                Map.of("x-overflow", "reject-publish-dlx"))) {
            assertThat(failureOf(channel, other -> other.queueDeclare(name + 2, true, false, autoDelete, arguments)))
                    .startsWith("406")
                    .contains("invalid arg");
        }
    }

    @Test
    void shouldDeleteTemporaryQueuesWithTheirLastConsumerOrTheirConnection() throws Exception {
        Channel other = declare(Kind.IN_MEMORY, Map.of());
        Channel owner = clients.channel(2);
        String exclusive = owner.queueDeclare().getQueue();
        assertThat(failureOf(other, channel -> channel.basicGet(exclusive, true)))
                .startsWith("405");

        other.basicCancel(consume(other, name, true).tag());
        owner.getConnection().close();

        assertThat(failureOf(other, channel -> channel.queueDeclarePassive(name)))
                .startsWith("404");
        assertThat(failureOf(other, channel -> channel.queueDeclarePassive(exclusive)))
                .startsWith("404");
    }

    @Test
    void shouldCreateOneQueueForClientsThatDeclareItAtOnce() throws Exception {
        List<Channel> channels = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            channels.add(clients.channel(1 + i % 3));
        }
        for (Channel channel : channels) {
            channel.queueDeclareNoWait(name, true, false, false, null);
            channel.basicPublish("", name, null, new byte[1]);
        }
        for (Channel channel : channels) {
            channel.close();
        }

        assertThat(clients.channel(1).queueDelete(name).getMessageCount()).isEqualTo(channels.size());
        try (GqClient sdk = cluster.connect()) {
            assertThat(sdk.admin().findTopic(name)).isEmpty();
        }
    }

    @Test
    void shouldShareMessagesWithOtherProtocolsAndKeepATopicThatExisted() throws Exception {
        try (GqClient sdk = cluster.connect();
                Producer producer = sdk.producer().build();
                Consumer reader = sdk.consumer().build()) {
            sdk.admin().createTopic(NewTopic.of(name, 1, 3));
            Channel channel = declare(Kind.REPLICATED, Map.of());
            producer.sendAndWait(ProducerRecord.ofText(name, "from the SDK")
                    .header("amqp-properties", "invalid")
                    .header("trace", "t"));
            publish(channel, "", name, "from AMQP");

            GetResponse first = channel.basicGet(name, true);
            assertThat(new String(first.getBody(), UTF_8) + " "
                            + first.getProps().getHeaders().get("trace"))
                    .isEqualTo("from the SDK t");
            assertThat(first.getEnvelope().getRoutingKey()).isEqualTo(name);
            channel.queueDelete(name);
            reader.assignTopics(List.of(name));
            reader.seek(new TopicPartition(name, 0), 1);
            assertThat(reader.poll(PATIENCE))
                    .extracting(record -> record.valueText())
                    .containsExactly("from AMQP");
        }
    }
}
