package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.RawClient;
import io.gq.it.cluster.Topics;
import io.gq.proto.v1.ReadLevel;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rot of records that nobody reads is found in a running cluster, and mended. */
@Tag("cluster")
class ScrubTest {

    private static final int RECORDS = 60;

    @Test
    void shouldFindAndMendAFlippedByteThatNobodyReads() {
        try (ClusterFixture cluster = ClusterFixture.named("scrub")
                .set("scrub.bytes_per_second", "64MB")
                .set("scrub.interval", "1s")
                .start()) {
            Topics topics = new Topics(cluster);
            AdminTool admin = new AdminTool(cluster);
            topics.create("rotten", 1, 3);
            List<String> markers = IntStream.range(0, RECORDS)
                    .mapToObj(i -> "<" + UUID.randomUUID() + ">")
                    .toList();
            markers.forEach(marker -> topics.append("rotten", 0, bytes(marker + "y".repeat(500))));
            topics.awaitReplicasEqual("rotten");
            Tool.Run before = admin.run("verify", "rotten", "0", "-o", "json");
            assertThat(before.exit()).as(before.out() + before.err()).isZero();
            assertThat(before.out()).contains("\"clean\":true").contains("\"verified_to_offset\":" + RECORDS);

            FixtureBroker follower = topics.followers("rotten", 0).get(0);
            Rot.in(follower, topics, "rotten", markers.get(20));
            Rot.awaitMended(follower, topics, "rotten", markers.get(20));

            FixtureBroker leader = topics.leader("rotten", 0);
            Rot.in(leader, topics, "rotten", markers.get(30));
            Rot.awaitMended(leader, topics, "rotten", markers.get(30));

            Tool.Run after = admin.run("verify", "-o", "json");
            assertThat(after.exit()).as(after.out() + after.err()).isZero();
            for (FixtureBroker broker : cluster.brokers()) {
                try (RawClient client = new RawClient(broker.address())) {
                    assertThat(client.dump("rotten", 0, ReadLevel.READ_LEVEL_COMMITTED)
                                    .rows())
                            .hasSize(RECORDS);
                }
            }
        }
    }
}
