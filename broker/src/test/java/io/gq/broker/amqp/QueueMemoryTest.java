package io.gq.broker.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.NodeId;
import io.gq.proto.v1.AmqpMemoryQueue;
import org.junit.jupiter.api.Test;

class QueueMemoryTest {

    private final QueueMemory memory = new QueueMemory();

    private static QueueRef replies(String owner) {
        return new QueueRef.Replies(new NodeId(1), 1, owner);
    }

    @Test
    void shouldCountDirectRepliesTowardsTheShareOfTheirConsumer() {
        QueueRef queue = new QueueRef.InMemory(
                AmqpMemoryQueue.newBuilder().setOwner("ann").build());
        assertThat(memory.tryCharge(replies("ann"), QueueMemory.OWNER_BYTES_MAX))
                .isTrue();

        assertThat(memory.tryCharge(replies("ann"), 1)).isFalse();
        assertThat(memory.tryCharge(queue, 1)).isFalse();
        assertThat(memory.tryCharge(replies("ben"), 1)).isTrue();

        memory.release(replies("ann"), 1);
        assertThat(memory.tryCharge(queue, 1)).isTrue();
    }
}
