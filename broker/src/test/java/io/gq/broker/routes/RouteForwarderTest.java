package io.gq.broker.routes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.image.ClusterImage;
import io.gq.core.TopicPartition;
import io.gq.core.route.RouteId;
import io.gq.partition.leader.route.Forward;
import io.gq.partition.state.route.RouteMark;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RouteForwarderTest {

    @Test
    void shouldNotDropABatchByMetadataThatLacksItsRoute() {
        ImageHolder images = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
        RouteForwarder forwarder = new RouteForwarder(
                new RouteCluster(null, images, null, null, null, null, null, null, null, null, null), null, null);
        Forward forward = new Forward(
                new TopicPartition("target", 0),
                0,
                new RouteMark(new RouteId(UUID.randomUUID()), 0, 1),
                ByteBuffer.allocate(0));

        assertThatThrownBy(forwarder.send(forward, null)::join).hasMessageContaining("does not know the route");
    }
}
