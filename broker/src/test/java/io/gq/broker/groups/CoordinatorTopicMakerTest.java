package io.gq.broker.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.broker.metadata.ImageHolder;
import io.gq.controller.ControllerConfig;
import io.gq.controller.ControllerProposals;
import io.gq.controller.Proposal;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.core.BrokerException;
import io.gq.core.CoordinatorTopic;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.testing.ManualClock;
import io.gq.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorTopicMakerTest {

    private final ImageHolder images = new ImageHolder(ClusterImage.EMPTY, Runnable::run);
    private final ControllerProposals proposals =
            new ControllerProposals(new ManualClock(), Seeds.of(1).random(), ControllerConfig.defaults());
    private final List<Proposal> proposed = new ArrayList<>();
    private final CompletableFuture<ClusterImage> response = new CompletableFuture<>();

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "3, 3, 3", "3, 2, 3", "5, 3, 3"})
    void shouldUseBrokersThatAreDownOnlyToReachTheReplicaCount(int brokers, int alive, int replicas) {
        found(Feature.LEVEL_KNOWN);
        for (int node = 1; node <= brokers; node++) {
            register(node, node <= alive);
        }

        assertThat(maker(brokers).make().code().retriable()).isTrue();

        assertReplicasOnFirstBrokers(replicas);
    }

    @Test
    void shouldWaitUntilTheFoundersOfANewClusterHaveRegistered() {
        found(Feature.LEVEL_KNOWN);
        register(1, true);
        CoordinatorTopicMaker maker = maker(3);

        assertThat(maker.make()).hasMessageContaining("once 3 brokers have joined");
        register(2, true);
        assertThat(maker.make().code().retriable()).isTrue();
        assertThat(proposed).isEmpty();

        register(3, true);
        assertThat(maker.make()).hasMessageContaining("is starting");
        assertReplicasOnFirstBrokers(3);
    }

    @Test
    void shouldProposeAgainOnlyAfterAProposalHasFailed() {
        found(Feature.LEVEL_KNOWN);
        register(1, true);
        CoordinatorTopicMaker maker = maker(1);
        assertThat(maker.make()).hasMessageContaining("is starting");
        assertThat(maker.make()).hasMessageContaining("is starting");
        assertThat(proposed).hasSize(1);

        response.completeExceptionally(new BrokerException(ErrorCode.OUTCOME_UNKNOWN, "lost"));

        assertThat(maker.make()).hasMessageContaining("is starting");
        assertThat(proposed).hasSize(2);
    }

    @Test
    void shouldRejectGroupsBelowTheirFeatureLevel() {
        found(Feature.LEVEL_FIRST);
        register(1, true);

        assertThatThrownBy(maker(1)::make).hasMessageContaining("gq-admin finalize-upgrade");
        assertThat(proposed).isEmpty();
    }

    private void assertReplicasOnFirstBrokers(int count) {
        List<NodeId> nodes =
                IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
        assertThat(proposed).hasSize(1);
        ClusterImage image = proposed.get(0).preview();
        assertThat(image.topic(CoordinatorTopic.NAME).orElseThrow().partitions())
                .hasSize(4)
                .allSatisfy(shard -> assertThat(shard.replicas()).containsExactlyInAnyOrderElementsOf(nodes));
        assertThat(new ImageCatalog(image).topics())
                .as("hidden from pattern subscriptions")
                .isEmpty();
    }

    private CoordinatorTopicMaker maker(int controllers) {
        return new CoordinatorTopicMaker(images, proposals, this::propose, Map::of, 4, controllers);
    }

    private CompletableFuture<ClusterImage> propose(Proposal proposal) {
        proposed.add(proposal);
        return response;
    }

    private void found(int level) {
        images.publish(proposals
                .foundCluster(images.image(), new UUID(1, 1).toString(), level)
                .preview());
    }

    private void register(int node, boolean alive) {
        PeerId peer = new PeerId(new NodeId(node), "000000000000000" + node);
        images.publish(images.image()
                .change(0)
                .broker(new BrokerImage(peer, 1, "", Map.of(), alive))
                .build());
    }
}
