package io.gq.client.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.fake.FakeCluster;
import io.gq.core.ErrorCode;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QueuesTest {

    private final FakeCluster cluster = FakeCluster.start(2);
    private final GqClient client = GqClient.connect(cluster.bootstrap());
    private final Queues queues = client.queues();

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldMakeAndDeleteAQueueThoughTheAnswersAreLost() {
        cluster.loseAnswers(1);
        assertThat(queues.create(NewQueue.over("orders", "billing")).topic()).isEqualTo("orders");
        assertThat(queues.list()).hasSize(1);

        cluster.loseAnswers(1);
        queues.delete("billing");
        assertThat(queues.list()).isEmpty();
    }

    @Test
    void shouldSayThatAQueueOfSomebodyElseExists() {
        queues.create(NewQueue.over("orders", "billing"));

        assertThat(catchThrowableOfType(GqException.class, () -> queues.create(NewQueue.over("orders", "billing")))
                        .code())
                .isEqualTo(ErrorCode.QUEUE_EXISTS);
        queues.delete("billing");
        assertThat(catchThrowableOfType(GqException.class, () -> queues.delete("billing"))
                        .code())
                .isEqualTo(ErrorCode.UNKNOWN_QUEUE);
    }

    @Test
    void shouldReadFromTheStartOnlyIfItCreatedTheTopic() {
        queues.createWithTopic(NewQueue.over("orders", "first"), 1);
        queues.createWithTopic(NewQueue.over("orders", "second"), 1);

        assertThat(cluster.queuesFromStart).containsEntry("first", true).containsEntry("second", false);
    }

    @Test
    void shouldNotSendAConfigThatAnOlderBrokerWouldIgnore() {
        cluster.featureLevel(4);
        NewQueue.Builder queue = NewQueue.builder("orders");
        List<ThrowingCallable> calls = List.of(
                () -> queues.create(queue.config("redelivery", "immediate").build()),
                () -> queues.alter("orders", new QueueChanges().config("redelivery", "immediate")));

        queues.create(queue.config("redelivery", "backoff").build());

        assertThat(calls)
                .map(call -> catchThrowableOfType(GqException.class, call).getMessage())
                .allMatch(message -> message.contains("requires feature level 5"));
    }
}
