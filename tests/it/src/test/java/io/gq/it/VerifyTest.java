package io.gq.it;

import static io.gq.it.cluster.Topics.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.cli.Tool;
import io.gq.client.GqClient;
import io.gq.core.CoordinatorTopic;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.FixtureBroker;
import io.gq.it.cluster.Topics;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** {@code gq-admin verify} finds what is rotten, and has it mended. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VerifyTest {

    private static final int RECORDS = 60;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() {
        cluster = ClusterFixture.named("verify")
                .set("append.inline_bytes_max", "0") // what lies in the Raft log too is mended from there
                .set("scrub.bytes_per_second", "0")
                .set("raft.election_timeout_min", "4s") // a damaged leader steps down if it cannot hand over
                .set("raft.election_timeout_max", "8s")
                .start();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void shouldMendTwoRottenReplicasOfThreeWhenAllAreReadAtOnce() {
        Topics topics = new Topics(cluster);
        AdminTool admin = new AdminTool(cluster);
        topics.create("two-rotten", 1, 3);
        List<String> markers = IntStream.range(0, RECORDS)
                .mapToObj(i -> "<" + UUID.randomUUID() + ">")
                .toList();
        markers.forEach(marker -> topics.append("two-rotten", 0, bytes(marker + "y".repeat(1_500))));
        topics.awaitReplicasEqual("two-rotten");
        topics.writeSegments("two-rotten");
        FixtureBroker leader = topics.leader("two-rotten", 0);
        FixtureBroker follower = topics.followers("two-rotten", 0).get(0);
        Rot.in(leader, topics, "two-rotten", markers.get(20));
        Rot.in(follower, topics, "two-rotten", markers.get(30));

        Tool.Run found = admin.run("verify", "two-rotten");
        assertThat(found.exit()).as(found.out() + found.err()).isEqualTo(1);
        assertThat(found.out().lines().filter(line -> line.contains("DAMAGED"))).hasSize(2);

        Rot.awaitMended(leader, topics, "two-rotten", markers.get(20));
        Rot.awaitMended(follower, topics, "two-rotten", markers.get(30));
        Tool.Run after = admin.run("verify", "two-rotten");
        assertThat(after.exit()).as(after.out() + after.err()).isZero();
    }

    @Test
    void shouldSayWhereAReplicaIsDamagedWhenAsked() {
        Topics topics = new Topics(cluster);
        AdminTool admin = new AdminTool(cluster);
        topics.create("asked", 1, 3);
        String marker = "<" + UUID.randomUUID() + ">";
        IntStream.range(0, RECORDS)
                .forEach(i -> topics.append("asked", 0, bytes((i == 20 ? marker : "x") + "y".repeat(500))));
        topics.awaitReplicasEqual("asked");
        topics.writeSegments("asked");
        FixtureBroker victim = topics.followers("asked", 0).get(0);
        Rot.in(victim, topics, "asked", marker);

        Tool.Run found = admin.run("verify", "asked");

        assertThat(found.exit()).as(found.out() + found.err()).isEqualTo(1);
        assertThat(found.out().lines().filter(line -> line.contains("DAMAGED")))
                .singleElement()
                .asString()
                .contains("payload of entry")
                .containsPattern("asked +0 +" + victim.node() + " ");
        Rot.awaitMended(victim, topics, "asked", marker);
        Tool.Run after = admin.run("verify", "asked");
        assertThat(after.exit()).as(after.out() + after.err()).isZero();
    }

    @Test
    @Order(1) // before other tests leave damage
    void shouldVerifyTheCoordinatorTopicUnlessATopicIsNamed() {
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            client.producer().buildTransactional("verified").close();
        }
        new Topics(cluster).awaitReplicasEqual(CoordinatorTopic.NAME);

        Tool.Run all = new AdminTool(cluster).run("verify");

        assertThat(all.exit()).as(all.out() + all.err()).isZero();
        assertThat(all.out()).contains(CoordinatorTopic.NAME);
    }
}
