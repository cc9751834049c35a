package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.ControllerConfig;
import io.gq.controller.ControllerProposals;
import io.gq.controller.NewTopic;
import io.gq.controller.TestCluster;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.DeleteQueueCommand;
import io.gq.proto.v1.PutQueueCommand;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class QueueControlTest {

    private static final QueueImage.Policy POLICY = new QueueImage.Policy(
            30_000, 5, 1_000, 60_000, "dead", false, true, List.of(5L, 7L), 9, false, QueueLimits.NONE);

    private final ControllerProposals proposals =
            new ControllerProposals(new ManualClock(), new SplittableRandom(1), ControllerConfig.defaults());
    private final ClusterImage image = proposals
            .createTopic(TestCluster.of(3).image, Map.of(), new NewTopic("orders", 2, 1, Map.of()))
            .preview();

    private ClusterImage with(ClusterImage before, String queue) {
        return proposals
                .createQueue(before, TopicSpec.named("orders"), queue, true, POLICY)
                .preview();
    }

    @Test
    void shouldKeepQueuesWithTheirTopicWhateverElseChanges() {
        ClusterImage two = with(with(image, "b"), "a");
        ClusterImage altered = proposals
                .alterTopic(two, TopicSpec.named("orders"), Map.of("retention_ms", "1000"), List.of())
                .preview();
        ClusterImage grown = proposals
                .addPartitions(altered, Map.of(), TopicSpec.named("orders"), 3)
                .preview();

        assertThat(grown.topic("orders").orElseThrow().queues())
                .extracting(QueueImage::name)
                .containsExactly("a", "b");
        QueueImage queue = grown.queue("a").orElseThrow().queue();
        assertThat(queue.firstPartitions()).isEqualTo(2);
        assertThat(queue.policy()).isEqualTo(POLICY);
        assertThat(ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(grown)))
                        .queue("a")
                        .orElseThrow()
                        .queue())
                .isEqualTo(queue);
        assertThat(proposals.deleteQueue(grown, "a").preview().queue("a")).isEmpty();
    }

    @Test
    void shouldRefuseWhatIsNoQueue() {
        ClusterImage one = with(image, "a");
        refused(() -> with(one, "a"), ErrorCode.QUEUE_EXISTS, "'a' exists, over topic 'orders'");
        refused(() -> with(one, "a b"), ErrorCode.INVALID_REQUEST, "'a b' (expected: 1 to 200 characters");
        refused(() -> proposals.deleteQueue(one, "c"), ErrorCode.UNKNOWN_QUEUE, "'c' (expected: one that exists)");
        assertThat(QueueControl.put(one, PutQueueCommand.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
        assertThat(QueueControl.delete(one, DeleteQueueCommand.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
    }

    @Test
    void shouldKeepKeysInTheirPartitionsWhileAQueueKeepsTheirOrder() {
        QueueImage.Policy byKey = new QueueImage.Policy(
                30_000, 5, 1_000, 60_000, "dead", true, false, List.of(), 0, false, QueueLimits.NONE);
        ClusterImage ordered = proposals
                .createQueue(image, TopicSpec.named("orders"), "a", true, byKey)
                .preview();

        refused(
                () -> proposals.addPartitions(ordered, Map.of(), TopicSpec.named("orders"), 3),
                ErrorCode.INVALID_PARTITIONS,
                "keys would move to other partitions, and queue 'a' keeps the order of keys");
        QueueLimits limits = new QueueLimits(7, Rate.of("5/s"), 2, Rate.of("30/m"));
        ClusterImage limited = proposals
                .createQueue(
                        image,
                        TopicSpec.named("orders"),
                        "b",
                        true,
                        new QueueImage.Policy(
                                30_000, 5, 1_000, 60_000, "dead", false, false, List.of(), 0, true, limits))
                .preview();
        assertThat(limited.queue("b").orElseThrow().queue().policy().limits()).isEqualTo(limits);
        refused(
                () -> proposals.addPartitions(limited, Map.of(), TopicSpec.named("orders"), 3),
                ErrorCode.INVALID_PARTITIONS,
                "queue 'b' knows its jobs by their ids");
        ClusterImage free = proposals.deleteQueue(ordered, "a").preview();
        assertThat(proposals
                        .addPartitions(free, Map.of(), TopicSpec.named("orders"), 3)
                        .preview()
                        .topic("orders")
                        .orElseThrow()
                        .partitions())
                .hasSize(3);
    }

    private static void refused(Runnable call, ErrorCode code, String message) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
