package io.gq.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.client.fake.FakeCluster;
import io.gq.core.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TopicSizeTest {

    private final FakeCluster cluster = FakeCluster.start(3);
    private final GqClient client =
            GqClient.builder().bootstrap(cluster.bootstrap()).build();
    private final Admin admin = client.admin();

    @AfterEach
    void stop() {
        admin.close();
        client.close();
        cluster.close();
    }

    @Test
    void shouldNotPresentATopicAsEmptyIfOnlyFollowersRespond() {
        cluster.createTopic("logs", 2);
        assertThat(TopicSize.of(admin.describeTopic("logs")).text()).isEqualTo("0 records (0 B) in 2 partitions");

        cluster.moveLeader(new TopicPartition("logs", 1), 0);

        assertThat(TopicSize.of(admin.describeTopic("logs")).text())
                .isEqualTo("at least 0 records (0 B) in 2 partitions");
    }

    @Test
    void shouldDescribeSeveralTopicsAtATime() {
        List<String> topics = IntStream.range(0, 2 * TopicSize.CALLS_MAX)
                .mapToObj(i -> "topic-" + i)
                .toList();
        topics.forEach(topic -> cluster.createTopic(topic, 1));
        CyclicBarrier together = new CyclicBarrier(TopicSize.CALLS_MAX);

        Map<String, TopicSize> sizes = TopicSize.byTopic(topics, topic -> {
            assertThatCode(() -> together.await(30, TimeUnit.SECONDS)).doesNotThrowAnyException();
            return admin.describeTopic(topic);
        });

        assertThat(sizes).containsOnlyKeys(topics);
    }
}
