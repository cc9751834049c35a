package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class RestTieringTest {

    @Test
    void shouldShowVerifyAndAdoptTheStoreOfATieredTopic(@TempDir Path folder) throws IOException {
        Path store = Files.createDirectory(folder.resolve("store"));
        try (ClusterFixture cluster = ClusterFixture.named("rest-tiering")
                .nodes(1)
                .set("tiering.location", store.toString())
                .set("tiering.deletion_delay", "0s")
                .start()) {
            Api api = new Api(cluster.node(1));
            assertThat(api.send(201, "PUT", "/topics/plain", "{'replicas':1}").has("tier"))
                    .isFalse();
            api.send(
                    201,
                    "PUT",
                    "/topics/cold",
                    "{'partitions':1,'replicas':1,'config':{'tiered':'true','local_retention_bytes':'1','segment_bytes':'64KB'}}");
            for (int i = 0; i < 2; i++) { // the second record closes the segment of the first
                api.post(200, "/topics/cold/produce", "{'items':[{'value':'" + "x".repeat(70_000) + "'}]}");
            }

            api.awaitValue("/partitions?topic=cold", "/items/0/tier/local_start_offset", 1);
            JsonNode topic = api.get("/topics/cold");
            assertThat(topic.at("/tier/remote_bytes").asLong()).isGreaterThan(70_000);
            assertThat(topic.get("bytes").asLong()).isBetween(140_000L, 141_000L);

            Path object;
            try (Stream<Path> files = Files.walk(store)) {
                object = files.filter(file -> file.getFileName().toString().matches("0{19}-.*"))
                        .findFirst()
                        .orElseThrow();
            }
            Files.write(object, new byte[(int) Files.size(object)]);
            api.awaitValue(verification(api, "{'topics':['cold']}"), "/state", "completed");
            String reading = verification(api, "{'topics':['cold'],'read_objects':true}");
            api.awaitValue(reading, "/error/name", "VERIFICATION_FAILED");
            assertThat(api.get(reading).at("/findings/0").asText()).contains(object + " is corrupt");

            JsonNode page = api.get("/topics/cold/records?order=oldest");
            assertThat(page.get("items")).isEmpty();
            assertThat(page.get("unavailable_partitions")).hasSize(1);
            assertThat(page.at("/read_errors/0/error/detail").asText()).contains(object.toString());

            Files.delete(object);
            assertThatEveryReaderFails(api, object);
            assertThatLocalWorkOutlivesTheStore(api, store);
            assertThatAnEmptyStoreCanBeAdopted(api, cluster);
        }
    }

    private static void assertThatEveryReaderFails(Api api, Path object) {
        api.send(201, "PUT", "/queues/replay", "{'topic':'cold','from_beginning':true}");
        Api.eventually(() -> assertThat(List.of(
                        api.post(503, "/groups/readers/poll", "{'member':'m','topics':['cold']}"),
                        api.post(503, "/queues/replay/leases", "{'worker':'w','wait_ms':200}"),
                        api.send(503, "GET", "/topics/cold/partitions/0/records/0", "")))
                .allSatisfy(
                        problem -> assertThat(problem.get("detail").asText()).contains(object.toString())));

        api.post(200, "/topics/plain/produce", "{'items':[{'value':'a'}]}");
        Api.eventually(() -> {
            JsonNode polled = api.post(200, "/groups/both/poll", "{'member':'m','topics':['cold','plain']}");
            assertThat(polled.get("items")).hasSize(1);
            assertThat(polled.at("/read_errors/0/error/name").asText()).isEqualTo("STORAGE_ERROR");
        });
    }

    private static void assertThatLocalWorkOutlivesTheStore(Api api, Path store) throws IOException {
        api.send(201, "PUT", "/queues/jobs", "{'jobs':true,'partitions':1}");
        api.send(
                200,
                "PATCH",
                "/topics/jobs",
                "{'set':{'tiered':'true','local_retention_bytes':'1','segment_bytes':'64KB'}}");
        for (String id : List.of("cancelled", "hurried")) {
            api.post(200, "/queues/jobs/enqueue", "{'items':[{'id':'" + id + "','type':'t','delay_ms':3600000}]}");
        }
        for (int i = 0; i < 2; i++) {
            api.post(200, "/queues/jobs/enqueue", "{'items':[{'type':'t','payload':'" + "x".repeat(70_000) + "'}]}");
            complete(api);
        }
        Api.eventually(() -> assertThat(api.get("/partitions?topic=jobs")
                        .at("/items/0/tier/local_start_offset")
                        .asLong())
                .isGreaterThan(2));
        Files.move(store, store.resolveSibling("lost"));
        Files.createDirectory(store);

        Api.eventually(() -> assertThat(api.post(503, "/queues/replay/leases", "{'worker':'w','wait_ms':200}")
                        .get("detail")
                        .asText())
                .contains("does not find the cluster's marker"));
        assertThat(api.get("/queues/jobs/jobs/cancelled").get("state").asText()).isEqualTo("scheduled");
        assertThat(api.get("/queues/jobs/jobs?state=scheduled").get("items")).hasSize(2);
        api.post(204, "/queues/jobs/jobs/cancelled/cancel", "");
        api.post(204, "/queues/jobs/jobs/hurried/run-now", "");
        complete(api);
        assertThat(api.get("/queues/jobs/jobs?state=cancelled").get("items")).hasSize(1);
        assertThat(api.get("/queues/jobs/jobs/hurried").get("state").asText()).isEqualTo("completed");
    }

    private static void complete(Api api) {
        String lease = api.post(200, "/queues/jobs/leases", "{'worker':'w','wait_ms':10000}")
                .at("/items/0/lease")
                .asText();
        api.post(200, "/queues/jobs/settlements", "{'items':[{'lease':'" + lease + "','complete':{}}]}");
    }

    private static void assertThatAnEmptyStoreCanBeAdopted(Api api, ClusterFixture cluster) {
        Api.eventually(() ->
                assertThat(cluster.node(1).metric("gq_tier_marker_mismatch")).contains(1.0));
        Api.eventually(() -> api.post(200, "/adopt-store", "{'dry_run':true}")); // once the renewals have stopped
        JsonNode plan = api.post(200, "/adopt-store", "{'dry_run':true}");
        assertThat(plan.get("state").asText()).isEqualTo("unmarked");
        api.post(400, "/adopt-store", "{'approved':{'location':'elsewhere','state':'unmarked'}}");
        AdminTool admin = new AdminTool(cluster);
        assertThat(admin.run("adopt-store", "--dry-run").out()).contains("lacks the marker", "nothing was changed");

        assertThat(admin.run("adopt-store", "-o", "json").out()).containsPattern("\"state\": ?\"unmarked\"");

        Api.eventually(() ->
                assertThat(cluster.node(1).metric("gq_tier_marker_mismatch")).contains(0.0));
        assertThat(api.post(200, "/adopt-store", "{'approved':" + plan + "}")
                        .get("state")
                        .asText())
                .isEqualTo("current");
    }

    private static String verification(Api api, String body) {
        return "/operations/" + api.post(202, "/verify", body).get("id").asText();
    }
}
