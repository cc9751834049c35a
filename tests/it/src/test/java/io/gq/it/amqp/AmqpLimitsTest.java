package io.gq.it.amqp;

import static io.gq.it.amqp.AmqpClients.PATIENCE;
import static io.gq.it.amqp.AmqpClients.consume;
import static io.gq.it.amqp.AmqpClients.drain;
import static io.gq.it.amqp.AmqpClients.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import io.gq.it.cluster.ClusterFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of a connection, on a broker whose clock the test may move. */
@Tag("node")
class AmqpLimitsTest {

    private final ClusterFixture cluster = ClusterFixture.named("amqp-limits")
            .nodes(1)
            .set("topics.replicas", "1")
            .amqp()
            .start();
    private final AmqpClients clients = new AmqpClients(cluster);

    @AfterEach
    void stop() {
        clients.close();
        cluster.close();
    }

    @Test
    void shouldServeAConsumerOnEveryChannelThatItOffers() throws Exception {
        Channel first = clients.channel(1);
        String queue = first.queueDeclare().getQueue();
        List<AmqpClients.Inbox> inboxes = new ArrayList<>();
        for (Channel next = first.getConnection().createChannel();
                next != null;
                next = first.getConnection().createChannel()) {
            next.basicQos(1);
            inboxes.add(consume(next, queue, false));
        }

        publish(first, "", queue, inboxes.stream().map(AmqpClients.Inbox::tag).toArray(String[]::new));

        assertThat(inboxes).hasSize(2_046);
        await().atMost(PATIENCE)
                .until(() ->
                        inboxes.stream().allMatch(inbox -> inbox.deliveries().size() == 1));
    }

    @Test
    void shouldCloseAChannelThatHoldsAMessageForTooLongAndRequeueIt() throws Exception {
        Channel holder = clients.channel(1);
        holder.queueDeclare("held", true, false, false, null);
        publish(holder, "", "held", "forgotten");
        Channel other = holder.getConnection().createChannel();
        assertThat(consume(holder, "held", false).texts(1)).containsExactly("forgotten");

        int minutes = 0;
        for (; holder.isOpen() && minutes < 40; minutes++) {
            // Steps below the broker's session timeout, with traffic in between, keep the connection alive.
            for (int step = 0; step < 30; step++) {
                cluster.node(1).advance(Duration.ofSeconds(2));
                other.exchangeDeclarePassive("amq.direct");
            }
        }

        assertThat(minutes).isBetween(28, 39);
        assertThat(holder.getCloseReason()).hasMessageContaining("406").hasMessageContaining("timed out");
        List<String> requeued = new ArrayList<>();
        await().atMost(PATIENCE).until(() -> requeued.addAll(drain(other, "held")));
        assertThat(requeued).containsExactly("forgotten");
    }
}
