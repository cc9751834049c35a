package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code gq jobs enqueue} and the REST API read the same jobs. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class JobFormatTest {

    @TempDir
    Path folder;

    private static Set<String> names(JsonNode object) {
        Set<String> names = new HashSet<>();
        object.fieldNames().forEachRemaining(names::add);
        return names;
    }

    private static Set<String> restFields() throws IOException {
        try (InputStream in = JobFormatTest.class.getResourceAsStream("/io/gq/console/openapi.yaml")) {
            return names(new YAMLMapper().readTree(in).requiredAt("/components/schemas/NewJob/properties"));
        }
    }

    private Tool.Run enqueue(ClusterFixture cluster, String queue, String jobs) throws IOException {
        Path file = Files.writeString(folder.resolve("jobs.json"), jobs.replace('\'', '"'));
        return new AdminTool(cluster).gq("jobs", "enqueue", "--queue", queue, "--file", file.toString());
    }

    private static int post(Api api, String queue, String job) {
        return api.start("POST", "/queues/" + queue + "/jobs", job).join().statusCode();
    }

    /** Returns what the topic stores, without offsets and times. */
    private static List<String> stored(Api api, String topic) {
        List<String> records = new ArrayList<>();
        api.get("/topics/" + topic + "/records?order=oldest&limit=100")
                .get("items")
                .forEach(record ->
                        records.add(record.get("key") + " " + record.get("value") + " " + record.get("headers")));
        return records;
    }

    @Test
    void shouldAcceptTheFieldsOfTheRestApi(ClusterFixture cluster) throws IOException {
        String expected =
                enqueue(cluster, "fields", "{'other':1}").err().replaceAll("(?s).*\\(expected: (.*?)\\).*", "$1");

        assertThat(expected.split(", ", -1)).containsExactlyInAnyOrderElementsOf(restFields());
    }

    @Test
    void shouldStoreTheSameRecords(ClusterFixture cluster) throws IOException {
        Api api = new Api(cluster.node(1));
        List<String> jobs = List.of(
                "{'id':'all','type':'mail','key':'ada','payload':{'n': 1.10, 'big':1e400},'priority':9,'timeout_ms':500,"
                        + "'max_attempts':3,'tags':['gpu','eu'],'headers':{'traceparent':'00-ab','é':'','n':1},"
                        + "'batch':'b/1','replace':true,'backoff_ms':[0,5000],'ttl_ms':3600000}",
                "{'id':'digits','payload':'10115'}",
                "{'id':'braces','payload':'{}'}",
                "{'id':'blank','payload':''}",
                "{'id':'text','payload':'é\\n😀','max_retry':2,'replace':false}",
                "{'id':'bytes','payload':null,'payload_base64':'/wA='}",
                "{'id':'empty','payload':null,'key':null,'headers':null,'batch':null}",
                "{'id':17,'key':1.50,'type':true,'payload':-0.0}",
                "{'id':'blank-key','key':''}",
                "{'id':'debounced','key':'k','debounce_ms':5,'debounce_max_ms':9}",
                "{'id':'past','run_at_ms':1700000000000}",
                "{'id':'soon','delay_ms':1}");
        assertThat(jobs.stream()
                        .flatMap(job -> names(Api.parse(job.replace('\'', '"'))).stream())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(restFields());
        api.send(201, "PUT", "/queues/by-cli", "{'jobs':true,'partitions':1}");
        api.send(201, "PUT", "/queues/by-rest", "{'jobs':true,'partitions':1}");

        for (String job : jobs) {
            assertThat(enqueue(cluster, "by-cli", job).err()).as(job).contains("1 new");
            assertThat(post(api, "by-rest", job)).as(job).isEqualTo(201);
        }
        Api.eventually(() -> assertThat(stored(api, "by-cli"))
                .hasSameSizeAs(jobs)
                .containsExactlyInAnyOrderElementsOf(stored(api, "by-rest")));

        long runAtMs = System.currentTimeMillis() + 3_600_000;
        String later = "{'id':'later','run_at_ms':" + runAtMs + "}";
        assertThat(enqueue(cluster, "by-cli", later).exit()).isZero();
        assertThat(post(api, "by-rest", later)).isEqualTo(201);
        api.awaitValue("/queues/by-cli/jobs/later", "/due_ms", runAtMs);
        api.awaitValue("/queues/by-rest/jobs/later", "/due_ms", runAtMs);
    }

    @Test
    void shouldRejectTheSameJobs(ClusterFixture cluster) throws IOException {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/queues/invalid", "{'jobs':true,'partitions':1}");
        for (String job : List.of(
                "{'id':''}",
                "{'id':[]}",
                "{'max_attempts':0}",
                "{'max_attempts':2,'max_retry':1}",
                "{'payload':'','payload_base64':''}",
                "{'payload_base64':'-_'}",
                "{'priority':'1'}",
                "{'run_at_ms':1700000000}",
                "{'run_at_ms':99999999999999}",
                "{'run_at_ms':1700000000000,'delay_ms':1}",
                "{'headers':{'gq-priority':'1'}}",
                "{'headers':{'a':null}}",
                "{'tags':[null]}",
                "{'batch':''}",
                "{'batch':'" + "x".repeat(2_300) + "'}",
                "{'backoff_ms':1}",
                "{'backoff_ms':[-1]}",
                "{'backoff_ms':[null]}",
                "{'backoff_ms':[" + "1,".repeat(20) + "1]}",
                "{'ttl_ms':-1}",
                "{'replace':'true'}")) {
            assertThat(enqueue(cluster, "invalid", job).exit()).as(job).isEqualTo(2);
            assertThat(post(api, "invalid", job)).as(job).isEqualTo(400);
        }
        assertThat(stored(api, "invalid")).isEmpty();
    }
}
