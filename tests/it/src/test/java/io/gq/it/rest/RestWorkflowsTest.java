package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Steps, signals, children and debouncing over REST, through a broker that leads only some of the partitions. */
@Tag("cluster")
@SharedCluster
class RestWorkflowsTest {

    private static final String QUEUE = "/queues/work";

    private Api api;

    @BeforeEach
    void createQueue(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        api.awaitValue("/topics", "/total", 0);
        api.send(201, "PUT", QUEUE, "{'jobs':true,'partitions':3,'settings':{'lease_ms':600000}}");
    }

    private JsonNode lease(String type) {
        return api.post(200, QUEUE + "/leases", "{'worker':'w','wait_ms':30000,'types':['" + type + "']}")
                .requiredAt("/items/0");
    }

    private JsonNode start(String id) {
        api.post(201, QUEUE + "/jobs", "{'id':'" + id + "','type':'flow','payload':'input'}");
        return lease("flow");
    }

    private JsonNode save(JsonNode item, String fields) {
        return api.post(
                        200,
                        QUEUE + "/steps",
                        "{'items':[{'lease':'" + item.get("lease").asText() + "'," + fields + "}]}")
                .requiredAt("/items/0");
    }

    private void settle(JsonNode item, String action, String body) {
        api.post(204, QUEUE + "/leases/" + item.get("lease").asText() + "/" + action, body);
    }

    private void retryOnceDead(JsonNode item) {
        settle(item, "fail", "{'cause':'broken','retry':false}");
        String job = QUEUE + "/jobs/" + item.get("job_id").asText();
        Api.eventually(() -> assertThat(api.get(job).has("dead_letter")).isTrue());
        api.post(204, job + "/retry", "");
    }

    @Test
    void shouldCountTheRaftEntriesOfSteps(ClusterFixture cluster) {
        JsonNode item = start("a");
        double before = cluster.metricSum("gq_partition_proposed_entries_total");

        IntStream.range(0, 20).forEach(step -> save(item, "'name':'" + step + "'"));

        assertThat(cluster.metricSum("gq_partition_proposed_entries_total")).isGreaterThanOrEqualTo(before + 20);
    }

    @Test
    void shouldResumeAJobWithItsStepsAndTheSignal() {
        for (String id : List.of("a", "b", "c", "d", "e")) {
            String job = QUEUE + "/jobs/" + id;
            JsonNode item = start(id);
            assertThat(item.get("steps")).hasToString("[]");
            save(item, "'name':'charge','value':12345678901234567890,'duration_ms':5");
            assertThat(save(item, "'name':'charge','value':'other'")
                            .at("/step/value")
                            .asText())
                    .isEqualTo("12345678901234567890");
            save(item, "'kind':'signal','name':'approval','timeout_ms':600000");
            settle(item, "release", "");

            assertThat(api.get(job).at("/waiting_for/name").asText()).isEqualTo("approval");
            assertThat(api.post(409, job + "/run-now", "").get("detail").asText())
                    .endsWith("waits for signal 'approval'.");
            api.post(204, job + "/signal", "{'name':'approval','value':'007'}");
            api.post(204, job + "/signal", "{'name':'approval','value':'007'}");
            api.post(409, job + "/signal", "{'name':'approval'}");

            JsonNode resumed = lease("flow");
            assertThat(resumed.get("attempt").asInt()).isEqualTo(1);
            assertThat(resumed.get("steps").findValuesAsText("value")).containsExactly("12345678901234567890", "007");
            assertThat(resumed.at("/steps/1/value_format").asText()).isEqualTo("text");
            assertThat(save(item, "'name':'late'").at("/error/name").asText()).isEqualTo("LEASE_LOST");
            settle(resumed, "complete", "");
        }
    }

    @Test
    void shouldTakeOnlyAnAbsentValueOfASignalForTrue() {
        api.post(201, QUEUE + "/jobs", "{'id':'a'}");
        api.post(204, QUEUE + "/jobs/a/signal", "{'name':'absent'}");
        api.post(204, QUEUE + "/jobs/a/signal", "{'name':'null','value':null}");

        assertThat(api.get(QUEUE + "/jobs/a").get("steps").findValuesAsText("value"))
                .containsExactly("true", "null");
    }

