package io.gq.broker.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.topic.QueueControl;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShareQueuesTest {

    @Test
    void shouldGiveEveryGroupAndTopicItsOwnValidQueueName() {
        List<String> names = List.of(
                ShareQueues.queueName("mail", "orders.eu"),
                ShareQueues.queueName("mail.orders", "eu"),
                ShareQueues.queueName("a b", "t"),
                ShareQueues.queueName("a/b", "t"),
                ShareQueues.queueName("a_b", "t"),
                ShareQueues.queueName("g".repeat(255), "t"),
                ShareQueues.queueName("g".repeat(255), "u"));

        assertThat(names)
                .startsWith("share.mail.orders.eu")
                .doesNotHaveDuplicates()
                .allSatisfy(name -> assertThat(QueueControl.nameError(name)).isEmpty());
    }
}
