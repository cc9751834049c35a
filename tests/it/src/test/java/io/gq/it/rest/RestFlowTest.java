package io.gq.it.rest;

import static io.gq.it.rest.Api.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.core.activity.FlowSample;
import io.gq.it.cluster.ClusterFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The samples that brokers take of each reader's backlog. */
@Tag("cluster")
class RestFlowTest {

    private static double fetchedBytes(ClusterFixture cluster) {
        return cluster.node(1).metric("gq_fetch_bytes_total").orElseThrow();
    }

    private static double sum(Api api, String path, String field) {
        return api.get(path).findValues(field).stream()
                .mapToDouble(JsonNode::asDouble)
                .sum();
    }

    @Test
    void shouldCountWhatGroupsAndWorkersReadAndHowTheirJobsEnd() {
        try (ClusterFixture cluster = ClusterFixture.named("rest-work").nodes(1).start()) {
            Api api = new Api(cluster.node(1));
            api.send(201, "PUT", "/queues/work", "{'partitions':1,'jobs':true,'settings':{'lease_ms':3600000}}");
            String job = "{'payload':'" + "x".repeat(10_000) + "'}";
            api.post(200, "/queues/work/enqueue", "{'items':[" + job + "," + job + "," + job + "]}");
            cluster.advance(FlowSample.INTERVAL.multipliedBy(3));
            eventually(() ->
                    assertThat(api.get("/queues/work/flow").get("samples")).isNotEmpty());

            api.post(200, "/groups/readers/poll", "{'member':'m','topics':['work'],'max':1,'wait_ms':30000}");
            assertThat(fetchedBytes(cluster)).isBetween(10_000.0, 11_000.0);
            for (String settlement : List.of("complete", "fail")) {
                String lease = api.post(200, "/queues/work/leases", "{'worker':'w','wait_ms':30000}")
                        .requiredAt("/items/0/lease")
                        .asText();
                cluster.advance(Duration.ofSeconds(2));
                api.post(
                        204,
                        "/queues/work/leases/" + lease + "/" + settlement,
                        settlement.equals("fail") ? "{'cause':'c','retry':false}" : "{}");
            }
            assertThat(fetchedBytes(cluster)).isBetween(30_000.0, 33_000.0);

            eventually(() -> {
                cluster.advance(FlowSample.INTERVAL);
                assertThat(sum(api, "/queues/work/flow", "dead_per_s"))
                        .isPositive()
                        .isLessThan(sum(api, "/queues/work/flow", "out_per_s"));
            });
            assertThat(sum(api, "/queues/work/flow", "wait_ms")).isGreaterThanOrEqualTo(20_000);
            assertThat(sum(api, "/queues/work/flow", "duration_ms")).isGreaterThanOrEqualTo(2_000);
        }
    }

    @Test
    void shouldReportTheBacklogOfEachReaderOverTime() {
        try (ClusterFixture cluster = ClusterFixture.named("rest-flow").start()) {
            Api api = new Api(cluster.node(3));
            api.send(201, "PUT", "/queues/flowing", "{'partitions':3}");
            IntStream.range(0, 3)
                    .forEach(partition -> api.post(
                            200,
                            "/topics/flowing/produce",
                            "{'items':[{'partition':" + partition + "},{'partition':" + partition + "}]}"));
            String cursor = api.post(
                            200,
                            "/groups/flow-readers/poll",
                            "{'member':'m','topics':['flowing'],'max':1,'wait_ms':30000}")
                    .get("cursor")
                    .asText();
            api.post(200, "/groups/flow-readers/leave", "{'member':'m','cursor':'" + cursor + "'}");

            cluster.advance(FlowSample.INTERVAL.multipliedBy(3));

            Map.of("/topics/flowing", 6, "/queues/flowing", 6, "/groups/flow-readers", 1)
                    .forEach((subject, backlog) -> eventually(
                            () -> assertThat(api.get(subject + "/flow").findValuesAsText("backlog"))
                                    .as(subject)
                                    .endsWith(backlog.toString())));
            assertThat(api.get("/topics/flowing/readers").findValuesAsText("name"))
                    .containsExactly("flow-readers", "flowing");
        }
    }
}