    @Test
    void shouldResumeAParentOnceItsChildrenInAllPartitionsHaveEnded() {
        JsonNode parent = start("parent");
        String batch = save(parent, "'kind':'children','name':'parts'")
                .at("/step/batch")
                .asText();
        api.post(
                200,
                QUEUE + "/enqueue",
                IntStream.range(0, 9)
                        .mapToObj(i -> "{'id':'c" + i + "','type':'child','batch':'" + batch + "'"
                                + (i == 0 ? ",'delay_ms':600000}" : "}"))
                        .collect(Collectors.joining(",", "{'items':[", "]}")));
        save(parent, "'kind':'children','name':'parts','enqueued':true");
        settle(parent, "release", "");
        settle(lease("child"), "fail", "{'cause':'broken','retry':false}");
        IntStream.range(0, 7).forEach(i -> settle(lease("child"), "complete", ""));
        api.awaitValue(QUEUE + "/batches/" + batch, "/open", 1);
        assertThat(api.get(QUEUE + "/jobs/parent").at("/waiting_for/batch").asText())
                .isEqualTo(batch);

        api.post(204, QUEUE + "/jobs/c0/cancel", "");

        assertThat(lease("flow").at("/steps/0/batch_result").toString())
                .endsWith("\"completed\":7,\"dead\":1,\"cancelled\":1}");
    }

    @Test
    void shouldNotLetARetriedJobSupersedeANewerOne() {
        api.post(201, QUEUE + "/jobs", "{'id':'old','key':'k','type':'flow','debounce_ms':0}");
        JsonNode old = lease("flow");
        api.post(201, QUEUE + "/jobs", "{'id':'skipped','key':'k','type':'flow','debounce_ms':600000}");
        api.post(201, QUEUE + "/jobs", "{'id':'new','key':'k','type':'flow','debounce_ms':600000}");

        retryOnceDead(old);

        assertThat(lease("flow").get("job_id").asText()).isEqualTo("old");
        assertThat(api.get(QUEUE + "/jobs/skipped").get("superseded_by").asText())
                .isEqualTo("new");
        api.post(204, QUEUE + "/jobs/new/run-now", "");
        assertThat(lease("flow").get("job_id").asText()).isEqualTo("new");
    }

    @Test
    void shouldRejectInvalidStepsSignalsAndDebouncing() {
        JsonNode item = start("a");
        String lease = "{'items':[{'lease':'" + item.get("lease").asText() + "',";
        String large = "'value':'" + "v".repeat(65_537) + "'";

        assertThat(save(item, "'name':'s'," + large).at("/error/name").asText()).isEqualTo("STEP_LIMIT_EXCEEDED");
        assertThat(save(item, "'name':''").at("/error/detail").asText()).contains("1 to 255 printable characters");
        assertThat(save(item, "'kind':'children','name':'s','value':1")
                        .at("/error/name")
                        .asText())
                .isEqualTo("INVALID_REQUEST");
        api.post(400, QUEUE + "/steps", lease + "'kind':'sleep','name':'s'}]}");
        api.post(400, QUEUE + "/steps", lease + "'kind':'sleep','name':'s','timeout_ms':99999999999}]}");
        api.post(400, QUEUE + "/jobs/a/signal", "{'name':'s'," + large + "}");
        api.post(404, QUEUE + "/jobs/b/signal", "{'name':'s'}");
        api.post(400, QUEUE + "/jobs", "{'debounce_ms':1}");
        api.post(400, QUEUE + "/jobs", "{'key':'k','debounce_max_ms':1}");
        api.post(400, QUEUE + "/jobs", "{'key':'k','debounce_ms':2,'debounce_max_ms':1}");
        api.post(400, QUEUE + "/jobs", "{'key':'k','debounce_ms':1,'delay_ms':1}");
        api.send(400, "PUT", "/topics/work/schedules/s", "{'every_ms':5000,'job':{'key':'k','debounce_ms':1}}");
        assertThat(api.get(QUEUE + "/jobs/a").has("steps")).isFalse();
    }

    @Test
    void shouldResumeAndRetryAJobWhoseRecordRetentionHasDeleted() {
        try (ClusterFixture single = ClusterFixture.named("workflow-retention")
                .nodes(1)
                .set("storage.cleanup_interval", "200ms")
                .start()) {
            api = new Api(single.node(1));
            api.send(201, "PUT", QUEUE, "{'jobs':true,'partitions':1}");
            api.send(200, "PATCH", "/topics/work", "{'set':{'retention_ms':'1h'}}");
            JsonNode item = start("a");
            save(item, "'name':'charge','value':42");
            save(
                    item,
                    "'kind':'signal','name':'approval','timeout_ms':"
                            + Duration.ofDays(300).toMillis());
            settle(item, "release", "");

            Api.eventually(() -> {
                single.node(1).advance(Duration.ofMinutes(30));
                assertThat(api.get("/partitions?topic=work")
                                .at("/items/0/start_offset")
                                .asLong())
                        .isEqualTo(1);
            });
            api.post(204, QUEUE + "/jobs/a/signal", "{'name':'approval'}");
            retryOnceDead(lease("flow"));

            JsonNode resumed = lease("flow");
            assertThat(resumed.at("/record/value/data").asText()).isEqualTo("input");
            assertThat(resumed.get("steps").findValuesAsText("value")).containsExactly("42", "true");
        }
    }
}
