package io.gq.broker.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.ImageHolder;
import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.ErrorCode;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.core.service.TopicSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class RouterTest {

    private final TopicImage orders = new TopicImage(new TopicId(new UUID(1, 1)), "orders", 0, Map.of(), List.of());
    private final ImageHolder images = new ImageHolder(
            ClusterImage.EMPTY.change(0).clusterId("cluster").topic(orders).build(), Runnable::run);
    private final Router router =
            new Router(new NodeId(1), images, new HostedPartitions(), new LeaderTable(), node -> true);

    @Test
    void shouldReportNothingAsMissingWhileOldMetadataIsReplayed() {
        TopicSpec recreated = new TopicSpec(Optional.of(new TopicId(new UUID(2, 2))), "orders");
        assertFails(TopicSpec.named("newer"), ErrorCode.NOT_READY);
        assertFails(recreated, ErrorCode.NOT_READY);
        assertFails(TopicSpec.named("orders"), ErrorCode.NOT_READY);

        images.becomeCurrent();

        assertFails(TopicSpec.named("newer"), ErrorCode.UNKNOWN_TOPIC);
        assertFails(recreated, ErrorCode.UNKNOWN_TOPIC_ID);
        assertFails(TopicSpec.named("orders"), ErrorCode.UNKNOWN_PARTITION);
    }

    private void assertFails(TopicSpec topic, ErrorCode code) {
        assertThatThrownBy(() -> router.replica(topic, 3)).hasFieldOrPropertyWithValue("code", code);
    }
}
