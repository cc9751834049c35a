package io.gq.amqp.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeathHistoryTest {

    private static final Message MESSAGE = Message.published(
            "source",
            "key",
            MessageProperties.PERSISTENT.withHeaders(Map.of("CC", List.of("copy"), "BCC", List.of("hidden")), Set.of()),
            ByteBuffer.allocate(0));

    private static Message die(Message message, String queue, DeathHistory.Reason reason) {
        return DeathHistory.deadLetter(message, queue, reason, Instant.EPOCH, "dlx", null);
    }

    @Test
    void shouldCountEachQueueAndReasonOnceAndPutTheLatestFirst() {
        Message letter = MESSAGE;
        for (int i = 0; i < 3; i++) {
            letter = die(die(letter, "work", DeathHistory.Reason.REJECTED), "retry", DeathHistory.Reason.EXPIRED);
        }

        assertThat((List<?>) letter.properties().header("x-death"))
                .map(entry -> (Map<?, ?>) entry)
                .map(death -> death.get("queue") + " " + death.get("reason") + " " + death.get("count") + " "
                        + death.get("routing-keys"))
                .containsExactly("retry expired 3 [key, copy]", "work rejected 3 [key, copy]");
        assertThat(letter.properties().header("x-first-death-exchange")).hasToString("source");
        assertThat(letter.properties().header("x-last-death-queue")).hasToString("retry");
    }

    @Test
    void shouldRouteByAllKeysUnlessTheQueueReplacesThem() {
        assertThat(die(MESSAGE, "q", DeathHistory.Reason.MAXLEN).routingKeys())
                .containsExactly("key", "copy", "hidden");
        assertThat(DeathHistory.deadLetter(MESSAGE, "q", DeathHistory.Reason.MAXLEN, Instant.EPOCH, "dlx", "other")
                        .routingKeys())
                .containsExactly("other");
    }

    @Test
    void shouldFindOnlyACycleWithoutARejection() {
        Message expired = die(die(MESSAGE, "a", DeathHistory.Reason.EXPIRED), "b", DeathHistory.Reason.EXPIRED);
        Message retried = die(die(MESSAGE, "a", DeathHistory.Reason.REJECTED), "b", DeathHistory.Reason.EXPIRED);

        assertThat(DeathHistory.isCycle(expired, "a")).isTrue();
        assertThat(DeathHistory.isCycle(expired, "c")).isFalse();
        assertThat(DeathHistory.isCycle(retried, "a")).isFalse();
    }
}
