package io.gq.it;

import static io.gq.it.RouteClient.assertCopies;
import static org.assertj.core.api.Assertions.assertThat;

import io.gq.client.GqClient;
import io.gq.client.admin.NewRoute;
import io.gq.client.admin.RouteRules;
import io.gq.client.consumer.ConsumedRecord;
import io.gq.it.RouteClient.Traffic;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A route whose source and target lose their leaders. */
@Tag("cluster")
@SharedCluster(Profile.PROCESSES)
class RouteFailoverTest {

    /** The route goes with its source. It would prevent the next test from deleting its targets. */
    @AfterEach
    void deleteSource(ClusterFixture cluster) {
        new Topics(cluster).delete("events");
    }

    @Test
    void shouldCopyEachRecordOnceAndInOrderWhileLeadersAreKilled(ClusterFixture cluster) {
        try (GqClient client = cluster.connect()) {
            RouteClient routing = new RouteClient(cluster, client);
            routing.createTopics(2, "events", "even", "all");
            client.admin()
                    .routes()
                    .create(new NewRoute(
                            "split",
                            "events",
                            RouteRules.allMatches()
                                    .when("header:parity = 0", "even")
                                    .when("json:/n >= 0", "all")));
            Traffic traffic = routing.startTraffic("events");
            Topics topics = new Topics(cluster);
            try {
                for (String topic : List.of("events", "all")) {
                    routing.awaitProgress("split");
                    topics.leader(topic, 0).kill();
                    routing.awaitProgress("split");
                    cluster.startAll();
                    client.admin().addPartitions("even", topics.info("even").getPartitionsCount() + 1);
                }
                routing.awaitProgress("split");
            } finally {
                traffic.stop();
            }
            routing.awaitRouted("split");

            List<ConsumedRecord> source = routing.read("events");
            assertThat(source).hasSize(traffic.sent());
            assertCopies(routing.read("all"), source);
            assertCopies(
                    routing.read("even"),
                    source.stream()
                            .filter(record ->
                                    record.header("parity").orElseThrow().equals("0"))
                            .toList());
        }
    }
}
