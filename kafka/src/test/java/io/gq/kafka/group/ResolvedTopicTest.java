package io.gq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.core.GroupId;
import io.gq.core.TopicId;
import io.gq.core.service.TopicDescription;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResolvedTopicTest {

    @ParameterizedTest
    @CsvSource({"3, 0, 0, 0", "3, 0, 3, 3", "3, 0, 4, -1", "3, 0, -5, -1", "3, 1, 0, -1", "-1, 0, 0, 0", "-1, 0, 1, -1"
    })
    void shouldReturnOnlyALeaderEpochThatThePartitionHasReached(long term, int partition, int epoch, int expected) {
        assertThat(topic(term, "").reachedEpoch(partition, epoch)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, 2", "3, 3", "4, -1", "-5, -1"})
    void shouldStoreEveryLeaderEpochThatThePartitionHasReached(int epoch, int expected) {
        assertThat(topic(3, "").offset(0, 7, epoch, "").leaderEpoch()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "2, -1", "3, 3", "4, -1"})
    void shouldDropAnEarlierLeaderEpochOfALoadedTopic(int epoch, int expected) {
        assertThat(topic(3, "kafka:old").offset(0, 7, epoch, "").leaderEpoch()).isEqualTo(expected);
    }

    private static ResolvedTopic topic(long term, String source) {
        var only = new TopicDescription.Partition(0, new GroupId(new UUID(2, 2)), null, term, List.of(), null, false);
        var topic = new TopicDescription(
                new TopicId(new UUID(1, 1)), "t", Map.of(), Map.of(), List.of(only), false, source, Map.of());
        return new ResolvedTopic(topic, Errors.NONE);
    }
}
