package io.gq.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.host.HostedPartitions;
import io.gq.broker.metadata.FollowerReport;
import io.gq.controller.image.Assignment;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ListenerAddress;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.Roster;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.service.FetchService.Locality;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 leads in rack a. Broker 2 follows in rack b, and brokers 3 and 4 in rack c. */
final class ReadRedirectsTest {
    private static final GroupId GROUP = new GroupId(new UUID(1, 1));
    private static final NodeId ONE = new NodeId(1);
    private static final NodeId TWO = new NodeId(2);
    private static final List<PeerId> PEERS =
            IntStream.rangeClosed(1, 4).mapToObj(ReadRedirectsTest::peer).toList();

    private final Set<NodeId> down = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY
            .change(0)
            .broker(broker(1, "a"))
            .broker(broker(2, "b"))
            .broker(broker(3, "c"))
            .broker(broker(4, "c"))
            .build();
    private PartitionImage partition = new PartitionImage(0, GROUP, PEERS);
    private ReadRedirects redirects;

    private static PeerId peer(int node) {
        return new PeerId(new NodeId(node), "0123456789abcdef");
    }

    private static BrokerImage broker(int node, String rack) {
        return new BrokerImage(peer(node), 1, rack, Map.of("kafka", new ListenerAddress("broker" + node, 9092)), true);
    }

    @BeforeEach
    void start() {
        start(true);
    }

    private void start(boolean enabled) {
        redirects = new ReadRedirects(
                "a", enabled, Duration.ofSeconds(1), () -> image, new HostedPartitions(), node -> !down.contains(node));
        PEERS.forEach(peer -> redirects.heard(peer.node(), new FollowerReport(Set.of(GROUP), Set.of())));
    }

    private Optional<Integer> choice(String rack) {
        return redirects.choose(new Locality(rack, "kafka"), image, partition).map(NodeId::value);
    }

    @Test
    void shouldNameOnlyAFollowerInTheConsumersRack() {
        assertThat(choice("b")).contains(2);
        assertThat(choice("B")).isEmpty();
        assertThat(choice("elsewhere")).isEmpty();
    }

    @Test
    void shouldKeepTheConsumersOfTheLeadersRack() {
        image = image.change(0).broker(broker(2, "a")).build();

        assertThat(choice("a")).isEmpty();
    }

    @Test
    void shouldSpreadPartitionsOverTheFollowersOfARack() {
        assertThat(choice("c")).contains(3);

        partition = new PartitionImage(1, GROUP, PEERS);
        assertThat(choice("c")).contains(4);

        down.add(new NodeId(4));
        assertThat(choice("c")).contains(3);
    }

    @Test
    void shouldNotNameABrokerThatReportsNothingAsThePreviousReleaseDoes() {
        redirects.heard(TWO, FollowerReport.NONE);

        assertThat(choice("b")).isEmpty();
    }

    @Test
    void shouldNotNameABrokerThatMetadataOmit() {
        assertThat(redirects.choose(new Locality("b", "external"), image, partition))
                .isEmpty();

        image = image.change(0).broker(broker(2, "b").withAlive(false)).build();
        assertThat(choice("b")).isEmpty();
    }

    @Test
    void shouldNotNameADrainingBroker() {
        image = image.change(0).roster(Roster.EMPTY.withDrain(TWO, false)).build();

        assertThat(choice("b")).isEmpty();
    }

    @Test
    void shouldNotNameAReplicaThatIsBeingAddedOrRemoved() {
        List<NodeId> replicas = List.of(ONE, TWO);
        NodeId added = new NodeId(3);
        var move = new Assignment.Move(replicas, List.of(ONE, added), 0, new Assignment.Step(added, true));
        partition = partition.withAssignment(new Assignment(replicas, 1, move, new TreeMap<>()));

        assertThat(choice("b")).isEmpty();
        assertThat(choice("c")).isEmpty();
    }

    @Test
    void shouldNameNoFollowerIfFollowerReadsAreOff() {
        start(false);

        assertThat(choice("b")).isEmpty();
    }
}
