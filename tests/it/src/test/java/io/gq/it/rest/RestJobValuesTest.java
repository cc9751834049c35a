package io.gq.it.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The formats of payloads and results, conflicts between types, and the options of single jobs. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestJobValuesTest {

    private static Api queue(ClusterFixture cluster, String name) {
        Api api = new Api(cluster.node(1));
        api.send(201, "PUT", "/queues/" + name, "{'jobs':true,'partitions':6}");
        return api;
    }

    /** Java's HTTP client always sends a User-Agent. Returns the status line. */
    private static String postWithHeaders(Api api, String path, String headers, String json) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), api.port())) {
            String body = json.replace('\'', '"');
            socket.getOutputStream()
                    .write(("POST /api/v1" + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n" + headers
                                    + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                    + body)
                            .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .lines()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static String lease(Api api, String queue) {
        return api.post(200, "/queues/" + queue + "/leases", "{'worker':'w','wait_ms':30000}")
                .requiredAt("/items/0/lease")
                .asText();
    }

    @Test
    void shouldRecordWhatAPayloadIs(ClusterFixture cluster) {
        Api api = queue(cluster, "formats");
        api.post(
                200,
                "/queues/formats/enqueue",
                "{'items':[{'id':'text','payload':'10115'},{'id':'number','payload':10115},{'id':'object','payload':{}},"
                        + "{'id':'bytes','payload_base64':'MTAxMTU='},{'id':'blank','payload':''},{'id':'none'}]}");

        assertThat(List.of("text", "number", "object", "bytes", "blank", "none"))
                .map(id -> api.get("/queues/formats/jobs/" + id)
                        .path("payload_format")
                        .asText())
                .containsExactly("text", "json", "json", "bytes", "text", "");
    }

    @Test
    void shouldNotTakeTheJsonOfALibraryForText(ClusterFixture cluster) throws IOException {
        Api api = queue(cluster, "libraries");
        String aiohttp = "User-Agent: Python/3.11 aiohttp/3.13.2\r\n";
        List<String> formats = new ArrayList<>();
        for (String headers : List.of(
                "",
                aiohttp,
                "User-Agent: gq-node/0.5.0\r\n",
                "Gq-Job-Format: json\r\n",
                aiohttp + "Gq-Job-Format: text\r\n",
                "User-Agent: curl/8\r\n")) {
            String id = "j" + formats.size();
            assertThat(postWithHeaders(api, "/queues/libraries/jobs", headers, "{'id':'" + id + "','payload':'42'}"))
                    .contains("201");
            String complete = "/queues/libraries/leases/" + lease(api, "libraries") + "/complete";
            assertThat(postWithHeaders(api, complete, headers, "{'result':'42'}"))
                    .contains("204");
            JsonNode job = api.get("/queues/libraries/jobs/" + id);
            assertThat(job.get("result").asText()).isEqualTo("42");
            formats.add(job.path("payload_format").asText() + "/"
                    + job.path("result_format").asText());
        }

        assertThat(formats).containsExactly("/", "/", "/", "json/", "text/text", "text/text");
        assertThat(postWithHeaders(api, "/queues/libraries/jobs", "Gq-Job-Format: xml\r\n", "{}"))
                .contains("400");
    }

    @Test
    void shouldMarkTheOutputOfACommandAsRequested(ClusterFixture cluster) {
        Api api = queue(cluster, "output");
        List<String> formats = new ArrayList<>();
        for (String run : List.of("42", "[]", "42 --result-format json", "[] --result-format text")) {
            String[] words = run.split(" ", 2);
            String id = "j" + formats.size();
            api.post(201, "/queues/output/jobs", "{'id':'" + id + "','payload':" + words[0] + "}");
            String command = "jobs run --queue output --max 1 --exec cat " + (words.length > 1 ? words[1] : "");
            assertThat(new AdminTool(cluster).gq(command.strip().split(" ")).exit())
                    .isZero();
            formats.add(
                    api.get("/queues/output/jobs/" + id).path("result_format").asText());
        }

        assertThat(formats).containsExactly("text", "", "", "text");
    }

    @Test
    void shouldShowWhyAResultWasDropped(ClusterFixture cluster) {
        queue(cluster, "dropped");
        for (int node = 1; node <= 3; node++) {
            Api api = new Api(cluster.node(node));
            Api.eventually(() -> api.get("/queues/dropped"));
            api.post(201, "/queues/dropped/jobs", "{'id':'j" + node + "','key':'same'}");
            String lease = lease(api, "dropped");
            api.post(400, "/queues/dropped/leases/" + lease + "/complete", "{'result':1,'result_dropped':'x'}");
            api.post(
                    200,
                    "/queues/dropped/settlements",
                    "{'items':[{'lease':'" + lease + "','complete':{'result_dropped':'it contains a date'}}]}");

            JsonNode job = api.get("/queues/dropped/jobs/j" + node);
            assertThat(job.get("result_dropped").asBoolean()).isTrue();
            assertThat(job.get("result_dropped_reason").asText()).isEqualTo("it contains a date");
            assertThat(job.has("result")).isFalse();
            assertThat(job.toString()).doesNotContain("64 KB");
        }
        for (String command : List.of("status", "wait")) {
            var run = new AdminTool(cluster).gq("jobs", command, "--queue", "dropped", "j1");
            assertThat(run.out() + run.err()).contains("it contains a date").doesNotContain("64 KB");
        }
    }

    @Test
    void shouldNameTheTypeOfAKnownJobIfItDiffers(ClusterFixture cluster, @TempDir Path folder) throws IOException {
        queue(cluster, "types").post(201, "/queues/types/jobs", "{'id':'order-1','type':'charge'}");

        for (int node = 1; node <= 3; node++) {
            Api api = new Api(cluster.node(node));
            Api.eventually(() -> api.get("/queues/types"));
            assertThat(api.post(200, "/queues/types/jobs", "{'id':'order-1','type':'charge'}")
                            .has("known_type"))
                    .isFalse();
            JsonNode items = api.post(
                            200,
                            "/queues/types/enqueue",
                            ("{'items':[{'id':'order-1','type':'ship'},{'id':'order-1','key':'N','type':'ship'},"
                                            + "{'id':'N'},{'id':'N','type':'ship'},{'id':'order-1','type':'charge'}]}")
                                    .replace("N", "n" + node))
                    .get("items");
            assertThat(items)
                    .map(item -> item.get("created") + " " + item.get("known_type"))
                    .containsExactly("false \"charge\"", "true null", "true null", "false \"\"", "false null");
        }
        Path file =
                Files.writeString(folder.resolve("jobs.json"), "{\"id\":\"order-1\",\"type\":\"ship\"} {\"id\":\"2\"}");
        var run = new AdminTool(cluster).gq("jobs", "enqueue", "--queue", "types", "--file", file.toString());
        assertThat(run.exit()).isZero();
        assertThat(run.err()).contains("warning: Job 'order-1' of type 'ship' was not enqueued", "1 new, 1 known");
    }

    @Test
    void shouldApplyTheBackoffAndTheExpiryOfAJob(ClusterFixture cluster) {
        Api api = queue(cluster, "options");
        String options = "'tags':['gpu'],'headers':{'a':'b'},'timeout_ms':500,'max_attempts':3,"
                + "'backoff_ms':[3600000,1],'ttl_ms':86400000";
        api.post(201, "/queues/options/jobs", "{'id':'slow'," + options + "}");
        String lease = api.post(200, "/queues/options/leases", "{'worker':'w','wait_ms':30000,'tags':['gpu']}")
                .requiredAt("/items/0/lease")
                .asText();
        api.post(204, "/queues/options/leases/" + lease + "/fail", "{'cause':'busy'}");

        JsonNode job = api.get("/queues/options/jobs/slow");
        assertThat(job.get("retry_at_ms").asLong()
                        - job.at("/history/0/ended_ms").asLong())
                .isBetween(3_000_000L, 4_000_000L);
        assertThat(job.properties())
                .containsAll(Api.parse(("{" + options + "}").replace('\'', '"')).properties());

        api.post(201, "/queues/options/jobs", "{'id':'late','ttl_ms':1}");
        api.awaitValue("/queues/options/jobs/late", "/state", "dead");
    }
}
