package io.gq.controller.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.controller.ControllerConfig;
import io.gq.controller.NewTopic;
import io.gq.controller.TestCluster;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.TieringImage;
import io.gq.controller.image.Wire;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.TopicId;
import io.gq.proto.v1.ChangeTiering;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.MarkerRenewal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TieringControlTest {

    private static final Map<String, String> TIERED = Map.of("tiered", "true");
    private static final Map<String, String> COMPACTED = Map.of("cleanup_policy", "compact");

    private TestCluster cluster = cluster(Feature.LEVEL_KNOWN, true);

    private static TestCluster cluster(int level, boolean hasStore) {
        TestCluster cluster =
                new TestCluster(1, new ControllerConfig(1, 1, 10, 1 << 20, TopicConfig.DEFAULTS, hasStore));
        cluster.take(cluster.proposals.foundCluster(cluster.image, TestCluster.CLUSTER_ID, level));
        cluster.register(1, 1);
        return cluster;
    }

    private TopicId create(String name, Map<String, String> settings) {
        cluster.take(cluster.proposals.createTopic(cluster.image, Map.of(), new NewTopic(name, 1, 1, settings)));
        return cluster.topic(name).id();
    }

    private void alter(String name, Map<String, String> settings) {
        cluster.take(cluster.proposals.alterTopic(cluster.image, TestCluster.named(name), settings, List.of()));
    }

    private boolean accepts(ChangeTiering.Builder change) {
        return cluster.decide(
                        ControllerCommand.newBuilder().setChangeTiering(change).build())
                .isAccepted();
    }

    private boolean acceptsMarker(String marker) {
        return accepts(ChangeTiering.newBuilder().setSetMarker(marker));
    }

    @Test
    void shouldNeedAStoreAndItsFeatureLevel() {
        cluster = cluster(Feature.LEVEL_KNOWN, false);
        assertThatThrownBy(() -> create("events", TIERED)).hasMessageContaining("tiering.location");

        cluster = cluster(3, true);
        create("events", Map.of());
        assertThatThrownBy(() -> alter("events", TIERED)).hasMessageContaining("finalize-upgrade");
    }

    @Test
    void shouldRejectCompactionOfATopicThatIsOrWasTiered() {
        create("table", COMPACTED);
        assertThatThrownBy(() -> alter("table", TIERED)).hasMessageContaining("both compacted and tiered");

        create("events", TIERED);
        alter("events", Map.of("tiered", "false"));
        assertThatThrownBy(() -> alter("events", COMPACTED)).hasMessageContaining("after tiering was turned off");
    }

    @Test
    void shouldKeepTheFirstMarker() {
        assertThat(acceptsMarker("early")).isFalse();
        create("events", TIERED);

        assertThat(List.of(
                        acceptsMarker("../other"),
                        acceptsMarker("first"),
                        acceptsMarker("second"),
                        acceptsMarker("first")))
                .containsExactly(false, true, false, true);
        assertThat(cluster.image.tiering().marker()).isEqualTo("first");
    }

    private boolean acceptsRenewal(long generation, long token, long previousToken) {
        return accepts(ChangeTiering.newBuilder()
                .setRenewMarker(MarkerRenewal.newBuilder()
                        .setGeneration(generation)
                        .setToken(token)
                        .setPreviousToken(previousToken)));
    }

    @Test
    void shouldAcceptOnlyTheRenewalThatFollowsTheLatest() {
        create("events", TIERED);
        assertThat(acceptsRenewal(1, 11, 0)).as("there is no marker").isFalse();
        acceptsMarker("first");

        assertThat(List.of(
                        acceptsRenewal(1, 11, 0),
                        acceptsRenewal(1, 12, 0),
                        acceptsRenewal(2, 21, 12),
                        acceptsRenewal(3, 31, 11),
                        acceptsRenewal(2, 21, 11)))
                .containsExactly(true, false, false, false, true);
        assertThat(ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(cluster.image)))
                        .tiering())
                .isEqualTo(cluster.image.tiering());
    }

    @Test
    void shouldRememberADeletedTopicUntilItsObjectsAreReleased() {
        create("plain", Map.of());
        TopicId id = create("events", TIERED);
        alter("events", Map.of("tiered", "false"));
        acceptsMarker("first");
        ChangeTiering.Builder release = ChangeTiering.newBuilder().setReleaseTopicId(Wire.topicId(id));
        assertThat(accepts(release)).isFalse();

        cluster.image = cluster.image.change(0).deleteTopic(id).build();
        assertThat(accepts(release)).as("a replica may still upload").isFalse();

        cluster.image =
                cluster.image.change(0).confirmDeletion(id, new NodeId(1)).build();
        cluster.image = ClusterImageCodec.decode(ByteBuffer.wrap(ClusterImageCodec.encode(cluster.image)));
        assertThat(cluster.image.tiering())
                .isEqualTo(new TieringImage("first", Set.of(id), MarkerRenewal.getDefaultInstance(), 0));

        assertThat(accepts(release)).isTrue();
        assertThat(cluster.image.tiering()).isEqualTo(TieringImage.EMPTY);
        assertThat(accepts(ChangeTiering.newBuilder())).isFalse();
    }
}
