package io.gq.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.gq.broker.metadata.LeaderTable;
import io.gq.controller.image.ClusterImage;
import io.gq.controller.image.PartitionImage;
import io.gq.controller.image.TopicImage;
import io.gq.core.GroupId;
import io.gq.core.NodeId;
import io.gq.core.PeerId;
import io.gq.core.TopicId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class BrokerSharesTest {
    private static final NodeId NODE = new NodeId(1);

    private final LeaderTable leaders = new LeaderTable();
    private final BrokerShares shares = new BrokerShares(leaders);
    private final ClusterImage image =
            ClusterImage.EMPTY.change(0).topic(topic(1)).build();

    private static TopicImage topic(int id) {
        PartitionImage partition = new PartitionImage(0, group(id), List.of(new PeerId(NODE, "00000000000000a1")));
        return new TopicImage(new TopicId(new UUID(0, id)), "topic-" + id, 0, Map.of(), List.of(partition));
    }

    private static GroupId group(int id) {
        return new GroupId(new UUID(id, 0));
    }

    @Test
    void shouldNotCountAgainWhileNothingChanges() {
        leaders.claims(NODE, Map.of(group(1), 1L));
        BrokerShares.Counts counts = shares.in(image);

        leaders.claims(NODE, Map.of(group(1), 1L));

        assertThat(shares.in(image)).isSameAs(counts);
    }

    @Test
    void shouldFollowTheLeadersAndTheImage() {
        assertThat(shares.in(image).leaders(NODE)).isZero();

        leaders.claims(NODE, Map.of(group(1), 1L, group(2), 1L));
        assertThat(shares.in(image).leaders(NODE)).isOne();
        assertThat(shares.in(image).replicas(NODE)).isOne();

        ClusterImage next = image.change(1).topic(topic(2)).build();
        assertThat(shares.in(next).leaders(NODE)).isEqualTo(2);
        assertThat(shares.in(next).replicas(NODE)).isEqualTo(2);

        leaders.silent(NODE);
        assertThat(shares.in(next).leaders(NODE)).isZero();
    }
}
