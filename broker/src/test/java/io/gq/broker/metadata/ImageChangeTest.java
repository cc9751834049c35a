package io.gq.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.Feature;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ImageChangeTest {
    private final TopicImage orders = topic(1, "orders");
    private final TopicImage mails = topic(2, "mails");
    private final ClusterImage before =
            ClusterImage.EMPTY.change(0).topic(orders).topic(mails).build();

    private static TopicImage topic(int id, String name) {
        return new TopicImage(
                new TopicId(new UUID(0, id)), name, 0, Map.of(), List.of(partition(id, 0, 1), partition(id, 1, 1)));
    }

    private static PartitionImage partition(int topic, int number, int node) {
        return new PartitionImage(
                number, group(topic, number), List.of(new PeerId(new NodeId(node), "00000000000000a1")));
    }

    private static GroupId group(int topic, int number) {
        return new GroupId(new UUID(topic, number));
    }

    private Set<GroupId> concernedBy(ClusterImage after) {
        return new ImageChange(before, after).concerned();
    }

    @Test
    void shouldConcernOnlyTheTopicThatChanges() {
        TopicImage configured = orders.withConfig(new TreeMap<>(Map.of("retention_ms", "1")));

        assertThat(concernedBy(before.change(1).build())).isEmpty();
        assertThat(concernedBy(before.change(1).topic(topic(3, "new")).build()))
                .containsExactly(group(3, 0), group(3, 1));
        assertThat(concernedBy(before.change(1).topic(configured).build())).containsExactly(group(1, 0), group(1, 1));
        assertThat(concernedBy(ClusterImage.EMPTY
                        .change(0)
                        .topic(mails)
                        .build()
                        .change(1)
                        .build()))
                .as("a topic that is gone")
                .containsExactly(group(1, 0), group(1, 1));
    }

    @Test
    void shouldCountAGroupAsGoneUnlessARecoveryHasLoweredTheVersion() {
        ClusterImage without = ClusterImage.EMPTY.change(0).topic(mails).build();
        ClusterImage later = before.change(5).build();

        assertThat(new ImageChange(before, without.change(1).build()).gone())
                .containsExactlyInAnyOrder(group(1, 0), group(1, 1));
        assertThat(new ImageChange(before, later).gone()).isEmpty();
        assertThat(new ImageChange(later, without).gone()).isEmpty();
    }

    @Test
    void shouldConcernOnlyThePartitionThatMovesUnlessImagesWereSkipped() {
        ClusterImage moved = before.change(1)
                .topic(orders.withPartitions(List.of(partition(1, 0, 1), partition(1, 1, 2))))
                .build();

        assertThat(concernedBy(moved)).containsExactly(group(1, 1));
        assertThat(concernedBy(moved.change(2).build())).containsExactly(group(1, 0), group(1, 1));
    }

    @Test
    void shouldConcernAllAfterAnUpgradeOrARewind() {
        assertThat(concernedBy(
                        before.change(1).featureLevel(Feature.LEVEL_KNOWN).build()))
                .hasSize(4);
        assertThat(new ImageChange(before.change(1).build(), before).concerned())
                .hasSize(4);
    }
}
