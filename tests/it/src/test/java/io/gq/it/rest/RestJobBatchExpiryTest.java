package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.ClusterFixture;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a queue removes its batches of jobs. */
@Tag("node")
class RestJobBatchExpiryTest {

    private static final String QUEUE = "/queues/work";

    @Test
    void shouldForgetOnlyBatchesWithoutOpenJobsAfterTheWindow() {
        try (ClusterFixture cluster =
                ClusterFixture.named("job-batch-expiry").nodes(1).start()) {
            Api api = new Api(cluster.node(1));
            api.send(201, "PUT", QUEUE, "{'jobs':true,'partitions':3,'settings':{'lease_ms':600000}}");
            api.send(200, "PATCH", "/topics/work", "{'set':{'deduplication_window_ms':'1000'}}");
            api.post(201, QUEUE + "/jobs", "{'id':'open','type':'open','batch':'long'}");
            for (int i = 0; i < 12; i++) {
                api.post(
                        201,
                        QUEUE + "/jobs",
                        "{'id':'j" + i + "','type':'t','batch':'" + (i < 6 ? "long" : "short") + "'}");
                JsonNode leased = api.post(200, QUEUE + "/leases", "{'worker':'w','wait_ms':30000,'types':['t']}");
                api.post(
                        204,
                        QUEUE + "/leases/" + leased.requiredAt("/items/0/lease").asText() + "/complete",
                        "");
            }
            Api.eventually(() -> {
                cluster.advance(Duration.ofSeconds(5));
                api.send(404, "GET", QUEUE + "/batches/short", "");
            });

            assertThat(api.get(QUEUE + "/batches/long").toString()).contains("\"open\":1,\"completed\":6");
        }
    }
}
