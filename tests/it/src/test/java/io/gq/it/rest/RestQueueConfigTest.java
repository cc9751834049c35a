package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.cli.Tool;
import io.gq.it.cluster.AdminTool;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A queue's config is the same in the CLI, the REST API and definitions. */
@Tag("cluster")
@SharedCluster
class RestQueueConfigTest {

    private static final String QUEUE = "/queues/work";
    private static final String REDELIVERY = "/settings/config/redelivery";

    private Api api;
    private AdminTool admin;

    @BeforeEach
    void createQueue(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        admin = new AdminTool(cluster);
        api.awaitValue("/topics", "/total", 0);
        assertThat(run(
                        "create-queue",
                        "work",
                        "--partitions",
                        "3",
                        "--retry",
                        "5m",
                        "--config",
                        "redelivery=immediate"))
                .contains("; redelivery=immediate");
        api.awaitValue(QUEUE, REDELIVERY, "immediate");
    }

    private String run(String... command) {
        Tool.Run run = admin.run(command);
        assertThat(run.exit()).as(run.err()).isZero();
        return run.out();
    }

    private JsonNode lease() {
        return api.post(200, QUEUE + "/leases", "{'worker':'w','wait_ms':30000}")
                .requiredAt("/items/0");
    }

    @Test
    void shouldRedeliverWithoutTheBackoff() {
        api.post(201, "/topics/work/records", "{'value':'x'}");

        api.post(204, QUEUE + "/leases/" + lease().get("lease").asText() + "/fail", "{'cause':'busy'}");

        assertThat(lease().get("attempt").asInt()).isEqualTo(2);
    }

    @Test
    void shouldKeepTheConfigUntilAChangeNamesIt() {
        api.send(200, "PATCH", QUEUE, "{'max_attempts':7}");
        assertThat(Api.parse(run("alter-queue", "work", "--lease", "1m", "-o", "json"))
                        .at("/config/redelivery")
                        .asText())
                .isEqualTo("immediate");
        assertThat(run("alter-queue", "work", "--config", "redelivery=backoff", "--dry-run"))
                .containsSubsequence("redelivery=immediate} -> {", "redelivery=backoff}");

        api.send(200, "PATCH", QUEUE, "{'config':{'redelivery':'backoff'}}");

        api.awaitValue(QUEUE, REDELIVERY, "backoff");
    }

    @Test
    void shouldRejectAnUnknownSettingOrValue() {
        assertThat(api.send(400, "PATCH", QUEUE, "{'config':{'colour':'red'}}")
                        .get("detail")
                        .asText())
                .contains("'colour' (expected: attempts or dead_letters or redelivery)");
        assertThat(admin.run("create-queue", "other", "--partitions", "1", "--config", "redelivery=now")
                        .err())
                .contains("'now' (expected: backoff or immediate)");
        api.send(404, "GET", "/topics/other", "");
    }

    @Test
    void shouldExportAndApplyTheConfig(@TempDir Path folder) throws IOException {
        String exported = run("export");
        Path with = Files.writeString(folder.resolve("with.yaml"), exported);
        Path without = Files.writeString(folder.resolve("without.yaml"), "queues:\n  - name: work\n");
        assertThat(exported).contains("redelivery: immediate");

        run("apply", "--file", without.toString());
        api.awaitValue(QUEUE, REDELIVERY, "backoff");
        assertThat(api.get("/definitions").at("/queues/0").has("config")).isFalse();
        run("apply", "--file", with.toString());
        api.awaitValue(QUEUE, REDELIVERY, "immediate");

        api.post(200, "/definitions/apply", "{'queues':[{'name':'work'}]}");
        api.awaitValue(QUEUE, REDELIVERY, "backoff");
    }
}
