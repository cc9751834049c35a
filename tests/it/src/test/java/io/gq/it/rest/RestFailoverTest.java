package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gq.client.GqClient;
import io.gq.client.admin.Admin;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.Profile;
import io.gq.it.cluster.SharedCluster;
import io.gq.it.cluster.Topics;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** The REST API while brokers are paused or killed. */
@Tag("cluster")
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SharedCluster(Profile.SHIPPED)
class RestFailoverTest {

    private static final String RECORDS = "/topics/logs/records";

    private Api api;

    @BeforeEach
    void connect(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        api.awaitValue("/topics", "/total", 0);
    }

    @Test
    void shouldReleaseALeaseThatCommitsAfterItsLeaderHasSteppedDown(ClusterFixture cluster) {
        api.send(201, "PUT", "/queues/logs", "{'partitions':1,'settings':{'lease_ms':600000}}");
        api.send(200, "PUT", "/topics/logs/partitions/0/replicas", "{'replicas':[3,2]}");
        api.awaitValue("/moves", "/total", 0);
        Api.eventually(() -> api.post(204, "/topics/logs/partitions/0/leader", "{'broker':3}"));
        api.awaitValue("/partitions?topic=logs", "/items/0/leader", 3);
        api.post(201, RECORDS, "{'value':'kept'}");

        cluster.node(2).pause();
        var poll = api.start("POST", "/queues/logs/leases", "{'worker':'w','wait_ms':50000}");
        try {
            api.awaitValue("/partitions?topic=logs&state=leaderless", "/total", 1);
        } finally {
            cluster.node(2).resume();
        }

        assertThat(Api.parse(poll.join().body()).findValuesAsText("attempt")).containsExactly("1");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldFollowAFailoverAndExplainALostQuorum(ClusterFixture cluster) {
        new Topics(cluster).create("unverified", 1, 3);
        api.send(201, "PUT", "/queues/logs", "{'partitions':3,'settings':{'lease_ms':600000}}");
        var orphan =
                new Api(cluster.node(3)).start("POST", "/queues/logs/leases", "{'worker':'orphan','wait_ms':60000}");
        var polls = IntStream.range(0, 3)
                .mapToObj(i -> api.start("POST", "/queues/logs/leases", "{'worker':'w" + i + "','wait_ms':60000}"))
                .toList();
        Api.eventually(() -> assertThat(api.all("/queues/logs/workers?limit=9", "/waiting"))
                .hasSize(4)
                .containsOnly("true"));

        try (Stream<String> lines = api.events("", "")) {
            cluster.node(3).kill();
            assertThat(lines.anyMatch(line -> line.contains("Broker 3 is unreachable")))
                    .isTrue();
        }
        assertThat(orphan).failsWithin(Api.PATIENCE);
        IntStream.range(0, 3)
                .forEach(partition ->
                        Api.eventually(() -> api.post(201, RECORDS, "{'value':'kept','partition':" + partition + "}")));
        assertThat(polls).allSatisfy(poll -> assertThat(poll.join().body()).contains("kept"));
        assertThatVerificationFailsWithoutBroker3();

        // A follower learns of a commit after the client does, and cannot learn of it without a quorum.
        Api.eventually(() -> assertThat(api.get("/partitions?topic=logs").findValuesAsText("lag"))
                .hasSize(6)
                .containsOnly("0"));

        cluster.node(2).kill();
        api.awaitValue("/partitions?topic=logs&state=leaderless", "/total", 3);
        Api.eventually(() ->
                assertThat(api.get("/cluster").get("health").toString()).contains("unavailable", "Start brokers 2, 3"));
        assertThat(api.all("/partitions?topic=logs", "/diagnosis"))
                .allMatch(text -> text.contains("nodes [2, 3] are unreachable"));
        assertThat(api.all(RECORDS + "?limit=9", "/value/data")).contains("kept");
        assertThat(api.get("/brokers/2").at("/error/name").asText()).isEqualTo("BROKER_UNAVAILABLE");
        assertThat(api.get("/rates").get("unavailable_brokers")).hasSize(2);
        assertThat(api.send(503, "GET", "/topics", "").get("name").asText()).isEqualTo("NOT_READY");
        assertThat(api.all("/topics?last_known=true", "/name")).contains("logs");
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            assertThat(client.admin().within(Api.PATIENCE).findTopic("logs")).isPresent();
            Admin impatient = client.admin().within(Duration.ofSeconds(2));
            Api.eventually(() -> assertThatThrownBy(() -> impatient.findTopic("unseen"))
                    .hasMessageContaining("has not confirmed its metadata"));
        }
        assertThat(api.get("/queues/logs/dead-letters").get("unavailable_partitions"))
                .hasSize(3);
        assertThat(api.post(503, RECORDS, "").get("name").asText()).isEqualTo("NO_QUORUM");
        assertThat(api.post(503, "/queues/logs/leases", "{'worker':'w'}")
                        .get("name")
                        .asText())
                .isEqualTo("NO_QUORUM");
    }

    private void assertThatVerificationFailsWithoutBroker3() {
        String operation = "/operations/"
                + api.post(202, "/verify", "{'topics':['unverified']}")
                        .get("id")
                        .asText();

        api.awaitValue(operation, "/error/name", "VERIFICATION_FAILED");
        assertThat(api.get(operation).at("/findings/0").asText()).contains("unverified-0", "broker 3");
        api.awaitValue("/doctor", "/status", "error");
        api.awaitValue("/audit", "/unavailable_brokers/0", 3);
    }
}
