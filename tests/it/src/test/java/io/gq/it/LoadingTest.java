package io.gq.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.gq.client.GqClient;
import io.gq.client.GqException;
import io.gq.client.admin.NewTopic;
import io.gq.client.admin.TopicDescription;
import io.gq.client.load.LoadedQueue;
import io.gq.client.load.PartitionLoader;
import io.gq.core.ErrorCode;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import io.gq.proto.v1.QueueRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharedCluster
class LoadingTest {

    @Test
    void shouldDiscardOnlyTheLoadingTopicThatWasDescribed(ClusterFixture cluster) {
        NewTopic wanted = NewTopic.of("discarded", 1, 3);
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            TopicDescription first = client.loads().create(wanted, "source");
            assertThat(client.loads().discard(first)).isTrue();
            TopicDescription second = client.loads().create(wanted, "source");
            assertThat(second.id()).isNotEqualTo(first.id());

            assertThat(client.loads().discard(first)).isTrue();
            client.loads().open(second, List.of());
            assertThat(client.loads().discard(second)).isFalse();

            assertThat(client.loads().create(wanted, "source").id()).isEqualTo(second.id());
        }
    }

    @Test
    void shouldResumeTablesAndNotOpenATopicThatHasOnlySomeOfThem(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            TopicDescription topic = client.loads().create(NewTopic.of("half-loaded", 1, 3), "source");
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(new AdminTool(cluster).run("list-topics").out()).containsPattern("half-loaded .* loading");
                assertThat(new AdminTool(cluster)
                                .run("describe-topic", "half-loaded")
                                .out())
                        .contains("state loading", "source source");
            });
            Iterator<ByteBuffer> interrupted = IntStream.range(0, 2_000)
                    .mapToObj(i -> i < 1_000 ? row(i) : ByteBuffer.allocate(1))
                    .iterator();
            try (PartitionLoader loader = client.loads().partition(topic, 0)) {
                assertFails(() -> loader.loadTables(interrupted, Map.of()), ErrorCode.INVALID_REQUEST);
            }
            assertFails(() -> client.loads().open(topic, List.of()), ErrorCode.TOPIC_LOADING);

            try (PartitionLoader loader = client.loads().partition(topic, 0)) {
                loader.loadTables(
                        IntStream.range(0, 2_000).mapToObj(LoadingTest::row).iterator(), Map.of());
            }

            ByteBuffer definition = QueueRecord.newBuilder()
                    .setName("old")
                    .setQueueId(ByteString.copyFrom(new byte[16]))
                    .setLeaseMs(5_000)
                    .setAttemptsMax(2)
                    .setRetryFirstMs(1)
                    .setRetryMaxMs(1)
                    .setDeadLetterTopic("old-dead")
                    .build()
                    .toByteString()
                    .asReadOnlyByteBuffer();
            assertThat(client.loads()
                            .open(topic, List.of(new LoadedQueue(definition, "renamed", "renamed-dead")))
                            .loading())
                    .isFalse();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(GqException.class)
                    .untilAsserted(
                            () -> assertThat(client.queues().describe("renamed").deadLetterTopic())
                                    .isEqualTo("renamed-dead"));
        }
    }

    /** A row that no table interprets. */
    private static ByteBuffer row(int number) {
        return ByteBuffer.allocate(13 + 500)
                .putInt(5)
                .put((byte) 'z')
                .putInt(number)
                .putInt(500)
                .clear();
    }

    static void assertFails(ThrowingCallable call, ErrorCode code) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        GqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
