package io.gq.it.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gq.client.GqClient;
import io.gq.client.jobs.JobQueue;
import io.gq.client.jobs.JobStatus;
import io.gq.client.jobs.JobWorker;
import io.gq.client.jobs.NewJob;
import io.gq.it.cluster.ClusterFixture;
import io.gq.it.cluster.SharedCluster;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many jobs per request, large results, and the times of jobs. */
@Tag("cluster")
@Timeout(120)
@SharedCluster
class RestBulkJobsTest {

    private static final String QUEUE = "/queues/work";

    private Api api;

    @BeforeEach
    void createQueue(ClusterFixture cluster) {
        api = new Api(cluster.node(1));
        api.awaitValue("/topics", "/total", 0);
        api.send(201, "PUT", QUEUE, "{'jobs':true,'partitions':3,'settings':{'lease_ms':600000}}");
    }

    private static String items(int count, String format) {
        return IntStream.range(0, count)
                .mapToObj(format::formatted)
                .collect(Collectors.joining(",", "{'items':[", "]}"));
    }

    private List<String> lease(int count) {
        List<String> leases = new ArrayList<>();
        while (leases.size() < count) {
            api.post(200, QUEUE + "/leases", "{'worker':'w','max':1000,'wait_ms':30000}")
                    .get("items")
                    .forEach(item -> leases.add(item.get("lease").asText()));
        }
        return leases;
    }

    @Test
    void shouldEnqueueAndSettleAThousandJobsPerRequest() {
        api.post(201, QUEUE + "/jobs", "{'id':'j7'}");
        JsonNode enqueued =
                api.post(200, QUEUE + "/enqueue", items(1000, "{'id':'j%d','payload':'" + "x".repeat(3000) + "'}"));
        assertThat(enqueued.findValuesAsText("created")).hasSize(1000).containsOnlyOnce("false");
        assertThat(enqueued.at("/items/7").toString()).isEqualTo("{\"id\":\"j7\",\"created\":false}");

        List<String> leases = lease(1000);
        api.post(204, QUEUE + "/leases/" + leases.get(3) + "/complete", "");
        api.post(204, QUEUE + "/leases/" + leases.get(5) + "/fail", "{'cause':'busy','delay_ms':600000}");
        api.post(204, QUEUE + "/leases/" + leases.get(5) + "/fail", "{'cause':'busy','delay_ms':600000}");
        JsonNode settled = api.post(
                200,
                QUEUE + "/settlements",
                leases.stream()
                        .map(lease -> "{'lease':'" + lease + "','complete':{'result':{'n':1}}}")
                        .collect(Collectors.joining(",", "{'items':[", "]}")));

        assertThat(settled.findValuesAsText("name")).containsExactly("LEASE_LOST");
        assertThat(settled.at("/items/5/error/status").asInt()).isEqualTo(409);
        assertThat(api.all(QUEUE + "/jobs?state=completed", "/id")).hasSize(999);
    }

    @Test
    void shouldStoreNothingOfARequestWithAnInvalidJob() {
        assertThat(api.post(400, QUEUE + "/enqueue", "{'items':[{'id':'a'},{'id':'b','priority':10}]}")
                        .get("detail")
                        .asText())
                .startsWith("item 1: priority");
        api.post(413, QUEUE + "/enqueue", "{'items':[{'id':'a'},{'id':'b','payload':'" + "x".repeat(2 << 20) + "'}]}");
        api.post(400, QUEUE + "/enqueue", items(1001, "{'id':'j%d'}"));
        api.post(400, QUEUE + "/jobs", "{'headers':{'gq-id':'x'}}");
        api.post(400, QUEUE + "/jobs", "{'run_at_ms':1800000000}");
        api.post(400, QUEUE + "/jobs", "{'max_attempts':2,'max_retry':1}");
        api.post(400, QUEUE + "/settlements", "{'items':[{'lease':'1-0-0-1'}]}");

        assertThat(api.all(QUEUE + "/jobs?limit=10", "/id")).isEmpty();
    }

