package io.gq.it.amqp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class AmqpElectionTest {

    /** The clients of a dead broker arrive at once, at brokers that have had no reason to confirm their metadata. */
    @Test
    void shouldAcceptABrokersFirstConnectionWhileTheControllerElectsALeader() throws Exception {
        try (ClusterFixture cluster = ClusterFixture.named("amqp-election")
                        .profile(Profile.PROCESSES)
                        .amqp()
                        .start();
                AmqpClients clients = new AmqpClients(cluster)) {
            FixtureBroker leader = await().atMost(AmqpClients.PATIENCE)
                    .until(
                            () -> cluster.brokers().stream()
                                    .filter(broker ->
                                            broker.metric("gq_controller_leader{node=\"" + broker.node() + "\"}")
                                                            .orElse(0.0)
                                                    == 1)
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow();
            // Loads the client's classes, which would otherwise outlast the election.
            clients.channel(leader.node()).close();

            leader.kill();

            assertThat(clients.channel(leader.node() % 3 + 1).isOpen()).isTrue();
        }
    }

    /** A broker confirms its metadata once a second, and only while it has connections. The session timeout is a minute here. */
    @Test
    void shouldKeepAConnectionThatArrivesJustBeforeAnEarlierConfirmationExpires() throws Exception {
        try (ClusterFixture cluster =
                        ClusterFixture.named("amqp-contact").nodes(1).amqp().start();
                AmqpClients clients = new AmqpClients(cluster)) {
            for (int idleMs = 58_000; idleMs < 60_000; idleMs += 100) {
                cluster.advance(Duration.ofMillis(idleMs));
                Channel channel = clients.channel(1);
                channel.confirmSelect();

                cluster.advance(Duration.ofSeconds(1));
                channel.basicPublish("", "nowhere", null, new byte[1]);

                assertThat(channel.waitForConfirms(AmqpClients.PATIENCE.toMillis()))
                        .isTrue();
                channel.getConnection().close();
            }
        }
    }
}
