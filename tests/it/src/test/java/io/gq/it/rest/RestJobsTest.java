package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each queue has a leader on every broker, so most requests are forwarded. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestJobsTest {

    private static final String QUEUE = "/queues/work";

    private Api api;
    private Api other;

    @BeforeEach
    void createQueue(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        other = new Api(cluster.node(2));
        api.awaitValue("/topics", "/total", 0);
        api.send(201, "PUT", QUEUE, "{'jobs':true,'partitions':3,'settings':{'lease_ms':600000}}");
        other.awaitValue(QUEUE, "/jobs", true);
    }

    private JsonNode lease() {
        return api.post(200, QUEUE + "/leases", "{'worker':'w','wait_ms':30000,'tags':['gpu']}")
                .requiredAt("/items/0");
    }

    private void settle(int status, JsonNode item, String action, String body) {
        other.post(status, QUEUE + "/leases/" + item.get("lease").asText() + "/" + action, body);
    }

    private void kill(String id, String cause) {
        api.post(201, QUEUE + "/jobs", "{'id':'" + id + "'}");
        settle(204, lease(), "fail", "{'retry':false,'cause':'" + cause + "'}");
    }

    @Test
    @Tag("smoke")
    void shouldShareJobsWithTheSdkThroughTheirWholeLife(ClusterFixture cluster) {
        other.send(200, "PUT", QUEUE, "{'jobs':true}");
        other.send(409, "PUT", QUEUE, "{'jobs':true,'settings':{'lease_ms':1000}}");
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            jobs.submit(NewJob.of("a/é", new byte[] {-1, 0})
                            .key("k")
                            .type("mail")
                            .tags("gpu")
                            .timeout(Duration.ofSeconds(9)))
                    .join();
            api.post(200, QUEUE + "/jobs", "{'id':'a/é','key':'k'}");
            String job = QUEUE + "/jobs/a%2F%C3%A9";
            JsonNode first = lease();
            assertThat(first.toString())
                    .contains("\"timeout_ms\":9000", "\"type\":\"mail\"", "\"base64\",\"data\":\"/wA=\"");
            settle(204, first, "extend", "{'progress':'half'}");
            assertThat(api.get(job).get("progress").asText()).isEqualTo("half");
            settle(204, first, "fail", "{'cause':'busy','delay_ms':600000}");
            api.post(204, job + "/run-now", "");
            JsonNode released = lease();
            settle(204, released, "release", "");
            settle(204, released, "release", "");
            JsonNode second = lease();
            assertThat(second.get("attempt").asInt()).isEqualTo(2);
            settle(409, first, "complete", "");
            var waiting = other.start("GET", job + "?wait_ms=60000", "");
            settle(204, second, "complete", "{'result':[1.50]}");
            settle(204, second, "complete", "{'result':2}");
            assertThat(Api.parse(waiting.join().body()).get("result").asText()).isEqualTo("[1.50]");
            assertThat(jobs.status("a/é").orElseThrow().result()).isEqualTo("[1.50]");
            api.post(409, job + "/cancel", "");

            api.post(201, QUEUE + "/jobs", "{'id':'b','type':'echo','payload':[ 9007199254740993 ],'delay_ms':600000}");
            assertThat(jobs.submit(NewJob.ofText("b", "").type("echo")).join()).isEqualTo(EnqueueResult.KNOWN);
            api.post(204, QUEUE + "/jobs/b/run-now", "");
            try (JobWorker worker = jobs.worker()
                    .handle("echo", running -> running.payloadText())
                    .build()) {
                worker.runUntilEmpty();
            }
            assertThat(api.get(QUEUE + "/jobs/b").get("result").asText()).isEqualTo("[ 9007199254740993 ]");
        }
        String longKey = "k".repeat(3000);
        api.post(201, QUEUE + "/jobs", "{'id':'c','key':'" + longKey + "'}");
        assertThat(api.get(QUEUE + "/jobs/c").get("state").asText()).isEqualTo("pending");
        api.post(201, QUEUE + "/jobs", "{'id':'c','key':'short'}");
        api.post(400, QUEUE + "/jobs/c/cancel", "");
        api.post(204, QUEUE + "/jobs/c/cancel?key=" + longKey, "");
        assertThat(api.all(QUEUE + "/jobs?state=pending", "/key")).containsExactly("short");
        api.send(404, "GET", QUEUE + "/jobs/none", "");
        api.post(413, QUEUE + "/jobs", "{'payload':'" + "x".repeat(3 << 20) + "'}");
        api.send(204, "DELETE", QUEUE, "");
        api.post(404, QUEUE + "/jobs", "");
    }

    @Test
    @Tag("long")
    void shouldGiveEachJobToOneOfMoreWaitersThanAConnectionCarries(ClusterFixture cluster) {
        int workers = 280;
        assertThat(api.post(200, QUEUE + "/leases", "{'worker':'w0','wait_ms':50}")
                        .get("items"))
                .isEmpty();
        var polls = IntStream.range(0, workers)
                .mapToObj(i -> api.start("POST", QUEUE + "/leases", "{'worker':'w" + i + "','wait_ms':60000}"))
                .toList();
        Api.eventually(() -> assertThat(api.all(QUEUE + "/workers?limit=100", "/waiting"))
                .hasSize(workers)
                .containsOnly("true"));

        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            jobs.enqueueAll(IntStream.range(0, workers)
                    .mapToObj(i -> NewJob.ofText("j" + i, ""))
                    .toList());
        }

        List<JsonNode> leased = polls.stream()
                .map(poll -> Api.parse(poll.join().body()).requiredAt("/items/0"))
                .toList();
        assertThat(leased)
                .allMatch(item -> item.get("attempt").asInt() == 1)
                .map(item -> item.get("job_id").asText())
                .doesNotHaveDuplicates();
    }

    @Test
    void shouldChangeOnlyWhatThePlanCovers(ClusterFixture cluster) {
        IntStream.range(0, 6).forEach(i -> kill("d" + i, i < 4 ? "Timeout" : "bug"));
        String letters = QUEUE + "/dead-letters?limit=2";
        Api.eventually(() -> assertThat(api.all(letters, "/id")).hasSize(6));
        assertThat(api.get(QUEUE + "/dead-letters/"
                                + api.all(letters + "&job_id=d5", "/id").get(0))
                        .get("cause")
                        .asText())
                .isEqualTo("bug");
        JsonNode discard = api.post(200, QUEUE + "/discard", "{'dry_run':true,'filter':{'cause':'timeout'}}");
        kill("late", "timeout");
        Api.eventually(() -> assertThat(api.all(letters, "/id")).hasSize(7));
        api.post(400, QUEUE + "/discard", "");
        api.post(400, QUEUE + "/discard", "{'dry_run':true,'filter':{'ids':[]}}");
        api.post(409, QUEUE + "/redrive", "{'approved':" + discard + "}");
        assertThat(other.apply(QUEUE + "/discard", discard)).isEqualTo(4);
        assertThat(other.apply(QUEUE + "/discard", discard)).isZero();
        api.post(204, QUEUE + "/jobs/late/retry", "");
        assertThat(api.apply(QUEUE + "/redrive", api.post(200, QUEUE + "/redrive", "{'dry_run':true}")))
                .isEqualTo(2);
        assertThat(api.all(QUEUE + "/jobs?state=pending&limit=1", "/id")).containsExactlyInAnyOrder("d4", "d5", "late");

        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            jobs.enqueueAll(IntStream.range(0, 2400)
                    .mapToObj(i -> NewJob.ofText("j" + i, "")
                            .key("hot")
                            .type("t" + i % 2)
                            .delay(Duration.ofHours(i < 10 ? 1 : 0)))
                    .toList());
        }
        assertThat(api.all(QUEUE + "/jobs?type=t1&limit=499", "/id"))
                .hasSize(1200)
                .doesNotHaveDuplicates();
        JsonNode cancel = api.post(200, QUEUE + "/cancel", "{'dry_run':true,'filter':{'type':'t1'}}");
        api.post(201, QUEUE + "/jobs", "{'type':'t1'}");
        String slow = "/operations/"
                + api.post(202, QUEUE + "/cancel", "{'rate':5,'approved':" + cancel + "}")
                        .get("id")
                        .asText();
        other.send(200, "DELETE", slow, "");
        other.awaitValue(slow, "/state", "cancelled");
        assertThat(api.apply(QUEUE + "/cancel", cancel)
                        + api.get(slow).get("done").asLong())
                .isEqualTo(1200);
        assertThat(api.apply(QUEUE + "/purge", api.post(200, QUEUE + "/purge", "{'dry_run':true}")))
                .isEqualTo(1204);
        assertThat(other.get("/operations").at("/items/0/action").asText()).isEqualTo("purge");
    }

    @Test
    @Tag("long")
    void shouldNeverLeaseATruncatedPayload(ClusterFixture cluster) {
        api.send(200, "PATCH", "/topics/work", "{'set':{'compression_type':'zstd'}}");
        Api.eventually(() -> assertThat(cluster.brokers())
                .allMatch(
                        broker -> new Api(broker).get("/topics/work").toString().contains("zstd")));
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            jobs.enqueueAll(Stream.of(5, 3)
                    .map(mb -> NewJob.ofText("j" + mb, "x".repeat((mb << 20) - 3) + "needle")
                            .key("k")
                            .attemptsMax(1))
                    .toList());
        }

        assertThat(lease().at("/record/value/data").asText().length()).isEqualTo((3 << 20) + 3);
        JsonNode tooLarge = api.get(QUEUE + "/jobs/j5?wait_ms=60000");
        assertThat(tooLarge.at("/history/0/text").asText()).contains("larger than");
        assertThat(tooLarge.at("/payload/truncated").asBoolean()).isTrue();
        assertThat(api.all("/topics/work/records?q=needle", "/offset")).hasSize(2);
    }

    @Test
    void shouldManageSchedulesAndPauseTheQueue() {
        String schedules = "/topics/work/schedules";
        api.send(400, "PUT", schedules + "/nightly", "{'cron':'often','job':{}}");
        api.send(200, "PUT", schedules + "/nightly", "{'every_ms':3600000,'job':{}}");
        assertThat(other.send(
                                200,
                                "PUT",
                                schedules + "/nightly",
                                "{'cron':'0 3 29 2 *','zone':'Europe/Berlin','job':{'type':'report'}}")
                        .get("replaced")
                        .asBoolean())
                .isTrue();
        List<String> delayed = IntStream.range(0, 3)
                .mapToObj(partition -> "/topics/work/partitions/" + partition + "/delayed/"
                        + api.post(
                                        201,
                                        "/topics/work/records",
                                        "{'partition':%d,'value':%<d,'delay_ms':600000}".formatted(partition))
                                .get("offset"))
                .toList();
        Api.eventually(() ->
                assertThat(api.all(schedules + "?limit=1", "/name")).containsExactlyInAnyOrder("", "", "", "nightly"));

        api.send(200, "PATCH", QUEUE, "{'paused':true}");
        api.send(204, "DELETE", schedules + "/nightly", "");
        api.send(204, "DELETE", delayed.get(0), "");
        api.post(204, delayed.get(1) + "/deliver", "");
        api.awaitValue("/schedules", "/items/0/waiting", 1);
        api.awaitValue("/queues?jobs=true", "/items/0/depth/ready", 1);
        assertThat(api.post(200, QUEUE + "/leases", "{'worker':'w'}").get("items"))
                .isEmpty();
        api.send(200, "PATCH", QUEUE, "{'paused':false}");
        assertThat(lease().at("/record/value/data").asText()).isEqualTo("1");
    }
}