    @Test
    void shouldPassHeadersAndARunTime() {
        long dueMs = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();
        api.post(
                201,
                QUEUE + "/jobs",
                "{'id':'a','run_at_ms':" + dueMs + ",'max_retry':0,'headers':{'traceparent':'00-1'}}");
        assertThat(api.get(QUEUE + "/jobs/a").get("due_ms").asLong()).isEqualTo(dueMs);
        api.post(204, QUEUE + "/jobs/a/run-now", "");

        JsonNode item = api.post(200, QUEUE + "/leases", "{'worker':'w','wait_ms':30000}")
                .at("/items/0");
        assertThat(item.at("/record/headers").toString()).contains("traceparent", "00-1");
        String trace = "ValueError\\n" + "  at line\\n".repeat(300);
        api.post(204, QUEUE + "/leases/" + item.get("lease").asText() + "/fail", "{'cause':'" + trace + "'}");

        JsonNode job = api.get(QUEUE + "/jobs/a");
        assertThat(job.get("state").asText()).isEqualTo("dead");
        assertThat(job.at("/history/0/text").asText()).isEqualTo(trace.translateEscapes());
    }

    @Test
    void shouldStoreResultsOf64KbAndCompleteJobsWithLargerOnes(ClusterFixture cluster) {
        String largest = "é".repeat(32 << 10);
        api.post(200, QUEUE + "/enqueue", items(20, "{'id':'j%d'}"));
        api.post(
                200,
                QUEUE + "/settlements",
                lease(20).stream()
                        .map(lease -> "{'lease':'" + lease + "','complete':{'result':'" + largest + "'}}")
                        .collect(Collectors.joining(",", "{'items':[", "]}")));
        api.post(201, QUEUE + "/jobs", "{'id':'rest'}");
        api.post(204, QUEUE + "/leases/" + lease(1).get(0) + "/complete", "{'result':'" + largest + "!'}");

        assertThat(api.all(QUEUE + "/jobs?q=j", "/result")).hasSize(20).allMatch(largest::equals);
        JsonNode dropped = api.get(QUEUE + "/jobs/rest");
        assertThat(dropped.get("result_dropped").asBoolean()).isTrue();
        assertThat(dropped.has("result")).isFalse();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            jobs.enqueueAll(List.of(NewJob.ofText("fits", largest), NewJob.ofText("large", largest.repeat(4))));
            try (JobWorker worker =
                    jobs.worker().handle("", job -> job.payloadText()).build()) {
                worker.runUntilEmpty();
            }
            assertThat(jobs.status("fits").orElseThrow().result()).isEqualTo(largest);
            assertThat(jobs.status("large").orElseThrow()).matches(job -> job.resultDropped() && job.attempts() == 1);
        }
    }

    @Test
    void shouldListTheNewestJobsFirstWithTheirTimes(ClusterFixture cluster) {
        api.post(200, QUEUE + "/enqueue", items(300, "{'id':'old%d'}"));
        List<String> leases = lease(300);
        api.post(204, QUEUE + "/leases/" + leases.get(0) + "/complete", "");
        api.post(200, QUEUE + "/enqueue", items(30, "{'id':'new%d'}"));
        var unused = lease(30);

        List<String> ids = api.all(QUEUE + "/jobs?order=newest&limit=7", "/id");
        assertThat(ids).hasSize(330).doesNotHaveDuplicates();
        assertThat(ids.subList(0, 30)).allMatch(id -> id.startsWith("new"));
        assertThat(api.all(QUEUE + "/jobs?order=newest&q=old29&limit=2", "/id")).hasSize(11);
        JsonNode done = api.get(QUEUE + "/jobs?order=newest&state=completed").at("/items/0");
        assertThat(List.of(
                        1L,
                        done.get("enqueued_ms").asLong(),
                        done.get("started_ms").asLong(),
                        done.get("ended_ms").asLong()))
                .isSorted();
        try (GqClient client = GqClient.connect(cluster.bootstrap());
                JobQueue jobs = client.jobs("work")) {
            List<JobStatus> newest = jobs.newest(null).toList();
            assertThat(newest).extracting(JobStatus::id).containsExactlyInAnyOrderElementsOf(ids);
            assertThat(newest)
                    .extracting(job -> -job.enqueued().orElseThrow().toEpochMilli())
                    .isSorted();
        }
    }
}
