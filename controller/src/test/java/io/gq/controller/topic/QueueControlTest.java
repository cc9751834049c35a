package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.ControllerConfig;
import io.gq.controller.ControllerProposals;
import io.gq.controller.NewTopic;
import io.gq.controller.Proposal;
import io.gq.controller.TestCluster;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.QueueImage;
import io.gq.core.BrokerException;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.QueueId;
import io.gq.core.QueueLimits;
import io.gq.core.Rate;
import io.gq.core.TopicId;
import io.gq.core.queue.QueuePolicy;
import io.gq.core.service.TopicSpec;
import io.gq.proto.v1.AlterQueueCommand;
import io.gq.proto.v1.DeleteQueueCommand;
import io.gq.proto.v1.PutQueueCommand;
import io.gq.testing.ManualClock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class QueueControlTest {

    private static final QueuePolicy POLICY = QueuePolicy.DEFAULT
            .withDeadLetterTopic("dead")
            .withOrder(false, true)
            .withBackoff(
                    Duration.ofSeconds(1), Duration.ofMinutes(1), List.of(Duration.ofMillis(5), Duration.ofMillis(7)))
            .withHold(Duration.ofMillis(9));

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
        refused(() -> with(one, "a"), ErrorCode.QUEUE_EXISTS, "'a' already exists on topic 'orders'");
        refused(() -> with(one, "a b"), ErrorCode.INVALID_REQUEST, "'a b' (expected: 1 to 200 characters");
        refused(() -> proposals.deleteQueue(one, "c"), ErrorCode.UNKNOWN_QUEUE, "'c' does not exist");
        assertThat(QueueControl.put(one, PutQueueCommand.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
        assertThat(QueueControl.delete(one, DeleteQueueCommand.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
    }

    @Test
    void shouldKeepKeysInTheirPartitionsWhileAQueueKeepsTheirOrder() {
        QueuePolicy byKey = POLICY.withOrder(true, false);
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
                        POLICY.withJobs(true).withLimits(limits))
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

    @Test
    void shouldNotLetAStaleAlterUndoAnother() {
        ClusterImage one = with(image, "a");
        QueueImage original = one.queue("a").orElseThrow().queue();
        ClusterImage paused =
                proposals.alterQueue(one, original, POLICY.withPaused(true)).preview();

        ClusterImage after = proposals
                .alterQueue(paused, original, POLICY.withHold(Duration.ofDays(1)))
                .preview();

        ClusterImage stored = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(after)));
        assertThat(stored.queue("a").orElseThrow().queue()).isEqualTo(original.withPolicy(POLICY.withPaused(true)));
    }

    @Test
    void shouldNotDeleteASuccessorWithARepeatedCommand() {
        ClusterImage one = with(
                image.change(1).featureLevel(Feature.NAMED_IDENTITIES.level()).build(), "a");
        Proposal deletion = proposals.deleteQueue(one, "a");

        assertThat(QueueControl.delete(
                                with(deletion.preview(), "a"),
                                deletion.command().getDeleteQueue(),
                                1)
                        .error())
                .isEqualTo(ErrorCode.CONFLICT);
        assertThat(proposals
                        .deleteQueue(with(image.change(1).featureLevel(4).build(), "a"), "a")
                        .command()
                        .getDeleteQueue()
                        .getQueueId())
                .as("below the feature level")
                .isEmpty();
    }

    @Test
    void shouldNotAlterADeletedQueueOrItsSuccessor() {
        ClusterImage one = with(image, "a");
        QueueImage original = one.queue("a").orElseThrow().queue();
        ClusterImage deleted = proposals.deleteQueue(one, "a").preview();

        for (ClusterImage later : List.of(deleted, with(deleted, "a"))) {
            refused(
                    () -> proposals.alterQueue(later, original, POLICY.withPaused(true)),
                    ErrorCode.UNKNOWN_QUEUE,
                    "has been deleted");
        }
        assertThat(QueueControl.alter(one, AlterQueueCommand.getDefaultInstance(), 1)
                        .isAccepted())
                .isFalse();
    }

    private static void refused(Runnable call, ErrorCode code, String message) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        BrokerException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    @Test
    void shouldReplaceShareQueueOnlyIfItIsTheExpectedOne() {
        TopicId orders = image.topic("orders").orElseThrow().id();
        ClusterImage created =
                proposals.putShareQueue(image, orders, shareQueue(1), null).preview();

        ClusterImage reset = proposals
                .putShareQueue(created, orders, shareQueue(2), shareQueue(1))
                .preview();

        ClusterImage restored = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(reset)));
        assertThat(restored.topic(orders).orElseThrow().queues()).containsExactly(shareQueue(2));
        assertThatThrownBy(() -> proposals.putShareQueue(reset, orders, shareQueue(3), shareQueue(1)))
                .hasMessageContaining("already exists");
    }

    @Test
    void shouldKeepStartOffsetWithinTheLog() {
        assertThat(shareQueue(7).startOffset(0, 5, 10)).isEqualTo(7);
        assertThat(shareQueue(1).startOffset(0, 5, 10)).isEqualTo(5);
        assertThat(shareQueue(99).startOffset(0, 5, 10)).isEqualTo(10);
        assertThat(shareQueue(7).startOffset(1, 5, 10)).isEqualTo(10);
        assertThat(shareQueue(7).startOffset(2, 5, 10)).as("an added partition").isEqualTo(5);
    }

    private static QueueImage shareQueue(long start) {
        return new QueueImage(
                new QueueId(new UUID(1, start)), "share.g.orders", 2, false, POLICY, "g", Map.of(0, start));
    }

    @Test
    void shouldStoreAConfigOnlyAtItsFeatureLevel() {
        ClusterImage level5 = with(image.change(1).featureLevel(5).build(), "a");
        QueueImage queue = level5.queue("a").orElseThrow().queue();
        QueuePolicy configured = POLICY.withConfig(Map.of("redelivery", "immediate"));

        Proposal created = proposals.createQueue(level5, TopicSpec.named("orders"), "b", true, configured);
        Proposal altered = proposals.alterQueue(level5, queue, configured);

        assertThat(List.of(created, altered))
                .allMatch(proposal -> proposal.command().getNeedsFeatureLevel() == 5);
        assertThat(created.preview().queue("b").orElseThrow().queue().policy()).isEqualTo(configured);
        assertThat(altered.preview().queue("a").orElseThrow().queue().policy()).isEqualTo(configured);
        assertThat(proposals
                        .alterQueue(level5, queue, POLICY.withPaused(true))
                        .command()
                        .getNeedsFeatureLevel())
                .isLessThan(5);
    }
}
