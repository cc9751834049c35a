package io.gq.it;

import static io.gq.it.LoadingTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gq.client.GqClient;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.consumer.Consumer;
import io.gq.client.consumer.OffsetReset;
import io.gq.client.load.PartitionLoader;
import io.gq.core.ErrorCode;
import io.gq.core.TopicPartition;
import io.gq.core.record.LoadedBatches;
import io.gq.core.record.RecordBatch;
import io.gq.core.service.ReadLevel;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A topic whose leader is killed while it is loaded. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class LoadingFailoverTest {

    /** More than one request spans. */
    private static final long START = LoadedBatches.SPAN_MAX + (1L << 32);

    private static final int BATCHES = 240;

    @Test
    void shouldLoadEveryRecordOnceWithTwoLoadersWhileTheLeaderIsKilled(ClusterFixture cluster) {
        Topics topics = new Topics(cluster);
        TopicPartition partition = new TopicPartition("loaded", 0);
        NewTopic wanted = NewTopic.of("loaded", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            TopicDescription topic = client.loads().create(wanted, "source");
            assertThat(client.loads().create(wanted, "source").id()).isEqualTo(topic.id());
            assertFails(() -> client.loads().create(wanted, "another"), ErrorCode.TOPIC_EXISTS);
            assertThat(topics.produce("loaded", 0, Topics.batch(Topics.bytes("early")))
                            .getError()
                            .getName())
                    .isEqualTo("TOPIC_LOADING");

            FixtureBroker leader = topics.leader("loaded", 0);
            try (PartitionLoader first = client.loads().partition(topic, 0);
                    PartitionLoader second = client.loads().partition(topic, 0)) {
                for (int i = 0; i < BATCHES; i++) {
                    first.append(batch(i));
                    if (i == BATCHES / 2) {
                        leader.kill();
                    }
                    second.append(batch(i));
                }
                second.flush();
                first.advanceStart(START + 1);
                leader.start();
                long end = START + 3L * BATCHES - 1;
                assertThat(first.endOffset()).isEqualTo(end);
                assertThat(offsets(client, partition, end))
                        .containsExactlyElementsOf(LongStream.range(START + 1, end)
                                .filter(offset -> (offset - START) % 3 < 2)
                                .boxed()
                                .toList());
                client.groups().setOffsets("loaded-readers", Map.of(partition, START + 4));

                assertThat(client.loads().open(topic, List.of()).loading()).isFalse();
                assertThat(client.loads().open(topic, List.of()).source()).isEqualTo("source");

                first.append(batch(BATCHES));
                assertFails(first::flush, ErrorCode.TOPIC_NOT_LOADING);
                cluster.awaitReady();
                assertThat(topics.append("loaded", 0, Topics.bytes("new"))).isEqualTo(end);
                topics.awaitReplicasEqual("loaded");
            }
        }
    }

    /** Two records, and then a gap of one offset. */
    private static ByteBuffer batch(int number) {
        ByteBuffer batch = Topics.batch(new byte[25_000], new byte[25_000]);
        RecordBatch.at(batch, 0).assign(START + 3L * number, 5);
        return batch;
    }

    private static List<Long> offsets(GqClient client, TopicPartition partition, long end) {
        List<Long> offsets = new ArrayList<>();
        try (Consumer consumer = client.consumer()
                .start(OffsetReset.EARLIEST)
                .level(ReadLevel.LINEARIZABLE)
                .build()) {
            consumer.assign(List.of(partition));
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(record -> offsets.add(record.offset()));
                        return consumer.position(partition) >= end;
                    });
        }
        return offsets;
    }
}
