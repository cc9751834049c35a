package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.jobs.BatchCounts;
import io.gq.client.jobs.EnqueueResult;
import io.gq.client.jobs.JobBatch;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.client.schedule.Scheduled;
import io.gq.client.schedule.Schedules;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Batches of jobs and the controls of schedules, over REST and in the SDK. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestJobBatchesTest {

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

    private void settle(JsonNode item, String action, String body) {
        api.post(204, QUEUE + "/leases/" + item.get("lease").asText() + "/" + action, body);
    }

    @Test
    void shouldRunTheCompletionJobWithTheCountsOnceEveryJobHasEnded() {
        String batch = QUEUE + "/batches/b%2F1";
        api.send(404, "GET", batch, "");
        api.post(200, QUEUE + "/enqueue", """
                {'items':[{'id':'ok','type':'ok','batch':'b/1'}, {'id':'bad','type':'bad','batch':'b/1'},
                  {'id':'gone','type':'gone','batch':'b/1'}, {'id':'late','type':'late','batch':'b/1','delay_ms':600000}]}""");
        api.post(400, batch + "/seal", "{'id':'mine'}");
        api.post(201, batch + "/seal", "{'type':'done','payload':'report'}");
        api.post(200, batch + "/seal", "{'type':'done'}");
        JsonNode parent = lease("ok");
        api.post(201, QUEUE + "/jobs", "{'id':'child','type':'child','batch':'b/1'}");
        settle(parent, "complete", "");
        settle(lease("child"), "complete", "");
        settle(lease("bad"), "fail", "{'cause':'no','retry':false}");
        api.post(204, QUEUE + "/jobs/gone/cancel", "");
        api.awaitValue(batch, "/open", 1);

        assertThat(api.get(batch).at("/completion/after_batch").asText()).isEqualTo("b/1");
        assertThat(api.all(QUEUE + "/jobs?batch=b%2F1", "/id")).hasSize(5);
        api.post(409, QUEUE + "/jobs/b%2F1@completion/run-now", "");
        api.post(204, QUEUE + "/jobs/late/cancel", "");

        JsonNode completion = lease("done");
        assertThat(completion.get("batch_result").toString())
                .isEqualTo("{\"batch\":\"b/1\",\"completed\":2,\"dead\":1,\"cancelled\":2}");
        assertThat(completion.at("/record/value/data").asText()).isEqualTo("report");
        settle(completion, "complete", "");
        api.post(200, batch + "/seal", "{'type':'done'}");
        assertThat(api.get(batch).at("/completion/state").asText()).isEqualTo("completed");
    }

    private void sealWithOpenJobs(int batches) {
        for (int i = 0; i < batches; i++) {
            api.post(201, QUEUE + "/jobs", "{'batch':'b" + i + "'}");
            api.post(201, QUEUE + "/batches/b" + i + "/seal", "{'type':'done'}");
        }
    }

    @Test
    void shouldRunNoCompletionJobBecauseOfAPurge(ClusterFixture cluster) {
        sealWithOpenJobs(60);
        var poll = api.start("POST", QUEUE + "/leases", "{'worker':'w','wait_ms':3000,'types':['done']}");
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            assertThat(client.queues().purge("work")).isEqualTo(120);
        }

        assertThat(Api.parse(poll.join().body()).get("items")).isEmpty();
        api.post(201, QUEUE + "/batches/b0/seal", "{'replace':true,'type':'done'}");
        assertThat(lease("done").at("/batch_result/cancelled").asInt()).isEqualTo(1);
        api.post(201, QUEUE + "/jobs", "{'batch':'rest'}");
        api.post(201, QUEUE + "/batches/rest/seal", "{'type':'done'}");
        assertThat(api.apply(QUEUE + "/purge", api.post(200, QUEUE + "/purge", "{'dry_run':true}")))
                .isEqualTo(2);
    }

    @Test
    void shouldNotCompleteTheBatchesOfADeletedQueue() {
        sealWithOpenJobs(6);
        api.send(204, "DELETE", QUEUE, "");
        api.send(201, "PUT", QUEUE, "{'jobs':true}");
        api.post(201, QUEUE + "/batches/new/seal", "{'type':'done'}");

        assertThat(lease("done").at("/batch_result/batch").asText()).isEqualTo("new");
        assertThat(api.get("/topics/work/schedules").get("items")).isEmpty();
        assertThat(api.all(QUEUE + "/jobs?type=done", "/id")).containsExactly("new@completion");
    }

    @Test
    void shouldNestBatchesInTheSdk(ClusterFixture cluster) {
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work");
                JobWorker worker = jobs.worker()
                        .concurrency(4)
                        .handle("part", job -> job.batch() + job.headers())
                        .handle("sum", job -> job.batchResult().orElseThrow().toString())
                        .build()) {
            JobBatch inner = jobs.batch("inner");
            JobBatch outer = jobs.batch("outer");
            var unused = inner.submitAll(IntStream.range(0, 500)
                    .mapToObj(i -> NewJob.ofText("p" + i, "").type("part").header("h", "v"))
                    .toList());
            assertThat(inner.seal(NewJob.ofText("-", "").type("sum").batch("outer")))
                    .isEqualTo(EnqueueResult.NEW);
            assertThat(outer.seal(NewJob.ofText("-", "").type("sum"))).isEqualTo(EnqueueResult.NEW);
            assertThat(inner.counts()).isEqualTo(new BatchCounts("inner", 500, 0, 0, 0));
            assertThat(outer.counts()).isEqualTo(new BatchCounts("outer", 1, 0, 0, 0));
            new Thread(worker::run).start();

            assertThat(outer.await(Duration.ofMinutes(1)).orElseThrow().result())
                    .isEqualTo(new BatchCounts("outer", 0, 1, 0, 0).toString());
            assertThat(inner.completion().orElseThrow().result())
                    .isEqualTo(new BatchCounts("inner", 0, 500, 0, 0).toString());
            assertThat(jobs.status("p7").orElseThrow().result()).isEqualTo("inner{h=v}");
        }
    }

    @Test
    void shouldPauseFireAndSkipSchedulesInEveryPartition(ClusterFixture cluster) {
        for (String name : List.of("a", "bb", "c", "d")) {
            String schedule = "/topics/work/schedules/" + name;
            String definition = "{'cron':'@yearly','skip_if_open':true,'job':{'type':'" + name + "'}}";
            long dueMs =
                    api.send(200, "PUT", schedule, definition).get("due_ms").asLong();
            api.post(200, schedule + "/pause", "");
            api.send(200, "PUT", schedule, definition);

            String first =
                    api.post(200, schedule + "/fire", "").get("last_job_id").asText();
            JsonNode skipped = api.post(200, schedule + "/fire", "");
            assertThat(skipped.get("last_job_id").asText()).isEqualTo(first);
            assertThat(skipped.get("last_skipped_ms").asLong())
                    .isGreaterThan(skipped.get("last_fired_ms").asLong());
            JsonNode job = lease(name);
            assertThat(job.get("job_id").asText()).isEqualTo(first);
            settle(job, "complete", "");
            assertThat(api.post(200, schedule + "/fire", "").get("last_job_id").asText())
                    .isNotEqualTo(first);

            assertThat(api.get(schedule).get("paused").asBoolean()).isTrue();
            assertThat(api.post(200, schedule + "/resume", "").get("due_ms").asLong())
                    .isEqualTo(dueMs);
        }
        assertThat(api.all("/topics/work/named-schedules?limit=3", "/name")).containsExactly("a", "bb", "c", "d");
        api.post(404, "/topics/work/schedules/none/fire", "");
        api.send(200, "PUT", "/topics/work/schedules/a", "{'cron':'@yearly','job':{'id':'other'}}");
        assertThat(api.get("/topics/work/schedules/a").has("last_job_id")).isFalse();
        try (GqClient client = GqClient.connect(cluster.bootstrap())) {
            Schedules schedules = client.schedules();
            assertThat(schedules.pause("work", "c").paused()).isTrue();
            assertThat(schedules.fire("work", "c").lastSkipped()).isPresent();
            assertThat(schedules.named("work").filter(Scheduled::paused))
                    .extracting(Scheduled::name)
                    .containsExactly("c");
            assertThat(schedules.find("work", "b")).isEmpty();
        }
    }
}
