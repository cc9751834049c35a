package io.gq.features.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class RestTieringTest {

    @Test
    void shouldShowAndVerifyATieredTopic(@TempDir Path store) throws IOException {
        try (ClusterFixture cluster = ClusterFixture.named("rest-tiering")
                .nodes(1)
                .set("tiering.location", store.toString())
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
        }
    }

    private static String verification(Api api, String body) {
        return "/operations/" + api.post(202, "/verify", body).get("id").asText();
    }
}
