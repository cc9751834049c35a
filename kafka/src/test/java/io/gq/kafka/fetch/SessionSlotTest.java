package io.gq.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.core.service.ByteBudget;
import io.gq.kafka.api.KafkaMetrics;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.FetchSessionIdNotFoundException;
import org.apache.kafka.common.errors.FetchSessionTopicIdException;
import org.apache.kafka.common.errors.InvalidFetchSessionEpochException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ForgottenTopic;
import org.junit.jupiter.api.Test;

class SessionSlotTest {
    private final ByteBudget memory = new ByteBudget(100_000);
    private final Random random = new Random(1);
    private final SessionSlot slot = slot();

    @Test
    void shouldContinueASessionOnlyWithItsIdNextEpochAndKindOfTopic() {
        int id = open(slot, "t", 1);

        assertThatThrownBy(() -> slot.advance(request(id + 1, 1, "t", 0, 0), false))
                .isInstanceOf(FetchSessionIdNotFoundException.class);
        assertThatThrownBy(() -> slot().advance(request(id, 1, "t", 0, 0), false))
                .isInstanceOf(FetchSessionIdNotFoundException.class);
        assertThatThrownBy(() -> slot.advance(request(id, 2, "t", 0, 0), false))
                .isInstanceOf(InvalidFetchSessionEpochException.class);
        assertThatThrownBy(() -> slot.advance(request(id, 1, "t", 0, 0), true))
                .isInstanceOf(FetchSessionTopicIdException.class);
        assertThat(slot.advance(request(0, -1, "t", 0, 1), false)).isNull();
        assertThat(slot.advance(request(id, 1, "t", 0, 0), false)).isNotNull();
        assertThat(slot.advance(request(id, 2, "t", 0, 0), false)).isNotNull();

        assertThat(slot.advance(request(id, -1, "t", 0, 0), false)).isNull();
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldDeclineSessionsWhileOthersUseTheMemory() {
        int id = open(slot, "t", 100);
        SessionSlot other = slot();
        assertThat(other.advance(request(0, 0, "t", 0, 100), false)).isNull();
        assertThat(other.advance(request(0, 0, "t".repeat(30_000), 0, 1), false))
                .isNull();

        ForgottenTopic most = new ForgottenTopic()
                .setTopic("t")
                .setPartitions(IntStream.range(0, 90).boxed().toList());
        assertThat(slot.advance(request(id, 1, "t", 0, 0).setForgottenTopicsData(List.of(most)), false))
                .isNotNull();
        assertThat(open(other, "t", 100)).isPositive();
    }

    @Test
    void shouldCloseASessionThatOutgrowsTheMemory() {
        int id = open(slot, "t", 100);
        assertThatThrownBy(() -> slot.advance(request(id, 1, "t", 100, 200), false))
                .isInstanceOf(FetchSessionIdNotFoundException.class);
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldKeepOneSessionPerConnectionAndNoneAfterItsEnd() {
        int first = open(slot, "t", 100);
        assertThat(open(slot, "t", 100)).isNotEqualTo(first);
        slot.close();
        assertThat(slot.advance(request(0, 0, "t", 0, 1), false)).isNull();
        assertThat(memory.used()).isZero();
    }

    private SessionSlot slot() {
        return new SessionSlot(memory, random, KafkaMetrics.NONE);
    }

    private static int open(SessionSlot slot, String topic, int partitions) {
        return Objects.requireNonNull(slot.advance(request(0, 0, topic, 0, partitions), false))
                .id();
    }

    private static FetchRequestData request(int id, int epoch, String topic, int fromPartition, int toPartition) {
        List<FetchPartition> partitions = IntStream.range(fromPartition, toPartition)
                .mapToObj(i -> new FetchPartition().setPartition(i))
                .toList();
        return new FetchRequestData()
                .setSessionId(id)
                .setSessionEpoch(epoch)
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(partitions)));
    }
}
