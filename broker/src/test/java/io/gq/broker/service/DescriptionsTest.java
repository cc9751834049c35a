package io.gq.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.metadata.BrokerVersions;
import io.gq.broker.metadata.LeaderTable;
import io.gq.broker.metadata.PeerTable;
import io.gq.controller.image.BrokerImage;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.ListenerAddress;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.service.Address;
import io.gq.proto.v1.Endpoint;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DescriptionsTest {

    private static final NodeId NODE = new NodeId(2);
    private static final GroupId NEW = new GroupId(new UUID(0, 1));
    private static final BrokerImage REGISTERED = new BrokerImage(
            new PeerId(NODE, "00000000000000aa"),
            1,
            "",
            Map.of("grpc", new ListenerAddress("inside", 9092), "outside", new ListenerAddress("world", 443)),
            true);

    private final PeerTable peers = new PeerTable();
    private final Descriptions descriptions = new Descriptions(
            new LeaderTable(),
            NEW::equals,
            peers,
            node -> true,
            NODE::equals,
            node -> 0,
            new BrokerVersions(new NodeId(9), "9.9", peers, node -> true),
            topic -> {
                throw new AssertionError("no topic is asked for");
            });

    @Test
    void shouldTellABrokerByItsListenerOfTheSameName() {
        assertThat(host("grpc")).isEqualTo("inside");
        assertThat(host("outside")).isEqualTo("world");

        peers.learn(NODE, Map.of("grpc", endpoint("inside-moved"), "outside", endpoint("world-moved")));

        assertThat(host("grpc")).isEqualTo("inside-moved");
        assertThat(host("outside")).isEqualTo("world-moved");
        assertThat(descriptions.address(ClusterImage.EMPTY, NODE, "outside")).isEqualTo(new Address("world-moved", 1));
    }

    @Test
    void shouldTellNoAddressWhenABrokerHasNoListenerOfThatName() {
        assertThat(descriptions.broker(ClusterImage.EMPTY, REGISTERED, "other").address())
                .isNull();
        assertThat(descriptions.address(ClusterImage.EMPTY, NODE, "other")).isNull();
    }

    @Test
    void shouldReportAFullDiskOnlyWhileTheBrokerIsAlive() {
        assertThat(descriptions.broker(ClusterImage.EMPTY, REGISTERED, "grpc").diskFull())
                .isTrue();
        assertThat(descriptions
                        .broker(ClusterImage.EMPTY, REGISTERED.withAlive(false), "grpc")
                        .diskFull())
                .isFalse();
    }

    @Test
    void shouldDescribeOnlyANewPartitionAsStarting() {
        assertThat(descriptions.isStarting(NEW)).isTrue();
        assertThat(descriptions.isStarting(new GroupId(new UUID(0, 2)))).isFalse();
    }

    private String host(String listener) {
        return descriptions
                .broker(ClusterImage.EMPTY, REGISTERED, listener)
                .address()
                .host();
    }

    private static Endpoint endpoint(String host) {
        return Endpoint.newBuilder().setHost(host).setPort(1).build();
    }
}
