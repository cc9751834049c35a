package io.gq.broker.tiering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.image.Assignment;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.Decision;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TieringImage;
import io.gq.controller.image.TopicImage;
import io.gq.controller.topic.TieringControl;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.partition.tier.PartitionObjects;
import io.gq.partition.tier.TierMetrics;
import io.gq.proto.v1.ChangeTiering;
import io.gq.testing.ManualClock;
import io.gq.testing.MemoryObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StoreKeeperTest {

    private static final Duration DELAY = Duration.ofMinutes(10);
    private static final NodeId NODE = new NodeId(1);
    private static final TopicId TOPIC = new TopicId(new UUID(1, 1));
    private static final TopicId OTHER = new TopicId(new UUID(2, 2));
    private static final String MARKER = "cluster/marker-" + new UUID(0, 1);

    private final ManualClock clock = new ManualClock();
    private final MemoryObjectStore bucket = new MemoryObjectStore();
    private ClusterImage image = ClusterImage.EMPTY
            .change(0)
            .clusterId("cluster")
            .topic(topic(TOPIC))
            .build();
    private final ClusterStore store = store(bucket, NODE);
    private final StoreKeeper keeper = keeper(store);

    private ClusterStore store(@Nullable MemoryObjectStore configured, NodeId node) {
        MarkerObjects markers = new MarkerObjects(configured, node, () -> image);
        StoreGuard guard = new StoreGuard(markers, () -> image, () -> 0, DELAY);
        guard.onImage(image);
        return new ClusterStore(markers, guard);
    }

    static TopicImage topic(TopicId id) {
        PartitionImage partition =
                new PartitionImage(0, new GroupId(id.value()), List.of(), Assignment.initial(List.of(NODE)));
        return new TopicImage(id, "topic-" + id.value(), 0, Map.of("tiered", "true"), List.of(partition));
    }

    private StoreKeeper keeper(ClusterStore objects) {
        AtomicLong ids = new AtomicLong();
        return new StoreKeeper(
                objects,
                new StoreKeeper.Environment(
                        () -> image,
                        this::commit,
                        () -> new UUID(0, ids.incrementAndGet()),
                        () -> clock.millis() * 1_000_000,
                        DELAY,
                        TierMetrics.NONE));
    }

    private void commit(ChangeTiering change) {
        Decision decision = TieringControl.decide(image, change, 0);
        assertThat(decision.error()).isNull();
        image = decision.image();
    }

    private static void upload(ClusterStore objects, TopicId topic, String name) throws IOException {
        objects.put(PartitionObjects.prefixOf(topic) + "0/" + name, ByteBuffer.allocate(1));
    }

    @Test
    void shouldUploadOnlyToAStoreThatHasTheMarker() throws IOException {
        assertThatThrownBy(() -> upload(store, TOPIC, "a")).hasMessageContaining("not marked");
        keeper.run();
        upload(store, TOPIC, "a");
        MemoryObjectStore wrongBucket = new MemoryObjectStore();
        ClusterStore wrong = store(wrongBucket, new NodeId(2));

        assertThatThrownBy(() -> upload(wrong, TOPIC, "b"))
                .hasMessageContaining("broker 2 does not find the cluster's marker");
        assertThatThrownBy(() -> wrong.delete("a")).hasMessageContaining("marker");
        assertThatThrownBy(() -> wrong.get("a", 0, 1)).hasMessageContaining("marker");
        assertThatThrownBy(() -> upload(store(null, NODE), TOPIC, "b")).hasMessageContaining("no tiering.location");
        assertThat(wrongBucket.names()).isEmpty();
        assertThat(bucket.names()).containsExactlyInAnyOrder(MARKER, "cluster/" + TOPIC.value() + "/0/a");
    }

    @Test
    void shouldFailAnUploadDuringWhichTheStoreWasReplaced() {
        keeper.run();
        bucket.intercept(new MemoryObjectStore.Interceptor() {
            @Override
            public void before(MemoryObjectStore.Operation operation, String name) throws IOException {
                if (operation == MemoryObjectStore.Operation.PUT) {
                    bucket.delete(MARKER);
                }
            }
        });

        assertThatThrownBy(() -> upload(store, TOPIC, "a")).hasMessageContaining("marker");
    }

    @Test
    void shouldDeleteAnUploadThatArrivesAfterItsTopicWasDeleted() throws IOException {
        image = image.change(0).topic(topic(OTHER)).build();
        keeper.run();
        upload(store, OTHER, "kept");
        Set<String> kept = Set.copyOf(bucket.names());
        upload(store, TOPIC, "early");

        image = image.change(0).deleteTopic(TOPIC).build();
        keeper.run();
        assertThat(bucket.names()).isEqualTo(kept);

        clock.advance(DELAY);
        upload(store, TOPIC, "before-the-last-confirmation");
        image = image.change(0).confirmDeletion(TOPIC, NODE).build();
        keeper.run();
        upload(store, TOPIC, "in-flight");
        assertThat(image.tiering().topics()).contains(TOPIC);

        clock.advance(DELAY);
        keeper.run();
        assertThat(bucket.names()).isEqualTo(kept);
        assertThat(image.tiering().topics()).containsExactly(OTHER);
    }

    @Test
    void shouldLeaveADeletedTopicToALeaderWithTheRightStore() throws IOException {
        keeper.run();
        upload(store, TOPIC, "a");
        image = image.change(0).deleteTopic(TOPIC).confirmDeletion(TOPIC, NODE).build();
        StoreKeeper misconfigured = keeper(store(new MemoryObjectStore(), NODE));

        for (StoreKeeper leader : List.of(misconfigured, keeper)) {
            assertThat(image.tiering().topics()).containsExactly(TOPIC);
            leader.run();
            clock.advance(DELAY);
            leader.run();
        }

        assertThat(image.tiering()).isEqualTo(TieringImage.EMPTY);
        assertThat(bucket.names()).isEmpty();
    }
}
