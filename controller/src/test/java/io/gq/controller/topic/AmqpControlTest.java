package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.ClusterImageDelta;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.security.Tenant;
import io.gq.proto.v1.AmqpBinding;
import io.gq.proto.v1.AmqpExchange;
import io.gq.proto.v1.AmqpMemoryQueue;
import io.gq.proto.v1.ChangeAmqp;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AmqpControlTest {

    private static final BrokerImage BROKER =
            new BrokerImage(new PeerId(new NodeId(1), "0".repeat(16)), 3, "", Map.of(), true);
    private static final AmqpMemoryQueue QUEUE = AmqpMemoryQueue.newBuilder()
            .setName("q")
            .setId(7)
            .setNodeId(1)
            .setProcessEpoch(3)
            .build();

    private ClusterImage image = ClusterImage.EMPTY
            .change(0)
            .featureLevel(Feature.AMQP.level())
            .broker(BROKER)
            .build();

    private Decision decide(ChangeAmqp.Builder change) {
        return AmqpControl.decide(image, change.build(), 0);
    }

    private void apply(ChangeAmqp.Builder change) {
        Decision decision = decide(change);
        assertThat(decision.message()).isEmpty();
        image = decision.image();
    }

    private static ChangeAmqp.Builder exchange(String name, boolean autoDelete) {
        return ChangeAmqp.newBuilder()
                .setDeclareExchange(AmqpExchange.newBuilder()
                        .setName(name)
                        .setType("direct")
                        .setAutoDelete(autoDelete));
    }

    private static ChangeAmqp.Builder bind(String source, String destination, boolean toQueue) {
        return ChangeAmqp.newBuilder()
                .setBind(AmqpBinding.newBuilder()
                        .setSource(source)
                        .setDestination(destination)
                        .setToQueue(toQueue));
    }

    private static ChangeAmqp.Builder queue(AmqpMemoryQueue queue) {
        return ChangeAmqp.newBuilder().setDeclareQueue(queue);
    }

    private static ChangeAmqp.Builder deleteQueue(long id) {
        return ChangeAmqp.newBuilder()
                .setDeleteQueue(ChangeAmqp.DeleteQueue.newBuilder().setName("q").setId(id));
    }

    @Test
    void shouldChangeNothingWhenAChangeIsRepeated() {
        ChangeAmqp.Builder unbind =
                ChangeAmqp.newBuilder().setUnbind(bind("x", "q", true).getBind());
        ChangeAmqp.Builder delete = ChangeAmqp.newBuilder()
                .setDeleteExchange(ChangeAmqp.DeleteExchange.newBuilder().setName("x"));
        for (ChangeAmqp.Builder change :
                List.of(exchange("x", false), queue(QUEUE), bind("x", "q", true), unbind, deleteQueue(7), delete)) {
            ClusterImage before = image;
            apply(change);

            assertThat(image.differsOnlyInAmqp(before)).isTrue();
            assertThat(decide(change).image()).isSameAs(image);
        }
        assertThat(image.amqp().isEmpty()).isTrue();
        assertThat(image.amqp().bindingBytes()).isZero();
    }

    @Test
    void shouldDeleteALongChainOfAutoDeleteExchangesWithItsLastQueue() {
        apply(queue(QUEUE));
        for (int i = 0; i < AmqpControl.EXCHANGES_MAX; i++) {
            apply(exchange("x" + i, true));
            apply(i == 0 ? bind("x0", "q", true) : bind("x" + i, "x" + (i - 1), false));
        }
        assertThat(decide(exchange("one more", false)).message())
                .isEqualTo("number of exchanges in the cluster: 10001 (expected: <= 10000)");
        assertThat(decide(deleteQueue(8)).image())
                .as("another queue of that name")
                .isSameAs(image);

        apply(deleteQueue(7));

        assertThat(image.amqp().isEmpty()).isTrue();
    }

    @Test
    void shouldEndAnInMemoryQueueWithTheRunOfItsBroker() {
        apply(queue(QUEUE));
        apply(bind("shop.amq.topic", "q", true));
        List<ClusterImageDelta> ends = List.of(
                image.change(0).broker(BROKER.withAlive(false)),
                image.change(0).broker(new BrokerImage(BROKER.peer(), 4, "", Map.of(), true)),
                image.change(0)
                        .broker(new BrokerImage(new PeerId(new NodeId(1), "1".repeat(16)), 3, "", Map.of(), true)),
                image.change(0).removeBroker(BROKER.node()));

        assertThat(ends)
                .map(ClusterImageDelta::build)
                .allMatch(next -> next.amqp().isEmpty() && !next.differsOnlyInAmqp(image));
        assertThat(image.change(0).broker(BROKER).build().amqp().bindingCount()).isOne();
        assertThat(decide(queue(QUEUE.toBuilder()
                                .setName("late")
                                .setProcessEpoch(2)
                                .build()))
                        .error())
                .isEqualTo(ErrorCode.CONFLICT);
    }

    @Test
    void shouldRejectInvalidBindingsAndTheDeletionOfAUsedExchange() {
        apply(exchange("x", false));
        apply(bind("x", "amq.direct", false));
        ChangeAmqp.Builder large = bind("x", "amq.topic", false);
        large.getBindBuilder().addArgumentsBuilder().setValue("x".repeat(AmqpControl.ARGUMENT_BYTES_MAX));

        assertThat(decide(bind("x", "q", true)).message()).isEqualTo("no queue 'q'");
        assertThat(decide(bind("myamq.direct", "x", false)).message()).isEqualTo("no exchange 'myamq.direct'");
        assertThat(decide(large).message()).contains("arguments: 4101");
        assertThat(decide(ChangeAmqp.newBuilder()
                                .setDeleteExchange(ChangeAmqp.DeleteExchange.newBuilder()
                                        .setName("x")
                                        .setIfUnused(true)))
                        .error())
                .isEqualTo(ErrorCode.CONFLICT);
    }

    @Test
    void shouldLimitTheInMemoryQueuesOfABroker() {
        for (int i = 0; i < AmqpControl.QUEUES_PER_BROKER_MAX; i++) {
            apply(queue(QUEUE.toBuilder().setName("q" + i).build()));
        }

        assertThat(decide(queue(QUEUE)).message()).contains("on broker 1: 10001");
    }

    @Test
    void shouldLeaveExchangesBindingsAndQueuesToOtherTenantsAndUsers() {
        image = image.change(0)
                .security(image.security().withTenant(new Tenant("acme", 0, 0, 0)))
                .build();
        int exchanges = AmqpControl.EXCHANGES_MAX / AmqpControl.TENANT_SHARE;
        for (int i = 0; i < exchanges; i++) {
            apply(exchange("acme.x" + i, false));
        }
        for (int i = 0; i < AmqpControl.BINDINGS_MAX / AmqpControl.TENANT_SHARE; i++) {
            apply(bind("acme.x" + i % exchanges, "acme.x" + i / exchanges, false));
        }
        for (int i = 0; i < AmqpControl.QUEUES_PER_BROKER_MAX / 2; i++) {
            apply(queue(QUEUE.toBuilder().setName("q" + i).setOwner("ann").build()));
        }

        assertThat(decide(exchange("acme.more", false)).message()).contains("exchanges of tenant acme: 1001");
        assertThat(decide(bind("acme.x0", "acme.x999", false)).message()).contains("bindings of tenant acme: 10001");
        assertThat(decide(queue(QUEUE.toBuilder().setOwner("ann").build())).message())
                .contains("of ann on broker 1: 5001");
        apply(exchange("other.x", false));
        apply(bind("other.x", "other.x", false));
        apply(queue(QUEUE.toBuilder().setOwner("bob").build()));
    }

    @Test
    void shouldSurviveASnapshot() {
        apply(exchange("x", true));
        apply(queue(QUEUE.toBuilder().putConfig("amqp.name", "q").build()));
        apply(bind("x", "q", true));

        ClusterImage restored = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(image)));

        assertThat(restored.amqp().toRecord()).isEqualTo(image.amqp().toRecord());
        assertThat(restored.amqp().withoutQueue("q").isEmpty()).isTrue();
    }

    @Test
    void shouldRejectEveryChangeBelowItsFeatureLevel() {
        image = ClusterImage.EMPTY
                .change(0)
                .featureLevel(Feature.AMQP.level() - 1)
                .build();

        assertThat(decide(exchange("x", false)).error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }
}
