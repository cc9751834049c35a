package io.gq.controller.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.controller.TestCluster;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ClusterImageCodec;
import io.gq.controller.image.Decision;
import io.gq.core.ErrorCode;
import io.gq.core.Feature;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.proto.v1.ControllerCommand;
import io.gq.proto.v1.RegisterBroker;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FeatureLevelsTest {

    private static final Map<NodeId, Long> RUNS = Map.of(new NodeId(1), 1L, new NodeId(2), 1L);

    private final TestCluster cluster = TestCluster.of(2);

    @Test
    void shouldRaiseOnceAndNeverGoBack() {
        ControllerCommand raise = raise(2, RUNS);

        assertThat(cluster.decide(raise).isAccepted()).isTrue();
        assertThat(cluster.image.featureLevel()).isEqualTo(2);
        ClusterImage raised = cluster.image;

        assertThat(cluster.decide(raise).isAccepted()).isTrue();
        assertThat(cluster.decide(raise(1, Map.of())).isAccepted()).isTrue();
        assertThat(cluster.image).isSameAs(raised);
    }

    @Test
    void shouldNotRaiseWhenABrokerStartedSinceItSaidWhatItKnows() {
        ControllerCommand raise = raise(2, RUNS);
        cluster.register(2, 7);

        Decision decision = cluster.decide(raise);

        assertThat(decision.error()).isEqualTo(ErrorCode.UPGRADE_UNFINISHED);
        assertThat(decision.message()).contains("{1=1, 2=1}, now registered: {1=1, 2=7}");
        assertThat(cluster.image.featureLevel()).isEqualTo(1);
    }

    @Test
    void shouldNotRaiseWhenABrokerCameMeanwhile() {
        ControllerCommand raise = raise(2, RUNS);
        cluster.register(3, 1);

        assertThat(cluster.decide(raise).error()).isEqualTo(ErrorCode.UPGRADE_UNFINISHED);
    }

    @Test
    void shouldRefuseABrokerThatKnowsLessThanTheCluster() {
        RegisterBroker older = RegisterBroker.newBuilder()
                .setNodeId(2)
                .setIncarnation(TestCluster.incarnation(2))
                .setProcessEpoch(9)
                .build();
        assertThat(BrokerRegistry.register(cluster.image, older, 1).isAccepted())
                .as("before the upgrade is finalized")
                .isTrue();

        cluster.decide(raise(2, RUNS));
        Decision refused = BrokerRegistry.register(cluster.image, older, 1);

        assertThat(refused.error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(refused.message())
                .contains("broker 2", "up to 1, but the cluster was finalized at level 2", "start a newer gq");
        assertThat(BrokerRegistry.register(
                                cluster.image,
                                older.toBuilder().setFeatureLevel(2).build(),
                                1)
                        .isAccepted())
                .isTrue();
    }

    /** Voters of the first release drop the fields they do not know: their image must not part from the others'. */
    @Test
    void shouldMakeTheSameImageOfWhatAnOlderVoterReads() {
        TestCluster older = new TestCluster(7);
        TestCluster newer = new TestCluster(7);
        ControllerCommand found = newer.proposals
                .foundCluster(newer.image, TestCluster.CLUSTER_ID, Feature.LEVEL_FIRST)
                .command();
        newer.decide(found);
        older.decide(found.toBuilder()
                .setFoundCluster(found.getFoundCluster().toBuilder().clearFeatureLevel())
                .build());
        ControllerCommand register = newer.proposals
                .registerBroker(
                        newer.image,
                        new PeerId(new NodeId(1), TestCluster.incarnation(1)),
                        3,
                        "",
                        TestCluster.listeners(1))
                .command();
        assertThat(register.getRegisterBroker().getFeatureLevel()).isEqualTo(Feature.LEVEL_KNOWN);
        newer.decide(register);
        older.decide(register.toBuilder()
                .setRegisterBroker(register.getRegisterBroker().toBuilder().clearFeatureLevel())
                .build());

        assertThat(newer.image.brokers()).hasSize(1);
        assertThat(ClusterImageCodec.encode(newer.image)).isEqualTo(ClusterImageCodec.encode(older.image));
    }

    private ControllerCommand raise(int level, Map<NodeId, Long> runs) {
        return ControllerCommand.newBuilder()
                .setTimestampMs(cluster.image.lastTimestampMs())
                .setRaiseFeatureLevel(cluster.proposals
                        .raiseFeatureLevel(TestCluster.of(2).image, level, runs)
                        .command()
                        .getRaiseFeatureLevel())
                .build();
    }
}
